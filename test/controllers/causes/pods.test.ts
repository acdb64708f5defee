// Which pod represents a controller, why it is down, and which log is read.
import { describe, expect, it } from "vitest";
import { evidenceInPods, logStep, podsOf, type ProgramPods } from "../../../src/controllers/causes/pods.ts";
import {
  ago,
  commandsOf,
  detailsOf,
  kindsOf,
  NOW,
  processOf,
  READ_LOG,
  RUNNING_LOG,
  timestamp,
  warning,
  workload,
} from "./facts.ts";

const running = (age: string): object => ({
  state: { running: { startedAt: timestamp(age) } },
  ready: true,
  started: true,
});
const waiting = (reason: string, message = ""): object => ({ state: { waiting: { reason, message } } });

function lastRun(from: string, to: string, restartCount = 2, exit: object = {}): object {
  const terminated = { exitCode: 1, reason: "Error", startedAt: timestamp(from), finishedAt: timestamp(to), ...exit };
  return { restartCount, lastState: { terminated } };
}

const ended = (from: string, to: string): object => ({
  state: { terminated: { exitCode: 1, reason: "Error", startedAt: timestamp(from), finishedAt: timestamp(to) } },
});
const backoff = (length: string): object =>
  waiting("CrashLoopBackOff", `back-off ${length} restarting failed container`);
const crashing = (exit: object = {}, restarts = 2): object => ({
  ...backoff("40s"),
  ...lastRun("30s", "20s", restarts, exit),
});

interface PodShape {
  readonly name?: string;
  readonly created?: string;
  readonly metadata?: object;
  readonly status?: object;
  /** The spec of the container `manager`. */
  readonly container?: object;
  /** The status of the container `proxy`, which comes first. */
  readonly proxy?: object;
}

/** `manager` is the status of that container. */
function pod(manager: object, shape: PodShape = {}): object {
  const { name = "pod-1", created = "72h", metadata, status, container, proxy = running("72h") } = shape;
  const containerStatuses = [
    { name: "proxy", ...proxy },
    { name: "manager", ...manager },
  ];
  return {
    metadata: { name, namespace: "ops", uid: name, creationTimestamp: timestamp(created), ...metadata },
    spec: {
      nodeName: "node-1",
      restartPolicy: "Always",
      containers: [{ name: "proxy" }, { name: "manager", ...container }],
    },
    status: { phase: "Running", containerStatuses, ...status },
  };
}

function podsWith(
  pods: readonly object[],
  process: object = {},
  events: readonly ReturnType<typeof warning>[] = [],
): ProgramPods {
  return podsOf(processOf(process), detailsOf({ pods, events }), NOW);
}

const DESCRIBE = "kubectl -n ops describe pod pod-1";
const READ_PREVIOUS = "kubectl -n ops logs deployment/widget-operator -c manager --previous --tail=100";

it.each([
  ["their selector is unknown", { workload: undefined }, {}],
  ["their selector is unknown", { workload: workload({ workload: {} }) }, {}],
  ["none was found", {}, {}],
  ["the list was forbidden", {}, { problem: "the list was forbidden" }],
])("says why no pod is known: %s", (problem, process, details) => {
  expect(podsOf(processOf(process), detailsOf(details), NOW)).toEqual({ problem });
});

it("lists the pods of its workload, by default without delay", () => {
  const details = detailsOf({});
  podsOf(processOf(), details, NOW);
  podsOf(processOf(), details, NOW, true);
  expect(details.lists).toEqual(["pods ops app=widgets", "pods ops app=widgets (routine)"]);
});

const commandWith = (...pods: readonly object[]): unknown => logStep(workload(), podsWith(pods), "Read.").command;

