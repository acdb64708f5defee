// Points the webhooks of an installation at the program on loopback, and leaves out all others.
import { once } from "node:events";
import { connect } from "node:tls";
import { type Json, messageOf, recordsIn } from "../../../runtime/base/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import { readName, namespaceOf, textAt } from "./objects.ts";
import type { OperatorPod } from "./workload.ts";

/** A webhook for admission or for conversion. */
interface Webhook {
  readonly name: string;
  readonly clientConfig: Json;
}

const LOOPBACK = "127.0.0.1";
const HANDSHAKE_MS = 5_000;

export function webhooksIn(object: Json): readonly Webhook[] {
  const { webhook } = fieldsAt(fieldsAt(object, "spec"), "conversion");
  const conversions = recordsIn([webhook]).map((each) => ({ ...each, name: `${readName(object)} (conversion)` }));
  const all = isConfiguration(object) ? recordsIn(object["webhooks"]) : conversions;
  return all.map((each) => ({ name: textAt(each, "name"), clientConfig: fieldsAt(each, "clientConfig") }));
}

export function isConfiguration({ kind }: Json): boolean {
  return kind === "MutatingWebhookConfiguration" || kind === "ValidatingWebhookConfiguration";
}

/** Returns the name that the API server expects in the certificate. */
export function hostOf(clientConfig: Json): string {
  const service = fieldsAt(clientConfig, "service");
  return `${textAt(service, "name")}.${textAt(service, "namespace")}.svc`;
}

/** Returns the port of the program that a webhook leads to. A webhook with a URL has none. */
export function localPort(
  clientConfig: Json,
  objects: readonly Json[],
  workload: OperatorPod | undefined,
): number | undefined {
  const service = objects.find((object) => workload && serviceHost(object, workload) === hostOf(clientConfig));
  if (!workload || !service || "url" in clientConfig) return undefined;
  const labels = fieldsAt(fieldsAt(workload.pod, "metadata"), "labels");
  const selector = Object.entries(fieldsAt(fieldsAt(service, "spec"), "selector"));
  if (selector.length === 0 || selector.some(([key, value]) => labels[key] !== value)) return undefined;
  const { port = 443 } = fieldsAt(clientConfig, "service");
  const entry = recordsIn(fieldsAt(service, "spec")["ports"]).find((each) => each["port"] === port);
  return entry && ownPort(entry["targetPort"] ?? port, workload);
}

/** Resolves the `targetPort` of a Service. Returns undefined if another container of the pod has that port. */
function ownPort(target: unknown, workload: OperatorPod): number | undefined {
  for (const container of recordsIn(fieldsAt(workload.pod, "spec")["containers"])) {
    const declared = recordsIn(container["ports"]).find((port) =>
      [port["name"], port["containerPort"]].includes(target),
    );
    if (declared) return container === workload.container ? Number(declared["containerPort"]) : undefined;
  }
  return typeof target === "number" ? target : undefined;
}

function serviceHost(object: Json, { namespace }: OperatorPod): string | undefined {
  const isOwn = object["kind"] === "Service" && namespaceOf(object, namespace) === namespace;
  return isOwn ? `${readName(object)}.${namespace}.svc` : undefined;
}

/** Turns the Services of the program's webhooks into ExternalNames for loopback. These map no ports, so webhooks get the program's port. */
export function withLocalWebhooks(
  objects: readonly Json[],
  workload: OperatorPod | undefined,
  certificate: string | undefined,
): readonly Json[] {
  const hosts = new Set<string | undefined>();
  const redirect = (webhook: Json): readonly Json[] => {
    const clientConfig = fieldsAt(webhook, "clientConfig");
    const port = localPort(clientConfig, objects, workload);
    if (port === undefined) return [];
    hosts.add(hostOf(clientConfig));
    const caBundle = Buffer.from(authorityOf(clientConfig) ?? certificate ?? "").toString("base64");
    return [{ ...webhook, clientConfig: { service: { ...fieldsAt(clientConfig, "service"), port }, caBundle } }];
  };
  const redirected = objects.map((object) => {
    if (webhooksIn(object).length === 0) return object;
    if (isConfiguration(object)) return { ...object, webhooks: recordsIn(object["webhooks"]).flatMap(redirect) };
    const spec = fieldsAt(object, "spec");
    const [webhook] = redirect(fieldsAt(fieldsAt(spec, "conversion"), "webhook"));
    return { ...object, spec: { ...spec, conversion: webhook && { strategy: "Webhook", webhook } } };
  });
  const alias = { type: "ExternalName", externalName: LOOPBACK };
  return redirected.map((object) =>
    workload && hosts.has(serviceHost(object, workload)) ? { ...object, spec: alias } : object,
  );
}

/** Returns the certificate in `caBundle`, or undefined for a placeholder such as a line break, which many manifests have. */
function authorityOf(clientConfig: Json): string | undefined {
  const text = Buffer.from(textAt(clientConfig, "caBundle"), "base64").toString();
  return text.includes("BEGIN CERTIFICATE") ? text : undefined;
}

/** Connects as the API server would. Returns the first webhook that it could not call, with the reason. */
export async function firstUnreachable(webhooks: readonly Webhook[]): Promise<string | undefined> {
  for (const { name, clientConfig } of webhooks.filter((webhook) => webhook.clientConfig["service"])) {
    const port = Number(fieldsAt(clientConfig, "service")["port"]);
    const ca = authorityOf(clientConfig);
    if (ca === undefined) return `the webhook ${name} (it has no caBundle)`;
    const socket = connect({ host: LOOPBACK, port, servername: hostOf(clientConfig), ca });
    try {
      await once(socket, "secureConnect", { signal: AbortSignal.timeout(HANDSHAKE_MS) });
    } catch (error) {
      return `the webhook ${name} on port ${port} (${messageOf(error)})`;
    } finally {
      socket.on("error", () => {}).destroySoon();
    }
  }
  return undefined;
}
