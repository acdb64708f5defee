// Records a cluster to a file, so that the checks can be replayed later.
//
// Someone might record overnight to catch a Job that sometimes gets stuck, and then share the file. So `pickRecordedPart`
// drops what the checks don't read, especially annotations and termination messages, which may hold secrets. If a check
// starts to read something new, make sure that it's recorded.
import { type Log, messageOf, noopLog, pause, Supervisor, whenAborted } from "../../../library/base/index.ts";
import {
  apiVersionOf,
  type ContainerStatus,
  controllerOf,
  type CronJob,
  type DeepReadonly,
  type Event,
  groupVersionOf,
  isFinishedPod,
  isOfKubernetes,
  isUndecodable,
  type Job,
  JOB_NAME_LABEL,
  type KubeClient,
  type KubeObject,
  type ListerWatcher,
  type Pod,
  type Resource,
  resources,
  type Scope,
} from "../../../library/kube/index.ts";
import { withMaskedMessages } from "../../../formats/mask/index.ts";
import {
  annotationNames,
  isTracked,
  lookupResources,
  type NodeSummary,
  type OwnerOptions,
  ownerResource,
  type OwnerRules,
} from "../../objects/index.ts";
import { currentTargets, scrapeTarget, type Target, type TargetGroup } from "../../../lag/targets/index.ts";
import { recordedTypes } from "../checked-types.ts";
import { OwnerDiscovery } from "../owner-discovery.ts";
import { cachedScope, eachNamespace } from "../scopes.ts";
import { RecordingFile } from "./format.ts";
import { PodEvents } from "./pod-events.ts";
import { type DigestOptions, recordDigests } from "./record-digests.ts";
import { recordType, type TypeLines, type RecordTypeOptions } from "./record-type.ts";

export interface RecordOptions extends OwnerOptions, DigestOptions, Pick<RecordTypeOptions, "onProblem"> {
  readonly client: ListerWatcher & Pick<KubeClient, "review" | "reviewRules" | "quiet">;
  readonly targets: readonly (Target | TargetGroup)[];
  readonly targetIntervalMs: number;
  readonly path: string;
}

/**
 * Writes the lists and watch events of what the checks can read, and the caches of targets, until the signal aborts. Resolves when the
 * file is complete. Skips forbidden types. Rejects with `FILE_UNWRITABLE`.
 */
export async function recordCluster(options: RecordOptions, signal: AbortSignal): Promise<void> {
  const { namespaces, targets, path, env } = options;
  const file = await RecordingFile.create(path, env.clock);
  const parts = new Supervisor(signal);
  const podEventsIn = new Map<string | undefined, PodEvents>();
  const startType = (resource: Resource, namespace: string | undefined, discovery?: OwnerDiscovery): void => {
    const scope = resource.namespaced && namespace !== undefined ? { namespace } : {};
    const podEvents = podEventsIn.getOrInsertComputed(
      namespace,
      () => new PodEvents(objectLines(file, resources.events, scope, options)),
    );
    const lines = resource === resources.events ? podEvents.lines : objectLines(file, resource, scope, options);
    const onObject: RecordTypeOptions["onObject"] = (object, isDeleted) => {
      discovery?.observe(object as DeepReadonly<Job>);
      const written = showTo(podEvents, resource, object, isDeleted);
      if (written) parts.start(() => written);
    };
    // A replay can't look up the pod that holds a Lease, so record all pods instead of only those of Jobs.
    const watched = resource === resources.pods ? scope : cachedScope(resource, namespace);
    parts.start((stop) => recordType({ ...options, resource, scope: watched, lines, onObject }, stop));
  };
  parts.start((stop) => options.discovery.run({ signal: stop }));
  const owners = options.ownerRules.map(ownerResource).filter(({ group }) => !isOfKubernetes(group));
  for (const resource of recordedTypes(options)) {
    for (const namespace of eachNamespace(namespaces, resource)) {
      if (resource !== resources.jobs || !options.discoverOwners) {
        startType(resource, namespace);
        continue;
      }
      const discovery = discoveryFor(options, namespace, (found) => {
        owners.push(found);
        startType(found, namespace);
      });
      parts.start((stop) => discovery.run({ signal: stop }));
      startType(resource, namespace, discovery);
    }
  }
  parts.start((stop) => recordDigests(options, { file, parts, owners }, stop));
  for (const target of targets) parts.start((stop) => recordTarget(target, file, options, stop));
  await whenAborted(parts.signal);
  try {
    await parts.ended();
  } finally {
    await file.close();
  }
}

