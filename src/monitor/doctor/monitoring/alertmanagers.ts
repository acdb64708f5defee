// Checks that an Alertmanager sends the alerts of Stalewatch to someone, and finds the link that is missing.
import { parse } from "yaml";
import { type Json, recordsIn } from "../../../runtime/base/index.ts";
import {
  type DeepReadonly,
  defineResource,
  findServed,
  keyOf,
  type KubeClient,
  type KubeObject,
  metadataOf,
  type Resource,
  type ServedTypes,
  whyFailed,
} from "../../../runtime/kube/index.ts";
import { shell } from "../../findings/index.ts";
import { stackInhibitionValues } from "../../mixin/index.ts";
import {
  type LabelSelector,
  listAll,
  matchesSelector,
  OWN_LABEL,
  type SelectedObject,
  selectorText,
} from "../../sidecar/index.ts";
import { type Diagnosis, skipped } from "../diagnosis.ts";
import type { PodApis } from "./pod-apis.ts";
import { TAKES_A_WHILE } from "./prometheus.ts";
import { isInhibited, type Labels, receiversOf } from "./routing.ts";

interface Alertmanager extends KubeObject {
  readonly spec?: {
    readonly routePrefix?: string;
    readonly alertmanagerConfigSelector?: LabelSelector;
    readonly alertmanagerConfigMatcherStrategy?: { readonly type?: string };
  };
}

const group = "monitoring.coreos.com";
const alertmanagers: Resource<Alertmanager> = defineResource<Alertmanager>({
  group,
  version: "v1",
  kind: "Alertmanager",
  resource: "alertmanagers",
  keep: ["spec.routePrefix", "spec.alertmanagerConfigSelector", "spec.alertmanagerConfigMatcherStrategy"],
});
/** Only the metadata, because a spec can contain the URL of a receiver. */
const routes: Resource = metadataOf({
  group,
  version: "v1alpha1",
  kind: "AlertmanagerConfig",
  resource: "alertmanagerconfigs",
  namespaced: true,
});

const STRATEGY = "OnNamespaceExceptForAlertmanagerNamespace";

interface Sources {
  readonly client: KubeClient;
  readonly served: ServedTypes;
  readonly apis: PodApis;
  readonly signal: AbortSignal;
}

interface Found {
  readonly alertmanager: DeepReadonly<Alertmanager>;
  /** The AlertmanagerConfigs of Stalewatch. */
  readonly own: readonly DeepReadonly<KubeObject>[];
}

export async function* examineAlertmanagers(
  rules: SelectedObject,
  { client, served, apis, signal }: Sources,
): AsyncGenerator<Diagnosis> {
  const list = <T extends KubeObject>(type: Resource<T>, labelSelector: string): Promise<readonly DeepReadonly<T>[]> =>
    findServed(served.types, type) ? listAll(client, type, { labelSelector, signal }) : Promise.resolve([]);
  const lists = await Promise.all([list(alertmanagers, ""), list(routes, OWN_LABEL)]).catch(whyFailed);
  if (typeof lists === "string") {
    yield skipped("route", `cannot check where the alerts go: ${lists}`);
    return;
  }
  const [all, own] = lists;
  const { metadata, spec } = rules.reader ?? {};
  const namespaces = spec?.alerting?.alertmanagers?.map(({ namespace }) => namespace || metadata?.namespace) ?? [];
  const used = all.filter((one) => namespaces.includes(one.metadata.namespace));
  if (used.length === 0)
    yield skipped("route", "cannot check where the alerts go: their Alertmanager is not one of Prometheus Operator");
  for (const alertmanager of used) {
    const status = await apis.get("alertmanager", alertmanager, "api/v2/status");
    yield* examineStatus(status, { alertmanager, own }, labelsOf(rules));
  }
}

/** The labels that the user has added to each alert, which may decide its route. */
function labelsOf({ object }: SelectedObject): Labels {
  const first = object.spec?.groups?.flatMap(({ rules = [] }) => rules).find(({ labels }) => labels?.["severity"]);
  return first?.labels ?? {};
}

