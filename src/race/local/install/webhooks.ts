// Reads and rewrites an object's webhooks, and finds out which of the program's ports a webhook leads to.
//
// We follow the same path as the API server would: from the webhook's Service and port, say 443, to the Service's
// targetPort, to the container that declares it, say on 9443. If that's another container, the webhook isn't ours.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import type { Address } from "../service-router.ts";
import { namespaceOf, readName, textAt, valueAt } from "./objects.ts";
import type { OperatorPod } from "./workload.ts";

/** A webhook for admission or for conversion. */
export interface Webhook {
  readonly name: string;
  readonly clientConfig: Json;
}

export interface LocalTarget {
  readonly service: Json;
  readonly port: number;
  /**
   * Whether the container declares the port. That's optional, so an undeclared port may belong to another container.
   */
  readonly isDeclared: boolean;
}

export function webhooksIn(object: Json): readonly Webhook[] {
  const { webhook } = fieldsAt(fieldsAt(object, "spec"), "conversion");
  const conversions = recordsIn([webhook]).map((each) => ({ ...each, name: `${readName(object)} (conversion)` }));
  const all = isConfiguration(object) ? recordsIn(object["webhooks"]) : conversions;
  return all.map((each) => ({ name: textAt(each, "name"), clientConfig: fieldsAt(each, "clientConfig") }));
}

export function isConfiguration({ kind }: Json): boolean {
  return kind === "MutatingWebhookConfiguration" || kind === "ValidatingWebhookConfiguration";
}

/** Gives each webhook of an object the `clientConfig` that `change` returns, and removes one that gets none. */
export function changeWebhooks(object: Json, change: (webhook: Webhook) => Json | undefined): Json {
  const configs = webhooksIn(object).map(change);
  if (configs.length === 0) return object;
  const changed = (webhooks: unknown): readonly Json[] =>
    recordsIn(webhooks).flatMap((each, index) => (configs[index] ? { ...each, clientConfig: configs[index] } : []));
  if (isConfiguration(object)) return { ...object, webhooks: changed(object["webhooks"]) };
  const spec = fieldsAt(object, "spec");
  const [webhook] = changed([valueAt(spec, "conversion", "webhook")]);
  return { ...object, spec: { ...spec, conversion: webhook && { strategy: "Webhook", webhook } } };
}

/** The host is also the name that the API server expects in the certificate. A webhook with a URL has no address. */
export function addressOf({ clientConfig }: Webhook): Address | undefined {
  const service = fieldsAt(clientConfig, "service");
  const host = `${textAt(service, "name")}.${textAt(service, "namespace")}.svc`;
  return "url" in clientConfig ? undefined : { host, port: Number(service["port"] ?? 443) };
}

/** Returns the Services among the objects that select a pod, by their hosts. */
export function servicesOf(objects: readonly Json[], { pod, namespace }: OperatorPod): ReadonlyMap<string, Json> {
  const labels = fieldsAt(fieldsAt(pod, "metadata"), "labels");
  const services = objects.filter((object) => {
    if (object["kind"] !== "Service" || namespaceOf(object, namespace) !== namespace) return false;
    const selector = Object.entries(fieldsAt(fieldsAt(object, "spec"), "selector"));
    return selector.length > 0 && selector.every(([key, value]) => labels[key] === value);
  });
  return new Map(services.map((service) => [`${readName(service)}.${namespace}.svc`, service]));
}

/** Returns undefined unless the address leads to the pod, and to a port that no other container of it declares. */
export function localTarget(
  address: Address | undefined,
  objects: readonly Json[],
  workload: OperatorPod | undefined,
): LocalTarget | undefined {
  const service = address && workload && servicesOf(objects, workload).get(address.host);
  if (!service) return undefined;
  const entry = recordsIn(valueAt(service, "spec", "ports")).find(({ port }) => port === address.port);
  if (!entry) return undefined;
  const target = entry["targetPort"] ?? address.port;
  for (const container of recordsIn(valueAt(workload.pod, "spec", "containers"))) {
    const declared = recordsIn(container["ports"]).find((port) =>
      [port["name"], port["containerPort"]].includes(target),
    );
    if (!declared) continue;
    const port = Number(declared["containerPort"]);
    return container === workload.container ? { service, port, isDeclared: true } : undefined;
  }
  return typeof target === "number" ? { service, port: target, isDeclared: false } : undefined;
}

/** Returns the certificate in `caBundle`, or undefined for a placeholder such as a line break, which many manifests have. */
export function authorityOf({ clientConfig }: Webhook): string | undefined {
  const text = Buffer.from(textAt(clientConfig, "caBundle"), "base64").toString();
  return text.includes("BEGIN CERTIFICATE") ? text : undefined;
}

export function trusting({ clientConfig }: Webhook, certificate: string): Json {
  return { ...clientConfig, caBundle: Buffer.from(certificate).toString("base64") };
}
