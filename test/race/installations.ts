// Builds the manifests of an operator with one Deployment.
import { definitionOf } from "./controllers.ts";

export const NAMESPACE = "tasks-system";
const LABELS = { app: "tasks" };

export function deployment(container: object = {}, spec: object = {}, name = "tasks"): object {
  const containers = [{ name: "manager", image: "example.com/tasks:1", ...container }];
  const template = { metadata: { labels: { app: name } }, spec: { containers, ...spec } };
  return {
    ...namespaced("Deployment", name, "apps/v1"),
    spec: { selector: { matchLabels: { app: name } }, template },
  };
}

export function namespaced(kind: string, name: string, apiVersion = "v1"): object {
  return { apiVersion, kind, metadata: { name, namespace: NAMESPACE } };
}

export function service(targetPort: number | string, selector: object = LABELS): object {
  return { ...namespaced("Service", "hooks"), spec: { selector, ports: [{ port: 443, targetPort }] } };
}

export function toService(path: string): object {
  return { service: { namespace: NAMESPACE, name: "hooks", path } };
}

export function webhookConfiguration(clientConfig: object = toService("/default")): object {
  const rules = [{ apiGroups: ["example.com"], apiVersions: ["v1"], resources: ["tasks"], operations: ["CREATE"] }];
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    metadata: { name: "tasks" },
    webhooks: [
      { name: "tasks.example.com", admissionReviewVersions: ["v1"], sideEffects: "None", clientConfig, rules },
    ],
  };
}

/** Stores the first version. */
export function convertedType(kind: string, names: readonly string[], clientConfig = toService("/convert")): object {
  const type = definitionOf(kind) as { spec: { versions: object[] } };
  const versions = names.map((name, index) => ({ ...type.spec.versions[0], name, storage: index === 0 }));
  const conversion = { strategy: "Webhook", webhook: { conversionReviewVersions: ["v1"], clientConfig } };
  return { ...type, spec: { ...type.spec, versions, conversion } };
}
