// Checks that Stalewatch's alerts would reach a receiver.
//
// By default, Prometheus Operator lets an AlertmanagerConfig match only alerts from its own namespace, so a route that
// looks right can silently miss the rest. We therefore run a sample warning and a sample critical alert through the
// configuration that Alertmanager has actually loaded. If one gets lost, or we can't read that configuration, we look
// at the operator's objects to explain why.
import { parse } from "yaml";
import { type Json, recordsIn } from "../../../library/base/index.ts";
import {
  type DeepReadonly,
  defineResource,
  findServed,
  keyOf,
  type KubeObject,
  metadataOf,
  type Resource,
  resources,
  whyFailed,
} from "../../../library/kube/index.ts";
import { shell } from "../../../cluster/findings/index.ts";
import { type ObjectSelector, listAll, matchesSelector, OWN_LABEL, formatSelector } from "../../../sidecar/index.ts";
import { type DoctorResult, skipped } from "../diagnosis.ts";
import { examineDelivery } from "./delivery.ts";
import { type AlertSender, sendsTo, type ClusterApis } from "./destinations.ts";
import { examineInhibitions } from "./inhibitions.ts";
import { isBeingPickedUp, TAKES_A_WHILE } from "./prometheus.ts";
import { type LabelMap, receiversOf } from "./routing.ts";

interface Alertmanager extends KubeObject {
  readonly spec?: {
    readonly routePrefix?: string;
    readonly alertmanagerConfigSelector?: ObjectSelector;
    readonly alertmanagerConfigNamespaceSelector?: ObjectSelector;
    readonly alertmanagerConfigMatcherStrategy?: { readonly type?: string };
  };
}

const group = "monitoring.coreos.com";
const alertmanagers: Resource<Alertmanager> = defineResource<Alertmanager>({
  group,
  version: "v1",
  kind: "Alertmanager",
  resource: "alertmanagers",
  keep: [
    "spec.routePrefix",
    "spec.alertmanagerConfigSelector",
    "spec.alertmanagerConfigNamespaceSelector",
    "spec.alertmanagerConfigMatcherStrategy",
  ],
});
/** Only the metadata, because a spec can contain the URL of a receiver. */
const routes: Resource = metadataOf({
  group,
  version: "v1alpha1",
  kind: "AlertmanagerConfig",
  resource: "alertmanagerconfigs",
  namespaced: true,
});
const namespaces: Resource = metadataOf(resources.namespaces);

const STRATEGY = "OnNamespaceExceptForAlertmanagerNamespace";
const OLDER_OPERATOR =
  "before Prometheus Operator 0.84, use None, which lets every AlertmanagerConfig receive the alerts of all namespaces";

interface RoutingObjects {
  readonly alertmanager: DeepReadonly<Alertmanager>;
  /** The AlertmanagerConfig of Stalewatch. */
  readonly route: DeepReadonly<KubeObject> | undefined;
  /** The namespace of the route. Undefined if it may not be listed. */
  readonly routeNamespace: DeepReadonly<KubeObject> | undefined;
  /** Whether the route has only just been created. */
  readonly isNew: boolean;
}

/** Checks each Alertmanager that `sender` sends to. `labels` are the ones that every alert carries. */
export async function* examineAlertmanagers(
  sender: AlertSender,
  labels: LabelMap,
  sources: ClusterApis,
): AsyncGenerator<DoctorResult> {
  const { client, served, apis, signal } = sources;
  const list = <T extends KubeObject>(type: Resource<T>, labelSelector: string): Promise<readonly DeepReadonly<T>[]> =>
    findServed(served.types, type) ? listAll(client, type, { labelSelector, signal }) : Promise.resolve([]);
  const lists = await Promise.all([list(alertmanagers, ""), list(routes, OWN_LABEL)]).catch(whyFailed);
  if (typeof lists === "string") {
    yield skipped("route", `cannot check where the alerts go: ${lists}`);
    return;
  }
  const [all, configs] = lists;
  // The chart also creates an object that has only inhibitions and no route.
  const own = configs.filter(({ metadata }) => !metadata.name.endsWith("-inhibitions"));
  const used = await findAlertmanagers(sender, all, sources);
  if (typeof used === "string") {
    yield skipped("route", `cannot check where the alerts go: ${used}`);
    return;
  }
  for (const alertmanager of used) {
    const route = own.find(({ metadata }) => metadata.namespace === alertmanager.metadata.namespace) ?? own[0];
    const routeNamespace = route && (await namespaceOf(route, sources));
    const status = await apis.get("alertmanager", alertmanager, "api/v2/status");
    const isNew = route !== undefined && isBeingPickedUp(route, sources.clock.now());
    yield* examineStatus(status, { alertmanager, route, routeNamespace, isNew }, labels);
    if (typeof status !== "string") yield* await examineDelivery(alertmanager, apis);
  }
}

