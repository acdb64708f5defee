import { afterAll, beforeAll, expect, test } from "vitest";
import { type ControllersAnswer, hasProblem } from "../../../../src/monitor/controllers/index.ts";
import { headOf, type Notification, textOf } from "../../../real/alerts/monitoring.ts";
import { describeReal, eventually } from "../../../real/harness/index.ts";
import { widget, WIDGETS } from "./programs.ts";
import { Stage, type StageOptions, toolsOf, WAIT } from "./stage.ts";

const TEST_MS = 2_400_000;
/** The shipped rules keep an alert firing for a while, and Alertmanager sends a resolve with the next `group_interval`. */
const NOTIFICATION_MS = 1_500_000;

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

function expectTrueAges({ at, controllers }: ControllersAnswer, fault: Fault): void {
  for (const { waitingObjects } of controllers) {
    // A refresh can be overdue for longer than the change has waited.
    const changed = waitingObjects.filter(
      ({ name, reason }) => fault.waiting.includes(name) && reason !== "RunOverdue",
    );
    expect(changed).toHaveLength(2);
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

function defineTests(options: StageOptions): void {
  const stage = new Stage(options.programs);
  const expected = options.programs.map(({ name }) => `StalewatchControllerNotAnswering critical ${name}`).toSorted();

  const expectOneAlertPerProgram = async (status: string, fault: Fault): Promise<void> => {
    const { notifications } = stage.monitoring;
    await eventually(
      `all alerts are ${status}`,
      () => alertsOf(notifications, status, fault).length >= expected.length,
      { ...WAIT, timeoutMs: options.realTime ? NOTIFICATION_MS : WAIT.timeoutMs },
    );
    console.log(`all alerts are ${status} after ${Math.round((Date.now() - fault.from) / 1_000)} s`);
    for (const alerts of [status, "firing"].map((one) => alertsOf(notifications, one, fault))) {
      const heads = alerts.map(({ labels }) => `${labels["alertname"]} ${labels["severity"]} ${labels["program"]}`);
      expect(heads.toSorted()).toEqual(expected);
      for (const { startsAt } of alerts) expect(Date.parse(startsAt) - fault.from).toBeLessThan(5 * 60_000);
    }
  };
  const expectReport = async (): Promise<Fault> => {
    const fault = { from: Date.now(), waiting: await stage.ask(), to: Date.now() };
    expectTrueAges(await stage.until("all are critical", ({ status }) => status === "critical"), fault);
    await expectOneAlertPerProgram("firing", fault);
    return fault;
  };
  const expectResolve = async (fault: Fault): Promise<void> => {
    await stage.whenAnswered();
    await expectOneAlertPerProgram("resolved", fault);
    for (const sent of stage.monitoring.notifications.splice(0)) console.log(`${headOf(sent)}\n${textOf(sent)}`);
  };

  beforeAll(() => stage.start(options), TEST_MS);
  afterAll(() => stage[Symbol.asyncDispose]());

  test("a watch that is 40 s late shows in the response time, and sends nothing", { timeout: TEST_MS }, async () => {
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

  test("a frozen watch sends one alert with the true age, and one resolve", { timeout: TEST_MS }, async () => {
    stage.proxy.delayMs = 3_600_000; // also for new watches: kopf opens one after 70 s of silence
    const fault = await expectReport();
    stage.proxy.delayMs = 0;
    stage.proxy.cut();
    await expectResolve(fault);
  });

  test("so does a stopped process, and a sidecar that starts later reports it too", { timeout: TEST_MS }, async () => {
    await stage.stopPrograms();
    const fault = await expectReport();
    await using late = await stage.startSidecar();
    const answer = await stage.until("the later sidecar reports all", hasProblem, late);
    expectTrueAges(answer, fault);
    for (const { name, waitingObjects } of answer.controllers) {
      const sinceSource = name === "default-scheduler" ? "metadata.creationTimestamp" : "metadata.managedFields";
      expect(waitingObjects).toContainEqual(expect.objectContaining({ sinceSource }));
    }
    await stage.startPrograms();
    await expectResolve(fault);
  });

  test("a handler that triggers itself is a loop with its manager, unlike timers and retries", async () => {
    await stage.cluster.raw.post(WIDGETS, widget("looping", { loops: true }));
    const looping = async (): Promise<ControllersAnswer["controllers"] | false> => {
      const { controllers } = await stage.sidecar.api<ControllersAnswer>("controllers");
      return controllers.some(({ finding }) => finding?.check === "write-loop") && controllers;
    };
    const loops = (await eventually("the loop is reported", looping, WAIT)).flatMap((row) => row.loops);
    expect(loops).toMatchObject([{ name: "looping", reason: "WriteLoop", managers: ["kopf"] }]);
  });
}
