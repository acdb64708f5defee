// Produces a report from a live cluster in one pass, for commands that run without a sidecar.
//
// Each feature reads only what it needs. `stalewatch jobs`, for example, lists and evaluates the Jobs, and reads the
// control plane's objects only if a finding may be the control plane's fault. `stalewatch controllers` can take longer:
// one read can't reveal a write loop, so if an object was only just written, we watch it for a while.
import { type Clock, Deadline, messageOf, sleep, systemClock } from "../library/base/index.ts";
import { isFinishedJob, resources } from "../library/kube/index.ts";
import { type FollowedObjects, CommandInputs, hasProblem, LOOP_WINDOW_MS } from "../controllers/index.ts";
import { cronJobTypes } from "../jobs/cronjobs/index.ts";
import { mayFollowFromControlPlane } from "../cluster/findings/index.ts";
import {
  evaluateCronJobs,
  evaluateList,
  isMissing,
  type JobsEvaluation,
  type JobsQuery,
  lastPodIn,
  OfflineEvaluation,
  type OnceOptions,
} from "../jobs/index.ts";
import { isRunOfCronJob } from "../cluster/objects/index.ts";
import { CommandLogs } from "../cluster/logs/index.ts";
import { PRECISION_MS, type ProfiledType } from "../cluster/profiles/index.ts";
import { type ListedOptions, ListedSource, pluralOf } from "../cluster/sources/index.ts";
import { type Reports, type Feature, type FeatureOptions, Features, type InspectOptions } from "./reports.ts";

export interface AskClusterOptions extends Omit<ListedOptions, "thresholds">, FeatureOptions, OnceOptions {
  /** Called with the reason when the report starts to take longer, or has to do without a detail. */
  readonly onWait?: (why: string) => void;
  /** Only logs are needed, to add to the report of a sidecar that has already looked for write loops. */
  readonly supplementsSidecar?: boolean;
  readonly inspect?: InspectOptions | undefined;
  /** The queries that may find the object that the user has named. If none does, the Events about that name are read. */
  readonly lookups?: readonly Pick<JobsQuery, "name" | "owner" | "pod">[];
}

/** Lookups may use this share of the timeout. We stop them early, because findings without details beat no findings. */
const LOOKUP_SHARE = 0.8;
/** Only an object that was written within this time can be in a write loop. */
const RECENT_WRITE_MS = 2_000;
/** How long to watch a write loop. One that reaches its threshold later is reported as pending. */
const MAX_WATCH_MS = 120_000;
const LOOP_POLL_MS = 500;
/** If reading the logs takes longer than this, we read the Leases again. Our copies would otherwise look expired. */
const CONFIRMED_FOR_MS = 3_000;

/**
 * Reads what one feature needs from a cluster, once, and returns the result of `ask`. Rejects if the API server does not respond, if the
 * feature's own types cannot be listed, and after an abort. Everything else that cannot be read is in the report's `unread`.
 */
export async function askCluster<A>(
  feature: Feature,
  options: AskClusterOptions,
  ask: (reports: Reports) => A,
): Promise<A> {
  using deadline = new Deadline(options.env?.clock ?? systemClock, options.signal);
  const { signal } = deadline;
  await using source = new ListedSource({ ...options, signal, isOnlyControlPlane: feature === "jobs" });
  const { clock } = source.env;
  let evaluation: JobsEvaluation = new OfflineEvaluation(source.snapshot, { types: [] });
  const inspection = new CommandInputs();
  const logs = options.inspect?.logTimeoutMs === undefined ? undefined : new CommandLogs();
  const features = new Features(source, () => evaluation, { ...options, inspection, logs }, source.env);
  if (feature === "cronJobs") {
    await source.withinTimeout((signal) => Promise.all(cronJobTypes.map((type) => source.read(type, signal))));
    evaluation = (await evaluateActiveRuns(source, options)) ?? evaluateCronJobs(source, options);
  } else if (feature === "jobs") {
    const lookUpUntil = endOfLookups(clock, options);
    evaluation = await evaluate(source, options);
    if (evaluation.findings.filter(mayFollowFromControlPlane, undefined).length > 0) {
      features.useControllers();
      deadline.set(lookUpUntil - clock.monotonic());
      // If this fails, the findings are reported without their cause.
      await source
        .watchDigests()
        .then(() => source.probeServer())
        .then(() => source.confirm())
        .catch(() => options.signal?.throwIfAborted());
    }
    await readLastEvents(source, features, options);
  } else {
    const { followed } = features.useControllers();
    await source.watchDigests();
    await readTypesAndLoops(source, followed, options);
    evaluation = await evaluate(source, options).catch((error: unknown) => {
      options.signal?.throwIfAborted();
      for (const type of [resources.jobs, resources.cronJobs])
        source.unread().addType(type, undefined, `cannot evaluate Jobs: ${messageOf(error)}`);
      return evaluation;
    });
    await source.confirm();
    const confirmedAt = clock.monotonic();
    if (features.controllers({ namespaces: options.namespaces, limit: 0 }).controllers.some(hasProblem))
      await source.probeServer();
    await inspect(source, features, inspection, logs, options);
    if (clock.monotonic() - confirmedAt > CONFIRMED_FOR_MS) await source.confirm();
  }
  return ask(features);
}