/** Returns the Alertmanagers that get the alerts, or why none is known. */
async function findAlertmanagers(
  sender: AlertSender,
  all: readonly DeepReadonly<Alertmanager>[],
  sources: ClusterApis,
): Promise<readonly DeepReadonly<Alertmanager>[] | string> {
  const responses = await Promise.all(all.map((alertmanager) => sendsTo(sender, alertmanager, sources)));
  const certain = all.filter((_, index) => responses[index] === true);
  if (certain.length > 0) return certain;
  const possible = all.filter((_, index) => responses[index] === undefined);
  if (possible.length === 0) return "their Alertmanager is not managed by Prometheus Operator";
  if (possible.length === 1) return possible;
  const names = possible.map(({ metadata }) => keyOf(metadata)).join(", ");
  return `the Service that ${sender.reader.title} names cannot be read, and may select any of the Alertmanagers ${names}`;
}

async function namespaceOf(
  { metadata }: DeepReadonly<KubeObject>,
  { client, signal }: ClusterApis,
): Promise<DeepReadonly<KubeObject> | undefined> {
  const fieldSelector = `metadata.name=${metadata.namespace}`;
  const [namespace] = await listAll(client, namespaces, { fieldSelector, signal }).catch(() => []);
  return namespace;
}

function examineStatus(status: Json | string, found: RoutingObjects, labels: LabelMap): readonly DoctorResult[] {
  const title = `Alertmanager ${keyOf(found.alertmanager.metadata)}`;
  const unknown = (why: string): DoctorResult =>
    skipped("receiver", `cannot check whether ${title} sends the alerts: ${why}`);
  if (typeof status === "string") return [diagnoseRoute(found, title) ?? [], unknown(status)].flat();
  try {
    const config = parse(String((status["config"] as Json)["original"]), { logLevel: "error" }) as Json;
    return [...examineRoutes(config, found, labels, title), ...examineInhibitions(config, labels, title)];
  } catch {
    // The error would quote the configuration.
    return [unknown("its configuration cannot be evaluated")];
  }
}

function examineRoutes(config: Json, found: RoutingObjects, labels: LabelMap, title: string): readonly DoctorResult[] {
  // Most critical alerts have no namespace label.
  const samples = {
    warnings: { ...labels, alertname: "StalewatchJobFailed", severity: "warning", namespace: "default" },
    "critical alerts": { ...labels, alertname: "StalewatchDown", severity: "critical" },
  };
  const results = Object.entries(samples).map(([what, alert]) => ({ what, receivers: receiversOf(config, alert) }));
  const lost = results.filter(({ receivers }) => receivers.length === 0).map(({ what }) => what);
  if (lost.length === 0) {
    const ways = results.map(({ what, receivers }) => `${what} to ${receivers.join(", ")}`);
    return [{ check: "receiver", ok: true, message: `${title} sends ${ways.join(", and ")}` }];
  }
  const message = `${title} does not route Stalewatch's ${lost.join(" and ")} to any receiver`;
  const broken = diagnoseRoute(found, title);
  if (!broken && found.isNew && !isLoaded(config, found))
    return [skipped("receiver", `${title} has not loaded the new route yet, so try again in three minutes`)];
  return [broken ?? { check: "receiver", ok: false, message, remedy: remedyForReceiver(config, found) }];
}

