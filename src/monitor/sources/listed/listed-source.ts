import { type Env, messageOf, resolveEnv, StalewatchError, withTimeout } from "../../../runtime/base/index.ts";
import {
  Availability,
  type Cluster,
  type DeepReadonly,
  Discovery,
  isNotFound,
  type Job,
  KubeClient,
  type KubeObject,
  type ListPage,
  type Resource,
  resourceName,
  resources,
} from "../../../runtime/kube/index.ts";
import { type OwnerOptions, type OwnerRules, Snapshot } from "../../objects/index.ts";
import { type Unread, UnreadParts } from "../unread.ts";
import type { Dependency } from "../../jobs/evaluation/dependencies.ts";
import { LookupReader, ObjectsWithLookups } from "../../jobs/evaluation/lookups.ts";
import { OfflineEvaluation } from "../../jobs/evaluation/offline.ts";
import { OwnerDiscovery } from "../owner-discovery.ts";
import type { EvaluationAnswer, Selection } from "../../jobs/selection.ts";
import { cachedScope, evaluatedTypes, optionalTypes, requiredTypes } from "../../jobs/evaluation/evaluated-types.ts";
import type { CheckOptions } from "../../jobs/evaluation/evaluator.ts";

/** Lookups end after this part of the timeout: findings without details are better than none. */
const LOOKUP_SHARE = 0.8;

export interface ListClusterOptions {
  readonly cluster: Pick<Cluster, "server" | "transport">;
  readonly userAgent: string;
  /** Empty means all. */
  readonly namespaces: readonly string[];
  /** Limit for all requests together. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  readonly env?: Partial<Env>;
  /** Called for each page of a list. */
  readonly onPage?: (resource: Resource, page: Pick<ListPage<KubeObject>, "items" | "last">) => void;
}

export interface EvaluateClusterOptions
  extends ListClusterOptions, OwnerOptions, CheckOptions, Omit<Selection, "namespaces"> {
  /** Include pending findings. */
  readonly all: boolean;
  /** Receives the objects before they are evaluated. */
  readonly onListed?: (listed: Snapshot) => void;
}

export interface ClusterEvaluation extends EvaluationAnswer {
  /** What could not be read: one line each. */
  readonly notes: readonly string[];
  readonly unread: readonly Unread[];
}

/**
 * Lists all objects of these types once, and adds undecodable ones to `unread`. Rejects if a type cannot be listed, and with
 * `EVALUATION_TIMEOUT`.
 */
export async function listCluster(
  types: readonly Resource[],
  options: ListClusterOptions,
  unread: UnreadParts,
): Promise<Snapshot> {
  return await withinTimeout(options, async ({ client, signal }) => {
    const listed = new Snapshot();
    await Promise.all(types.map((resource) => listInto(listed, resource, { ...options, client, signal, unread })));
    return listed;
  });
}

/**
 * Evaluates a cluster once: lists everything, like a dump, and reads more about objects that look wrong.
 * Rejects if Jobs cannot be listed, and with `EVALUATION_TIMEOUT`.
 */
export async function evaluateCluster(options: EvaluateClusterOptions): Promise<ClusterEvaluation> {
  return await withinTimeout(options, (reader) => evaluate(options, reader));
}

interface Reader {
  readonly client: KubeClient;
  readonly env: Env;
  /** Aborts when the time is over. */
  readonly signal: AbortSignal;
}

async function withinTimeout<T>(options: ListClusterOptions, task: (reader: Reader) => Promise<T>): Promise<T> {
  const { cluster, userAgent, timeoutMs: ms, signal } = options;
  const env = resolveEnv(options.env);
  const client = new KubeClient({ transport: cluster.transport, env, userAgent });
  const limit = { clock: env.clock, ms, signal, timeoutError: () => timeoutError(cluster) };
  return await withTimeout(limit, (limited) => task({ client, env, signal: limited }));
}

export function timeoutError({ server, transport }: Pick<Cluster, "server" | "transport">): StalewatchError {
  if (!Availability.of(transport).hasAnswered) {
    const remedy = "check it and the network, or increase --request-timeout";
    return new StalewatchError("EVALUATION_TIMEOUT", `the API server ${server} has not answered in time`, remedy);
  }
  const remedy = "increase --request-timeout, or select fewer objects with --namespace";
  return new StalewatchError("EVALUATION_TIMEOUT", `evaluation of ${server} timed out`, remedy);
}