/** Returns a promise if the object causes withheld Events to be written. */
function showTo(
  podEvents: PodEvents,
  resource: Resource,
  object: DeepReadonly<KubeObject>,
  isDeleted: boolean,
): Promise<void> | undefined {
  if (resource === resources.events) return podEvents.noteEvent(object, isDeleted);
  if (resource === resources.jobs) return podEvents.noteJob(object);
  return resource === resources.pods && isOfJob(object as DeepReadonly<Pod>)
    ? podEvents.notePodOfJob(object)
    : undefined;
}

function discoveryFor(
  { client, discovery, ownerRules: known, onProblem, env: { clock } }: RecordOptions,
  namespace: string | undefined,
  onType: (resource: Resource) => void,
): OwnerDiscovery {
  const warn: Log["warn"] = (_event, { type, reason } = {}) => onProblem(`${String(type)}: ${String(reason)}`);
  const onFound = (rules: OwnerRules): void => onType(ownerResource(rules));
  return new OwnerDiscovery({
    client,
    discovery,
    namespace,
    known,
    onFound,
    env: { clock, log: { ...noopLog, warn } },
  });
}

function objectLines(file: RecordingFile, resource: Resource, scope: Scope, owners: OwnerOptions): TypeLines {
  const [apiVersion, kind] = [apiVersionOf(resource), resource.kind];
  return {
    recorded: (object) => ({ apiVersion, kind, ...withMaskedMessages(pickRecordedPart(resource, object, owners)) }),
    list({ sentAt, resourceVersion, undecodable }, pages) {
      const object = { apiVersion, kind: `${kind}List`, metadata: { resourceVersion } };
      return file.writeList("LISTED", { sentAt, ...scope, undecodable, object }, pages);
    },
    event: (type, fields) => file.write(type, fields),
    bookmark: (resourceVersion) =>
      file.write("BOOKMARK", { object: { apiVersion, kind, metadata: { resourceVersion } } }),
    end: (reason) => file.write("WATCH_ENDED", { apiVersion, kind, reason }),
  };
}

/**
 * Returns the part of an object that the checks read. Even an irrelevant object keeps its identity and resourceVersion,
 * because those are needed to compute the targets' lag.
 */
function pickRecordedPart(resource: Resource, object: DeepReadonly<KubeObject>, owners: OwnerOptions): object {
  const { name, namespace, uid, resourceVersion } = object.metadata;
  const identity = { metadata: { name, namespace, uid, resourceVersion } };
  if (isUndecodable(object)) return withReadAnnotations(object);
  if (resource === lookupResources.nodes) {
    const { spec, status } = object as DeepReadonly<NodeSummary>;
    return { ...identity, spec, status: { conditions: status.conditions?.filter(({ type }) => type === "Ready") } };
  }
  if (resource === resources.events && !isAboutEvaluated(object, owners)) return identity;
  if (resource === resources.cronJobs) return withReadTemplates(withReadAnnotations(object) as CronJob);
  if (resource !== resources.pods) return withReadAnnotations(object);
  const pod = object as DeepReadonly<Pod>;
  if (isOfJob(pod)) return withoutTerminationMessages(withReadAnnotations(pod) as Pod);
  const { creationTimestamp } = pod.metadata;
  return { metadata: { ...identity.metadata, creationTimestamp }, status: startAndEndOf(pod) };
}

/**
 * Whether an Event may be about an object that we check. This errs on the side of yes, because an Event doesn't show
 * whether its custom resource will own a Job. `PodEvents` has already left out those of other pods.
 */
