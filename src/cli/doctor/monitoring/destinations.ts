// Works out which Alertmanagers a Prometheus sends its alerts to.
//
// A Prometheus names Services, not Alertmanagers. If it reports that it's sending to the IP address of one of an
// Alertmanager's pods, that settles it. Otherwise we compare the Services' selectors with the pods' labels.
import type { DeepReadonly, KubeClient, KubeObject, ServedTypes } from "../../../library/kube/index.ts";
import type { Clock } from "../../../library/base/index.ts";
import { listAll, type TitledReader } from "../../../sidecar/index.ts";
import { services } from "../../../lag/targets/index.ts";
import type { PodApis } from "./pod-apis.ts";
import type { LabelMap } from "./routing.ts";

/** Prometheus Operator creates this Service. Its selector matches every Alertmanager of the namespace. */
const GOVERNING_SERVICE = "alertmanager-operated";

/** A Prometheus that sends alerts. Its spec names Services, and those select the pods of Alertmanagers. */
export interface AlertSender {
  readonly reader: TitledReader;
  /** The hosts to which Prometheus sends now. Empty if it cannot be asked. */
  readonly hosts: readonly string[];
}

export interface ClusterApis {
  readonly client: KubeClient;
  readonly served: ServedTypes;
  readonly apis: PodApis;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * Returns whether a Prometheus sends to this Alertmanager, or undefined if we can't tell. The pod addresses are usually
 * enough, which is why the sidecar's role doesn't need access to Services.
 */
export async function sendsTo(
  { reader, hosts }: AlertSender,
  alertmanager: DeepReadonly<KubeObject>,
  sources: ClusterApis,
): Promise<boolean | undefined> {
  const { namespace = "", name } = alertmanager.metadata;
  const endpoints = reader.spec?.alerting?.alertmanagers ?? [];
  const named = endpoints.filter((endpoint) => (endpoint.namespace || reader.metadata.namespace) === namespace);
  if (named.length === 0) return false;
  if (named.some((endpoint) => endpoint.name === GOVERNING_SERVICE)) return true;

  const listed = await sources.apis.pods("alertmanager", alertmanager);
  const pods = typeof listed === "string" ? [] : listed;
  const addresses = pods.flatMap(({ status }) => status?.podIPs?.map(({ ip }) => ip) ?? []);
  if (addresses.some((address) => hosts.includes(address))) return true;

  const labels = pods[0]?.metadata.labels ?? operatorLabels(name);
  const selectors = await Promise.all(named.map((endpoint) => selectorOf(namespace, endpoint.name, sources)));
  if (selectors.some((selector) => selector && selects(selector, labels))) return true;
  const isRuledOut = hosts.length > 0 || !selectors.includes(undefined);
  return isRuledOut ? false : undefined;
}

/** The labels that Prometheus Operator gives each pod of an Alertmanager. */
function operatorLabels(name: string): LabelMap {
  return {
    "app.kubernetes.io/name": "alertmanager",
    "app.kubernetes.io/managed-by": "prometheus-operator",
    "app.kubernetes.io/instance": name,
    alertmanager: name,
  };
}

/** Returns undefined if the Service is missing, has no selector, or may not be listed. */
async function selectorOf(
  namespace: string,
  name: string,
  { client, signal }: ClusterApis,
): Promise<LabelMap | undefined> {
  const options = { namespace, fieldSelector: `metadata.name=${name}`, signal };
  const [service] = await listAll(client, services, options).catch(() => []);
  return service?.spec?.selector;
}

function selects(selector: LabelMap, labels: LabelMap): boolean {
  return Object.entries(selector).every(([key, value]) => labels[key] === value);
}
