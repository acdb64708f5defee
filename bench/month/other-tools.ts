// A month of Jobs from eight tools, written by a model that had seen only scenario.ts. Between 1 and 3% of the runs fail for no
// lasting reason, and each incident breaks one workload while its neighbors keep succeeding.
import { DAY, HOUR, MINUTE, type Run, type Scenario, type Tools } from "./scenario.ts";

/** The characters that Kubernetes uses for generated suffixes and hashes. */
const SAFE_LETTERS = "bcdfghjklmnpqrstvwxz2456789";

// KEDA: a ScaledJob owns its Jobs, generates their names from its own, and keeps a history.
function keda({ owner, job, history, incident, every, inOfficeHours, random }: Tools): void {
  const isBroken = incident("resize-video", 3 * DAY + 10 * HOUR, 3 * DAY + 19 * HOUR);
  const createScaledJob = (name: string): (() => void) => {
    const scaledJob = owner("keda.sh", "ScaledJob", name);
    const prune = history(5, 5);
    return () => {
      job(
        {
          work: name,
          generateName: `${name}-`,
          owner: scaledJob,
          labels: {
            "app.kubernetes.io/name": name,
            "app.kubernetes.io/part-of": name,
            "app.kubernetes.io/managed-by": "keda-operator",
            "scaledjob.keda.sh/name": name,
          },
          tries: [!(name === "resize-video" && isBroken()) && random() > 0.02],
          ms: random.between(MINUTE, 4 * MINUTE),
        },
        prune,
      );
    };
  };
  inOfficeHours(25, createScaledJob("resize"));
  every(30 * MINUTE, 7 * MINUTE, createScaledJob("resize-video"));
}

// Trivy Operator: no owner, a hash of the scanned workload in the name, and the workload in labels. The operator deletes a Job once
// it has read the result, and scans again after a failure.
function trivy({ job, remove, after, every, random }: Tools): void {
  const workloads = [
    "cart",
    "catalog",
    "checkout",
    "gateway",
    "ledger",
    "login",
    "mailer",
    "search",
    "shipping",
    "web",
  ];
  for (const workload of workloads) {
    const name = `scan-vulnerabilityreport-${random.word(10, SAFE_LETTERS)}`;
    const labels = {
      "app.kubernetes.io/managed-by": "trivy-operator",
      "resource-spec-hash": random.word(10, SAFE_LETTERS),
      "trivy-operator.resource.kind": "ReplicaSet",
      "trivy-operator.resource.name": `${workload}-${random.word(10, SAFE_LETTERS)}`,
      "trivy-operator.resource.namespace": "shop",
      "vulnerabilityReport.scanner": "Trivy",
    };
    const scan = (): void => {
      job({ work: workload, name, labels, tries: [random() > 0.03] }, (run) => {
        after(10_000, () => remove(run));
        if (!run.ok) after(10 * MINUTE, scan);
      });
    };
    every(DAY, random.between(0, DAY), scan);
  }
}

// VolSync: a ReplicationSource owns one Job with a fixed name. It's deleted when it finishes, and recreated at once if it failed.
function volsync({ owner, job, remove, after, at, incident, random }: Tools): void {
  const isBroken = incident("wiki-db", 8 * DAY + 2 * HOUR, 8 * DAY + 12 * HOUR);
  for (const [index, source] of ["wiki", "wiki-db", "photos"].entries()) {
    const replicationSource = owner("volsync.backube", "ReplicationSource", source);
    const sync = (): void => {
      const works = !(source === "wiki-db" && isBroken()) && random() > 0.01;
      const settings = {
        work: source,
        name: `volsync-src-${source}`,
        owner: replicationSource,
        labels: { "app.kubernetes.io/created-by": "volsync" },
        backoffLimit: 8,
        tries: [works],
      };
      job(settings, (run) => {
        after(5000, () => remove(run));
        after(run.ok ? 3 * HOUR : 10_000, sync);
      });
    };
    at(index * 10 * MINUTE, sync);
  }
}

// Percona XtraDB Cluster: each backup is a resource that owns one Job. Its name holds the cluster, the storage, a timestamp without
// leading zeros and a hash of the schedule.
function percona({ owner, job, history, every, incident, epochMs, random }: Tools): void {
  const isBroken = incident("orders-offsite", 11 * DAY, 14 * DAY);
  const schedules = [
    { cluster: "orders", storage: "minio", hash: "1q8fk", intervalMs: 4 * HOUR },
    { cluster: "orders", storage: "offsite", hash: "3d2dv", intervalMs: DAY },
    { cluster: "users", storage: "offsite", hash: "3d2dv", intervalMs: DAY },
  ];
  for (const { cluster, storage, hash, intervalMs } of schedules) {
    const work = `${cluster}-${storage}`;
    const prune = history(5, 100);
    // Drifting by a second keeps the names unique: 22:00 on the 1st and 02:00 on the 12th have the same digits.
    every(intervalMs + 1000, 2 * HOUR, () => {
      const parts = new Date(epochMs()).toISOString().split(/\D/u).slice(0, 6);
      const backup = `cron-${work}-${parts.map(Number).join("")}-${hash}`;
      job(
        {
          work,
          name: `xb-${backup}`,
          owner: owner("pxc.percona.com", "PerconaXtraDBClusterBackup", backup),
          labels: {
            "app.kubernetes.io/name": "percona-xtradb-cluster",
            "app.kubernetes.io/instance": cluster,
            "app.kubernetes.io/managed-by": "percona-xtradb-cluster-operator",
            "percona.com/backup-type": "xtrabackup",
            "percona.com/cluster": cluster,
            "percona.com/backup-name": backup,
            "percona.com/backup-job-name": `xb-${backup}`,
          },
          backoffLimit: 2,
          tries: [!(work === "orders-offsite" && isBroken()) && random() > 0.02],
          ms: 5 * MINUTE,
        },
        prune,
      );
    });
  }
}