describe("the pod that represents a controller", () => {
  const OLD = pod(running("1h"), { name: "old" });
  const newer = (manager: object, shape: PodShape = {}): object =>
    pod(manager, { name: "young", created: "5m", ...shape });
  const lease = { metadata: { name: "lock" }, spec: { holderIdentity: "old_0b6c1f0e" } };
  const isDown = { workload: workload({ downSince: ago("1m") }) };

  it.each([
    ["the newest", "young", newer(running("5m")), {}],
    ["the first by name, of the same age", "also-old", pod(running("1h"), { name: "also-old" }), {}],
    ["the leader", "old", newer(running("5m")), { state: "leading", lease }],
    ["not the holder of an expired Lease", "young", newer(running("5m")), { state: "no-leader", lease }],
    ["one that works, before one that crashes", "old", newer({ ...running("5s"), ...lastRun("30s", "20s") }), {}],
    ["one that works, before one that has not started", "old", newer(waiting("ContainerCreating")), {}],
    ["the newest if the workload is down", "young", newer(crashing()), isDown],
    [
      "not one that is being deleted",
      "old",
      newer(running("5m"), { metadata: { deletionTimestamp: timestamp("1s") } }),
      {},
    ],
    ["not one that has failed", "old", newer(running("5m"), { status: { phase: "Failed" } }), {}],
  ])("is %s", (_, expected, other, process) => {
    expect(podsWith([OLD, other], process).log?.pod).toBe(expected);
  });

  it("is named in a command only if there are several", () => {
    expect(commandWith()).toBe(READ_LOG);
    expect(commandWith(OLD)).toBe("kubectl -n ops logs deployment/widget-operator -c manager --tail=100");
    expect(commandWith(OLD, newer(running("5m")))).toBe("kubectl -n ops logs young -c manager --tail=100");
  });
});

describe("a pod that runs", () => {
  it("gives the log and the start of the container that is not a proxy", () => {
    expect(podsWith([pod(running("1h"))])).toEqual({ isOnlyPod: true, log: RUNNING_LOG, startedAt: ago("1h") });
  });

  it("gives those of its default container", () => {
    const metadata = { annotations: { "kubectl.kubernetes.io/default-container": "proxy" } };
    expect(podsWith([pod(running("1h"), { metadata })])).toMatchObject({
      log: { container: "proxy" },
      startedAt: ago("72h"),
    });
  });

  it("gives no log if that container has completed", () => {
    expect(podsWith([pod({ state: { terminated: { exitCode: 0 } } })])).toEqual({
      isOnlyPod: true,
      problem: "none runs",
    });
  });

  it.each([
    ["a run of less than 10m", pod({ ...running("1m"), ...lastRun("10m59s", "1m", 1) }), ago("10m59s")],
    ["a run of 10m", pod({ ...running("1m"), ...lastRun("11m", "1m", 1) }), undefined],
    [
      "a short run of its proxy",
      pod(running("1h"), { proxy: { ...running("1m"), ...lastRun("2m", "1m", 1) } }),
      undefined,
    ],
  ])("remembers the start of a short failed run: %s", (_, one, expected) => {
    expect(podsWith([one]).failedRunFrom).toBe(expected);
  });

  it.each([
    ["29s, after a run of 1s", true, "29s", lastRun("41s", "40s")],
    ["30s, after a run of 1s", false, "30s", lastRun("41s", "40s")],
    ["29s, after its first failure", false, "29s", lastRun("41s", "40s", 1)],
    ["119s, after a run of 1m", true, "119s", lastRun("4m", "3m")],
    ["2m, after a run of 1m", false, "2m", lastRun("4m", "3m")],
    ["1s, after a run of less than 10m", true, "1s", lastRun("10m59s", "1m")],
    ["1s, after a run of 10m", false, "1s", lastRun("11m", "1m")],
  ])("for %s, is still in a crash loop: %s", (_, expected, age, last) => {
    expect(podsWith([pod({ ...running(age), ...last })]).failure !== undefined).toBe(expected);
  });
});

