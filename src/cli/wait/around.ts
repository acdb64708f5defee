import { endsWithin, StalewatchError } from "../../runtime/base/index.ts";
import { EXIT } from "../errors.ts";
import { note } from "../terminal.ts";
import { AwaitedJobs } from "./awaited-jobs.ts";
import type { Child } from "./child.ts";
import { withLogsOf } from "./logs.ts";
import { LOOK_INTERVAL_MS, Observer, type WaitContext, type WaitRequest } from "./observer.ts";
import type { Look } from "./progress.ts";
import { report } from "./report.ts";
import { isStuckForGood, type JobState } from "./steps.ts";

/** Helm notices a failed hook itself, and then deletes it or rolls back. */
const OWN_END_MS = 5_000;

/** Why `wait` asks the command to end. */
type Stop = "problem" | "timeout";

/** Runs a command, and explains the Jobs that start meanwhile. Returns the exit code. Never leaves the command running. */
export async function waitAround(
  start: () => Promise<Child>,
  request: WaitRequest,
  context: WaitContext,
): Promise<number> {
  const { namespace } = request;
  const awaited = new AwaitedJobs(request, true);
  const observer = new Observer(awaited, request, context);
  return await observer.runDuring(async () => {
    // Without the list, each older Job would count as a new one.
    if (!observer.hasListed()) {
      const remedy = "check the connection and your permissions, or increase --request-timeout";
      throw new StalewatchError(
        "EVALUATION_TIMEOUT",
        `the command was not run: cannot list and watch the Jobs in namespace ${namespace}`,
        remedy,
      );
    }
    awaited.commandStarts();
    const child = await start();
    try {
      return await explain(child, observer, request, context);
    } finally {
      // An error in explaining must not break a deployment.
      if (context.signal.aborted) child.stop();
      await child.ended;
    }
  });
}

async function explain(child: Child, observer: Observer, request: WaitRequest, context: WaitContext): Promise<number> {
  const { namespace, timeoutMs } = request;
  const { terminal } = context;
  const { look, stop } = await follow(child, observer, request, context);
  if (stop) {
    note(
      terminal,
      `${stop === "problem" ? "a Job cannot succeed" : "timed out"}: sending SIGTERM to ${child.name}, and waiting for it`,
    );
    child.stop();
  }
  const jobs = await withLogsOf(look.jobs, observer.keptLogs, request, context);
  const code = await child.ended;
  observer.printGaps(look);
  if (jobs.length === 0) note(terminal, `saw no new Job in namespace ${namespace} while ${child.name} ran`);
  if (jobs.some(({ outcome }) => outcome !== "succeeded")) {
    report({ jobs, namespace, timeoutMs: stop === "timeout" ? timeoutMs : undefined }, terminal);
  }
  if (stop === "problem") return EXIT.found;
  return stop === "timeout" && code === EXIT.success ? EXIT.failure : code;
}

/** Returns when the command has ended, or should end. */
async function follow(
  child: Child,
  observer: Observer,
  { failFast }: WaitRequest,
  { signal, env: { clock } }: WaitContext,
): Promise<{ readonly look: Look; readonly stop?: Stop }> {
  let hasEnded = false;
  const ended = child.ended.then(() => (hasEnded = true));
  const stopFor = ({ jobs }: Look): Stop | undefined => {
    if (failFast && jobs.some((state) => hasFailed(state) || isStuckForGood(state))) return "problem";
    return observer.isLate() ? "timeout" : undefined;
  };
  while (!(await endsWithin(ended, LOOK_INTERVAL_MS, clock))) {
    signal.throwIfAborted();
    const first = observer.look();
    if (!stopFor(first)) continue;
    if (first.jobs.some(hasFailed)) await endsWithin(ended, OWN_END_MS, clock);
    const look = await observer.lookAfterSettling();
    const stop = stopFor(look);
    if (hasEnded) return { look };
    if (stop) return { look, stop };
  }
  return { look: await observer.lookAfterSettling() };
}

function hasFailed({ outcome }: JobState): boolean {
  return outcome === "failed";
}
