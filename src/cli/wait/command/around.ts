// Runs a command such as `helm upgrade --wait`, and explains the Jobs that start while it runs.
//
// Suppose that a hook's image doesn't exist. Helm would wait silently until its own timeout. With --fail-fast, we send
// it SIGTERM, wait for it to exit, and print the cause. If that Helm subcommand doesn't handle SIGTERM, we print the
// cause but let it run, because killing it would leave its work half done. Only a Job that is known to be the command's makes us stop it
// (see ownership.ts).
import { endsWithin, StalewatchError } from "../../../library/base/index.ts";
import { shell } from "../../../cluster/findings/index.ts";
import { errorText, EXIT } from "../../errors.ts";
import { note } from "../../terminal.ts";
import { type AwaitedJob, AwaitedJobs } from "../awaited-jobs.ts";
import { findJob, findJobs } from "../find-job.ts";
import { withLogsOf } from "../logs.ts";
import { LOOK_INTERVAL_MS, Observer } from "../observer.ts";
import type { WaitContext, WaitRequest } from "../request.ts";
import { isBlocked, report, reportSteps } from "../report.ts";
import { isStuckForGood, type JobState } from "../steps.ts";
import { awaitResult } from "../wait.ts";
import type { Child } from "./child.ts";
import type { CommandTarget } from "./connection.ts";
import { catchesSigterm, stepsAfterFailure } from "./helm.ts";
import { type JobReport, type KubectlCall, reportAboutJob } from "./kubectl.ts";
import { isOfOtherRelease, isOfRelease, otherPartyOf } from "./ownership.ts";
import type { HelmCall } from "./programs.ts";

/**
 * After a Job fails, the command gets this long to exit by itself. Helm notices a failed hook, and then deletes it or
 * rolls back.
 */
const OWN_END_MS = 5_000;

export interface WrappedCommand extends Partial<CommandTarget> {
  readonly start: () => Promise<Child>;
  readonly helm?: HelmCall | undefined;
  /** If it is set, the child has an `output`. */
  readonly kubectl?: KubectlCall | undefined;
}

/** Why `wait` gives up on the command. */
type Reason = "problem" | "timeout";

interface Verdict {
  readonly jobs: readonly JobState[];
  /** Undefined if the command has ended. */
  readonly reason?: Reason;
}

const REASONS: Readonly<Record<Reason, string>> = { problem: "a Job cannot succeed", timeout: "timed out" };

/** Runs a command, and explains the Jobs that start meanwhile. Returns the exit code. Never leaves the command running. */
export function waitAround(command: WrappedCommand, request: WaitRequest, context: WaitContext): Promise<number> {
  return new CommandWait(command, request, context).run();
}

class CommandWait {
  readonly #command: WrappedCommand;
  readonly #request: WaitRequest;
  readonly #context: WaitContext;
  readonly #awaited: AwaitedJobs;
  readonly #observer: Observer;

  constructor(command: WrappedCommand, request: WaitRequest, context: WaitContext) {
    this.#command = command;
    this.#request = request;
    this.#context = context;
    this.#awaited = new AwaitedJobs(request, true);
    this.#observer = new Observer(this.#awaited, request, context, (state) => this.#otherPartyOf(state));
  }

