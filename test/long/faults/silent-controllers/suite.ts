import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type ControllersReport, hasProblem } from "../../../../src/controllers/index.ts";
import { ruleFile } from "../../../../src/alerting/index.ts";
import {
  headOf,
  type Monitoring,
  type Notification,
  scrapeJobs,
  startMonitoring,
  textOf,
} from "../../../real/alerts/monitoring.ts";
import { describeReal, eventually } from "../../../real/harness/index.ts";
import { widget, WIDGETS } from "./programs.ts";
import { type Observer, Stage, type StageOptions, toolsOf, WAIT } from "./stage.ts";
import { describeWaitingJobs } from "./waiting-jobs.ts";

/** The pods of Jobs are in other namespaces, so that `no-progress` reports a stopped scheduler before `no-answer` does. */
const THRESHOLDS = [
  { check: "no-answer", namespace: "default", warning: "30s" },
  { check: "no-progress", warning: "20s" },
];

interface Fault {
  /** The objects that wait changed between these times. */
  readonly from: number;
  readonly to: number;
  readonly waiting: readonly string[];
}

/** All programs have each fault at the same time. */
export function describeSilentControllers(options: StageOptions): void {
  const names = options.programs.map(({ name }) => name);
  describeReal(`${names.join(", ")} stop answering`, toolsOf(options), () => defineTests(options));
}

function expectTrueAges({ at, controllers }: ControllersReport, fault: Fault): void {
  for (const { waitingObjects } of controllers) {
    const asked = waitingObjects.filter(({ name }) => fault.waiting.includes(name));
    expect(asked).toHaveLength(2);
    // An object shows only its oldest wait, which may be a refresh that was due between the stop of its program and the change.
    const changed = asked.filter(({ reason }) => reason !== "RunOverdue");
    for (const { ageSeconds, ageUpperBoundSeconds, sinceSource } of changed) {
      expect(ageSeconds).toBeLessThanOrEqual((Date.parse(at) - fault.from) / 1_000);
      // managedFields have only the time of the last change, so they give no upper bound.
      const upperBound = sinceSource === "metadata.managedFields" ? Infinity : ageUpperBoundSeconds;
      expect(upperBound).toBeGreaterThanOrEqual((Date.parse(at) - fault.to) / 1_000);
    }
  }
}

/** Returns each alert once, however often Alertmanager has sent it. */
function alertsOf(notifications: readonly Notification[], status: string, fault: Fault): Notification["alerts"] {
  const alerts = notifications.flatMap((sent) => sent.alerts).filter((alert) => alert.status === status);
  // Prometheus repeats the end of an earlier alert.
  const current = alerts.filter(({ startsAt }) => Date.parse(startsAt) >= fault.from);
  return [...new Map(current.map((alert) => [JSON.stringify([alert.labels, alert.startsAt]), alert])).values()];
}

async function expectOneAlertPerProgram(
  { programs }: StageOptions,
  { notifications }: Monitoring,
  status: string,
  fault: Fault,
): Promise<void> {
  const expected = programs.map(({ name }) => `StalewatchControllerNotAnswering critical ${name}`).toSorted();
  await eventually(
    `all alerts are ${status}`,
    () => alertsOf(notifications, status, fault).length >= expected.length,
    WAIT,
  );
  console.log(`all alerts are ${status} after ${Math.round((Date.now() - fault.from) / 1_000)} s`);
  for (const alerts of [status, "firing"].map((one) => alertsOf(notifications, one, fault))) {
    const heads = alerts.map(({ labels }) => `${labels["alertname"]} ${labels["severity"]} ${labels["program"]}`);
    expect(heads.toSorted()).toEqual(expected);
    for (const { startsAt } of alerts) expect(Date.parse(startsAt) - fault.from).toBeLessThan(5 * 60_000);
  }
}

function defineTests(options: StageOptions): void {
  const stage = new Stage(options.programs);
  beforeAll(() => stage.start(options));
  afterAll(() => stage[Symbol.asyncDispose]());

  test("a watch that is 40 s late shows in the response time, and sends nothing", async () => {
    stage.proxy.delayMs = 40_000;
    await stage.ask();
    await stage.until("all have answered late", ({ response }) => {
      const { lowerBoundSeconds = 0, upperBoundSeconds = Infinity } = response?.percentiles.p99 ?? {};
      return lowerBoundSeconds >= 35 && upperBoundSeconds >= 40;
    });
    stage.proxy.delayMs = 0;
    stage.proxy.cut();
    await stage.whenAnswered();
    expect(stage.monitoring.notifications.map(headOf)).toEqual([]);
  });

  describe("with a second sidecar, whose thresholds and alerts are shortened", () => testFaults(stage, options));
}

