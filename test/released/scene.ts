// The API server and the target that the product runs against. Frozen names depend on what they contain: add to it, but change nothing.
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type Clock, systemClock } from "../../src/library/base/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { KUBECONFIG, type Workspace } from "./workspace.ts";

const POD_SPEC = { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] };
const JOB_SPEC: object = { template: { spec: POD_SPEC } };

export const RUNS: Readonly<Record<"group" | "version" | "kind" | "resource", string>> = {
  group: "example.com",
  version: "v1",
  kind: "Run",
  resource: "runs",
};
const namespace = "shop";

/** An API server with a CronJob, a stuck Job and the type of `config/owners.yaml`, and a target that is a Prometheus too. Both listen on 127.0.0.1. */
export class Scene implements AsyncDisposable {
  /** UID of the Job whose finding has no time in the API, so that its age comes from the state directory. */
  readonly uncountedUid: string;
  /** Header of the latest scrape. */
  authorization: string | undefined;
  /** Of the latest query of Prometheus. */
  queryHeaders: IncomingHttpHeaders | undefined;
  readonly cronJobUid: string;
  readonly cluster: EmbeddedCluster;
  readonly #target: Server;

  private constructor(cluster: EmbeddedCluster) {
    this.cluster = cluster;
    cluster.register({ ...RUNS, subresources: ["status"] });
    const spec = { schedule: "0 0 1 1 *", jobTemplate: { spec: JOB_SPEC } };
    const cronJob = cluster.objects.create(resources.cronJobs, { metadata: { name: "yearly", namespace }, spec });
    this.cronJobUid = cronJob.metadata.uid;
    this.uncountedUid = this.addUncountedJob("uncounted");
    this.#target = createServer(({ url, headers }, response) => {
      if (url?.startsWith("/api/v1/")) {
        this.queryHeaders = headers;
        response.setHeader("content-type", "application/json");
        response.end(JSON.stringify({ status: "success", data: { resultType: "vector", result: [] } }));
        return;
      }
      this.authorization = headers.authorization;
      response.setHeader("content-type", "text/plain; version=0.0.4");
      response.end(metricsPage(cluster.currentVersion()));
    });
  }

  /** Writes the kubeconfig of the workspace. */
  static async start(workspace: Workspace, clock: Clock = systemClock): Promise<Scene> {
    const cluster = await EmbeddedCluster.start({ http: true, clock });
    workspace.write(KUBECONFIG, cluster.kubeconfig());
    const scene = new Scene(cluster);
    await once(scene.#target.listen(0, "127.0.0.1"), "listening");
    return scene;
  }

  get targetPort(): number {
    return (this.#target.address() as AddressInfo).port;
  }

  /**
   * Adds what a recording should contain besides: a pod that cannot start, a silence, an owner that names a missing Job, and one
   * whose run is overdue.
   */
  addIncidents(): void {
    this.#addJobWithBadImage("pull", {});
    this.#addJobWithBadImage("pull-silenced", { "stalewatch.dev/silence": "image-pull=2099-01-01T00:00:00Z" });
    this.cluster.objects.create(RUNS, { metadata: { name: "nightly", namespace } });
    this.cluster.objects.patch(RUNS, `${namespace}/nightly`, { status: { activeJob: "gone" } });
    const status = { lastDriftCheck: "2026-01-01T00:00:00Z", conditions: [{ type: "Ready", status: "True" }] };
    const spec = { checksDrift: true, driftSeconds: 600 };
    this.cluster.objects.create(RUNS, { metadata: { name: "drifting", namespace }, spec, status });
  }

  /** Adds a Job with a pod that its status never counts. Returns the UID. */
  addUncountedJob(name: string, annotations: Readonly<Record<string, string>> = {}): string {
    const uncountedTerminatedPods = { succeeded: ["00000000-0000-4000-8000-000000000001"] };
    return this.#addJob(name, annotations, { uncountedTerminatedPods });
  }

  /** Adds a run of the CronJob that has failed at this time. Returns a function that removes it, as its TTL would. */
  addFailedRun(at: string): () => void {
    const name = "yearly-1";
    const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "yearly", uid: this.cronJobUid, controller: true };
    const conditions = [{ type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: at }];
    this.cluster.objects.create(resources.jobs, {
      metadata: { name, namespace, ownerReferences: [owner] },
      spec: { ...JOB_SPEC, ttlSecondsAfterFinished: 0 },
      status: { startTime: at, failed: 1, conditions },
    });
    return () => this.cluster.objects.delete(resources.jobs, `${namespace}/${name}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#target.closeAllConnections();
    await this.#target[Symbol.asyncDispose]();
    await this.cluster[Symbol.asyncDispose]();
  }

  /** Returns the UID. */
  #addJob(name: string, annotations: Readonly<Record<string, string>>, status: object): string {
    const { objects } = this.cluster;
    const { metadata } = objects.create(resources.jobs, { metadata: { name, namespace, annotations }, spec: JOB_SPEC });
    objects.patch(resources.jobs, `${namespace}/${name}`, {
      status: { startTime: metadata.creationTimestamp, ...status },
    });
    return metadata.uid;
  }

  #addJobWithBadImage(name: string, annotations: Readonly<Record<string, string>>): void {
    const { objects } = this.cluster;
    const uid = this.#addJob(name, annotations, { active: 1 });
    const metadata = {
      name: `${name}-x`,
      namespace,
      labels: { "batch.kubernetes.io/job-name": name, "batch.kubernetes.io/controller-uid": uid },
      ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }],
    };
    objects.create(resources.pods, { metadata, spec: { ...POD_SPEC, nodeName: "node-1" } });
    const containerStatuses = [{ name: "main", state: { waiting: { reason: "ImagePullBackOff" } } }];
    objects.patch(resources.pods, `${namespace}/${metadata.name}`, { status: { phase: "Pending", containerStatuses } });
  }
}

function metricsPage(version: string | number): string {
  return `informer_store_resource_version{name="kcm",group="batch",version="v1",resource="jobs"} ${version}
job_controller_stale_sync_skips_total{group="",resource="pods"} 3
workqueue_depth{name="job"} 1
`;
}
