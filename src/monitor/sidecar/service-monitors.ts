import { type Clock, messageOf } from "../../runtime/base/index.ts";
import {
  type DeepReadonly,
  defineResource,
  isNotFound,
  type KubeClient,
  type KubeObject,
  type ListOptions,
  metadataOf,
  parseLabelSelector,
  type Resource,
  resources,
} from "../../runtime/kube/index.ts";

interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: string;
    readonly values?: readonly string[];
  }[];
}

interface Prometheus extends KubeObject {
  readonly spec?: {
    readonly serviceMonitorSelector?: LabelSelector;
    readonly serviceMonitorNamespaceSelector?: LabelSelector;
    readonly arbitraryFSAccessThroughSMs?: { readonly deny?: boolean };
  };
}

interface ServiceMonitor extends KubeObject {
  readonly spec?: { readonly endpoints?: readonly { readonly bearerTokenFile?: string }[] };
}

const group = "monitoring.coreos.com";
const serviceMonitors = defineResource<ServiceMonitor>({
  group,
  version: "v1",
  kind: "ServiceMonitor",
  resource: "servicemonitors",
  keep: ["spec.endpoints"],
});
const keep = [
  "spec.serviceMonitorSelector",
  "spec.serviceMonitorNamespaceSelector",
  "spec.arbitraryFSAccessThroughSMs",
];
const scraperTypes = [
  defineResource<Prometheus>({ group, version: "v1", kind: "Prometheus", resource: "prometheuses", keep }),
  defineResource<Prometheus>({
    group,
    version: "v1alpha1",
    kind: "PrometheusAgent",
    resource: "prometheusagents",
    keep,
  }),
];
const namespaces = metadataOf(resources.namespaces);

const OWN_LABEL = "app.kubernetes.io/name=stalewatch";

type Lister = Pick<KubeClient, "list" | "discover">;

interface Selection {
  readonly message: string;
  /** Present if it is certain that no Prometheus selects the ServiceMonitor. */
  readonly remedy?: string;
}

/** Reports whether a Prometheus selects each ServiceMonitor of Stalewatch. Empty without Prometheus Operator. Never rejects. */
export async function examineServiceMonitors(client: Lister, signal: AbortSignal): Promise<readonly Selection[]> {
  try {
    // Without discovery, a cluster without the type would report a missing permission.
    if (!(await client.discover(signal)).some((type) => type.group === group)) return [];
    const monitors = await listAll(client, serviceMonitors, { labelSelector: OWN_LABEL, signal });
    if (monitors.length === 0) {
      return [{ message: `no ServiceMonitor has the label ${OWN_LABEL}; monitoring.enabled in the chart creates one` }];
    }
    const scrapers: Scraper[] = [];
    for (const type of scraperTypes) {
      for (const each of await listAll(client, type, { signal }))
        scrapers.push({ ...each, title: titleOf(type, each) });
    }
    return await Promise.all(
      monitors.map(async (monitor) => {
        const fieldSelector = `metadata.name=${monitor.metadata.namespace}`;
        const [namespace] = await listAll(client, namespaces, { fieldSelector, signal });
        return selectionOf(monitor, namespace, scrapers);
      }),
    );
  } catch (error) {
    return [{ message: `cannot check whether a Prometheus selects the ServiceMonitor: ${messageOf(error)}` }];
  }
}

type Scraper = DeepReadonly<Prometheus> & { readonly title: string };
type Namespace = DeepReadonly<KubeObject> | undefined;

function selectionOf(
  monitor: DeepReadonly<ServiceMonitor>,
  namespace: Namespace,
  scrapers: readonly Scraper[],
): Selection {
  const title = titleOf(serviceMonitors, monitor);
  if (scrapers.length === 0) return { message: `no Prometheus object exists, so another collector must read ${title}` };
  const remedies: string[] = [];
  for (const scraper of scrapers) {
    const changes = [...neededChanges(scraper, monitor, namespace)];
    if (changes.length === 0) return { message: `${scraper.title} selects ${title}` };
    remedies.push(`for ${scraper.title}, ${changes.join(" and ")}`);
  }
  return { message: `no Prometheus selects ${title}`, remedy: remedies.join("; or ") };
}

/** An empty selector matches everything. An unset one matches no ServiceMonitor, and only the namespace of the Prometheus. */
function* neededChanges(
  { metadata, spec }: Scraper,
  monitor: DeepReadonly<ServiceMonitor>,
  namespace: Namespace,
): Generator<string> {
  const { serviceMonitorSelector: selector, serviceMonitorNamespaceSelector: namespaceSelector } = spec ?? {};
  if (!selector) yield "set its serviceMonitorSelector";
  else if (!matches(selector, monitor)) {
    yield `label the ServiceMonitor to match ${textOf(selector)} (monitoring.labels in the chart)`;
  }
  if (!namespaceSelector) {
    if (metadata.namespace !== monitor.metadata.namespace) yield "set its serviceMonitorNamespaceSelector";
  } else if (!matches(namespaceSelector, namespace)) {
    yield `label namespace ${monitor.metadata.namespace} to match ${textOf(namespaceSelector)}`;
  }
  if (spec?.arbitraryFSAccessThroughSMs?.deny && monitor.spec?.endpoints?.some((each) => each.bearerTokenFile)) {
    yield "remove the bearerTokenFile that its arbitraryFSAccessThroughSMs denies (docs/install.md)";
  }
}

function matches(selector: LabelSelector, object: DeepReadonly<KubeObject> | undefined): boolean {
  return parseLabelSelector(textOf(selector))(object?.metadata.labels);
}

function textOf({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const expressions = matchExpressions.map(({ key, operator, values = [] }) => {
    if (operator === "Exists") return key;
    return operator === "DoesNotExist" ? `!${key}` : `${key} ${operator.toLowerCase()} (${values.join(",")})`;
  });
  return [...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`), ...expressions].join(",");
}

function titleOf({ kind }: Pick<Resource, "kind">, { metadata }: DeepReadonly<KubeObject>): string {
  return `${kind} ${metadata.namespace}/${metadata.name}`;
}

/** A cluster may have only some of the CRDs. A missing type has no objects. */
async function listAll<T extends KubeObject>(
  client: Lister,
  type: Resource<T>,
  options: ListOptions,
): Promise<readonly DeepReadonly<T>[]> {
  try {
    const objects: DeepReadonly<T>[] = [];
    for await (const { items } of client.list(type, options)) objects.push(...items);
    return objects;
  } catch (error) {
    if (isNotFound(error)) return [];
    throw error;
  }
}

const REFRESH_MS = 60_000;
const MAX_NOTES = 5;

/** Returns a function with the latest results as sentences. Only its calls refresh them, so a closed page costs no requests. */
export function serviceMonitorNotes(client: Lister, clock: Clock, signal: AbortSignal): () => readonly string[] {
  let notes: readonly string[] = [];
  let refreshAt = -Infinity;
  async function refresh(): Promise<void> {
    refreshAt = Infinity;
    notes = (await examineServiceMonitors(client, signal)).slice(0, MAX_NOTES).map(({ message, remedy }) => {
      return `${message.charAt(0).toUpperCase()}${message.slice(1)}${remedy ? `: ${remedy}` : ""}.`;
    });
    refreshAt = clock.monotonic() + REFRESH_MS;
  }
  return () => {
    if (clock.monotonic() >= refreshAt) void refresh();
    return notes;
  };
}
