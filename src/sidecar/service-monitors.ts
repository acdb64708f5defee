import type { Clock } from "../library/base/index.ts";
import {
  type DeepReadonly,
  defineResource,
  type Discovery,
  discoveryErrorOf,
  findServed,
  type JobSpec,
  type KubeClient,
  type KubeObject,
  type ListOptions,
  metadataOf,
  parseLabelSelector,
  type Resource,
  resources,
  type ServedTypes,
  whyFailed,
} from "../library/kube/index.ts";
import { nameOf } from "../cluster/findings/index.ts";

export type ObjectSelector = DeepReadonly<NonNullable<JobSpec["selector"]>>;

/** The prefix of two fields of a Prometheus, such as `ruleSelector` and `ruleNamespaceSelector`. */
type SelectorPrefix = "serviceMonitor" | "podMonitor" | "rule";

/** A Prometheus, a PrometheusAgent or a ThanosRuler. */
interface PrometheusLike extends KubeObject {
  readonly spec?: Readonly<
    Partial<Record<`${SelectorPrefix}Selector` | `${SelectorPrefix}NamespaceSelector`, ObjectSelector>>
  > & {
    readonly arbitraryFSAccessThroughSMs?: { readonly deny?: boolean };
    readonly alerting?: {
      readonly alertmanagers?: readonly {
        readonly namespace?: string;
        readonly name: string;
        readonly alertRelabelings?: readonly unknown[];
      }[];
    };
    /** Only the name of a Secret. */
    readonly additionalAlertRelabelConfigs?: unknown;
    readonly externalLabels?: Readonly<Record<string, string>>;
    readonly prometheusExternalLabelName?: string;
    readonly replicaExternalLabelName?: string;
    readonly shards?: number;
    readonly routePrefix?: string;
    readonly overrideHonorLabels?: boolean;
    readonly enforcedNamespaceLabel?: string;
    readonly excludedFromEnforcement?: readonly {
      readonly resource: string;
      readonly namespace: string;
      readonly name?: string;
    }[];
  };
}

interface MonitorEndpoint {
  readonly bearerTokenFile?: string;
  readonly honorLabels?: boolean;
  readonly metricRelabelings?: readonly { readonly targetLabel?: string }[];
}

/** A ServiceMonitor, a PodMonitor or a PrometheusRule. */
interface MonitorOrRule extends KubeObject {
  readonly spec?: {
    readonly endpoints?: readonly MonitorEndpoint[];
    readonly podMetricsEndpoints?: readonly MonitorEndpoint[];
    readonly groups?: readonly {
      readonly rules?: readonly {
        readonly expr?: string | number;
        readonly labels?: Readonly<Record<string, string>>;
      }[];
    }[];
  };
}

interface SelectedType {
  readonly check: SelectorResult["check"];
  readonly type: Resource<MonitorOrRule>;
  readonly field: SelectorPrefix;
  readonly readers: readonly Resource<PrometheusLike>[];
}

const group = "monitoring.coreos.com";
const FIELDS: readonly SelectorPrefix[] = ["serviceMonitor", "podMonitor", "rule"];

function readerType(kind: string, resource: string, version = "v1"): Resource<PrometheusLike> {
  const selectors = FIELDS.flatMap((field) => [`spec.${field}Selector`, `spec.${field}NamespaceSelector`]);
  const labels = ["spec.overrideHonorLabels", "spec.enforcedNamespaceLabel", "spec.excludedFromEnforcement"];
  const external = ["spec.externalLabels", "spec.prometheusExternalLabelName", "spec.replicaExternalLabelName"];
  const alerts = ["spec.alerting", "spec.additionalAlertRelabelConfigs"];
  const scrapes = ["spec.arbitraryFSAccessThroughSMs", "spec.shards"];
  const keep = [...selectors, ...labels, ...external, ...alerts, ...scrapes, "spec.routePrefix"];
  return defineResource<PrometheusLike>({ group, version, kind, resource, keep });
}

function selectedType(kind: string, resource: string): Resource<MonitorOrRule> {
  const keep = ["spec.endpoints", "spec.podMetricsEndpoints", "spec.groups"];
  return defineResource<MonitorOrRule>({ group, version: "v1", kind, resource, keep });
}