  run(): Promise<number> {
    return this.#observer.runDuring(async () => {
      // Without the list, each older Job would count as a new one.
      if (!this.#observer.hasListed()) {
        throw new StalewatchError(
          "EVALUATION_TIMEOUT",
          `the command was not run: cannot list and watch the Jobs in namespace ${this.#request.namespace}`,
          "check the connection and your permissions, or increase --request-timeout",
        );
      }
      this.#awaited.commandStarts();
      const child = await this.#command.start();
      try {
        return await this.#accompany(child);
      } finally {
        // If our own code throws, let the command finish, because that must not break a deployment.
        if (this.#context.signal.aborted) child.stop();
        await child.ended;
      }
    });
  }

  #otherPartyOf(state: JobState): string | undefined {
    const { server, helm } = this.#command;
    const watched = this.#context.cluster.server;
    if (server !== undefined && server !== watched) return `the cluster ${watched}, while the command uses ${server}`;
    return this.#request.names.length > 0 ? undefined : otherPartyOf(state, helm);
  }

  async #accompany(child: Child): Promise<number> {
    const { helm } = this.#command;
    const { jobs, reason } = await this.#follow(child, (seen) => this.#reasonToGiveUp(seen));
    if (!reason) return await this.#afterOwnEnd(child, jobs, []);
    if (helm && !catchesSigterm(helm)) {
      this.#report(await this.#suspectsIn(jobs), reason);
      const why = `SIGTERM would kill helm ${helm.subcommand} in the middle of its work`;
      note(this.#context.terminal, `${REASONS[reason]}, but ${why}: waiting for it to reach its own --timeout`);
      return await this.#afterOwnEnd(child, (await this.#follow(child, () => undefined)).jobs, jobs.filter(hasProblem));
    }
    if (reason === "timeout" || jobs.some((state) => isHopeless(state) && this.#isProven(state)))
      return await this.#stop(child, jobs, reason);
    this.#report(await this.#suspectsIn(jobs), reason);
    const why = `nothing shows that it belongs to ${child.name}`;
    note(this.#context.terminal, `${REASONS[reason]}, but ${why}: to stop for such a Job, pass its name or -l`);
    const last = await this.#follow(child, (seen) => this.#reasonToGiveUp(seen.filter((one) => this.#isProven(one))));
    if (last.reason) return await this.#stop(child, last.jobs, last.reason);
    return await this.#afterOwnEnd(child, last.jobs, jobs.filter(hasProblem));
  }

  /** Whether the Job is known to be the command's. Another pipeline may create Jobs in the same namespace. */
  #isProven(state: JobState): boolean {
    const { names, selector } = this.#request;
    return isOwn(state) && (names.length > 0 || selector !== undefined || isOfRelease(state, this.#command.helm));
  }

  #reasonToGiveUp(jobs: readonly JobState[]): Reason | undefined {
    if (this.#request.failFast && jobs.filter(isOwn).some(isHopeless)) return "problem";
    return this.#observer.isLate() ? "timeout" : undefined;
  }

  /** Returns when the command has ended, or there is a reason to give up. */
  async #follow(child: Child, reasonOf: (jobs: readonly JobState[]) => Reason | undefined): Promise<Verdict> {
    const { signal, env } = this.#context;
    let hasEnded = false;
    const ended = child.ended.then(() => (hasEnded = true));
    while (!(await endsWithin(ended, LOOK_INTERVAL_MS, env.clock))) {
      signal.throwIfAborted();
      const first = this.#observer.look().jobs;
      if (!reasonOf(first)) continue;
      if (first.filter(isOwn).some(hasFailed)) await endsWithin(ended, OWN_END_MS, env.clock);
      const { jobs } = await this.#observer.lookAfterSettling();
      const reason = reasonOf(jobs);
      if (hasEnded) return { jobs };
      if (reason) return { jobs, reason };
    }
    return await this.#observer.lookAfterSettling();
  }

  async #stop(child: Child, jobs: readonly JobState[], reason: Reason): Promise<number> {
    note(this.#context.terminal, `${REASONS[reason]}: sending SIGTERM to ${child.name}, and waiting for it`);
    child.stop();
    const suspects = await this.#suspectsIn(jobs);
    const code = await child.ended;
    this.#report(suspects, reason);
    this.#noteIfNone(jobs, child);
    if (code !== EXIT.success) await this.#adviseOnHelm();
    if (reason === "problem") return EXIT.found;
    return code === EXIT.success ? EXIT.failure : code;
  }

  /** Reports on a command that exited by itself. `explained` has the Jobs whose problem we already printed. */
  async #afterOwnEnd(child: Child, jobs: readonly JobState[], explained: readonly JobState[]): Promise<number> {
    const { names, selector } = this.#request;
    const code = await child.ended;
    if (code === EXIT.success && names.length > 0) return await this.#awaitNamedJobs(child, jobs);
    if (code === EXIT.success && selector !== undefined) return await this.#awaitSelectedJobs(child, selector);
    const news = jobs.filter(({ name }) => !explained.some((state) => state.name === name));
    this.#report(await this.#suspectsIn(code === EXIT.success ? news.filter(isOwn) : news));
    this.#noteIfNone(jobs, child);
    if (code === EXIT.success) this.#noteRunning(jobs.filter(isOwn), child);
    else await this.#adviseOnHelm();
    return code;
  }

  /** Waits for the named Jobs after the command succeeded, because commands such as `kubectl apply` don't. */
  async #awaitNamedJobs(child: Child, jobs: readonly JobState[]): Promise<number> {
    const { names } = this.#request;
    const { terminal } = this.#context;
    const { kubectl } = this.#command;
    const output = (await child.output) ?? "";
    const reports = new Map(names.map((name) => [name, kubectl && reportAboutJob(name, output, kubectl)]));
    const open = names.filter((name) => !jobs.some((state) => state.name === name && state.outcome === "succeeded"));
    const found = await Promise.all(open.map((name) => findJob(name, this.#request, this.#context)));
    // If kubectl says that it created the Job, an older one with that name isn't it.
    const existing = found
      .filter((job) => job !== undefined)
      .filter((job) => reports.get(job.metadata.name) !== "created" || !this.#awaited.isOlderThanCommand(job));
    const unseen = new Set(names.filter((name) => this.#hasMissed(name, reports.get(name))));
    this.#awaited.commandHasEnded(existing);
    const awaited = this.#awaited.list();
    // kubectl may have left an older Job unchanged, which has since succeeded and been deleted.
    const isDone = (name: string): boolean => reports.get(name) === "exists" && this.#awaited.hasSucceeded(name);
    const absent = names.filter((name) => !awaited.some((state) => state.name === name) && !isDone(name));
    for (const name of absent) terminal.err(errorText(this.#absentJobError(name, child, unseen.has(name)), false));
    const code = awaited.length > 0 ? await awaitResult(this.#observer, this.#request, this.#context) : EXIT.success;
    return code === EXIT.success && absent.length > 0 ? EXIT.failure : code;
  }

  /** Waits for the selected Jobs that the command created. It may have created none, which is how a user allows for an optional Job. */
  async #awaitSelectedJobs(child: Child, labelSelector: string): Promise<number> {
    const existing = await findJobs({ labelSelector }, this.#request, this.#context);
    this.#awaited.closeSelection(existing, (job) => isOfOtherRelease(job, this.#command.helm));
    const jobs = this.#awaited.list();
    this.#noteIfNone(jobs, child);
    return jobs.length > 0 ? await awaitResult(this.#observer, this.#request, this.#context) : EXIT.success;
  }

  /** Whether kubectl has reported a Job that the watch has not shown. */
  #hasMissed(name: string, reported: JobReport | undefined): boolean {
    if (reported === "created") return !this.#awaited.list().some((state) => state.name === name);
    return reported === "exists" && !this.#awaited.hasSeen(name);
  }

  #absentJobError(name: string, child: Child, wasReported: boolean): StalewatchError {
    const { namespace } = this.#request;
    const problem = wasReported
      ? `${child.name} reported the Job ${name}, but wait did not see it in namespace ${namespace}`
      : `${child.name} exited, and there is no Job ${namespace}/${name} to wait for`;
    const remedy = "if the Job is in a different namespace, pass that with -n";
    const ifOptional = wasReported ? "" : ". If it is optional, select it with -l instead of by name";
    return new StalewatchError("JOB_NOT_FOUND", `${problem}, so its result is unknown`, remedy + ifOptional);
  }

  /**
   * Returns the Jobs to report, with their logs. If the command's own Jobs are fine, we include the others, because it
   * may have been waiting for an operator's Job.
   */
  #suspectsIn(jobs: readonly JobState[]): Promise<readonly JobState[]> {
    const own = jobs.filter(isOwn);
    return withLogsOf(own.some(isUnsuccessful) ? own : jobs, this.#observer.keptLogs, this.#request, this.#context);
  }

  #report(jobs: readonly JobState[], reason?: Reason): void {
    const { namespace, timeoutMs } = this.#request;
    this.#observer.printGaps();
    if (!jobs.some(isUnsuccessful)) return;
    report({ jobs, namespace, timeoutMs: reason === "timeout" ? timeoutMs : undefined }, this.#context.terminal);
  }

  #noteIfNone(jobs: readonly AwaitedJob[], { name }: Child): void {
    if (jobs.length > 0) return;
    note(this.#context.terminal, `saw no new Job in namespace ${this.#request.namespace} while ${name} ran`);
  }

  #noteRunning(jobs: readonly JobState[], child: Child): void {
    const running = jobs.filter(({ outcome }) => outcome === undefined).map(({ name }) => shell`job/${name}`);
    if (running.length === 0) return;
    const command = `stalewatch wait ${running.join(" ")} ${shell`-n ${this.#request.namespace}`}`;
    note(this.#context.terminal, `${child.name} exited first. To wait for the Jobs, run: ${command}`);
  }

  async #adviseOnHelm(): Promise<void> {
    const { helm, connection = {}, namespace = this.#request.namespace } = this.#command;
    if (!helm) return;
    // Look again, because Helm deletes some hooks just before it exits.
    const { jobs } = await this.#observer.lookAfterSettling({ isQuiet: true });
    const steps = stepsAfterFailure({ helm, namespace, jobs: jobs.filter(isOwn), connection });
    reportSteps("Before the next upgrade", steps, this.#context.terminal);
  }
}

function isOwn({ otherParty }: JobState): boolean {
  return otherParty === undefined;
}

function hasFailed({ outcome }: JobState): boolean {
  return outcome === "failed";
}

function isHopeless(state: JobState): boolean {
  return hasFailed(state) || isStuckForGood(state);
}

function hasProblem(state: JobState): boolean {
  return hasFailed(state) || isBlocked(state) || isStuckForGood(state);
}

function isUnsuccessful({ outcome }: JobState): boolean {
  return outcome !== "succeeded";
}
