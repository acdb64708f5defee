// Our informers, and the real informers and API clients of client-node, connected to an embedded cluster in virtual time.
import { buffer } from "node:stream/consumers";
import {
  BatchV1Api,
  createConfiguration,
  type KubernetesListObject,
  type KubernetesObject,
  ListWatch,
  type RequestContext,
  ResponseContext,
  ServerConfiguration,
  type Watch,
  wrapHttpLibrary,
} from "@kubernetes/client-node";
import { type ListFunction, type MakeInformerOptions, recordWrites } from "../../../src/client-node.ts";
import { sleep, type Transport, whenAborted } from "../../../src/library/base/index.ts";
import type { Connect } from "../../../src/library/client-node/connections.ts";
import { HealingInformer } from "../../../src/library/client-node/healing-informer.ts";
import { targetOfPath } from "../../../src/library/client-node/make-informer.ts";
import { KubeClient } from "../../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../../src/testing/index.ts";

const HEADERS = { accept: "application/json" };

export function batchOf(cluster: EmbeddedCluster, isRecorded = true): BatchV1Api {
  const transport = cluster.transport();
  const send = async (request: RequestContext): Promise<ResponseContext> => {
    const { pathname, search } = new URL(request.getUrl());
    const body = request.getBody();
    const response = await transport.exchange({
      method: request.getHttpMethod() as "GET",
      path: pathname + search,
      headers: { ...HEADERS, "content-type": request.getHeaders()["Content-Type"] ?? "" },
      pool: "requests",
      idleTimeoutMs: 60_000,
      ...(typeof body === "string" && { body }),
    });
    const bytes = await buffer(response.body as never);
    let isRead = false;
    const text = (): Promise<string> =>
      isRead ? Promise.reject(new Error("read twice")) : ((isRead = true), Promise.resolve(bytes.toString()));
    return new ResponseContext(response.status, response.headers, { text } as never);
  };
  const baseServer = new ServerConfiguration("https://cluster.test/k8s/clusters/a", {});
  const httpApi = wrapHttpLibrary({
    send(request) {
      request.setUrl(request.getUrl().replace("/k8s/clusters/a", ""));
      return send(request);
    },
  });
  const kubeConfig = {
    makeApiClient: (type: typeof BatchV1Api) => new type(createConfiguration({ baseServer, httpApi })),
  };
  return (isRecorded ? recordWrites(kubeConfig) : kubeConfig).makeApiClient(BatchV1Api);
}

export function connectTo(transport: Transport): Connect {
  return (env) =>
    Promise.resolve({ client: new KubeClient({ transport, env }), address: () => "", close: () => Promise.resolve() });
}

/** Like our `makeInformer`. Without options, it takes those of its controller. */
export function informerOf<T>(
  cluster: EmbeddedCluster,
  path: string,
  list: ListFunction<T>,
  options?: MakeInformerOptions,
): HealingInformer<T> {
  return new HealingInformer({ ...targetOfPath(path, list), connect: connectTo(cluster.transport()) }, options);
}

/** An informer with one Job, which needs no cluster. */
export function fixedInformer(): HealingInformer<KubernetesObject> {
  const metadata = { namespace: "shop", name: "a", uid: "1", resourceVersion: "1" };
  const list = { apiVersion: "batch/v1", kind: "JobList", metadata: { resourceVersion: "1" }, items: [{ metadata }] };
  const transport: Transport = {
    close: () => Promise.resolve(),
    async exchange({ pool, signal }) {
      if (pool === "watches" && signal) await whenAborted(signal);
      throw new Error("no cluster");
    },
  };
  const target = targetOfPath("/apis/batch/v1/jobs", () => Promise.resolve(list));
  return new HealingInformer({ ...target, connect: connectTo(transport) });
}

/** Like client-node's `makeInformer`. Its watches request no bookmarks. */
export function plainInformerOf<T extends KubernetesObject>(
  cluster: EmbeddedCluster,
  path: string,
  list: () => Promise<KubernetesListObject<T>>,
): ListWatch<T> {
  const transport = cluster.transport();
  const watch: Pick<Watch, "watch"> = {
    watch(_, { resourceVersion }, onEvent, onEnd) {
      const stop = new AbortController();
      const follow = async (): Promise<void> => {
        const { status, body } = await transport.exchange({
          method: "GET",
          path: `${path}?watch=true&resourceVersion=${resourceVersion}`,
          headers: HEADERS,
          pool: "watches",
          idleTimeoutMs: 7_200_000,
          signal: stop.signal,
        });
        if (status !== 200) throw Object.assign(new Error("Rejected"), { statusCode: status });
        for await (const chunk of body) {
          for (const line of Buffer.from(chunk).toString().split("\n").filter(Boolean)) {
            const { type, object } = JSON.parse(line);
            onEvent(type, object);
          }
        }
      };
      follow().then(() => onEnd(null), onEnd);
      // Like a response over the network, it comes after the abort of an earlier watch has been reported.
      return sleep(cluster.clock, 1).then(() => stop);
    },
  };
  const delayFn = (ms: number): Promise<void> => sleep(cluster.clock, ms);
  return new ListWatch(path, watch as Watch, list, false, undefined, undefined, { delayFn });
}
