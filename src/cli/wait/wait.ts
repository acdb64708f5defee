import { sleep } from "../../library/base/index.ts";
import { EXIT } from "../errors.ts";
import { note } from "../terminal.ts";
import { AwaitedJobs, haveSucceeded } from "./awaited-jobs.ts";
import { LOOK_INTERVAL_MS, Observer } from "./observer.ts";
import type { WaitContext, WaitRequest } from "./request.ts";
import type { Look } from "./progress.ts";
import { isStuckForGood, type JobState } from "./steps.ts";

/** Follows Jobs until all have succeeded, one cannot succeed, or the time is over. Returns the exit code. Rejects after an abort. */
export function waitForJobs(request: WaitRequest, context: WaitContext): Promise<number> {
  const observer = new Observer(new AwaitedJobs(request, false), request, context);
  return observer.runDuring(() => awaitResult(observer, request, context));
}

/** Like `waitForJobs`, with an observer that runs already. */
export async function awaitResult(observer: Observer, request: WaitRequest, context: WaitContext): Promise<number> {
  const { namespace, timeoutMs } = request;
  const last = await lastLook(observer, request, context);
  if (haveSucceeded(last.jobs)) return EXIT.success;
  // Loaded on demand, because most waits have nothing to report.
  const [{ withLogsOf }, { exitCodeOf, report }] = await Promise.all([import("./logs.ts"), import("./report.ts")]);
  const jobs = await withLogsOf(last.jobs, observer.keptLogs, request, context);
  report({ jobs, namespace, timeoutMs: isHopeless(jobs, request) ? undefined : timeoutMs }, context.terminal);
  return exitCodeOf(jobs);
}

async function lastLook(observer: Observer, request: WaitRequest, context: WaitContext): Promise<Look> {
  const { namespace, selector } = request;
  const { terminal, signal, env } = context;
  const isOver = ({ jobs }: Look): boolean => isHopeless(jobs, request) || observer.isLate();
  if (selector !== undefined && observer.hasListed() && observer.look().jobs.length === 0) {
    note(terminal, `no Job in namespace ${namespace} matches ${selector} yet`);
  }
  for (; ; await sleep(env.clock, LOOK_INTERVAL_MS, signal)) {
    const look = observer.look();
    if (haveSucceeded(look.jobs)) return look;
    if (!isOver(look)) continue;
    const last = await observer.lookAfterSettling();
    if (haveSucceeded(last.jobs)) return last;
    if (!isOver(last)) continue;
    observer.printGaps();
    return last;
  }
}

function isHopeless(jobs: readonly JobState[], { failFast }: WaitRequest): boolean {
  return jobs.some((state) => (state.outcome ? state.outcome !== "succeeded" : failFast && isStuckForGood(state)));
}
