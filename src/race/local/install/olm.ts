// Turns the ClusterServiceVersion of a bundle into the objects that the Operator Lifecycle Manager would create.
//
// OLM doesn't run in a trial, so we create each Deployment and its ServiceAccount ourselves. If the bundle defines
// webhooks, we add their Service and configurations, and mount a certificate Secret where OLM would. certificates.ts
// then generates that Secret.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import { namespaceOf, readName, textAt, valueAt, wordsAt } from "./objects.ts";

const KIND = "ClusterServiceVersion";
const OWNER_LABEL = "olm.owner.kind";
const CONFIGURATIONS: Readonly<Record<string, string>> = {
  MutatingAdmissionWebhook: "MutatingWebhookConfiguration",
  ValidatingAdmissionWebhook: "ValidatingWebhookConfiguration",
};
/** The fields that a definition passes on to its webhook. */
const WEBHOOK_FIELDS: readonly string[] = [
  "admissionReviewVersions",
  "failurePolicy",
  "matchPolicy",
  "objectSelector",
  "reinvocationPolicy",
  "rules",
  "sideEffects",
  "timeoutSeconds",
];
/** Where OLM mounts the certificate, and the name of its two files. */
const CERTIFICATE_MOUNTS = [
  { name: "webhook-cert", mountPath: "/tmp/k8s-webhook-server/serving-certs", file: "tls" },
  { name: "apiservice-cert", mountPath: "/apiserver.local.config/certificates", file: "apiserver" },
] as const;

export function isOfBundle(object: Json): boolean {
  return valueAt(object, "metadata", "labels", OWNER_LABEL) === KIND;
}

/** Adds the objects of each bundle, unless the installation has its Deployments already. */
export function withBundles(objects: readonly Json[]): readonly Json[] {
  const written = new Set(objects.filter(({ kind }) => kind === "Deployment").map(readName));
  const bundles = objects.filter(
    (object) => object["kind"] === KIND && !deploymentsOf(object).some(({ name }) => written.has(String(name))),
  );
  const converted = objects.map((object) => bundles.reduce(withConversion, object));
  return [...converted, ...bundles.flatMap((bundle) => deploymentsOf(bundle).flatMap((each) => create(each, bundle)))];
}

function deploymentsOf(bundle: Json): readonly Json[] {
  return recordsIn(valueAt(bundle, "spec", "install", "spec", "deployments"));
}

function definitionsOf(bundle: Json): readonly Json[] {
  return recordsIn(valueAt(bundle, "spec", "webhookdefinitions"));
}

function create(entry: Json, bundle: Json): readonly Json[] {
  const name = textAt(entry, "name");
  const namespace = namespaceOf(bundle, "default");
  const spec = fieldsAt(entry, "spec");
  const template = fieldsAt(spec, "template");
  const definitions = definitionsOf(bundle).filter(({ deploymentName }) => deploymentName === name);
  const pod = fieldsAt(template, "spec");
  const podSpec = definitions.length > 0 ? withCertificate(pod, `${name}-service-cert`) : pod;
  const annotations = { "olm.operatorNamespace": namespace, "olm.targetNamespaces": "" };
  const podMetadata = fieldsAt(template, "metadata");
  const metadata = { ...podMetadata, annotations: { ...annotations, ...fieldsAt(podMetadata, "annotations") } };
  const deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace, labels: { ...fieldsAt(entry, "label"), [OWNER_LABEL]: KIND } },
    spec: { ...spec, template: { metadata, spec: podSpec } },
  };
  const accountName = textAt(pod, "serviceAccountName") || "default";
  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: accountName, namespace } };
  if (definitions.length === 0) return [account, deployment];
  const targets = new Map(definitions.map((each) => [portOf(each), each["targetPort"] ?? portOf(each)]));
  const ports = Array.from(targets, ([port, targetPort]) => ({ name: `port-${port}`, port, targetPort }));
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: `${name}-service`, namespace },
    spec: { selector: valueAt(spec, "selector", "matchLabels"), ports },
  };
  return [account, deployment, service, ...definitions.flatMap((each) => configurationOf(each, bundle))];
}

function withCertificate(pod: Json, secretName: string): Json {
  const isOther = ({ name, mountPath }: Json): boolean =>
    CERTIFICATE_MOUNTS.every((mount) => mount.name !== name && mount.mountPath !== mountPath);
  const mounts = CERTIFICATE_MOUNTS.map(({ name, mountPath }) => ({ name, mountPath }));
  const containers = recordsIn(pod["containers"]).map((container) => ({
    ...container,
    volumeMounts: [...recordsIn(container["volumeMounts"]).filter(isOther), ...mounts],
  }));
  const volumes = CERTIFICATE_MOUNTS.map(({ name, file }) => {
    const items = ["crt", "key"].map((end) => ({ key: `tls.${end}`, path: `${file}.${end}` }));
    return { name, secret: { secretName, items } };
  });
  return { ...pod, containers, volumes: [...recordsIn(pod["volumes"]).filter(isOther), ...volumes] };
}

function configurationOf(definition: Json, bundle: Json): readonly Json[] {
  const kind = CONFIGURATIONS[textAt(definition, "type")];
  const name = textAt(definition, "generateName");
  const fields = Object.fromEntries(WEBHOOK_FIELDS.map((field) => [field, definition[field]]));
  const webhooks = [{ ...fields, name, clientConfig: clientConfigOf(definition, bundle) }];
  return kind ? [{ apiVersion: "admissionregistration.k8s.io/v1", kind, metadata: { name }, webhooks }] : [];
}

function withConversion(object: Json, bundle: Json): Json {
  const definition = definitionsOf(bundle).find((each) => wordsAt(each, "conversionCRDs").includes(readName(object)));
  if (!definition || object["kind"] !== "CustomResourceDefinition") return object;
  const conversionReviewVersions = definition["admissionReviewVersions"];
  const webhook = { clientConfig: clientConfigOf(definition, bundle), conversionReviewVersions };
  return { ...object, spec: { ...fieldsAt(object, "spec"), conversion: { strategy: "Webhook", webhook } } };
}

function clientConfigOf(definition: Json, bundle: Json): Json {
  const name = `${textAt(definition, "deploymentName")}-service`;
  const namespace = namespaceOf(bundle, "default");
  return { service: { name, namespace, path: definition["webhookPath"], port: portOf(definition) } };
}

function portOf(definition: Json): number {
  return Number(definition["containerPort"] ?? 443);
}
