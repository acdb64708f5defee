// The healthy work that continues at the end of the demo. Without it, the graphs of rates and delays would be empty.
import { rfc3339 } from "../cluster/findings/index.ts";
import type { Timer } from "../library/base/index.ts";
import { type ObjectMeta, resources } from "../library/kube/index.ts";
import type { EmbeddedCluster } from "../testing/index.ts";
import { terraformRuns } from "./job-runner.ts";
import { createJob, deleteJob, NAMESPACE, type Work } from "./jobs.ts";
import type { Stage } from "./stage.ts";

const CRONJOB = "prices";
const PRICES: Work = { image: "prices:v5", outcome: "succeeds 3s" };
const MINUTE_MS = 60_000;
/** The controller then receives its new Job before its own write of the status, and waits for its cache. */
const EVENT_DELAY_MS = 200;

/** A TerraformRun repeats, and a CronJob runs every minute. */
export function startRoutine({ cluster, runnerEvents }: Stage): Disposable {
  runnerEvents.slowDown(terraformRuns, EVENT_DELAY_MS);
  cluster.objects.create(terraformRuns, { metadata: { namespace: NAMESPACE, name: "drift" }, spec: { repeats: true } });
  return startCronJob(cluster);
}

/** The embedded cluster has no controller for CronJobs. This one keeps only the last run. */
export function startCronJob(cluster: EmbeddedCluster): Disposable {
  const { objects, clock } = cluster;
  const { metadata } = objects.create(resources.cronJobs, {
    metadata: { namespace: NAMESPACE, name: CRONJOB },
    spec: { schedule: "* * * * *", timeZone: "Etc/UTC", jobTemplate: { spec: {} } },
  });
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "CronJob", name: CRONJOB, uid: metadata.uid, controller: true },
  ];
  let lastRun: ObjectMeta | undefined;
  let timer: Timer;
  const runAfter = (previousMinute: number): void => {
    const minute = Math.max(previousMinute, Math.floor(clock.now() / MINUTE_MS)) + 1;
    const run = (): void => {
      if (lastRun) deleteJob(cluster, lastRun);
      lastRun = createJob(cluster, { name: `${CRONJOB}-${minute}`, ownerReferences }, PRICES).metadata;
      const active = [
        { apiVersion: "batch/v1", kind: "Job", namespace: NAMESPACE, name: lastRun.name, uid: lastRun.uid },
      ];
      objects.patch(resources.cronJobs, metadata, {
        status: { active, lastScheduleTime: rfc3339(minute * MINUTE_MS) },
      });
      runAfter(minute);
    };
    timer = clock.setTimer(run, minute * MINUTE_MS - clock.now());
  };
  const stopWatching = objects.onChange(resources.jobs, ({ object: job }) => {
    const lastSuccessfulTime = job.status.completionTime;
    if (job.metadata.uid !== lastRun?.uid || !lastSuccessfulTime) return;
    objects.patch(resources.cronJobs, metadata, { status: { active: null, lastSuccessfulTime } });
  });
  runAfter(0);
  return {
    [Symbol.dispose]() {
      timer.cancel();
      stopWatching();
    },
  };
}
