// Kueue runs without its webhooks, so Jobs are created suspended. With them, the API server would refuse new Jobs while Kueue is stopped.
import { freePort, type RealCluster } from "../../../real/harness/index.ts";
import { ASKED, type Program, shows } from "./operator.ts";

const GROUP = "kueue.x-k8s.io";
const API = `/apis/${GROUP}/v1beta2`;
const LEASE = `c1f6bfd2.${GROUP}`;

/** The namespace of the Jobs that Kueue can never admit. They are problems of their own, also while Kueue is healthy. */
export const INADMISSIBLE = "inadmissible";

function quota(cpu: number, flavor = "default"): object {
  const flavors = [{ name: flavor, resources: [{ name: "cpu", nominalQuota: cpu }] }];
  return { resourceGroups: [{ coveredResources: ["cpu"], flavors }] };
}

function create({ raw }: RealCluster, collection: string, kind: string, name: string, spec: object): Promise<unknown> {
  return raw.post(`${API}/${collection}`, { apiVersion: `${GROUP}/v1beta2`, kind, metadata: { name }, spec });
}

/** Creates a ClusterQueue and its LocalQueue. */
async function createQueue(cluster: RealCluster, namespace: string, name: string, spec: object): Promise<void> {
  await create(cluster, "clusterqueues", "ClusterQueue", name, { namespaceSelector: {}, ...spec });
  await create(cluster, `namespaces/${namespace}/localqueues`, "LocalQueue", name, { clusterQueue: name });
}

function createJob({ raw }: RealCluster, namespace: string, name: string, queue: string, cpu = 1): Promise<unknown> {
  const containers = [{ name: "main", image: "example.test/main", resources: { requests: { cpu } } }];
  return raw.post(`/apis/batch/v1/namespaces/${namespace}/jobs`, {
    metadata: { name, labels: { [`${GROUP}/queue-name`]: queue } },
    spec: { suspend: true, template: { spec: { restartPolicy: "Never", containers } } },
  });
}

export const kueue: Program = {
  name: "kueue",
  namespace: "kueue-system",
  deployment: "kueue-controller-manager",
  labels: {
    "app.kubernetes.io/name": "kueue",
    "app.kubernetes.io/component": "controller",
    "control-plane": "controller-manager",
  },
  lease: LEASE,
  group: GROUP,
  async container({ authority }) {
    const { cert, key } = authority.issue("kueue");
    const certDir = "/etc/kueue/metrics/certs";
    const config = {
      apiVersion: `config.${GROUP}/v1beta2`,
      kind: "Configuration",
      health: { healthProbeBindAddress: "127.0.0.1:0" },
      metrics: { bindAddress: "0" },
      webhook: { host: "127.0.0.1", port: await freePort(), certDir },
      internalCertManagement: { enable: false },
      // The default lease of 15 s does not survive a busy machine.
      leaderElection: {
        leaderElect: true,
        resourceName: LEASE,
        leaseDuration: "35s",
        renewDeadline: "30s",
        retryPeriod: "2s",
      },
      integrations: { frameworks: ["batch/job"] },
      featureGates: { VisibilityOnDemand: false },
    };
    const files = {
      "/etc/kueue/config.yaml": JSON.stringify(config),
      [`${certDir}/tls.crt`]: cert,
      [`${certDir}/tls.key`]: key,
    };
    return { args: ["--config=/etc/kueue/config.yaml"], files };
  },
  async populate(cluster) {
    await create(cluster, "resourceflavors", "ResourceFlavor", "default", {});
    // One Job runs for the whole test, and one waits for its quota. Kueue does not look at the third, whose Workload has no status.
    await createQueue(cluster, "batch", "full", { ...quota(1), queueingStrategy: "StrictFIFO" });
    for (const name of ["long-1", "long-2", "long-3"]) await createJob(cluster, "batch", name, "full");
    await createQueue(cluster, INADMISSIBLE, "failing", quota(1, "missing"));
    await createQueue(cluster, INADMISSIBLE, "suspended", { ...quota(1), stopPolicy: "Hold" });
    await createQueue(cluster, INADMISSIBLE, "small", quota(1));
    for (const queue of ["failing", "suspended", "small", "missing"])
      await createJob(cluster, INADMISSIBLE, `in-${queue}`, queue, 2);
  },
  states: {
    [`${API}/clusterqueues/full`]: "Ready",
    [`${API}/clusterqueues/failing`]: "FlavorNotFound",
    [`${API}/clusterqueues/suspended`]: "Stopped",
    [`${API}/namespaces/batch/workloads`]: "Pending",
    [`${API}/namespaces/${INADMISSIBLE}/workloads`]: "Inadmissible",
  },
  async ask(cluster, revision) {
    for (const name of ASKED) {
      if (revision === 0) await createQueue(cluster, "batch", name, quota(10));
      else await cluster.raw.patch(`${API}/clusterqueues/${name}`, { spec: quota(10 + revision) });
      await createJob(cluster, "batch", `${name}-${revision}`, name);
    }
  },
  async hasReconciled({ raw }, revision) {
    const hasReconciled = ASKED.map(async (name) => [
      shows(await raw.get(`${API}/clusterqueues/${name}`), "Active"),
      (await raw.get(`/apis/batch/v1/namespaces/batch/jobs/${name}-${revision}`))["spec"].suspend === false,
    ]);
    return (await Promise.all(hasReconciled)).flat();
  },
};
