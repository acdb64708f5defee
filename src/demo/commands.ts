import type { ControllersReport, ControllerView } from "../controllers/index.ts";
import { shellQuoted } from "../cluster/findings/index.ts";
import type { JobsReport } from "../jobs/index.ts";
import type { Cluster } from "../library/kube/index.ts";
import type { CachesReport } from "../library/status/index.ts";
import type { Recommendation } from "../library/tuning/index.ts";
import type { RaceResult } from "../testing/index.ts";
import type { Narrator } from "./narrator.ts";
import type { Stage } from "./stage.ts";

/** A call of `stalewatch wait --logs` around a program that runs in this process. */
export interface WrappedProgram {
  readonly name: string;
  /** Resolves with the exit code. */
  readonly run: () => Promise<number>;
  readonly cluster: Pick<Cluster, "server" | "transport">;
  readonly namespace: string;
  readonly write: (text: string) => void;
  readonly signal: AbortSignal;
}

/** The parts of the command line that the demo uses. */
export interface CommandLine {
  /** The words with which the reader starts Stalewatch. */
  readonly invocation: readonly string[];
  /** Renders a report like `stalewatch jobs` on a terminal. */
  readonly renderJobs: (report: JobsReport) => string;
  /** Renders a report like `stalewatch controllers`. */
  readonly renderControllers: (report: ControllersReport) => string;
  /** Renders a report like `stalewatch lag`. */
  readonly renderLag: (report: Pick<CachesReport, "caches" | "delays">) => string;
  /** Renders a report like `stalewatch tune`. */
  readonly renderAdvice: (report: Recommendation) => string;
  /** Renders a result like `stalewatch race`. */
  readonly renderRaces: (result: RaceResult) => string;
  /** Resolves with the exit code of `stalewatch wait`. */
  readonly waitAround: (program: WrappedProgram) => Promise<number>;
}

/** Waits until the sidecar reports what a scene expects, and prints that below the command that would show the same. */
export class Commands {
  /** How the reader starts Stalewatch in a shell. */
  readonly program: string;
  readonly #stage: Stage;
  readonly #commandLine: CommandLine;
  readonly #narrator: Narrator;

  constructor(stage: Stage, commandLine: CommandLine, narrator: Narrator) {
    this.program = commandLine.invocation.map(shellQuoted).join(" ");
    this.#stage = stage;
    this.#commandLine = commandLine;
    this.#narrator = narrator;
  }

  print(command: string, output: string, url: string = this.#stage.urls.status): void {
    this.#narrator.say(`\n$ ${this.program} ${command} --sidecar ${url}\n${output.trimEnd()}`);
  }

  /**
   * Waits for the expected findings, and prints them. It also waits until nothing is pending, because a Job from an
   * earlier scene has a stale status for a moment as it ends.
   */
  async showJobs(what: string, isExpected: (findings: JobsReport["findings"]) => boolean): Promise<void> {
    const report = await this.#narrator.until(what, async () => {
      const jobs = await this.#report<JobsReport>("/api/v1/jobs");
      return isExpected(jobs.findings) && jobs.unread.length === 0 && !jobs.young && jobs;
    });
    this.print("jobs", this.#commandLine.renderJobs(report));
  }

  showControllers(report: ControllersReport): void {
    this.print("controllers", this.#commandLine.renderControllers(report));
  }

  /** Returns a report with only this controller. */
  untilStatus(controller: string, status: ControllerView["status"]): Promise<ControllersReport> {
    return this.#narrator.until(`the status ${status} of ${controller}`, async () => {
      const report = await this.#report<ControllersReport>("/api/v1/controllers");
      const controllers = report.controllers.filter(({ name }) => name === controller);
      return controllers[0]?.status === status && { ...report, controllers };
    });
  }

  /** Adds the kubeconfig to the commands in a text. Without it, they would use the cluster of the reader. */
  forThisCluster(text: string): string {
    const kubectl = `kubectl --kubeconfig ${shellQuoted(this.#stage.kubeconfig)} `;
    return text.replaceAll(/(?<=^ *|&& )kubectl /gm, () => kubectl);
  }

  async #report<T>(path: string): Promise<T> {
    const text = await this.#narrator.read(`${this.#stage.urls.status}${path}`);
    return JSON.parse(text, (_, value: unknown) =>
      typeof value === "string" ? this.forThisCluster(value) : value,
    ) as T;
  }
}
