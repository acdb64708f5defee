import { type Env, messageOf, pause, resolveEnv, sleep } from "../../runtime/base/index.ts";
import {
  Availability,
  type DeepReadonly,
  Discovery,
  KubeClient,
  type Lease,
  outageOf,
  type Resource,
  resources,
} from "../../runtime/kube/index.ts";
import {
  type CheckOptions,
  evaluateCluster,
  listCluster,
  type ListClusterOptions,
  pluralOf,
  timeoutError,
  type Unread,
  unreadOfCronJobs,
  UnreadParts,
} from "../jobs/index.ts";
import type { Finding } from "../findings/index.ts";
import { Snapshot } from "../objects/index.ts";
import type { ControllersAnswer } from "../controllers/answer.ts";
import { JobActivity, type JobSources } from "../controllers/job-controllers.ts";
import type { Profile } from "../profiles/profile.ts";
import { PRECISION_MS } from "../controllers/waits/starts.ts";
import { LOOP_WINDOW_MS } from "../controllers/waits/write-loops.ts";
import { WatchedControllers } from "../sources/watched/watched-digests.ts";

/** `timeoutMs` limits each step that reads, and not the time in which it watches a loop. */
export interface ControllersInClusterOptions extends ListClusterOptions, CheckOptions {
  /** The user's profiles. */
  readonly profiles: readonly Profile[];
  /** A label selector for the objects that count. */
  readonly selector?: string | undefined;
  /** The maximum length of each list of objects. */
  readonly limit: number;
  /** Called with the reason when the answer starts to take longer. */
  readonly onWait?: (why: string) => void;
}

type Options = ControllersInClusterOptions & { readonly env: Env; readonly signal: AbortSignal };

/** An object in a loop was written within this time. */
const RECENT_WRITE_MS = 2_000;
/** A loop with a later threshold is reported as pending. */
const MAX_WATCH_MS = 120_000;
const SYNC_POLL_MS = 10;
const LOOP_POLL_MS = 500;

/**
 * Checks the controllers of a cluster once. Answers at once unless an object may be in a loop. Rejects if the API server does not answer,
 * and after an abort. Everything else that cannot be read is in `unread`.
 */
export async function controllersInCluster(given: ControllersInClusterOptions): Promise<ControllersAnswer> {
  const options = { ...given, env: resolveEnv(given.env), signal: given.signal ?? new AbortController().signal };
  const { cluster, userAgent, namespaces, profiles, thresholds, selector, limit, env } = options;
  const client = new KubeClient({ transport: cluster.transport, env, userAgent });
  const discovery = new Discovery({ transport: cluster.transport, env, userAgent });
  const watched = new WatchedControllers({ client, discovery, namespaces, profiles, thresholds, selector, env });
  try {
    await inTime(options, async (signal) => {
      // Fails early with an error that would otherwise appear once per type.
      await client.serverVersion(signal);
      await watched.update(await discovery.read(signal), signal);
      while (!watched.isSettled && !signal.aborted) await pause(env.clock, SYNC_POLL_MS, signal);
    });
    await watchLoops(watched, options);
    const { jobs, findings, unread: unreadJobs } = await readJobs(options);
    // Last, because an old copy of a lease looks expired.
    const { leases, failure } = await readLeases(options);
    await inTime(options, async (signal) => {
      await watched.confirm(signal);
      // Only the second failure makes a type unread, and until then its finding is missing.
      await watched.confirm(signal);
    });
    const now = env.clock.now();
    const outage = outageOf(cluster, env.clock);
    // While etcd hangs, the API server still tells its version.
    if (!outage && !Availability.of(cluster.transport).hasAnswered) throw timeoutError(cluster);
    const answer = watched.answer(
      { now, limit, jobs, isOnce: true, around: { leases, findings, processes: [] } },
      { atMostMs: 0, outage: outage?.until === null ? outage : undefined },
    );
    const unreadLeases = failure === undefined ? [] : [unreadLeasesOf(answer.controllers, failure)];
    return { at: new Date(now).toISOString(), ...answer, unread: [...answer.unread, ...unreadJobs, ...unreadLeases] };
  } finally {
    await watched.close();
  }
}