describe("a container that crashes", () => {
  it.each([
    [1, "container manager exited with code 1"],
    [2, "container manager exited with code 1"],
  ])("after %i restarts is described as: %s", (restarts, text) => {
    const { failure, isOutOfMemory } = podsWith([pod(crashing({}, restarts))]);
    expect([failure?.text, isOutOfMemory]).toEqual([text, false]);
    expect(commandsOf(failure)).toEqual([READ_PREVIOUS, DESCRIBE]);
  });

  it("has its Events read first if they explain the exit", () => {
    const killing = {
      kind: "Pod",
      about: "ops/pod-1",
      last: "21s",
      reason: "Killing",
      message: "Container manager failed liveness probe, will be restarted",
    };
    const { failure } = podsWith([pod(crashing({ exitCode: 137 }))], {}, [warning(killing)]);
    expect(commandsOf(failure)).toEqual([DESCRIBE, READ_PREVIOUS]);
  });

  it("is the first of several that crash", () => {
    expect(podsWith([pod(crashing(), { proxy: crashing() })]).log?.container).toBe("proxy");
  });

  it("has no log to read if it could not start", () => {
    expect(commandsOf(podsWith([pod(crashing({ exitCode: 128, reason: "StartError" }))]).failure)).toEqual([DESCRIBE]);
  });

  it.each([
    ["200Mi", ["400Mi"]],
    ["64Mi", ["256Mi"]],
    [undefined, []],
  ])("out of memory at a limit of %s is advised %j", (memory, limits) => {
    const one = pod(crashing({ exitCode: 137, reason: "OOMKilled" }), {
      container: { resources: { limits: { memory } } },
    });
    const { failure, isOutOfMemory } = podsWith([one]);
    const raise = "kubectl -n ops set resources deployment/widget-operator -c manager --limits=memory=";
    expect(isOutOfMemory).toBe(true);
    expect(commandsOf(failure)).toEqual([DESCRIBE, ...limits.map((limit) => raise + limit)]);
  });

  it.each([
    ["a backoff of 10s", { ...backoff("10s"), ...lastRun("30s", "5s") }, ago("30s")],
    ["a backoff of 40s", { ...backoff("40s"), ...lastRun("30s", "5s") }, ago("60s")],
    ["a backoff of 2m40s", { ...backoff("2m40s"), ...lastRun("30s", "5s") }, ago("3m")],
    ["a restart after 9s", { ...running("1s"), ...lastRun("30s", "10s") }, ago("10s")],
    ["a restart after 20s", { ...running("1s"), ...lastRun("30s", "21s") }, ago("40s")],
    ["a restart after more than the longest backoff", { ...running("1s"), ...lastRun("20m", "19m") }, ago("24m50s")],
    ["a run that has begun after 2m40s and ended", { ...ended("20s", "5s"), ...lastRun("190s", "3m") }, ago("5m40s")],
    ["a run that has ended after a long time", { ...ended("20m", "5s"), ...lastRun("22m50s", "22m40s") }, undefined],
    ["a short run after a long one", { ...ended("20s", "5s"), ...lastRun("72h", "30s") }, ago("30s")],
    ["no backoff in the message", { ...waiting("CrashLoopBackOff"), ...lastRun("30s", "5s") }, undefined],
    ["no last run", backoff("40s"), undefined],
    [
      "a last run without an end",
      { ...running("1s"), ...lastRun("30s", "5s", 2, { finishedAt: undefined }) },
      undefined,
    ],
  ])("has the start of its loop estimated from %s", (_, manager, expected) => {
    expect(podsWith([pod(manager)]).loopsSince).toBe(expected);
  });
});

describe("a pod that does not start", () => {
  it.each([
    ["widgets:2", "toomanyrequests", ": pulls are rate limited"],
    ["toomanyrequests:2", "cannot get toomanyrequests:2", ""],
  ])("with the image %j and the error %j adds %j", (image, message, why) => {
    const { failure } = podsWith([pod({ image, ...waiting("ErrImagePull", message) }, { container: { image } })]);
    expect(failure?.text).toBe(`image ${image} cannot be pulled${why}`);
    expect(commandsOf(failure)).toEqual([DESCRIBE, "kubectl -n ops rollout undo deployment/widget-operator"]);
  });

  it("is described by the step that it waits in", () => {
    const unscheduled = { ...pod({}), spec: { containers: [{ name: "manager" }] }, status: { phase: "Pending" } };
    const { failure } = podsWith([unscheduled]);
    expect([failure?.text, ...commandsOf(failure)]).toEqual([
      "scheduler default-scheduler has not placed the pod",
      DESCRIBE,
    ]);
  });
});

describe("the evidence in pods", () => {
  const failure = { text: "it crashes", next: [] };

  it.each([
    [{}, []],
    [{ failure }, ["pod-down"]],
    [{ failure, isOutOfMemory: true }, ["out-of-memory"]],
  ])("%j is %j", (pods, kinds) => {
    expect(kindsOf(evidenceInPods(pods, NOW))).toEqual(kinds);
  });

  it("raises a finding only for a crash loop", () => {
    const alone = { reason: "CrashLoop", message: "Its pod is crashing", since: ago("5m") };
    expect(evidenceInPods({ failure, loopsSince: ago("5m") }, NOW)[0]?.alone).toEqual(alone);
    expect(evidenceInPods({ failure }, NOW)[0]?.alone).toBeUndefined();
  });
});