/** Returns why the AlertmanagerConfig can't work, if the objects alone show that. */
function diagnoseRoute(found: RoutingObjects, title: string): DoctorResult | undefined {
  const { route } = found;
  if (!route) return undefined;
  const name = `AlertmanagerConfig ${keyOf(route.metadata)}`;
  const selector = found.alertmanager.spec?.alertmanagerConfigSelector;
  if (!selector)
    return failure(`${title} does not select any AlertmanagerConfig`, "set its alertmanagerConfigSelector");
  if (!matchesSelector(selector, route))
    return failure(
      `${title} does not select ${name}`,
      `label it to match ${formatSelector(selector)} (monitoring.labels in the chart)`,
    );
  return diagnoseNamespace(found, route, title);
}

/** Says which rule about namespaces keeps the alerts from the AlertmanagerConfig. */
function diagnoseNamespace(
  { alertmanager, routeNamespace }: RoutingObjects,
  route: DeepReadonly<KubeObject>,
  title: string,
): DoctorResult | undefined {
  const { metadata, spec } = alertmanager;
  const name = `AlertmanagerConfig ${keyOf(route.metadata)}`;
  const strategy = spec?.alertmanagerConfigMatcherStrategy?.type ?? "OnNamespace";
  const namespaceSelector = spec?.alertmanagerConfigNamespaceSelector;
  // Without a namespace selector, Prometheus Operator looks only in the Alertmanager's own namespace.
  const acceptsOtherNamespaces = strategy === "None" && namespaceSelector !== undefined;
  if (route.metadata.namespace !== metadata.namespace && !acceptsOtherNamespaces)
    return failure(
      `${name} is not in the namespace of ${title}`,
      `set monitoring.alertmanagerNamespace=${metadata.namespace} in the chart`,
    );
  if (namespaceSelector && routeNamespace && !matchesSelector(namespaceSelector, routeNamespace))
    return failure(
      `${title} does not select the namespace of ${name}`,
      `label namespace ${route.metadata.namespace} to match ${formatSelector(namespaceSelector)} (its alertmanagerConfigNamespaceSelector)`,
    );
  if (strategy === STRATEGY || strategy === "None") return undefined;
  return failure(
    `${title} sends ${name} only the alerts for namespace ${metadata.namespace}`,
    `set its alertmanagerConfigMatcherStrategy.type to ${STRATEGY} (under alertmanager.alertmanagerSpec in kube-prometheus-stack); ${OLDER_OPERATOR}`,
  );
}

function failure(message: string, remedy: string): DoctorResult {
  return { check: "route", ok: false, message, remedy };
}

function isLoaded(config: Json, { route }: RoutingObjects): boolean {
  const prefix = route && `${keyOf(route.metadata)}/`;
  return recordsIn(config["receivers"]).some(({ name }) => prefix && String(name).startsWith(prefix));
}

function remedyForReceiver(config: Json, found: RoutingObjects): string {
  const { alertmanager, route, routeNamespace } = found;
  if (!route) return "set monitoring.receiver in the chart, or add a route and a receiver to your own configuration";
  const { namespace = "", name } = route.metadata;
  if (isLoaded(config, found))
    return `add an integration to the receivers of AlertmanagerConfig ${namespace}/${name} (monitoring.receiver in the chart); ${TAKES_A_WHILE}`;
  const events = shell`kubectl -n ${namespace} events --for alertmanagerconfig/${name}`;
  const selector = formatSelector(alertmanager.spec?.alertmanagerConfigNamespaceSelector ?? {});
  const unchecked = selector && !routeNamespace ? `that namespace ${namespace} matches ${selector} and ` : "";
  return `Prometheus Operator has not loaded AlertmanagerConfig ${namespace}/${name}, so check ${unchecked}that the Secrets of monitoring.receiver are in namespace ${namespace}, and run ${events}; ${TAKES_A_WHILE}`;
}