function isAboutEvaluated(
  { involvedObject }: DeepReadonly<Event>,
  { ownerRules, discoverOwners }: OwnerOptions,
): boolean {
  const { kind, apiVersion = "" } = involvedObject ?? {};
  const types = [resources.pods, resources.jobs, resources.cronJobs, ...ownerRules.map(({ resource }) => resource)];
  return (
    types.some((type) => type.kind === kind) || (discoverOwners && !isOfKubernetes(groupVersionOf(apiVersion).group))
  );
}

/**
 * Whether a pod belongs to a Job. No single sign is enough: a manual selector omits the label, and an orphan has no
 * owner.
 */
function isOfJob(pod: DeepReadonly<Pod>): boolean {
  const hasLabel = pod.metadata.labels?.[JOB_NAME_LABEL] !== undefined;
  return hasLabel || controllerOf(pod)?.kind === resources.jobs.kind || isTracked(pod);
}

/** Returns the status to record for a pod without a Job. It may hold a Lease, so we keep when it started and ended. */
function startAndEndOf(pod: DeepReadonly<Pod>): object {
  const { phase, startTime, conditions, containerStatuses, initContainerStatuses } = pod.status;
  if (!isFinishedPod(pod)) return { phase, startTime };
  return {
    phase,
    startTime,
    conditions: conditions?.map(({ type, status, lastTransitionTime }) => ({ type, status, lastTransitionTime })),
    initContainerStatuses: initContainerStatuses?.map(containerEnd),
    containerStatuses: containerStatuses?.map(containerEnd),
  };
}

function containerEnd({ name, state }: DeepReadonly<ContainerStatus>): object {
  return { name, state: { terminated: { finishedAt: state?.terminated?.finishedAt } } };
}

/** Returns a copy without the annotations that no check reads, which may contain a secret. */
function withReadAnnotations(object: DeepReadonly<KubeObject>): KubeObject {
  const copy = structuredClone(object) as KubeObject;
  const { metadata } = copy;
  for (const name of Object.keys(metadata.annotations ?? {})) if (!READ.has(name)) delete metadata.annotations?.[name];
  return copy;
}

/** Removes all metadata from the CronJob's templates, except the annotations that checks read. */
function withReadTemplates(cronJob: CronJob): CronJob {
  const { jobTemplate } = cronJob.spec;
  for (const template of [jobTemplate, jobTemplate?.spec?.template]) {
    if (!template?.metadata) continue;
    const read = Object.entries(template.metadata.annotations ?? {}).filter(([name]) => READ.has(name));
    if (read.length > 0) template.metadata = { annotations: Object.fromEntries(read) };
    else delete template.metadata;
  }
  return cronJob;
}

/** Removes the termination messages from the pod, because a container may write a secret into them. */
function withoutTerminationMessages(pod: Pod): Pod {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
  for (const { state, lastState } of [...containerStatuses, ...initContainerStatuses]) {
    delete state?.terminated?.message;
    delete lastState?.terminated?.message;
  }
  return pod;
}

const READ: ReadonlySet<string> = new Set(Object.values(annotationNames));

/** Records the metrics of a target that describe its caches. Rejects only with errors of the file. */
async function recordTarget(
  configured: Target | TargetGroup,
  file: RecordingFile,
  { targetIntervalMs, onProblem, env: { clock } }: RecordOptions,
  signal: AbortSignal,
): Promise<void> {
  try {
    while (!signal.aborted) {
      for (const target of await currentTargets(configured, clock, signal)) {
        const sentAt = new Date(clock.now()).toISOString();
        const page = await scrapeTarget(target, clock, signal).catch((error: unknown) => {
          if (!signal.aborted) onProblem(`target ${target.name}: ${messageOf(error)}`);
          return undefined;
        });
        if (!page) continue;
        const samples = page.samples
          // JSON has no NaN and no Infinity.
          .filter(({ value }) => Number.isFinite(value))
          .map(({ name, labels, value }) => ({ name, labels: Object.fromEntries(labels), value }));
        await file.write("TARGET", { sentAt, target: target.name, samples });
      }
      await pause(clock, targetIntervalMs, signal);
    }
  } finally {
    if ("source" in configured) await configured.source.close();
  }
}
