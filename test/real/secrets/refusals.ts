// The ways in which kube-apiserver rejects a write of a Secret.
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { type ClusterAccess, eventually, type Json } from "../harness/index.ts";

/** In the stored Secrets. No controller reads it. */
const STORED = "stored-planted-value";
const SENT = "sent-planted-value";
const NUMBER = 739_104_628;
export const PLANTED = [STORED, btoa(STORED), SENT, btoa(SENT), String(NUMBER), [...Buffer.from(SENT)].join(" ")];

export interface Refusal {
  readonly type: "create" | "merge" | "strategic" | "json" | "apply";
  /** Defaults to "login". */
  readonly name?: string;
  readonly body: object;
  /** What the log must still say. */
  readonly says: string;
}

const data = { token: btoa(SENT) };
const owner = { apiVersion: "v1", kind: "ConfigMap", name: "a", uid: "" };
const labeled = (judge: string): object => ({ metadata: { labels: { judge } }, data });
const created = (body: object, says: string): Refusal => ({ type: "create", name: "new", body, says });

export const REFUSALS: Readonly<Record<string, Refusal>> = {
  "merge-base64": { type: "merge", body: { data: { token: SENT } }, says: "encode data[token] in base64" },
  "strategic-base64": { type: "strategic", body: { data: { token: SENT } }, says: "base64" },
  "json-base64": { type: "json", body: [{ op: "add", path: "/data/token", value: SENT }], says: "data[token]" },
  "apply-base64": { type: "apply", body: { data: { token: SENT } }, says: "base64" },
  "create-base64": created({ data: { token: SENT } }, "base64"),
  "merge-number": { type: "merge", body: { stringData: { pin: NUMBER } }, says: "Secret.stringData" },
  "strategic-number": { type: "strategic", body: { stringData: { pin: NUMBER } }, says: "string" },
  "apply-number": { type: "apply", body: { stringData: { pin: NUMBER } }, says: ".stringData.pin: expected string" },
  "create-number": created({ data: { pin: [NUMBER] } }, "Secret.data"),
  "apply-no-map": { type: "apply", body: { data: SENT }, says: ".data: expected map" },
  "apply-unknown-field": { type: "apply", body: { spec: SENT }, says: ".spec: field not declared" },
  "apply-conflict": { type: "apply", body: { data: { password: btoa(SENT) } }, says: ".data.password" },
  "strategic-directive": { type: "strategic", body: { data: { $patch: "no", ...data } }, says: "unknown patch type" },
  "json-test": { type: "json", body: [{ op: "test", path: "/data/password", value: SENT }], says: "422" },
  "key-name": created({ data: { "a/b": btoa(SENT) } }, "data[a/b]: Invalid value"),
  "missing-key": created({ type: "kubernetes.io/tls", data }, "data[tls.crt]: Required value"),
  "docker-config": created(
    { type: "kubernetes.io/dockerconfigjson", stringData: { ".dockerconfigjson": SENT } },
    "data[.dockerconfigjson]: Invalid value",
  ),
  label: created({ metadata: { labels: { a: `${SENT}!` } }, data }, "metadata.labels: Invalid value"),
  "too-long": created({ stringData: { token: SENT.repeat(60_000) } }, "data: Too long"),
  "other-type": { type: "merge", body: { type: "other", data }, says: "field is immutable" },
  immutable: { type: "merge", name: "sealed", body: { data }, says: "data: Forbidden: field is immutable" },
  "copied-version": created(
    { metadata: { resourceVersion: "5" }, data },
    "objects to be created (500 InternalError): remove",
  ),
  "invalid-version": {
    type: "merge",
    body: { metadata: { resourceVersion: "x" }, data },
    says: "metadata.resourceVersion",
  },
  "other-namespace": {
    type: "merge",
    body: { metadata: { namespace: "other" }, data },
    says: "does not match the namespace",
  },
  "other-name": {
    type: "merge",
    body: { metadata: { name: "other" }, data },
    says: "does not match the name on the URL",
  },
  "copied-managers": {
    type: "apply",
    body: { metadata: { managedFields: [{ manager: "a" }] }, data },
    says: "managedFields must be nil",
  },
  "owner-without-uid": created({ metadata: { ownerReferences: [owner] }, data }, "must not be empty"),
  finalizer: created({ metadata: { finalizers: ["mine"] }, data }, "nor is it fully qualified"),
  "upper-case-name": {
    type: "create",
    name: "Login",
    body: { data },
    says: "a lowercase RFC 1123 subdomain must consist of",
  },
  exists: { type: "create", body: { data }, says: "already exists" },
  missing: { type: "merge", name: "missing", body: { data }, says: "not found" },
  conflict: { type: "merge", body: { metadata: { resourceVersion: "1" }, data }, says: "has been modified" },
  policy: { type: "merge", body: labeled("policy"), says: "ValidatingAdmissionPolicy" },
  webhook: { type: "merge", body: labeled("webhook"), says: "secrets.example.com" },
};

/** Creates the Secrets, and a policy and a webhook that quote them. */
export async function plantSecrets(access: ClusterAccess, namespace: string): Promise<Disposable> {
  const secrets = `/api/v1/namespaces/${namespace}/secrets`;
  const stringData = { password: STORED };
  await access.raw.post(secrets, { metadata: { name: "login" }, stringData });
  await access.raw.post(secrets, { metadata: { name: "sealed" }, stringData, immutable: true });
  const { cert, key } = access.authority.issue("webhook");
  const server = createServer({ cert, key }, (request, response) => void deny(request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  await addAdmission(access, namespace, (server.address() as AddressInfo).port);
  for (const judge of ["policy", "webhook"]) {
    await eventually(`the ${judge} quotes the Secret`, async () => {
      const response = await access.raw.patch(`${secrets}/login?dryRun=All`, labeled(judge)).then(() => "", String);
      return PLANTED.some((value) => response.includes(value));
    });
  }
  return { [Symbol.dispose]: () => server.close().closeAllConnections() };
}

async function addAdmission({ raw, authority }: ClusterAccess, name: string, port: number): Promise<void> {
  const admission = "/apis/admissionregistration.k8s.io/v1";
  const metadata = { name };
  const rules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["UPDATE"], resources: ["secrets"] }];
  const validations = [{ expression: "false", messageExpression: "'weak: ' + string(object.data.password)" }];
  const matchConstraints = { resourceRules: rules, objectSelector: { matchLabels: { judge: "policy" } } };
  await raw.post(`${admission}/validatingadmissionpolicies`, { metadata, spec: { matchConstraints, validations } });
  const binding = { policyName: name, validationActions: ["Deny"] };
  await raw.post(`${admission}/validatingadmissionpolicybindings`, { metadata, spec: binding });
  const webhook = {
    name: "secrets.example.com",
    clientConfig: { url: `https://127.0.0.1:${port}/`, caBundle: btoa(authority.ca.cert) },
    objectSelector: { matchLabels: { judge: "webhook" } },
    rules,
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    timeoutSeconds: 30,
  };
  await raw.post(`${admission}/validatingwebhookconfigurations`, { metadata, webhooks: [webhook] });
}

async function deny(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { uid, object } = ((await json(request)) as Json)["request"];
  const message = `${atob(object.data.password)} is too weak`;
  const review = { uid, allowed: false, status: { code: 403, message }, warnings: [message] };
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify({ apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response: review }));
}
