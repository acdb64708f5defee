// Finds the operators that Prometheus doesn't scrape. An operator is a workload whose pod holds a leader election's Lease,
// or whose role lets it write the status of a particular custom type or group.
import { type Clock, Deadline, isRecord, type Json, pluralize, recordsIn } from "../../../library/base/index.ts";
import {
  type DeepReadonly,
  defineResource,
  type KubeClient,
  type Resource,
  resources,
  type ServedTypes,
  whyFailed,
} from "../../../library/kube/index.ts";
import { nameOf } from "../../../cluster/findings/index.ts";
import { leaseClassOf } from "../../../cluster/objects/index.ts";
import { eachNamespace, LinkReader } from "../../../cluster/sources/index.ts";
import { isPodOf } from "../../../controllers/index.ts";
import { listAll, type TitledReader } from "../../../sidecar/index.ts";
import { type DoctorResult, skipped } from "../diagnosis.ts";
import type { PodApis } from "./pod-apis.ts";
import { metricsPortOf, type OperatorWorkload, podMonitorFor } from "./pod-monitor.ts";
import { whyIncomplete } from "./prometheus.ts";

interface Operator {
  readonly kind: string;
  readonly object: DeepReadonly<OperatorWorkload>;
}

interface OperatorsOptions {
  readonly client: KubeClient;
  readonly served: ServedTypes;
  readonly apis: PodApis;
  readonly clock: Clock;
  readonly namespaces: readonly string[];
  readonly signal: AbortSignal;
}

const check = "operators";
const GUIDE = 'see "Scrape your operators" in docs/install.md';
/** A large cluster has thousands of roles, and all of doctor's checks share one time limit. */
const ROLES_TIMEOUT_MS = 5_000;
const TARGETS = `api/v1/query?query=${encodeURIComponent("max by (namespace, pod) (up)")}`;

const workloadTypes: readonly Resource<OperatorWorkload>[] = ["Deployment", "StatefulSet"].map((kind) =>
  defineResource<OperatorWorkload>({
    group: "apps",
    version: "v1",
    kind,
    resource: `${kind.toLowerCase()}s`,
    keep: ["spec.selector", "spec.template.spec.serviceAccountName", "spec.template.spec.containers"],
  }),
);

/** Returns a note for each operator without a working target in `reader`, or else one result for all of them. */
export async function examineOperators(
  reader: TitledReader,
  options: OperatorsOptions,
): Promise<readonly DoctorResult[]> {
  const unchecked = (why: string): DoctorResult =>
    skipped(check, `cannot check whether ${reader.title} scrapes your operators: ${why}`);
  const operators = await findOperators(options).catch(whyFailed);
  if (typeof operators === "string") return [unchecked(operators)];
  if (operators.length === 0) return [];
  const replies = await options.apis.getFromShards(reader, TARGETS);
  const gap = whyIncomplete(replies, reader);
  if (gap !== undefined) return [unchecked(gap)];
  const targets = replies.filter(isRecord).flatMap(({ data }) => (isRecord(data) ? recordsIn(data["result"]) : []));
  const notes = operators.flatMap((operator) => examineOperator(operator, targets, reader) ?? []);
  const message = `${reader.title} scrapes the ${pluralize(operators.length, "operator")} that Stalewatch has found`;
  return notes.length > 0 ? notes : [{ check, ok: true, message }];
}

async function findOperators(options: OperatorsOptions): Promise<readonly Operator[]> {
  const { client, namespaces, signal } = options;
  const accounts = await findStatusWriters(options);
  const operators: Operator[] = [];
  for (const namespace of eachNamespace(namespaces)) {
    const scope = { ...(namespace !== undefined && { namespace }), signal };
    const leases = await listAll(client, resources.leases, scope);
    const holders = leases.flatMap((lease) => (leaseClassOf(lease) === "election" && lease.spec.holderIdentity) || []);
    if (holders.length + accounts.size === 0) continue;
    const isOperator = (workload: Operator): boolean =>
      accounts.has(accountOf(workload)) || holders.some((holder) => isPodOf(workload, holder));
    for (const type of workloadTypes) {
      const workloads = (await listAll(client, type, scope)).map((object) => ({ kind: type.kind, object }));
      operators.push(...workloads.filter(isOperator));
    }
  }
  return operators;
}

/** Returns their service accounts, as far as the roles can be read in time. */
async function findStatusWriters(options: OperatorsOptions): Promise<ReadonlySet<string>> {
  const { client, served, namespaces, clock, signal } = options;
  const reader = new LinkReader({ client, namespaces, env: { clock } });
  const types = served.types.filter(({ hasStatus }) => hasStatus);
  reader.setTypes(types, served);
  using deadline = new Deadline(clock, signal).set(ROLES_TIMEOUT_MS);
  await reader.refresh(deadline.signal);
  return new Set(Object.values(reader.links.types).flatMap(({ byName, byGroup }) => [...byName, ...byGroup]));
}

function accountOf({ object: { metadata, spec } }: Operator): string {
  return `${metadata.namespace}/${spec?.template?.spec?.serviceAccountName}`;
}

function examineOperator(operator: Operator, targets: readonly Json[], reader: TitledReader): DoctorResult | undefined {
  const { kind, object } = operator;
  const own = targets.filter(
    ({ metric }) =>
      isRecord(metric) && metric["namespace"] === object.metadata.namespace && isPodOf(operator, String(metric["pod"])),
  );
  if (own.some(({ value }) => Array.isArray(value) && value[1] === "1")) return undefined;
  const note = { check, ok: true, note: true } as const;
  const title = nameOf(kind, object);
  if (own.length > 0) {
    const advice = `Its Targets page has the error. For status 401 or 403, ${GUIDE}`;
    return { ...note, message: `${reader.title} cannot scrape ${title}. ${advice}` };
  }
  const missing = `${reader.title} has no target for the pods of ${title}`;
  const port = metricsPortOf(object);
  if (!port) return { ...note, message: `${missing}, which show no metrics port. If they serve metrics, ${GUIDE}` };
  const token = port.isProtected ? `, with the Secret that it names (${GUIDE})` : "";
  return {
    ...note,
    message: `${missing}. Apply this PodMonitor${token}:`,
    values: podMonitorFor(object, port, reader),
  };
}
