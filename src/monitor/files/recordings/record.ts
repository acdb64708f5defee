import { type Log, messageOf, noopLog, pause, Supervisor, whenAborted } from "../../../runtime/base/index.ts";
import {
  apiVersionOf,
  type DeepReadonly,
  type Job,
  type KubeClient,
  type KubeObject,
  type ListerWatcher,
  type Pod,
  type Resource,
  resources,
  type Scope,
} from "../../../runtime/kube/index.ts";
import { currentTargets, scrapeTarget, type Target, type TargetGroup } from "../../targets/index.ts";
import { annotationNames, isBuiltIn, type OwnerOptions, ownerResource, type OwnerRules } from "../../objects/index.ts";
import { cachedScope, OwnerDiscovery, recordedTypes } from "../../evaluation/index.ts";
import { RecordingFile } from "./format.ts";
import { type DigestOptions, recordDigests } from "./record-digests.ts";
import { recordType, type TypeLines, type TypeOptions } from "./record-type.ts";

export interface RecordOptions extends OwnerOptions, DigestOptions, Pick<TypeOptions, "onProblem"> {
  readonly client: ListerWatcher & Pick<KubeClient, "review">;
  readonly targets: readonly (Target | TargetGroup)[];
  readonly targetIntervalMs: number;
  readonly path: string;
}

/**
 * Writes the lists and watch events of what the checks can read, and the caches of targets, until the signal aborts. Resolves when the
 * file is complete. Skips forbidden types. Rejects with `FILE_UNWRITABLE`.
 */
export async function record(options: RecordOptions, signal: AbortSignal): Promise<void> {
  const { namespaces, targets, path, env } = options;
  const file = await RecordingFile.create(path, env.clock);
  const parts = new Supervisor(signal);
  const startType = (resource: Resource, namespace: string | undefined, onObject?: TypeOptions["onObject"]): void => {
    const scope = resource.namespaced && namespace !== undefined ? { namespace } : {};
    const lines = objectLines(file, resource, scope);
    // A replay cannot look up the pod that holds a lease, so it needs more than the pods of Jobs.
    const watched = resource === resources.pods ? scope : cachedScope(resource, namespace);
    parts.start((stop) => recordType({ ...options, resource, scope: watched, lines, onObject }, stop));
  };
  parts.start((stop) => options.discovery.run({ signal: stop }));
  const owners = options.ownerRules.map(ownerResource).filter(({ group }) => !isBuiltIn(group));
  for (const resource of recordedTypes(options)) {
    for (const namespace of resource.namespaced && namespaces.length > 0 ? namespaces : [undefined]) {
      if (resource !== resources.jobs || !options.discoverOwners) {
        startType(resource, namespace);
        continue;
      }
      const discovery = discoveryFor(options, namespace, (found) => {
        owners.push(found);
        startType(found, namespace);
      });
      parts.start((stop) => discovery.run({ signal: stop }));
      startType(resource, namespace, (job) => discovery.observe(job as DeepReadonly<Job>));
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

function objectLines(file: RecordingFile, resource: Resource, scope: Scope): TypeLines {
  const { apiVersion, kind } = typeOf(resource);
  return {
    recorded: (object) => recorded(resource, object),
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

function typeOf(resource: Resource): { apiVersion: string; kind: string } {
  return { apiVersion: apiVersionOf(resource), kind: resource.kind };
}

/** Leaves out what no check reads and may contain a secret: other annotations, and messages that containers write when they terminate. */
function recorded(resource: Resource, object: DeepReadonly<KubeObject>): object {
  const copy = structuredClone(object) as KubeObject;
  const { metadata } = copy;
  for (const name of Object.keys(metadata.annotations ?? {})) if (!READ.has(name)) delete metadata.annotations?.[name];
  if (resource === resources.pods) {
    const { containerStatuses = [], initContainerStatuses = [] } = (copy as Pod).status;
    for (const { state, lastState } of [...containerStatuses, ...initContainerStatuses]) {
      delete state?.terminated?.message;
      delete lastState?.terminated?.message;
    }
  }
  return { ...typeOf(resource), ...copy };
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
