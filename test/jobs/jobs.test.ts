import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { evaluateObject } from "../../src/jobs/evaluation/evaluate-object.ts";
import { jobOrder } from "../../src/checks/index.ts";
import { type DeepReadonly, type Job, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster, OUTCOME_ANNOTATION, simulateJobs } from "../../src/testing/index.ts";
import { breakLabelledObjects } from "../cluster/broken-watches.ts";
import { TestCluster } from "../cluster/test-cluster.ts";
import { addJob, addPod, LiveEvaluation } from "./rig.ts";

function ownedBy(kind: string, uid = "uid-of-another"): object {
  return { ownerReferences: [{ apiVersion: "batch/v1", kind, name: "export", uid, controller: true }] };
}

const running = { startTime: "2026-01-01T00:00:00Z", active: 1, ready: 1 };

describe("a Job", () => {
  let cluster: EmbeddedCluster;
  let live: LiveEvaluation;

  beforeEach(async () => {
    cluster = await EmbeddedCluster.start();
    live = await LiveEvaluation.start(cluster);
  });
  afterEach(async () => {
    await live[Symbol.asyncDispose]();
    await cluster[Symbol.asyncDispose]();
  });

  it("is evaluated again when a threshold is due", async () => {
    addJob(cluster, "untouched");
    await cluster.settle();
    expect(live.states()).toEqual(["untouched job-ignored pending warning"]);
    await cluster.settle({ advance: 59_999 });
    expect(live.logged).toEqual([]);
    await cluster.settle({ advance: 1 });
    expect(live.logged).toEqual(["warn Object is stuck Job job-ignored critical"]);
    await cluster.settle({ advance: 600_000 });
    expect(live.logged).toHaveLength(1);
  });

  it.each([
    [
      false,
      "The Job exceeded its deadline of 10m. Until then: Container main has finished, but proxy is still running",
    ],
    [true, "The Job exceeded its deadline of 10m"],
  ])("keeps its last finding as the cause of its deadline, unless that had ended (%s)", async (hasEnded, message) => {
    const { uid } = addJob(cluster, "late", { spec: { activeDeadlineSeconds: 600 }, status: running });
    const containerStatuses = [
      { name: "main", state: { terminated: { exitCode: 0, finishedAt: running.startTime } } },
      { name: "proxy", state: { running: {} } },
    ];
    addPod(cluster, "late", uid, { status: { containerStatuses } });
    await cluster.settle({ advance: 400_000 });
    if (hasEnded) cluster.objects.patch(resources.pods, "default/late-x", { status: { containerStatuses: [] } });
    await cluster.settle({ advance: 200_000 });
    cluster.objects.delete(resources.pods, "default/late-x");
    await cluster.settle();
    const failed = {
      type: "Failed",
      status: "True",
      reason: "DeadlineExceeded",
      lastTransitionTime: "2026-01-01T00:10:00Z",
    };
    cluster.objects.patch(resources.jobs, "default/late", { status: { active: 0, ready: 0, conditions: [failed] } });
    await cluster.settle({ advance: 60_000 });
    expect(live.list()).toMatchObject([{ check: "job-failed", message }]);
  });

  it("is evaluated again only when time alone can change its finding", async () => {
    const { uid } = addJob(cluster, "running", { status: running });
    addPod(cluster, "running", uid);
    addJob(cluster, "finished", { status: { conditions: [{ type: "Complete", status: "True" }] } });
    await cluster.settle();
    const limited = addJob(cluster, "limited", { spec: { activeDeadlineSeconds: 600 }, status: running });
    addPod(cluster, "limited", limited.uid);
    await cluster.settle();
    const count = live.countEvaluations(resources.jobs);
    await cluster.settle({ advance: 599_000 });
    expect(count()).toBe(0);
    await cluster.settle({ advance: 1_000 });
    expect(count()).toBe(1);
    await cluster.settle({ advance: 120_000 });
    expect(live.states()).toEqual(["limited deadline-ignored stuck critical"]);
  });

  it.each([
    { state: "healthy", conditions: [{ type: "Complete", status: "True" }], reads: [] },
    { state: "stuck", conditions: [], reads: ["uid-of-export"] },
  ])("reads the other runs of its CronJob only if it is stuck ($state)", ({ conditions, reads }) => {
    const read: string[] = [];
    class RecordingCluster extends TestCluster {
      override jobsOf(uid: string): readonly DeepReadonly<Job>[] {
        read.push(uid);
        return super.jobsOf(uid);
      }
    }
    const { uid } = addJob(cluster, "run-1", { metadata: ownedBy("CronJob", "uid-of-export"), status: { conditions } });
    const object = cluster.objects.list(resources.jobs).find(({ metadata }) => metadata.uid === uid) as Job;
    const subject = { resource: resources.jobs, object, order: jobOrder };
    evaluateObject(subject, new RecordingCluster(), cluster.clock.now() + 600_000);
    expect([...new Set(read)]).toEqual(reads);
  });

  it("gets a finding from its pods, and loses it with their recovery", async () => {
    const stopJobs = simulateJobs(cluster);
    addJob(cluster, "thumbnails", { fate: "image-pull-fails" });
    await cluster.settle({ advance: 599_999 });
    expect(live.states()).toEqual(["thumbnails image-pull pending warning"]);
    await cluster.settle({ advance: 1 });
    expect(live.logged.at(-1)).toBe("warn Object is stuck Job image-pull warning");
    expect(live.states()).toEqual(["thumbnails image-pull stuck warning"]);
    cluster.objects.patch(resources.jobs, "thumbnails", { metadata: { annotations: { [OUTCOME_ANNOTATION]: null } } });
    await cluster.settle({ advance: 15_000 });
    expect(live.states()).toEqual([]);
    expect(live.logged.at(-1)).toBe("info Object is no longer stuck Job image-pull");
    stopJobs();
  });

  it("loses its finding when it is deleted; a new Job with the same name starts without", async () => {
    addJob(cluster, "untouched");
    await cluster.settle({ advance: 60_000 });
    cluster.objects.delete(resources.jobs, "untouched");
    await cluster.settle();
    expect(live.states()).toEqual([]);
    expect(live.logged.at(-1)).toBe("info Object is no longer stuck Job job-ignored");
    addJob(cluster, "untouched");
    await cluster.settle({ advance: 1_000 }); // the events of its predecessor are looked up
    expect(live.states()).toEqual(["untouched job-ignored pending warning"]);
  });

  it("keeps its finding while it cannot be decoded", async () => {
    await using other = await LiveEvaluation.start(cluster, { transport: breakLabelledObjects(cluster.transport()) });
    addJob(cluster, "untouched");
    await cluster.settle({ advance: 60_000 });
    const status = { conditions: [{ type: "Complete", status: "True" }] };
    cluster.objects.patch(resources.jobs, "untouched", { metadata: { labels: { broken: "yes" } }, status });
    await cluster.settle({ advance: 60_000 });
    expect(live.states()).toEqual([]);
    expect(other.states()).toEqual(["untouched job-ignored stuck critical"]);
    expect(other.waiting()).toEqual([]);
  });

  it("is never changed", async () => {
    addJob(cluster, "untouched");
    const version = cluster.currentVersion();
    await cluster.settle({ advance: 600_000 });
    expect(live.states()).toEqual(["untouched job-ignored stuck critical"]);
    expect(cluster.currentVersion()).toBe(version);
  });

  it("raises no alert while an annotation silences it", async () => {
    const until = new Date(cluster.clock.now() + 3_600_000).toISOString().slice(0, 19);
    addJob(cluster, "quiet", {
      metadata: { annotations: { "stalewatch.dev/silence": `image-pull=2020-01-01, job-ignored=${until}Z` } },
    });
    await cluster.settle({ advance: 600_000 });
    expect(live.states()).toEqual(["quiet job-ignored stuck critical"]);
    expect(live.list()[0]).toMatchObject({ silencedUntil: `${until}Z` });
    expect(live.logged).toEqual([]);
    await cluster.settle({ advance: 3_000_000 });
    expect(live.list()[0]).not.toHaveProperty("silencedUntil");
    expect(live.logged).toEqual(["warn Object is stuck Job job-ignored critical"]);
  });

  it("matters less once a later run of the same CronJob succeeds", async () => {
    const spec = { schedule: "0 0 1 1 *", jobTemplate: { spec: {} } };
    const cronJob = cluster.objects.create(resources.cronJobs, { metadata: { name: "export" }, spec });
    addJob(cluster, "run-1", { metadata: ownedBy("CronJob", cronJob.metadata.uid) });
    addJob(cluster, "step-1", { metadata: ownedBy("Workflow") });
    await cluster.settle({ advance: 300_000 });
    expect(live.states()).toEqual(["run-1 job-ignored stuck critical", "step-1 job-ignored stuck critical"]);
    const succeeded = { conditions: [{ type: "Complete", status: "True" }] };
    addJob(cluster, "run-2", { metadata: ownedBy("CronJob", cronJob.metadata.uid), status: succeeded });
    addJob(cluster, "step-2", { metadata: ownedBy("Workflow"), status: succeeded });
    await cluster.settle();
    expect(live.states()).toEqual(["step-1 job-ignored stuck critical", "run-1 job-ignored stuck info"]);
    expect(live.list()[1]?.evidence.at(-1)).toBe("Job default/run-2, a later run, has succeeded");
  });

  /** Five minutes of a Job without a controller. The caches may lose the API server after 29 seconds. */
  async function leaveUntouched(connected: boolean): Promise<void> {
    addJob(cluster, "a");
    await cluster.settle({ advance: 29_000 });
    cluster.faults.unreachable(!connected);
    await cluster.settle({ advance: 271_000 });
  }

  describe("without a controller for five minutes", () => {
    it("is stuck if the caches are current", async () => {
      await leaveUntouched(true);
      expect(live.states()).toEqual(["a job-ignored stuck critical"]);
    });

    it("is stuck only once the caches are current again", async () => {
      await leaveUntouched(false);
      expect(live.states()).toEqual(["a job-ignored pending warning"]);
      expect(live.logged.filter((line) => line.includes("stuck"))).toEqual([]);
      cluster.faults.unreachable(false);
      await cluster.settle({ advance: 60_000 });
      expect(live.states()).toEqual(["a job-ignored stuck critical"]);
    });
  });
});
