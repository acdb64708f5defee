import { text } from "node:stream/consumers";
import { isRecord, type Json, messageOf, parseJson } from "../../../library/base/index.ts";
import {
  type Cluster,
  type DeepReadonly,
  defineResource,
  type KubeClient,
  type KubeObject,
  type Resource,
  whyFailed,
} from "../../../library/kube/index.ts";
import { kubectl, shellQuoted } from "../../../cluster/findings/index.ts";
import { listAll } from "../../../sidecar/index.ts";
import { HttpClient } from "../../../lag/targets/index.ts";

export interface PodApisOptions {
  readonly client: KubeClient;
  readonly cluster: Pick<Cluster, "transport">;
  readonly signal: AbortSignal;
}

/** A Prometheus or an Alertmanager of Prometheus Operator. */
interface MonitoringServer extends DeepReadonly<KubeObject> {
  readonly spec?: { readonly routePrefix?: string };
}

interface AddressedPod extends KubeObject {
  readonly status?: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly podIPs?: readonly { readonly ip: string }[];
  };
}

/** Pods with their IP addresses, which the usual pod type drops. */
const addressedPods: Resource<AddressedPod> = defineResource<AddressedPod>({
  group: "",
  version: "v1",
  kind: "Pod",
  resource: "pods",
  keep: ["status.phase", "status.podIP", "status.podIPs"],
});

const PORTS = { prometheus: 9090, alertmanager: 9093 };
const TIMEOUT_MS = 3_000;
const SHARD_LABEL = "operator.prometheus.io/shard";

type ServerName = keyof typeof PORTS;
type ServerPod = DeepReadonly<AddressedPod>;

/** The body of a successful response, or why there is none. */
type PodResponse = { readonly text: string } | string;

/** Returns the command that prints the end of the log of a Prometheus or an Alertmanager. */
export function logsCommand(program: ServerName, server: DeepReadonly<KubeObject>): string {
  return kubectl(server)`logs --tail=30 -l ${{ word: shellQuoted(podSelector(program, server)) }}`;
}

function podSelector(program: ServerName, { metadata }: DeepReadonly<KubeObject>): string {
  const name = program === "prometheus" ? " in (prometheus,prometheus-agent)" : `=${program}`;
  return `app.kubernetes.io/name${name},app.kubernetes.io/instance=${metadata.name}`;
}

/**
 * Reads the HTTP API of a Prometheus or Alertmanager pod. It tries the API server's proxy first, which works from a
 * laptop, and then the pod's IP address, which works inside the cluster without a permission for the proxy.
 */
export class PodApis {
  readonly #options: PodApisOptions;

  constructor(options: PodApisOptions) {
    this.#options = options;
  }

  /** Returns the JSON of one pod, or why that is impossible. */
  async get(program: ServerName, server: MonitoringServer, apiPath: string): Promise<Json | string> {
    return jsonOf(await this.getText(program, server, apiPath));
  }

  async getText(program: ServerName, server: MonitoringServer, apiPath: string): Promise<PodResponse> {
    const pods = await this.pods(program, server);
    return typeof pods === "string" ? pods : await this.#ask(program, server, pods[0], apiPath);
  }

  /**
   * Queries one running pod per shard. A pod without a shard label, such as an agent in a DaemonSet, is its own shard.
   */
  async getFromShards(server: MonitoringServer, apiPath: string): Promise<readonly (Json | string)[]> {
    const pods = await this.pods("prometheus", server);
    if (typeof pods === "string") return [pods];
    const shards = new Map<string, ServerPod>();
    for (const pod of pods) {
      const shard = pod.metadata.labels?.[SHARD_LABEL] ?? pod.metadata.name;
      if (!shards.has(shard)) shards.set(shard, pod);
    }
    const replies = Array.from(shards.values(), (pod) => this.#ask("prometheus", server, pod, apiPath));
    return (await Promise.all(replies)).map(jsonOf);
  }

  /** Returns the pods that run, or why there are none. */
  async pods(
    program: ServerName,
    server: DeepReadonly<KubeObject>,
  ): Promise<readonly [ServerPod, ...ServerPod[]] | string> {
    const { client, signal } = this.#options;
    const { namespace = "" } = server.metadata;
    const labelSelector = podSelector(program, server);
    const pods = await listAll(client, addressedPods, { namespace, labelSelector, signal }).catch(whyFailed);
    if (typeof pods === "string") return `its pods cannot be listed: ${pods}`;
    const [first, ...others] = pods.filter(({ status }) => status?.phase === "Running");
    return first ? [first, ...others] : "none of its pods is running";
  }

  async #ask(
    program: ServerName,
    { metadata, spec }: MonitoringServer,
    pod: ServerPod,
    apiPath: string,
  ): Promise<PodResponse> {
    const { namespace = "" } = metadata;
    const path = `${spec?.routePrefix ?? ""}/${apiPath}`.replace(/^\/*/, "/").replaceAll("//", "/");
    const proxied = await this.#throughServer(
      `/api/v1/namespaces/${namespace}/pods/${pod.metadata.name}:${PORTS[program]}/proxy${path}`,
    ).catch(describeNoResponse);
    const podIP = pod.status?.podIP;
    if (typeof proxied !== "string" || podIP === undefined) return proxied;
    const host = podIP.includes(":") ? `[${podIP}]` : podIP;
    return await this.#directly(new URL(`http://${host}:${PORTS[program]}${path}`)).catch(describeNoResponse);
  }

  async #throughServer(path: string): Promise<PodResponse> {
    const request = { method: "GET", path, headers: {}, pool: "requests", signal: this.#limited() } as const;
    const { status, body } = await this.#options.cluster.transport.exchange(request);
    return replyOf(status, await text(body));
  }

  async #directly(url: URL): Promise<PodResponse> {
    await using http = new HttpClient();
    return await http.get({ url, signal: this.#limited() }, async ({ statusCode, body }) =>
      replyOf(statusCode, await text(body)),
    );
  }

  #limited(): AbortSignal {
    return AbortSignal.any([this.#options.signal, AbortSignal.timeout(TIMEOUT_MS)]);
  }
}

function describeNoResponse(error: unknown): string {
  return `its API does not respond: ${messageOf(error)}`;
}

/** Never quotes the body: the status of Alertmanager can contain the URL of a receiver. */
function replyOf(status: number, body: string): PodResponse {
  return status === 200 ? { text: body } : `its API returns status ${status}`;
}

function jsonOf(reply: PodResponse): Json | string {
  if (typeof reply === "string") return reply;
  const json = parseJson(reply.text);
  return isRecord(json) ? json : "its API doesn't return JSON";
}