function examineStatus(status: Json | string, found: Found, labels: Labels): readonly Diagnosis[] {
  const title = `Alertmanager ${keyOf(found.alertmanager.metadata)}`;
  const unknown = (why: string): Diagnosis =>
    skipped("receiver", `cannot check whether ${title} sends the alerts: ${why}`);
  if (typeof status === "string") return [brokenRoute(found, title) ?? [], unknown(status)].flat();
  try {
    const config = parse(String((status["config"] as Json)["original"]), { logLevel: "error" }) as Json;
    return [...examineRoutes(config, found, labels, title), examineInhibitions(config, title)];
  } catch {
    // The error would quote the configuration.
    return [unknown("its configuration cannot be evaluated")];
  }
}

function examineRoutes(config: Json, found: Found, labels: Labels, title: string): readonly Diagnosis[] {
  // Most critical alerts are about no namespace.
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
  const message = `${title} sends the ${lost.join(" and ")} of Stalewatch to no receiver`;
  const broken = brokenRoute(found, title);
  return [broken ?? { check: "receiver", ok: false, message, remedy: remedyForReceiver(config, found) }];
}

function ownRouteOf({ alertmanager, own }: Found): DeepReadonly<KubeObject> | undefined {
  return own.find(({ metadata }) => metadata.namespace === alertmanager.metadata.namespace) ?? own[0];
}

/** Says why the AlertmanagerConfig cannot work, as far as the objects show. */
function brokenRoute(found: Found, title: string): Diagnosis | undefined {
  const route = ownRouteOf(found);
  if (!route) return undefined;
  const { metadata, spec } = found.alertmanager;
  const name = `AlertmanagerConfig ${keyOf(route.metadata)}`;
  const selector = spec?.alertmanagerConfigSelector;
  const strategy = spec?.alertmanagerConfigMatcherStrategy?.type ?? "OnNamespace";
  if (!selector) return failure(`${title} selects no AlertmanagerConfig`, "set its alertmanagerConfigSelector");
  if (!matchesSelector(selector, route))
    return failure(
      `${title} does not select ${name}`,
      `label it to match ${selectorText(selector)} (monitoring.labels in the chart)`,
    );
  if (strategy === "None") return undefined;
  if (route.metadata.namespace !== metadata.namespace)
    return failure(
      `${name} is not in the namespace of ${title}`,
      `set monitoring.alertmanagerNamespace=${metadata.namespace} in the chart`,
    );
  if (strategy === STRATEGY) return undefined;
  return failure(
    `${title} gives ${name} only the alerts about namespace ${metadata.namespace}`,
    `set its alertmanagerConfigMatcherStrategy.type to ${STRATEGY} (below alertmanager.alertmanagerSpec in kube-prometheus-stack)`,
  );
}

function failure(message: string, remedy: string): Diagnosis {
  return { check: "route", ok: false, message, remedy };
}

function remedyForReceiver(config: Json, found: Found): string {
  const route = ownRouteOf(found);
  if (!route) return "set monitoring.receiver in the chart, or add a route and a receiver to your own configuration";
  const { namespace = "", name } = route.metadata;
  const isLoaded = recordsIn(config["receivers"]).some((receiver) =>
    String(receiver["name"]).startsWith(`${namespace}/${name}/`),
  );
  if (isLoaded)
    return `add an integration to the receivers of AlertmanagerConfig ${namespace}/${name} (monitoring.receiver in the chart); ${TAKES_A_WHILE}`;
  const events = shell`kubectl -n ${namespace} events --for alertmanagerconfig/${name}`;
  return `Prometheus Operator has not loaded AlertmanagerConfig ${namespace}/${name}, so check that the Secrets of monitoring.receiver are in namespace ${namespace}, and run ${events}; ${TAKES_A_WHILE}`;
}

/** The alerts still arrive, so this is only a remark. */
function examineInhibitions(config: Json, title: string): Diagnosis {
  const check = "inhibitions";
  const alert = { alertname: "StalewatchControllerNotAnswering" };
  const critical = { ...alert, severity: "critical", program: "one" };
  if (!isInhibited(config, critical, { ...alert, severity: "warning", program: "another" }))
    return {
      check,
      ok: true,
      message: `in ${title}, a critical alert about one controller hides no warning about another`,
    };
  const message = `in ${title}, a critical alert about one controller would hide the warnings about all others. To prevent that, replace its inhibit_rules. In kube-prometheus-stack, set these values:`;
  return { check, ok: true, message, values: stackInhibitionValues() };
}
