// Usage: node client-node.ts name|generateName. Starts a Job for each Task whose Job its informer lacks. A fixed name makes that correct.
import {
  ApiException,
  BatchV1Api,
  CustomObjectsApi,
  KubeConfig,
  type KubernetesObject,
  makeInformer,
} from "@kubernetes/client-node";

const [nameField = ""] = process.argv.slice(2);
const config = new KubeConfig();
config.loadFromDefault();
const batch = config.makeApiClient(BatchV1Api);
const custom = config.makeApiClient(CustomObjectsApi);
const jobs = makeInformer(config, "/apis/batch/v1/jobs", () => batch.listJobForAllNamespaces());
const tasks = makeInformer<KubernetesObject>(config, "/apis/example.com/v1/tasks", () =>
  custom.listCustomObjectForAllNamespaces({ group: "example.com", version: "v1", resourcePlural: "tasks" }),
);

async function reconcile({ metadata: { name = "", namespace = "" } = {} }: KubernetesObject): Promise<void> {
  if (jobs.list(namespace).some(({ metadata }) => metadata?.labels?.["task"] === name)) return;
  const metadata = { [nameField]: `${name}-job`, labels: { task: name } };
  const pod = { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] };
  try {
    await batch.createNamespacedJob({ namespace, body: { metadata, spec: { template: { spec: pod } } } });
  } catch (error) {
    if (!(error instanceof ApiException && error.code === 409)) throw error;
  }
}

let queue = Promise.resolve();
for (const verb of ["add", "update"] as const)
  tasks.on(verb, (task) => {
    queue = queue.then(() => reconcile(task));
  });
for (const informer of [jobs, tasks]) {
  informer.on("error", (error) => {
    // The API server gives this response until its cache of a new type is ready.
    if (!(error instanceof ApiException && error.code === 429)) throw error;
    setTimeout(() => void informer.start(), 100);
  });
  await informer.start();
}