const prometheuses = readerType("Prometheus", "prometheuses");
const scrapers = [prometheuses, readerType("PrometheusAgent", "prometheusagents", "v1alpha1")];
const selectedTypes: readonly SelectedType[] = [
  {
    check: "scrape",
    type: selectedType("ServiceMonitor", "servicemonitors"),
    field: "serviceMonitor",
    readers: scrapers,
  },
  { check: "scrape", type: selectedType("PodMonitor", "podmonitors"), field: "podMonitor", readers: scrapers },
  {
    check: "rules",
    type: selectedType("PrometheusRule", "prometheusrules"),
    field: "rule",
    readers: [prometheuses, readerType("ThanosRuler", "thanosrulers")],
  },
];
const namespaces = metadataOf(resources.namespaces);

export const OWN_LABEL = "app.kubernetes.io/name=stalewatch";

type ListClient = Pick<KubeClient, "list">;

interface SelectorResult {
  readonly check: "scrape" | "rules";
  readonly message: string;
  /** Present if it is certain that no Prometheus selects the object. */
  readonly remedy?: string;
  /** Set if it is unknown whether a Prometheus selects the object. */
  readonly skipped?: true;
  /** Present if the object was found. */
  readonly found?: SelectedObject;
}

/** A monitor or the rules of Stalewatch, with the first Prometheus that selects it. */
export interface SelectedObject {
  readonly title: string;
  readonly resource: string;
  readonly object: DeepReadonly<MonitorOrRule>;
  readonly reader?: TitledReader;
}

const SUBJECTS = { scrape: "ServiceMonitor or PodMonitor", rules: "PrometheusRule" } as const;

/**
 * Reports whether a Prometheus selects each ServiceMonitor and PodMonitor of Stalewatch (`scrape`), or each PrometheusRule (`rules`), and
 * otherwise which label or selector to change. Empty without Prometheus Operator. Never rejects.
 */
export async function examineSelectors(
  client: ListClient,
  discovered: ServedTypes,
  check: SelectorResult["check"],
  signal: AbortSignal,
): Promise<readonly SelectorResult[]> {
  const selections: SelectorResult[] = [];
  let subject: string = SUBJECTS[check];
  const failed = (error: unknown): SelectorResult => {
    return {
      check,
      message: `cannot check whether a Prometheus selects a ${subject}: ${whyFailed(error)}`,
      skipped: true,
    };
  };
  // Without discovery, a cluster without a type would report a missing permission.
  const served = discovered.types.filter((type) => type.group === group);
  if (served.length === 0) {
    const error = discoveryErrorOf(discovered, group);
    return error === undefined ? [] : [failed(error)];
  }
  try {
    const list: ListObjects = (type, options) =>
      type.group === group && !findServed(served, type)
        ? Promise.resolve([])
        : listAll(client, type, { ...options, signal });
    for (const selected of selectedTypes.filter((each) => each.check === check)) {
      if (selections.length > 0) subject = selected.type.kind;
      selections.push(...(await examineType(list, selected)));
    }
  } catch (error) {
    return [...selections, failed(error)];
  }
  if (selections.length > 0) return selections;
  return [
    {
      check,
      message: `no ${subject} has the label ${OWN_LABEL}; monitoring.enabled in the chart creates one`,
      skipped: true,
    },
  ];
}

type ListObjects = <T extends KubeObject>(
  type: Resource<T>,
  options?: ListOptions,
) => Promise<readonly DeepReadonly<T>[]>;
export type TitledReader = DeepReadonly<PrometheusLike> & { readonly title: string };

async function examineType(list: ListObjects, selected: SelectedType): Promise<readonly SelectorResult[]> {
  const objects = await list(selected.type, { labelSelector: OWN_LABEL });
  if (objects.length === 0) return [];
  const readers: TitledReader[] = [];
  for (const type of selected.readers) {
    for (const each of await list(type)) readers.push({ ...each, title: nameOf(type.kind, each) });
  }
  return Promise.all(
    objects.map(async (object) => {
      const [namespace] = await list(namespaces, { fieldSelector: `metadata.name=${object.metadata.namespace}` });
      return examineObject(selected, object, namespace, readers);
    }),
  );
}