/** Evaluates the Jobs if a CronJob has an active one. Otherwise, or on failure, returns undefined. */
async function evaluateActiveRuns(
  source: ListedSource,
  options: AskClusterOptions,
): Promise<JobsEvaluation | undefined> {
  const jobs = source.snapshot.listDecodable(resources.jobs);
  if (!jobs.some((job) => isRunOfCronJob(job) && !isFinishedJob(job))) return undefined;
  const lookUpUntil = endOfLookups(source.env.clock, options);
  try {
    return await source.withinTimeout(async (signal) => {
      await source.read(resources.pods, signal);
      return await evaluateList(source, { ...options, lookUpUntil }, signal);
    });
  } catch (error) {
    options.signal?.throwIfAborted();
    const message = `cannot determine whether active runs are stuck: ${messageOf(error)}`;
    source.unread().add({ what: pluralOf(resources.pods), namespace: null, required: true, message });
    return undefined;
  }
}

/** If no object has the name in the query, reads the Events about it and its last pod. Those of a named pod were read with it. */
async function readLastEvents(source: ListedSource, features: Features, options: AskClusterOptions): Promise<void> {
  const { lookups = [], pod } = options;
  const typed = lookups[0]?.name ?? lookups[0]?.owner;
  if (typed === undefined || pod !== undefined || !lookups.every((one) => isMissing(features.jobs(one)))) return;
  await source.readEventsAbout(typed.slice(typed.indexOf("/") + 1));
  const lastPod = lastPodIn(source.snapshot.listDecodable(resources.events));
  if (lastPod !== undefined) await source.readEventsAbout(lastPod);
}

/** Reads the pods, Events, metrics and logs that can explain the findings of controllers. */
async function inspect(
  source: ListedSource,
  features: Features,
  inspection: CommandInputs,
  logs: CommandLogs | undefined,
  options: AskClusterOptions,
): Promise<void> {
  const { logTimeoutMs: timeoutMs, readMetrics, named } = options.inspect ?? {};
  const query = { namespaces: options.namespaces, limit: 0 };
  if (named && timeoutMs !== undefined) inspection.named = new Set(named(features.controllers(query)));
  inspection.metrics = await readMetrics?.();
  await source.readDetails(() => features.judgeControllers(query));
  if (!logs || timeoutMs === undefined) return;
  const { cluster, signal } = options;
  const logOptions = { transport: cluster.transport, clock: source.env.clock, timeoutMs, signal, now: source.now() };
  await logs.read(features.wantedLogs(query), logOptions);
  signal?.throwIfAborted();
}

/** Returns the monotonic deadline for the lookups of an evaluation that starts now. */
function endOfLookups(clock: Clock, { timeoutMs }: AskClusterOptions): number {
  return clock.monotonic() + timeoutMs * LOOKUP_SHARE;
}

async function evaluate(source: ListedSource, options: AskClusterOptions): Promise<JobsEvaluation> {
  const lookUpUntil = endOfLookups(source.env.clock, options);
  return await source.withinTimeout(async (signal) => {
    await (options.pod === undefined ? source.readCheckedTypes(signal) : source.readPod(options.pod, signal));
    return await evaluateList(source, { ...options, lookUpUntil }, signal);
  });
}

/**
 * Lists the types without a profile, and looks for write loops in any type that was just written. The requested types
 * are already being watched, so their search doesn't have to wait for the lists.
 */
async function readTypesAndLoops(
  source: ListedSource,
  followed: FollowedObjects,
  { signal, onWait, supplementsSidecar }: AskClusterOptions,
): Promise<void> {
  const { clock } = source.env;
  const recently = clock.now() - RECENT_WRITE_MS - PRECISION_MS;
  const said = new Set<string>();
  const sayOnce = (why: string): void => {
    if (!said.has(why)) onWait?.(why);
    said.add(why);
  };
  const readOthers = async (): Promise<void> => {
    await source.readDiscoveredTypes();
    const types = supplementsSidecar ? [] : followed.typesWrittenSince(recently).filter((type) => !isRequested(type));
    for (const type of types)
      source.watchDiscovered(type, (problem) => sayOnce(`cannot check ${pluralOf(type)} for write loops: ${problem}`));
    if (types.length > 0) await watchLoops(followed, clock, signal, sayOnce);
  };
  const mayLoop = followed.typesWrittenSince(recently).some(isRequested);
  await Promise.all([mayLoop && watchLoops(followed, clock, signal, sayOnce), readOthers()]);
}

function isRequested({ policy }: ProfiledType): boolean {
  return policy.isRequested;
}

/** After an object was just written, waits to see whether a controller rewrites it in a loop. `timeoutMs` does not limit this. */
async function watchLoops(
  followed: FollowedObjects,
  clock: Clock,
  signal: AbortSignal | undefined,
  onWait: (why: string) => void,
): Promise<void> {
  const startedAt = clock.now();
  onWait(`an object was just written: watching ${LOOP_WINDOW_MS / 1_000}s for write loops`);
  // Allow some extra time, because an object's window only starts with its next write.
  await sleep(clock, LOOP_WINDOW_MS + PRECISION_MS, signal);
  const isPending = (): boolean => followed.hasPendingLoop(clock.now(), startedAt + MAX_WATCH_MS);
  if (isPending()) onWait("an object is being rewritten in a loop: watching until it stops or reaches its threshold");
  while (isPending()) await sleep(clock, LOOP_POLL_MS, signal);
}
