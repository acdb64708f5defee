import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ControllersReport, hasProblem } from "../../../../src/controllers/index.ts";
import { withoutTimes } from "../../../alerting/evaluate.ts";
import { type Monitoring, scrapeJobs, startMonitoring } from "../../../real/alerts/monitoring.ts";
import { Sidecar } from "../../../real/harness/index.ts";
import { INADMISSIBLE } from "./kueue.ts";
import { THRESHOLD_SECONDS } from "./operator.ts";
import type { Stage } from "./stage.ts";

/** The durations of the rules and of Alertmanager are divided by this. */
const SPEED = 10;

const THRESHOLDS = [
  { check: "no-answer", warning: `${THRESHOLD_SECONDS}s` },
  { check: "kueue-inadmissible", namespace: INADMISSIBLE, warning: "24h" },
];

export interface Alert {
  /** Its `program` label, or else the program that its other labels or its summary name, or else its name. */
  readonly about: string;
  readonly severity: string | undefined;
  readonly text: string;
}

/** The packed sidecar, and what the receivers of its alerts get. */
export class Observer implements AsyncDisposable {
  readonly #stage: Stage;
  readonly #sidecar: Sidecar;
  #monitoring: Monitoring | undefined;
  #from = 0;

  private constructor(stage: Stage, sidecar: Sidecar) {
    this.#stage = stage;
    this.#sidecar = sidecar;
  }

  /** Without profiles, each type of the programs gets a profile that says nothing, which replaces the built-in one. */
  static async start(stage: Stage, { profiles }: { profiles: boolean }): Promise<Observer> {
    const { cluster, operators } = stage;
    const flag = (name: string, content: object): string => {
      const path = join(cluster.directory, `${name}.yaml`);
      writeFileSync(path, JSON.stringify(content));
      return `--${name}=${path}`;
    };
    const empty = operators.map(({ program }) => ({ group: program.group, resource: "*" }));
    const args = [flag("thresholds", THRESHOLDS), ...(profiles ? [] : [flag("controllers", empty)])];
    return new Observer(stage, await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args }));
  }

  /** Starts a new Prometheus and Alertmanager, because the old ones would keep earlier alerts firing for minutes. */
  async listen(): Promise<void> {
    await this.#monitoring?.[Symbol.asyncDispose]();
    const global = { scrape_interval: "3s", evaluation_interval: "3s" };
    const config = { global, ...scrapeJobs({ stalewatch: this.#sidecar.metricsAddress }) };
    this.#monitoring = await startMonitoring({ config }, SPEED);
    this.#from = Date.now();
  }

  /** The alerts that were sent since `listen`. Alertmanager repeats an alert when another joins its group, which counts once. */
  alerts(): Alert[] {
    const names = this.#stage.operators.map(({ program }) => program.name);
    const sent = (this.#monitoring?.notifications ?? [])
      .filter(({ receiver }) => receiver !== "nobody")
      .flatMap(({ alerts }) => alerts);
    const distinct = new Map(
      sent.map((alert) => [JSON.stringify([alert.labels, alert.startsAt, alert.status]), alert]),
    );
    return [...distinct.values()].map(({ labels, annotations, status, startsAt }) => {
      const { alertname = "", severity } = labels;
      // `program_id` only tells Alertmanager which alerts belong together.
      const head = JSON.stringify([{ ...labels, program_id: undefined }, withoutTimes(annotations["summary"] ?? "")]);
      const subject = labels["program"] ?? names.find((name) => head.includes(name)) ?? alertname;
      const seconds = Math.round((Date.parse(startsAt) - this.#from) / 1_000);
      return {
        about: status === "firing" ? subject : `${subject} ${status}`,
        severity,
        text: `${status} ${severity} ${alertname} after ${seconds} s: ${annotations["summary"]}\n    ${annotations["description"]}`,
      };
    });
  }

  /** The rows that need attention. */
  async problems(): Promise<string[]> {
    const { controllers } = await this.#sidecar.api<ControllersReport>("controllers");
    return controllers.filter(hasProblem).map(({ name, status, why }) => `${name} ${status}: ${why}`);
  }

  /** Returns the sum and the count of the times until Ready. */
  async timeUntilReady(kind: string): Promise<readonly [seconds: number, count: number]> {
    const metrics = await this.#sidecar.metrics();
    const valueOf = (suffix: string): number =>
      Number(
        new RegExp(`^stalewatch_object_time_to_ready_seconds_${suffix}{.*"${kind}"} (.+)`, "m").exec(metrics)?.[1] ?? 0,
      );
    return [valueOf("sum"), valueOf("count")];
  }

  async isScraped(): Promise<boolean> {
    return (await this.#monitoring?.prometheus.query('up{job="stalewatch"} == 1'))?.length === 1;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#monitoring?.[Symbol.asyncDispose]();
    await this.#sidecar[Symbol.asyncDispose]();
  }
}
