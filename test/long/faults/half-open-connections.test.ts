import { test } from "vitest";
import { Informer } from "../../../src/runtime/cache/index.ts";
import { KubeClient, loadCluster, resources } from "../../../src/runtime/kube/index.ts";
import { clusterTools, describeReal, sharedCluster, TcpProxy } from "../../real/harness/index.ts";
import { createJob } from "../../real/jobs.ts";

describeReal("a cache of a real cluster", clusterTools, () => {
  test("contains a new Job within 30 s after all connections became half-open", async () => {
    const access = sharedCluster();
    const namespace = await access.namespace("half-open");
    await using proxy = await TcpProxy.start(access);
    await using proxied = await loadCluster({ kubeconfig: access.kubeconfig({ server: proxy.server }) });
    const client = new KubeClient({ transport: proxied.transport });
    const informer = new Informer({ client, resource: resources.jobs, scope: { namespace } });
    const stop = new AbortController();
    const running = informer.run({ signal: stop.signal });
    await informer.whenSynced();
    // A read uses another connection than the watch.
    await informer.readVersion(stop.signal);
    proxy.halfOpen();
    await createJob(access, namespace, "after");
    await informer.when(() => informer.lister.get(`${namespace}/after`) !== undefined, AbortSignal.timeout(30_000));
    stop.abort();
    await running;
  });
});