function testFaults(stage: Stage, options: StageOptions): void {
  const stack = new AsyncDisposableStack();
  let fast: Observer;

  const ask = async (): Promise<Fault> => ({ from: Date.now(), waiting: await stage.ask(), to: Date.now() });
  const expectReport = async ({ sidecar, monitoring }: Observer, fault: Fault): Promise<void> => {
    expectTrueAges(await stage.until("all are critical", ({ status }) => status === "critical", sidecar), fault);
    await expectOneAlertPerProgram(options, monitoring, "firing", fault);
  };
  const expectResolve = async (fault: Fault): Promise<void> => {
    await stage.whenAnswered();
    await stage.whenAnswered(fast.sidecar);
    await expectOneAlertPerProgram(options, fast.monitoring, "resolved", fault);
    for (const sent of fast.monitoring.notifications.splice(0)) console.log(`${headOf(sent)}\n${textOf(sent)}`);
  };

  beforeAll(async () => {
    const sidecar = stack.use(await stage.startSidecar(THRESHOLDS));
    await stage.until("all types are watched", ({ status }) => status !== "unknown", sidecar);
    // Silence of kopf is critical only if the sidecar has timed an answer.
    await stage.ask();
    await stage.until("an answer of each is timed", ({ response }) => response !== null, sidecar);
    await stage.whenAnswered(sidecar);
    // The interval is also the timeout of a scrape, and each failed one restarts `for`.
    const global = { scrape_interval: "2s", evaluation_interval: "1s" };
    const config = { ...scrapeJobs({ stalewatch: sidecar.metricsAddress }), global };
    // A warning can precede the critical finding by one interval of a program, which is not shortened. So `for` becomes 30 s, not 3.
    const rules = ruleFile({ durations: [["StalewatchControllerNotAnswering", "10m"]] });
    fast = { sidecar, monitoring: stack.use(await startMonitoring({ config, rules })) };
  });
  afterAll(() => stack.disposeAsync());

  test("a frozen watch sends one alert with the true age, also with the defaults, and one resolve", async () => {
    stage.proxy.delayMs = 3_600_000; // also for new watches: kopf opens one after 70 s of silence
    const fault = await ask();
    await expectReport(fast, fault);
    await expectReport(stage, fault);
    stage.proxy.delayMs = 0;
    stage.proxy.cut();
    await expectResolve(fault);
  });

  test("so does a stopped process, and a sidecar that starts later reports it too", async () => {
    onTestFinished(() => stage.startPrograms());
    await stage.stopPrograms();
    const fault = await ask();
    await expectReport(fast, fault);
    await using late = await stage.startSidecar(THRESHOLDS);
    const answer = await stage.until("the later sidecar reports all", hasProblem, late);
    expectTrueAges(answer, fault);
    for (const { name, waitingObjects } of answer.controllers) {
      const sinceSource = name === "default-scheduler" ? "metadata.creationTimestamp" : "metadata.managedFields";
      expect(waitingObjects).toContainEqual(expect.objectContaining({ sinceSource }));
    }
    await stage.startPrograms();
    await expectResolve(fault);
  });

  describeWaitingJobs(stage, () => fast);

  test("a handler that triggers itself is a loop with its manager, unlike timers and retries", async () => {
    await stage.cluster.raw.post(WIDGETS, widget("looping", { loops: true }));
    const looping = async (): Promise<ControllersReport["controllers"] | false> => {
      const { controllers } = await stage.sidecar.api<ControllersReport>("controllers");
      return controllers.some(({ finding }) => finding?.check === "write-loop") && controllers;
    };
    const loops = (await eventually("the loop is reported", looping, WAIT)).flatMap((row) => row.loops);
    expect(loops).toMatchObject([{ name: "looping", reason: "WriteLoop", managers: ["kopf"] }]);
  });
}
