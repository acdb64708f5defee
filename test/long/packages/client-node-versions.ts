// One controller for each version of client-node. Its program differs only in its imports, and in the arguments of generated methods.
import { expect } from "vitest";
import { type InstalledPackage, run } from "../../real/installed-package.ts";

type ModuleFormat = "mjs" | "cjs";

/** The watch of Jobs is delayed while a second reconcile is due. Prints how many Jobs each way to read and write has created. */
const PROGRAM = `
async function main() {
  const cluster = await EmbeddedCluster.start({ http: true });
  const until = async (condition) => { while (!(await condition())) await scheduler.wait(20); };
  const plain = new k8s.KubeConfig();
  plain.loadFromString(cluster.kubeconfig());
  const kubeConfig = recordWrites(plain);
  const [batch, unrecorded] = [kubeConfig, plain].map((config) => config.makeApiClient(k8s.BatchV1Api));
  const objects = k8s.KubernetesObjectApi.makeApiClient(kubeConfig);
  const call = (api, method, named) => (api.addInterceptor ? api[method](...Object.values(named)) : api[method](named));
  const create = (api, body) => call(api, "createNamespacedJob", { namespace: body.metadata.namespace, body });
  const ownInformer = (resource, namespace) => {
    const list = () => call(batch, "listNamespaced" + resource.kind, { namespace });
    return { informer: makeInformer(kubeConfig, "/apis/batch/v1/namespaces/" + namespace + "/" + resource.resource, list) };
  };
  const builtInformer = (resource, namespace) => informerSource(kubeConfig, resource, { namespace });
  const ways = {
    generated: [ownInformer, (job) => create(batch, job)],
    generic: [builtInformer, (job) => objects.create(job)],
    other: [builtInformer, (job) => recordWrite({ verb: "create", resource: resources.jobs, object: job }, () => create(unrecorded, job))],
    unrecorded: [ownInformer, (job) => create(unrecorded, job)],
  };
  const registry = new Registry();
  const created = {};
  for (const [namespace, [sourceOf, write]] of Object.entries(ways)) {
    const [cronJobs, jobs] = [resources.cronJobs, resources.jobs].map((resource) => sourceOf(resource, namespace));
    let [reconciles, isDone] = [0, false];
    const controller = new InformerController(namespace, {
      for: cronJobs,
      owns: [jobs],
      registry,
      async reconcile({ object: { metadata: { name, uid } } }) {
        if (jobs.informer.list().length > 0) return void (isDone = true);
        const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
        const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "main" }] } } };
        await write({ apiVersion: "batch/v1", kind: "Job", metadata: { generateName: "a-", namespace, ownerReferences }, spec });
        reconciles += 1;
      },
    });
    const stop = new AbortController();
    const running = controller.run(stop);
    await until(() => jobs.informer.latestResourceVersion() !== "");
    cluster.faults.delay(resources.jobs, 600_000);
    cluster.objects.create(resources.cronJobs, { metadata: { name: "a", namespace }, spec: { schedule: "@daily" } });
    await until(() => reconciles === 1);
    controller.enqueue({ namespace, name: "a" });
    const skipped = new RegExp('^stale_sync_skips_total.controller="' + namespace + '".*"jobs". [1-9]', "m");
    await until(async () => reconciles === 2 || isDone || skipped.test(await registry.metrics()));
    cluster.faults.delay(resources.jobs, 0);
    await until(() => isDone);
    stop.abort();
    await running;
    created[namespace] = cluster.objects.list(resources.jobs).filter(({ metadata }) => metadata.namespace === namespace).length;
  }
  const missing = await call(batch, "deleteNamespacedJob", { name: "missing", namespace: "generated" }).catch((error) => error);
  console.log(JSON.stringify({ created, missing: missing.statusCode ?? missing.code }));
  process.exit();
}
setTimeout(() => process.exit(1), 240_000);
main();`;

/** `clientNode` and `promClient` are the names under which the packages are installed. */
export async function expectOneJob(
  installed: InstalledPackage,
  { clientNode, promClient, format }: { clientNode: string; promClient: string; format: ModuleFormat },
): Promise<void> {
  const imports = Object.entries({
    "node:timers/promises": "{ scheduler }",
    [clientNode]: format === "mjs" ? "* as k8s" : "k8s",
    [promClient]: "{ Registry }",
    stalewatch: "{ resources }",
    "stalewatch/client-node": "{ InformerController, informerSource, makeInformer, recordWrite, recordWrites }",
    "stalewatch/testing": "{ EmbeddedCluster }",
  }).map(([from, names]) =>
    format === "mjs" ? `import ${names} from "${from}";` : `const ${names} = require("${from}");`,
  );
  const file = `controller.${format}`;
  await installed.write(file, imports.join("\n") + PROGRAM);
  const { stdout, stderr } = await run(process.execPath, [file], installed.folder);
  expect(JSON.parse(stdout), stderr).toEqual({
    created: { generated: 1, generic: 1, other: 1, unrecorded: 2 },
    missing: 404,
  });
}
