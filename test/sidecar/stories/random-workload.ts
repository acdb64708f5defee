// A workload whose runs have a fault for a while, with the program that deletes and replaces its Jobs.
import * as fc from "fast-check";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { lookupResources } from "../../../src/cluster/objects/index.ts";
import { isFinishedJob, type Job, type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import { type EmbeddedCluster, OUTCOME_ANNOTATION } from "../../../src/testing/index.ts";
import { createJob, type Limits, MINUTE } from "./workloads.ts";

/** The outcome of the pods while the fault lasts, and the limits of each Job. */
const FAULTS = {
  none: ["succeeds 30s", {}],
  "fails at once": ["fails 5s", { backoffLimit: 0 }],
  "fails after retries": ["fails 5s", { backoffLimit: 3 }],
  "fails late": ["fails 12m", { backoffLimit: 0 }],
  "retries for hours": ["fails 5s", { backoffLimit: 9 }],
  "is stuck": ["image-pull-fails", {}],
  "is stuck until its deadline": ["image-pull-fails", { activeDeadlineSeconds: 900 }],
  "is unschedulable": ["unschedulable", {}],
  "is unschedulable until its deadline": ["unschedulable", { activeDeadlineSeconds: 900 }],
} as const satisfies Record<string, readonly [string, Limits]>;

type Fault = keyof typeof FAULTS;

export const SECOND_FAULT_AT = 210;

export interface Story {
  readonly owner: "CronJob" | "operator" | "none" | "generated name" | "random name";
  readonly fault: Fault;
  /** Takes the place of the first fault at `SECOND_FAULT_AT`. */
  readonly secondFault: "none" | "fails at once" | "is stuck";
  /** Other work with the same owner or prefix succeeds every few minutes. */
  readonly hasNeighbor: boolean;
  /** The third run fails, if healthy ones follow it. */
  readonly hasHiccup: boolean;
  /** The first run after the fix takes 14 minutes. */
  readonly recoversSlowly: boolean;
  /** Who deletes a finished Job. Without anyone, it stays until the next run starts or, for a CronJob, has finished. */
  readonly deleter: "nobody" | "TTL" | "program";
  /** Whether a Job that is still running when the next one is due is replaced. Otherwise only the fix replaces it. */
  readonly replaces: boolean;
  /** In minutes, like the times below. */
  readonly interval: number;
  readonly faultAt: number;
  readonly fixAt: number;
}

export const stories: fc.Arbitrary<Story> = fc.record({
  owner: fc.constantFrom("CronJob", "operator", "none", "generated name", "random name"),
  fault: fc.constantFrom("none", ...(Object.keys(FAULTS) as Fault[])),
  secondFault: fc.constantFrom("none", "fails at once", "is stuck"),
  hasNeighbor: fc.boolean(),
  hasHiccup: fc.boolean(),
  recoversSlowly: fc.boolean(),
  deleter: fc.constantFrom("nobody", "TTL", "program"),
  replaces: fc.boolean(),
  interval: fc.constantFrom(15, 20, 30),
  faultAt: fc.constantFrom(1, 25, 70, 125),
  fixAt: fc.integer({ min: 275, max: 290 }),
});

/** Plays a story in the namespace `name`, from now on. The time must be a full hour. */
export class RandomWorkload {
  /** For each fault that has begun, the minute from which its notification is due: when its first run failed, or else started. */
  readonly onsets: Map<Fault, { minute: number; hasFailed: boolean }> = new Map();
  /** Since which minute the last run has succeeded, and no broken one has started. */
  healthySince: number | undefined = 0;
  #runs = 0;
  #activeFault: Fault = "none";
  readonly #cluster: EmbeddedCluster;
  readonly #story: Story;
  readonly #namespace: string;
  readonly #startMs: number;
  readonly #owners: ObjectMeta["ownerReferences"];
  #active: string | undefined;
  #finished: string | undefined;
  #neighbor: string | undefined;

  constructor(cluster: EmbeddedCluster, namespace: string, story: Story) {
    const { objects, clock } = cluster;
    this.#cluster = cluster;
    this.#story = story;
    this.#namespace = namespace;
    this.#startMs = clock.now();
    objects.create(lookupResources.namespaces, { metadata: { name: namespace } });
    this.#owners = this.#createOwner();
    clock.setTimer(() => this.#run(), story.interval * MINUTE);
    if (story.hasNeighbor) clock.setTimer(() => this.#runNeighbor(), 4 * MINUTE);
    objects.onChange(resources.jobs, ({ object: job }) => {
      const isOwn = job.metadata.namespace === namespace && job.metadata.name === this.#active;
      if (isOwn && isFinishedJob(job)) this.#finish(job);
    });
  }

  get #minute(): number {
    return (this.#cluster.clock.now() - this.#startMs) / MINUTE;
  }

  get #ttl(): Limits {
    return this.#story.deleter === "TTL" ? { ttlSecondsAfterFinished: 60 } : {};
  }

  #createOwner(): ObjectMeta["ownerReferences"] {
    const { owner, interval, replaces, deleter } = this.#story;
    const { objects } = this.#cluster;
    const metadata = { namespace: this.#namespace, name: "backup" };
    if (owner === "operator") {
      const { uid } = objects.create(resources.configMaps, { metadata }).metadata;
      return [{ apiVersion: "v1", kind: "ConfigMap", name: "backup", uid, controller: true }];
    }
    if (owner !== "CronJob") return undefined;
    const spec = {
      schedule: `*/${interval} * * * *`,
      timeZone: "Etc/UTC",
      concurrencyPolicy: replaces ? "Replace" : "Forbid",
      failedJobsHistoryLimit: deleter === "program" ? 0 : 1,
      jobTemplate: { spec: this.#ttl },
    };
    const { uid } = objects.create(resources.cronJobs, { metadata, spec }).metadata;
    return [{ apiVersion: "batch/v1", kind: "CronJob", name: "backup", uid, controller: true }];
  }

  #runNeighbor(): void {
    const { owner } = this.#story;
    this.#cluster.clock.setTimer(() => this.#runNeighbor(), 7 * MINUTE);
    const isGenerated = owner === "generated name" || owner === "random name";
    this.#delete(this.#neighbor);
    this.#neighbor = isGenerated ? `backup-${randomSuffix(this.#minute + 1_000)}` : "backup-cleanup";
    createJob(this.#cluster, {
      namespace: this.#namespace,
      name: this.#neighbor,
      labels: { task: "cleanup" },
      annotations: { [OUTCOME_ANNOTATION]: "succeeds 30s" },
      ...(owner === "generated name" && { generateName: "backup-" }),
      ...(owner === "operator" && this.#owners && { ownerReferences: this.#owners }),
    });
  }

  get #fault(): Fault {
    const { fault, secondFault, faultAt, fixAt } = this.#story;
    if (this.#minute < faultAt || this.#minute >= fixAt) return "none";
    return this.#minute >= SECOND_FAULT_AT && secondFault !== "none" ? secondFault : fault;
  }

  #run(): void {
    const { interval, replaces } = this.#story;
    this.#cluster.clock.setTimer(() => this.#run(), interval * MINUTE);
    // Whoever changes the Job's template also deletes the Job that has the old one.
    if (this.#active && !replaces && this.#fault === this.#activeFault) return;
    this.#delete(this.#active);
    this.#start();
  }

  #chooseOutcome(): readonly [string, Limits] {
    const { hasHiccup, recoversSlowly, interval, faultAt } = this.#story;
    const isFirstHealthy = this.#activeFault !== "none" && this.#fault === "none";
    this.#runs += 1;
    this.#activeFault = this.#fault;
    const isHiccup = hasHiccup && this.#runs === 3 && this.#minute + interval < faultAt;
    if (isHiccup || this.#fault !== "none") this.healthySince = undefined;
    if (this.#fault !== "none" && !this.onsets.has(this.#fault))
      this.onsets.set(this.#fault, { minute: this.#minute, hasFailed: false });
    if (isHiccup) return FAULTS["fails at once"];
    return isFirstHealthy && recoversSlowly ? ["succeeds 14m", {}] : FAULTS[this.#fault];
  }

  #start(): void {
    const { owner } = this.#story;
    const now = this.#cluster.clock.now();
    const [outcome, limits] = this.#chooseOutcome();
    const hasFixedName = owner === "operator" || owner === "none";
    if (hasFixedName) this.#delete("backup");
    const suffix = owner === "random name" ? randomSuffix(this.#minute) : Math.floor(now / MINUTE);
    const name = hasFixedName ? "backup" : `backup-${suffix}`;
    const metadata = {
      namespace: this.#namespace,
      name,
      labels: { task: "backup" },
      annotations: { [OUTCOME_ANNOTATION]: outcome },
      ...(owner === "generated name" && { generateName: "backup-" }),
      ...(this.#owners && { ownerReferences: this.#owners }),
    };
    const { uid } = createJob(this.#cluster, metadata, { ...limits, ...this.#ttl }).metadata;
    this.#active = name;
    this.#setStatus({
      active: [{ name, uid }],
      lastScheduleTime: rfc3339(now - (now % (this.#story.interval * MINUTE))),
    });
  }

  #finish({ metadata: { name, uid }, status: { completionTime } }: Job): void {
    const { deleter, owner, interval } = this.#story;
    const { clock } = this.#cluster;
    this.#active = undefined;
    if (this.#finished !== name) this.#delete(this.#finished);
    this.#finished = name;
    this.#setStatus({ active: null, ...(completionTime && { lastSuccessfulTime: completionTime }) });
    const onset = this.onsets.get(this.#activeFault);
    if (completionTime) this.healthySince ??= this.#minute;
    else if (onset && !onset.hasFailed) Object.assign(onset, { minute: this.#minute, hasFailed: true });
    if (deleter !== "nobody") clock.setTimer(() => this.#delete(name, uid), deleter === "TTL" ? MINUTE : 2_000);
    // With Forbid, the CronJob controller starts the run that this one has blocked.
    const due = this.#minute - (this.#minute % interval);
    if (owner === "CronJob" && name !== `backup-${this.#startMs / MINUTE + due}` && !completionTime)
      clock.setTimer(() => this.#start(), 3_000);
  }

  #setStatus(status: object): void {
    const ref = { namespace: this.#namespace, name: "backup" };
    if (this.#story.owner === "CronJob") this.#cluster.objects.patch(resources.cronJobs, ref, { status });
  }

  #delete(name: string | undefined, uid?: string): void {
    const { objects } = this.#cluster;
    const job = name === undefined ? undefined : objects.get(resources.jobs, { namespace: this.#namespace, name });
    if (job && (uid ?? job.metadata.uid) === job.metadata.uid)
      objects.delete(resources.jobs, job.metadata, { propagationPolicy: "Background" });
  }
}

/** Looks like a hash, and differs for each minute. */
function randomSuffix(minute: number): string {
  return `a1${Math.round(minute * 7_919 + 0x100_000).toString(16)}`;
}
