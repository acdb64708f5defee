import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { type ClusterAccess, freePort } from "../harness/index.ts";
import { type TestNamespace, waitUntil } from "./test-namespace.ts";

/** An admission webhook that denies all requests, configured for the pods of single namespaces. */
export class Webhooks implements AsyncDisposable {
  readonly #access: ClusterAccess;
  readonly #server: Server;

  private constructor(access: ClusterAccess) {
    this.#access = access;
    const { cert, key } = access.authority.issue("webhook");
    this.#server = createServer({ cert, key }, (request, response) => void deny(request, response));
  }

  static async start(access: ClusterAccess): Promise<Webhooks> {
    const webhooks = new Webhooks(access);
    webhooks.#server.listen(0, "127.0.0.1");
    await once(webhooks.#server, "listening");
    return webhooks;
  }

  /** Denies new pods in this namespace. */
  async denyNewPods(namespace: TestNamespace): Promise<void> {
    await this.#ask(namespace, "CREATE", (this.#server.address() as AddressInfo).port);
    await this.#untilRefused(namespace, "POST", `${namespace.core}/pods?dryRun=All`, probePod);
  }

  /** Blocks new pods in this namespace, because the required webhook does not respond. */
  async breakWebhookFor(namespace: TestNamespace): Promise<void> {
    await this.#ask(namespace, "CREATE", await freePort());
    await this.#untilRefused(namespace, "POST", `${namespace.core}/pods?dryRun=All`, probePod);
  }

  /** Denies updates of pods in this namespace, which keeps their finalizers. Status updates and deletion still work. */
  async denyChangesOf(namespace: TestNamespace, pod: string): Promise<void> {
    await this.#ask(namespace, "UPDATE", (this.#server.address() as AddressInfo).port);
    const change = { metadata: { annotations: { probe: "1" } } };
    await this.#untilRefused(namespace, "PATCH", `${namespace.core}/pods/${pod}?dryRun=All`, change);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    await once(this.#server, "close");
  }

  async #ask({ name: namespace }: TestNamespace, operation: string, port: number): Promise<void> {
    await this.#access.raw.post("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingWebhookConfiguration",
      metadata: { name: namespace },
      webhooks: [
        {
          name: `${namespace}.example.com`,
          clientConfig: {
            url: `https://127.0.0.1:${port}/`,
            caBundle: Buffer.from(this.#access.authority.ca.cert).toString("base64"),
          },
          namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
          rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: [operation], resources: ["pods"] }],
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
          timeoutSeconds: 10, // a late denial would count as a failed call
        },
      ],
    });
  }

  /** The API server needs a moment to load a new webhook configuration. */
  async #untilRefused({ name: namespace }: TestNamespace, method: string, path: string, body: object): Promise<void> {
    const headers = method === "PATCH" ? { "content-type": "application/merge-patch+json" } : {};
    await waitUntil(`the API server calls the webhook of ${namespace}`, async () => {
      const { body: response } = await this.#access.raw.exchange(method, path, body, headers);
      return response.toString().includes(`${namespace}.example.com`);
    });
  }
}

async function deny(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { uid } = ((await json(request)) as { request: { uid: string } }).request;
  const review = { uid, allowed: false, status: { code: 403, message: "denied by the test" } };
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify({ apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response: review }));
}

const probePod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "probe" },
  spec: { containers: [{ name: "main", image: "registry.example.com/main:1" }] },
};
