import type { Json } from "../harness/index.ts";
import type { Scenario } from "./scenario.ts";
import { type TestNamespace, timestamp, waitUntil } from "./test-namespace.ts";

const MINUTE = 60_000;

/** CronJobs that start no runs. The first two have to wait for the next full minute. */
export const cronJobs: readonly Scenario[] = [
  {
    name: "run-blocked",
    check: "run-blocked",
    reason: "JobAlreadyActive",
    object: "CronJob/cronjob",
    since: dueAfterLast,
    create: firstRun,
    settle: secondRunRefused,
  },
  {
    name: "ghost-active",
    check: "stale-active-jobs",
    reason: "JobNotFound",
    object: "CronJob/cronjob",
    since: dueAfterLast,
    create: firstRun,
    settle: secondRunRefused,
    async withoutControllers(namespace) {
      const [active] = ((await namespace.cronJob())["status"].active ?? []) as Json["metadata"][];
      await namespace.deleteJob("Background", active?.name);
    },
  },
  {
    name: "no-such-day",
    check: "run-overdue",
    reason: "InvalidSchedule",
    object: "CronJob/cronjob",
    since: whenCreated,
    async create(namespace) {
      await namespace.createCronJob({ schedule: "0 0 30 2 *" });
    },
  },
  {
    name: "bad-schedule",
    check: "run-overdue",
    reason: "UnparseableSchedule",
    object: "CronJob/cronjob",
    since: whenCreated,
    create: (namespace) => namespace.storeInvalid({ schedule: "every night" }),
  },
  {
    name: "no-such-time-zone",
    check: "run-overdue",
    reason: "UnknownTimeZone",
    object: "CronJob/cronjob",
    since: whenCreated,
    create: (namespace) => namespace.storeInvalid({ timeZone: "Atlantis/Main_Island" }),
  },
];

/** A CronJob that is a few minutes old starts its first run immediately. */
async function firstRun(namespace: TestNamespace): Promise<void> {
  await namespace.createCronJob({ schedule: "* * * * *", concurrencyPolicy: "Forbid" });
  const lastScheduleTime = timestamp(Date.now() - 3 * MINUTE);
  await namespace.cluster.raw.patch(`${namespace.batch}/cronjobs/cronjob/status`, { status: { lastScheduleTime } });
  await namespace.start(await namespace.waitForPod());
}

async function secondRunRefused(namespace: TestNamespace): Promise<void> {
  const refused = async (): Promise<boolean> => (await namespace.events("JobAlreadyActive")).length > 0;
  await waitUntil("the CronJob controller skips the next run", refused);
}

async function whenCreated(namespace: TestNamespace): Promise<string> {
  return (await namespace.cronJob()).metadata.creationTimestamp;
}

async function dueAfterLast(namespace: TestNamespace): Promise<string> {
  const last = Date.parse((await namespace.cronJob())["status"].lastScheduleTime as string);
  return timestamp((Math.floor(last / MINUTE) + 1) * MINUTE);
}