async function evaluate(options: EvaluateClusterOptions, { client, env, signal }: Reader): Promise<ClusterEvaluation> {
  const { namespaces, thresholds = [], all, selector, name } = options;
  const lookUpUntil = env.clock.monotonic() + options.timeoutMs * LOOKUP_SHARE;
  const listed = new Snapshot();
  const notes: string[] = [];
  const unread = new UnreadParts(options.ownerRules);
  const tryToList = async (resource: Resource): Promise<void> => {
    await listInto(listed, resource, { ...options, client, signal, unread }).catch((error: unknown) => {
      signal.throwIfAborted();
      const problem = `cannot list ${resourceName(resource)}: ${messageOf(error)}`;
      if (isNotFound(error)) return unread.addNotServed(resource, problem);
      notes.push(problem);
      unread.addType(resource, undefined, problem);
    });
  };
  await listInto(listed, resources.jobs, { ...options, client, signal, unread });
  const ownerRules = [...options.ownerRules, ...(await ownersOf(listed, { options, client, env, notes, signal }))];
  for (const problem of notes) unread.addOwners(problem);
  const others = [...requiredTypes, ...optionalTypes(ownerRules)].filter((resource) => resource !== resources.jobs);
  await Promise.all(others.map(tryToList));
  options.onListed?.(listed);

  const lookups = new LookupReader({ client, env, namespaces, once: true });
  const evaluation = new OfflineEvaluation(listed, {
    types: evaluatedTypes(ownerRules).filter(
      ({ resource, reads }) => resource === resources.jobs || reads.every((type) => listed.knows(type)),
    ),
    // A Job that has failed is reported even then.
    hasUnreadPods: () => !listed.knows(resources.pods),
    thresholds,
    cronTimeZone: options.cronTimeZone,
    objects: new ObjectsWithLookups(listed, lookups),
    once: true,
  });
  const now = env.clock.now();
  const changed = (dependency: Dependency): void => evaluation.evaluateDependents(dependency, now);
  lookups.addUser({ hasSuspect: () => true, changed });
  const done = new AbortController();
  const running = lookups.run({ signal: AbortSignal.any([signal, done.signal]) });
  const timer = env.clock.setTimer(() => done.abort(), Math.max(0, lookUpUntil - env.clock.monotonic()));
  try {
    evaluation.evaluateAll(now);
    await lookups.whenIdle();
    signal.throwIfAborted();
  } finally {
    timer.cancel();
    done.abort();
    await running;
  }
  lookups.giveUp("no time is left: increase --request-timeout, or select fewer objects with --namespace");
  lookups.addUnread(unread);
  const isUnread = (job: DeepReadonly<Job>): boolean => unread.hides(job, () => listed.podsOf(job.metadata.uid).length);
  const answer = evaluation.answer({ now, namespaces, selector, name, all, isUnread });
  return { ...answer, notes: [...notes, ...lookups.notes()], unread: unread.list(namespaces) };
}

interface ListOptions extends Pick<ListClusterOptions, "namespaces" | "onPage">, Pick<Reader, "client" | "signal"> {
  readonly unread: UnreadParts;
}

/** Adds nothing if a list fails: checks must not take objects in a forbidden namespace for deleted ones. */
async function listInto(
  snapshot: Snapshot,
  resource: Resource,
  { client, namespaces, signal, unread, onPage }: ListOptions,
): Promise<void> {
  const pages: ListPage<KubeObject>[] = [];
  for (const namespace of resource.namespaced && namespaces.length > 0 ? namespaces : [undefined]) {
    const options = { ...cachedScope(resource, namespace), signal };
    for await (const page of client.list(resource, options)) {
      pages.push(page);
      onPage?.(resource, page);
    }
  }
  snapshot.declare(resource);
  for (const { items, undecodable = [] } of pages) {
    for (const object of items) snapshot.set(resource, object);
    for (const each of undecodable) unread.addObject(resource, each);
    for (const { object } of undecodable) if (object) snapshot.set(resource, object, true);
  }
}

interface OwnersParts extends Reader {
  readonly options: EvaluateClusterOptions;
  readonly notes: string[];
}

/** Types that control the listed Jobs. Permissions may differ by namespace. */
async function ownersOf(listed: Snapshot, { options, client, env, notes, signal }: OwnersParts): Promise<OwnerRules[]> {
  const { cluster, userAgent, namespaces, ownerRules, discoverOwners } = options;
  const found: OwnerRules[] = [];
  if (!discoverOwners) return found;
  const discovery = new Discovery({ transport: cluster.transport, env, userAgent });
  const onFound = (rules: OwnerRules): void => void found.push(rules);
  for (const namespace of namespaces.length > 0 ? namespaces : [undefined]) {
    const owners = new OwnerDiscovery({ client, discovery, namespace, known: [...ownerRules, ...found], onFound, env });
    for (const job of listed.list(resources.jobs)) {
      if (namespace === undefined || job.metadata.namespace === namespace) owners.observe(job);
    }
    if (owners.isBusy) await owners.discover(discovery.latest ?? (await discovery.read(signal)), signal);
    notes.push(...owners.notes());
  }
  return found;
}