function examineObject(
  selected: SelectedType,
  object: DeepReadonly<MonitorOrRule>,
  namespace: DeepReadonly<KubeObject> | undefined,
  readers: readonly TitledReader[],
): SelectorResult {
  const { check, type } = selected;
  const title = nameOf(type.kind, object);
  const found = { title, resource: type.resource, object };
  if (readers.length === 0) {
    const other = check === "rules" ? "program must evaluate" : "collector must read";
    return { check, message: `no Prometheus object exists, so another ${other} ${title}`, found, skipped: true };
  }
  const remedies: string[] = [];
  for (const reader of readers) {
    const changes = [...neededChanges(selected, reader, object, namespace)];
    if (changes.length === 0)
      return { check, message: `${reader.title} selects ${title}`, found: { ...found, reader } };
    remedies.push(`for ${reader.title}, ${changes.join(" and ")}`);
  }
  return { check, message: `no Prometheus selects ${title}`, remedy: remedies.join("; or "), found };
}

/** An empty selector matches everything. An unset one matches no object, and only the namespace of the Prometheus. */
function* neededChanges(
  { type, field }: SelectedType,
  { metadata, spec }: TitledReader,
  object: DeepReadonly<MonitorOrRule>,
  namespace: DeepReadonly<KubeObject> | undefined,
): Generator<string> {
  const selector = spec?.[`${field}Selector`];
  const namespaceSelector = spec?.[`${field}NamespaceSelector`];
  if (!selector) yield `set its ${field}Selector`;
  else if (!matchesSelector(selector, object)) {
    yield `label the ${type.kind} to match ${formatSelector(selector)} (monitoring.labels in the chart)`;
  }
  if (!namespaceSelector) {
    if (metadata.namespace !== object.metadata.namespace) yield `set its ${field}NamespaceSelector`;
  } else if (!matchesSelector(namespaceSelector, namespace)) {
    yield `label namespace ${object.metadata.namespace} to match ${formatSelector(namespaceSelector)}`;
  }
  if (spec?.arbitraryFSAccessThroughSMs?.deny && object.spec?.endpoints?.some((each) => each.bearerTokenFile)) {
    yield "remove the bearerTokenFile that its arbitraryFSAccessThroughSMs denies, and send a token from a Secret";
  }
}

export function matchesSelector(selector: ObjectSelector, object: DeepReadonly<KubeObject> | undefined): boolean {
  return parseLabelSelector(formatSelector(selector))(object?.metadata.labels);
}

export function formatSelector({ matchLabels = {}, matchExpressions = [] }: ObjectSelector): string {
  const expressions = matchExpressions.map(({ key, operator, values = [] }) => {
    if (operator === "Exists") return key;
    return operator === "DoesNotExist" ? `!${key}` : `${key} ${operator.toLowerCase()} (${values.join(",")})`;
  });
  return [...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`), ...expressions].join(",");
}

export async function listAll<T extends KubeObject>(
  client: ListClient,
  type: Resource<T>,
  options: ListOptions,
): Promise<readonly DeepReadonly<T>[]> {
  const objects: DeepReadonly<T>[] = [];
  for await (const { items } of client.list(type, options)) objects.push(...items);
  return objects;
}

const REFRESH_MS = 60_000;
const MAX_NOTES = 5;

/** Returns a getter for the status page's notes about scraping. Only its calls refresh them, so a closed page costs no requests. */
export function serviceMonitorNotes(
  client: ListClient,
  discovery: Discovery,
  clock: Clock,
  signal: AbortSignal,
): () => readonly string[] {
  let notes: readonly string[] = [];
  let refreshAt = -Infinity;
  async function refresh(): Promise<void> {
    refreshAt = Infinity;
    const served = await discovery.next(signal);
    if (!served) return;
    notes = (await examineSelectors(client, served, "scrape", signal))
      .slice(0, MAX_NOTES)
      .map(({ message, remedy }) => {
        return `${message.charAt(0).toUpperCase()}${message.slice(1)}${remedy ? `: ${remedy}` : ""}.`;
      });
    refreshAt = clock.monotonic() + REFRESH_MS;
  }
  return () => {
    if (clock.monotonic() >= refreshAt) void refresh();
    return notes;
  };
}
