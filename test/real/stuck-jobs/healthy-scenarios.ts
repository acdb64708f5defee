import type { Json } from "../harness/index.ts";
import type { Setup } from "./scenario.ts";
import { terminated, podStatus, running, transitionOf, waiting } from "./test-namespace.ts";

/** Healthy objects that resemble one of the scenarios. */
export const healthy: readonly Setup[] = [
  {
    name: "healthy-succeeded",
    async create(namespace) {
      await namespace.createJob();
      const pod = await namespace.waitForPod();
      await namespace.start(pod);
      await namespace.finish(pod);
      await namespace.waitForJob("it is Complete", (job) => transitionOf(job, "Complete"));
    },
  },
  {
    name: "healthy-native-sidecar",
    async create(namespace) {
      const sidecar = { name: "proxy", image: "registry.example.com/proxy:1", restartPolicy: "Always" };
      await namespace.createJob({}, { template: { spec: { initContainers: [sidecar] } } });
      const pod = await namespace.waitForPod();
      await namespace.bind(pod);
      const status = podStatus("Running", { main: running() });
      const { containerStatuses: initContainerStatuses } = podStatus("Running", { proxy: running() });
      await namespace.report(pod, { ...status, initContainerStatuses });
    },
  },
  {
    name: "healthy-first-pull",
    async create(namespace) {
      await namespace.createJob();
      const pod = await namespace.waitForPod();
      await namespace.bind(pod);
      await namespace.report(pod, podStatus("Pending", { main: waiting("ContainerCreating", "") }));
    },
  },
  {
    name: "healthy-restarted",
    async create(namespace) {
      await namespace.createJob({}, { template: { spec: { restartPolicy: "OnFailure" } } });
      const pod = await namespace.waitForPod();
      await namespace.bind(pod);
      const main = { restartCount: 1, lastState: terminated(1).state, ...running() };
      await namespace.report(pod, podStatus("Running", { main }));
    },
  },
  {
    name: "healthy-failed-index",
    needs: { feature: "successPolicy", minor: 31 },
    async create(namespace) {
      const indexed = { completionMode: "Indexed", completions: 3, parallelism: 2, backoffLimitPerIndex: 0 };
      await namespace.createJob({ ...indexed, successPolicy: { rules: [{ succeededCount: 2 }] } });
      const [first, second] = (await namespace.waitForPods(2)) as [Json, Json];
      await namespace.start(first);
      await namespace.start(second);
      await namespace.finish(first, "Failed");
      await namespace.waitForJob("an index has failed", ({ status }) => status.failedIndexes !== undefined);
      const third = (await namespace.waitForPods(3)).find(({ spec }) => spec.nodeName === undefined) as Json;
      await namespace.start(third);
    },
  },
];