/** Unlike `withTimeout`, it lets the task end with what it has. */
async function inTime(
  { cluster, env, signal, timeoutMs }: Options,
  task: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const late = new AbortController();
  const timer = env.clock.setTimer(() => late.abort(timeoutError(cluster)), timeoutMs);
  try {
    await task(AbortSignal.any([signal, late.signal]));
    signal.throwIfAborted();
  } finally {
    timer.cancel();
  }
}

async function watchLoops(watched: WatchedControllers, { env: { clock }, signal, onWait }: Options): Promise<void> {
  const startedAt = clock.now();
  if (watched.lastWriteAt < startedAt - RECENT_WRITE_MS - PRECISION_MS) return;
  onWait?.(`an object was written just now: watching ${LOOP_WINDOW_MS / 1_000}s for write loops`);
  // The window of an object starts with its next write.
  await sleep(clock, LOOP_WINDOW_MS + PRECISION_MS, signal);
  const isPending = (): boolean => watched.hasPendingLoop(clock.now(), startedAt + MAX_WATCH_MS);
  if (isPending()) onWait?.("an object is rewritten in a loop: watching until it stops or reaches its threshold");
  while (isPending()) await sleep(clock, LOOP_POLL_MS, signal);
}

interface ReadJobs {
  readonly jobs: JobSources;
  readonly findings: readonly Finding[];
  readonly unread: readonly Unread[];
}

async function readJobs(options: Options): Promise<ReadJobs> {
  let listed = new Snapshot();
  const onListed = (snapshot: Snapshot): void => void (listed = snapshot);
  const evaluation = { ...options, ownerRules: [], discoverOwners: false, selector: undefined, all: true, onListed };
  const { findings, unread } = await evaluateCluster(evaluation).catch((error: unknown) => {
    options.signal.throwIfAborted();
    const types = [resources.jobs, resources.cronJobs];
    return { findings: [], unread: types.map((type) => unreadType(type, true, "cannot evaluate Jobs", error)) };
  });
  const activity = new JobActivity();
  for (const job of listed.listDecodable(resources.jobs)) activity.observe(job);
  const count = (type: Resource): number | string | undefined =>
    unread.find(({ what }) => what === pluralOf(type))?.message ??
    (listed.knows(type) ? [...listed.list(type)].length : undefined);
  const objects = { job: count(resources.jobs), cronjob: count(resources.cronJobs) };
  return { jobs: { activity, objects }, findings, unread: unreadOfCronJobs(unread) };
}

interface ReadLeases {
  readonly leases: readonly DeepReadonly<Lease>[];
  /** Why some are missing. */
  readonly failure?: unknown;
}

/** A controller usually runs in another namespace than its objects, so this tries all namespaces first. */
async function readLeases(options: Options): Promise<ReadLeases> {
  const list = async (namespaces: readonly string[]): Promise<ReadLeases["leases"]> => {
    const listed = await listCluster([resources.leases], { ...options, namespaces }, new UnreadParts());
    return listed.listDecodable(resources.leases);
  };
  try {
    return { leases: await list([]) };
  } catch (error) {
    options.signal.throwIfAborted();
    // The first error is reported either way.
    const leases = options.namespaces.length > 0 ? await list(options.namespaces).catch(() => []) : [];
    return { leases, failure: error };
  }
}

/** A stopped controller whose lease is missing can look uninstalled, which is only a remark. */
function unreadLeasesOf(controllers: ControllersAnswer["controllers"], failure: unknown): Unread {
  const required = controllers.some(({ finding }) => finding?.cause === "not-installed");
  return unreadType(resources.leases, required, "cannot determine which controllers have a leader", failure);
}

function unreadType(type: Resource, required: boolean, problem: string, error: unknown): Unread {
  return { what: pluralOf(type), namespace: null, required, message: `${problem}: ${messageOf(error)}` };
}
