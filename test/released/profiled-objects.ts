// Objects for the profiles of `config/profiles.yaml`. Frozen names depend on them: add to them, but change nothing.
import { type KubeObject, resources } from "../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../src/testing/index.ts";
import { RUNS } from "./scene.ts";

type Type = typeof RUNS;

const namespace = "shop";
const LONG_AGO = "2026-01-01T00:00:00Z";

const typeOf = (kind: string, resource: string, group = "example.com"): Type => ({
  group,
  version: "v1",
  kind,
  resource,
});

const DEPLOYMENTS = typeOf("Deployment", "deployments", "apps");
const BACKUPS = typeOf("Backup", "backups");
const BUCKETS = typeOf("Bucket", "buckets", "s3.cloud.example.com");
const MIRRORS = typeOf("Mirror", "mirrors");
const POLICIES = typeOf("Policy", "policies");
const TICKETS = typeOf("Ticket", "tickets");
const CUSTOM_TYPES = [BACKUPS, BUCKETS, MIRRORS, POLICIES, TICKETS];

/** Plays the users and the controllers of these types. At first, every object is answered. */
export class ProfiledObjects {
  readonly #cluster: EmbeddedCluster;
  #writes = 0;

  constructor(cluster: EmbeddedCluster) {
    this.#cluster = cluster;
    for (const type of CUSTOM_TYPES) cluster.register({ ...type, subresources: ["status"] });
    const status = { observedGeneration: 1 };
    const spec = { url: "first" };
    for (const name of ["a", "b"]) this.#add(MIRRORS, { name }, { spec, status });
    this.#add(MIRRORS, { name: "paused", annotations: { "example.com/paused": "true" } }, { spec, status });
    this.#add(MIRRORS, { name: "foreign" }, { spec: { class: "other" }, status });
    const conditions = [{ type: "Ready", status: "False" }];
    this.#add(MIRRORS, { name: "failing" }, { spec, status: { ...status, conditions } });
    this.#add(DEPLOYMENTS, { name: "web" }, { spec: { replicas: 2 }, status });
    this.#add(DEPLOYMENTS, { name: "backup-operator" }, { spec: { replicas: 0 }, status });
    this.#add(BUCKETS, { name: "logs" }, { spec, status });
    const handled = JSON.stringify({ spec });
    this.#add(POLICIES, { name: "tls", annotations: { "example.com/handled": handled } }, { spec });
    const annotations = { "kopf.zalando.org/last-handled-configuration": handled };
    this.#add(BACKUPS, { name: "photos", annotations, finalizers: ["kopf.zalando.org/KopfFinalizerMarker"] }, { spec });
    this.#add(
      resources.leases,
      { name: "mirror-operator" },
      { spec: { holderIdentity: "", leaseDurationSeconds: 15 } },
    );
  }

  changeMirror(name: string): void {
    this.#patch(MIRRORS, name, { spec: { url: `change ${(this.#writes += 1)}` } });
  }

  answerMirror(name: string): void {
    const { generation } = this.#cluster.objects.get(MIRRORS, `${namespace}/${name}`)?.metadata ?? {};
    this.#patch(MIRRORS, name, { status: { observedGeneration: generation } });
  }

  /** Lets an object wait for each reason: a change, a new object, a deletion and a run. */
  leaveUnanswered(): void {
    for (const name of ["a", "b", "paused", "foreign"]) this.changeMirror(name);
    const status = { observedGeneration: 1, lastSyncTime: LONG_AGO };
    this.#add(MIRRORS, { name: "late" }, { spec: { interval: "30m" }, status });
    this.#add(MIRRORS, { name: "manual" }, { spec: { interval: "30m", manual: true }, status });
    this.#add(MIRRORS, { name: "retrying" }, { status: { observedGeneration: 1, retryAt: LONG_AGO } });
    this.#add(MIRRORS, { name: "deleted" }, { spec: { interval: "30m" }, status });
    this.#cluster.objects.delete(MIRRORS, `${namespace}/deleted`);
    this.#add(TICKETS, { name: "new" }, { spec: { operator: "tickets-eu", wanted: true }, status: { phase: "New" } });
    this.#patch(DEPLOYMENTS, "web", { spec: { replicas: 3 } });
    this.#patch(POLICIES, "tls", { status: { renewAt: LONG_AGO } });
    this.#cluster.objects.delete(BACKUPS, `${namespace}/photos`);
  }

  /** Writes the status of the Bucket without progress. */
  rewriteBucket(): void {
    this.#patch(BUCKETS, "logs", { status: { checks: (this.#writes += 1) } });
  }

  /** Ends the watch of Buckets, and fails the next request. */
  interruptBuckets(): void {
    this.#cluster.faults.failRequests({ match: { resource: BUCKETS.resource }, status: 500, times: 1 });
    this.#cluster.faults.endWatches(BUCKETS);
  }

  /** Also the Jobs, CronJobs, pods, leases and owners of the cluster. */
  all(): readonly KubeObject[] {
    const types = [
      resources.cronJobs,
      resources.jobs,
      resources.pods,
      resources.leases,
      RUNS,
      DEPLOYMENTS,
      ...CUSTOM_TYPES,
    ];
    return types.flatMap(({ group, version, kind, resource }) => {
      const apiVersion = group === "" ? version : `${group}/${version}`;
      return this.#cluster.objects.list({ group, resource }).map((object) => ({ apiVersion, kind, ...object }));
    });
  }

  #add(type: Type, metadata: object, fields: object): void {
    this.#cluster.objects.create(type, { metadata: { ...metadata, namespace }, ...fields });
  }

  #patch(type: Type, name: string, patch: object): void {
    this.#cluster.objects.patch(type, `${namespace}/${name}`, patch);
  }
}
