// Watches the pods of one node with the sidecar's interval, and prints a line when it has listed them. Arguments: a kubeconfig and the node.
import { Informer, KubeClient, loadCluster, resources } from "../../../../src/index.ts";

const [kubeconfig = "", node = ""] = process.argv.slice(2);
const { transport } = await loadCluster({ kubeconfig });
const client = new KubeClient({ transport, watchIntervalMs: 250 });
const informer = new Informer({ client, resource: resources.pods, scope: { fieldSelector: `spec.nodeName=${node}` } });
const running = informer.run({ signal: new AbortController().signal });
await informer.whenSynced();
console.log("{}");
await running;