// Dagster: no owner, and every Job is named after its run's UUID. Only a label says which pipeline it runs.
function dagster({ job, every, incident, random }: Tools): void {
  const pipelines = [
    { name: "ingest_events", intervalMs: 30 * MINUTE, isBroken: () => false },
    { name: "sync_crm", intervalMs: HOUR, isBroken: incident("sync_crm", 16 * DAY + 6 * HOUR, 16 * DAY + 20 * HOUR) },
    { name: "close_books", intervalMs: DAY, isBroken: () => false },
  ];
  for (const { name, intervalMs, isBroken } of pipelines) {
    every(intervalMs, 5 * MINUTE, () => {
      const id = random.uuid();
      job({
        work: name,
        name: `dagster-run-${id}`,
        labels: {
          "app.kubernetes.io/name": "dagster",
          "app.kubernetes.io/instance": "dagster",
          "app.kubernetes.io/component": "run_worker",
          "dagster/code-location": "analytics",
          "dagster/job": name,
          "dagster/run-id": id,
        },
        tries: [!isBroken() && random() > 0.015],
        ms: random.between(2 * MINUTE, 6 * MINUTE),
        ttl: DAY / 1000,
      });
    });
  }
}

// Prefect: no owner, a name generated from a random adjective and animal, the deployment in labels, and a one-minute TTL.
function prefect({ job, every, incident, random }: Tools): void {
  const adjectives =
    "amber brave calm daring eager fancy gentle hasty icy jolly keen lucky mellow noble olive proud quiet rustic".split(
      " ",
    );
  const animals =
    "auk bison crane dingo eel ferret gecko heron ibis jackal koala lemur marten newt otter puffin quail raven".split(
      " ",
    );
  const pick = (words: readonly string[]): string => words[Math.floor(random() * words.length)] ?? "";
  const deployments = [
    { name: "prices", intervalMs: HOUR, isBroken: incident("prices", 20 * DAY + 9 * HOUR, 20 * DAY + 21 * HOUR) },
    { name: "stock", intervalMs: 2 * HOUR, isBroken: () => false },
  ];
  for (const { name, intervalMs, isBroken } of deployments) {
    const deploymentId = random.uuid();
    every(intervalMs, 20 * MINUTE, () => {
      const runName = `${pick(adjectives)}-${pick(animals)}`;
      job({
        work: name,
        generateName: `${runName}-`,
        labels: {
          "prefect.io/deployment-id": deploymentId,
          "prefect.io/deployment-name": name,
          "prefect.io/flow-name": "refresh",
          "prefect.io/flow-run-id": random.uuid(),
          "prefect.io/flow-run-name": runName,
        },
        tries: [!isBroken() && random() > 0.01],
        ttl: 60,
      });
    });
  }
}

// system-upgrade-controller: one Job for each node, with the plan, the node and the plan's hash in its name and labels. A failed Job
// is recreated when its 15-minute TTL deletes it.
function systemUpgrade({ job, after, every, incident, random }: Tools): void {
  const isBroken = incident("node-4", 23 * DAY + 3 * HOUR, 23 * DAY + 11 * HOUR);
  every(7 * DAY, 2 * DAY + 3 * HOUR, () => {
    const hash = random.hex(56);
    for (const number of [1, 2, 3, 4, 5, 6]) {
      const node = `node-${number}`;
      const name = `${`apply-agent-plan-on-${node}-with-${hash}`.slice(0, 57)}-${random.hex(5)}`;
      const labels = {
        "plan.upgrade.cattle.io/agent-plan": hash,
        "upgrade.cattle.io/controller": "system-upgrade-controller",
        "upgrade.cattle.io/node": node,
        "upgrade.cattle.io/plan": "agent-plan",
      };
      const apply = (): void => {
        const works = !(node === "node-4" && isBroken()) && random() > 0.03;
        job({ work: node, name, labels, backoffLimit: 2, tries: [works], ms: 2 * MINUTE, ttl: 900 }, (run) => {
          if (!run.ok) after(16 * MINUTE, apply);
        });
      };
      after(number * 3 * MINUTE, apply);
    }
  });
}

// The k3s Helm controller: a HelmChart owns one Job with a fixed name, which retries its pod and is replaced when the chart changes.
function k3sHelm({ owner, job, remove, every, random }: Tools): void {
  for (const chart of ["traefik", "traefik-crd", "metrics-server"]) {
    const helmChart = owner("helm.cattle.io", "HelmChart", chart);
    let previous: Run | undefined;
    every(3 * DAY, 9 * HOUR, () => {
      if (previous) remove(previous);
      previous = job({
        work: chart,
        name: `helm-install-${chart}`,
        owner: helmChart,
        labels: { "helmcharts.helm.cattle.io/chart": chart },
        backoffLimit: 1000,
        tries: [random() > 0.03, true],
      });
    });
  }
}

const scenario: Scenario = {
  media: keda,
  "trivy-system": trivy,
  home: volsync,
  mysql: percona,
  dagster,
  prefect,
  "system-upgrade": systemUpgrade,
  "kube-system": k3sHelm,
};

export default scenario;
