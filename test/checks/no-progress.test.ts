import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Finding } from "../../src/cluster/findings/index.ts";
import type { Event, Pod } from "../../src/library/kube/index.ts";
import { trials } from "../trials.ts";
import { at, CREATED, evaluateJob, job, waitingPod } from "../cluster/builders.ts";
import { casesEnding } from "./ending/cases.ts";
import { casesRunning } from "./running/cases.ts";
import { casesStarting } from "./starting/cases.ts";
import { casesWithoutPods } from "./without-pods/cases.ts";
import { momentsOf, randomLife } from "./pod-lives.ts";
import { clusterOf, condition, eventAbout, findingAt, podOf, type Scene, time } from "./scene.ts";

const MINUTE = 60;
const DAY = 86_400;
const numRuns = trials({ quick: 40, full: 2_000 });

const alarms = (finding: Finding | undefined): boolean => finding?.state === "stuck" && finding.severity !== "info";

describe("a healthy life of a Job", () => {
  it("raises no alarm", async () => {
    await fc.assert(
      fc.property(randomLife, (moments) => {
        for (const [index, { step, from, scene }] of moments.entries()) {
          const until = moments[index + 1]?.from ?? from + 1;
          expect([step, alarms(findingAt(scene, from, until))]).toEqual([step, false]);
        }
      }),
      { numRuns },
    );
  });

  it("is reported a day after it froze at any step that Kubernetes owes", async () => {
    await fc.assert(
      fc.property(randomLife, (moments) => {
        for (const { step, from, scene, isWorking } of moments) {
          expect([step, alarms(findingAt(scene, from, from + DAY))]).toEqual([step, !isWorking]);
        }
      }),
      { numRuns },
    );
  });

  it.each([
    [
      "pod gated",
      "SchedulingGated",
      "The scheduling gate example.com/approval has not been removed from the pod",
      "scheduling gate example.com/approval",
    ],
    [
      "pod created",
      "PodNotScheduled",
      "Scheduler default-scheduler has not placed the pod",
      "scheduler default-scheduler",
    ],
    ["pod scheduled", "PodNotReported", "The kubelet on node worker-1 isn't reporting the pod's status", "worker-1"],
    [
      "pod accepted",
      "SandboxNotReady",
      "The pod's containers have not started, and the cause is unknown: no event says why",
      "worker-1",
    ],
    [
      "sandbox ready",
      "InitNotDone",
      "The kubelet on node worker-1 has not moved past init container prepare",
      "worker-1",
    ],
    [
      "init container runs",
      "SidecarNotStarted",
      "The main containers are waiting for sidecar prepare, which is not considered started yet",
      undefined,
    ],
    ["pulling", "ImagePullNotFinished", "The pull of image export:v9 started, but has not finished", undefined],
    [
      "container ended",
      "PodNotFinished",
      "The kubelet on node worker-1 has not stopped sidecar prepare, although the main containers have exited",
      "worker-1",
    ],
  ])("frozen at %s names the step and who owes it, and never becomes critical", (name, reason, message, cause) => {
    const moments = momentsOf({ gated: true, init: "sidecar", fails: false, hasEvents: true, seconds: [10] });
    const found = findingAt(moments.find(({ step }) => step === name)?.scene ?? {}, 365 * DAY);
    expect(found).toMatchObject({ reason, message, severity: "warning" });
    expect(found?.cause ?? found?.node).toBe(cause);
    expect(found?.cause ?? "").not.toMatch(/^node /);
  });
});

describe("a Job that makes no progress", () => {
  /** These Jobs have finished, or their containers run. */
  const OTHERS = new Set(["job-failed", "ttl-ignored", "long-running", "eviction-loop", "job-recreated"]);
  const cases = [...casesWithoutPods, ...casesStarting, ...casesRunning, ...casesEnding].filter(
    ({ id }) => !OTHERS.has(id),
  );

  it("is reported whatever words Kubernetes uses, and without events", async () => {
    const words = fc.stringMatching(/^Xy[a-z]{1,8}$/);
    await fc.assert(
      fc.property(words, fc.constantFrom("reworded", "none", "unknown"), (word, events) => {
        for (const { id, scene, since } of cases) {
          const reworded = JSON.stringify(scene, (key, value: unknown) =>
            /^(reason|message)$/.test(key) ? word : value,
          );
          const { events: said = [], ...objects } = JSON.parse(reworded) as Scene;
          const changed = events === "unknown" ? objects : { ...objects, events: events === "none" ? [] : said };
          expect([id, alarms(findingAt(changed, since, since + DAY))]).toEqual([id, true]);
        }
      }),
      { numRuns: trials({ quick: 12, full: 200 }) },
    );
  });

  const { creationTimestamp: _, ...undated } = podOf().metadata;
  const creating = waitingPod("ContainerCreating");
  const { firstTimestamp: _first, lastTimestamp: _last, ...timeless } = eventAbout("export-1-x", "Pulling", {});

  it.each<[string, Pod, Event[]]>([
    ["a pod without status", { ...podOf(), status: {} }, []],
    ["a pod without any time", { metadata: undated, spec: {}, status: {} }, []],
    [
      "a condition without a time",
      {
        ...podOf(),
        spec: {},
        status: { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] },
      },
      [],
    ],
    ["a lost node without a time", podOf({ status: { phase: "Unknown" } }), []],
    ["a pull without a time", creating, [timeless]],
    ["a pull from the future", creating, [eventAbout("export-1-x", "Pulling", { first: 9 * DAY })]],
    ["a failed mount from the future", creating, [eventAbout("export-1-x", "FailedMount", { first: 9 * DAY })]],
  ])("is reported with %s", (_, pod, events) => {
    expect(alarms(findingAt({ job: job(), pods: [pod], events }, DAY))).toBe(true);
  });

  it("is reported if the node controller has marked its running pod, but not for a readiness gate", () => {
    const containerStatuses = [{ name: "main", ready: true, state: { running: { startedAt: CREATED } } }];
    const notReady = (more: { reason?: string }): Scene => ({
      job: job(),
      pods: [
        podOf({ status: { containerStatuses, conditions: [condition("Ready", 60, { status: "False", ...more })] } }),
      ],
    });
    expect(findingAt(notReady({}), DAY)).toMatchObject({ reason: "PodNotReported", since: time(60), state: "stuck" });
    expect(findingAt(notReady({ reason: "ReadinessGatesNotReady" }), DAY)).toBeUndefined();
  });

  it("is reported if the Job controller does not see that it was resumed", () => {
    const resumed = { job: job({ status: { conditions: [condition("Suspended", 0)] } }), events: [] };
    expect(findingAt(resumed, DAY, DAY + 29 * MINUTE)?.state).toBe("pending");
    expect(findingAt(resumed, DAY, DAY + 30 * MINUTE)).toMatchObject({ reason: "PodNotCreated", state: "stuck" });
  });
});

describe("slow work", () => {
  const pod = waitingPod("ContainerCreating");
  const pulling = eventAbout("export-1-x", "Pulling", { message: 'Pulling image "big"', first: 60 });
  const stateAt = (events: Event[] | undefined, seconds: number): string | undefined =>
    findingAt({ job: job(), pods: [pod], ...(events && { events }) }, seconds)?.state;

  it("a pull is progress for 45 minutes", () => {
    expect([stateAt([pulling], 46 * MINUTE - 1), stateAt([pulling], 46 * MINUTE)]).toEqual(["pending", "stuck"]);
  });

  it("a pull that has ended leaves five minutes to start the container", () => {
    const events = [pulling, eventAbout("export-1-x", "Pulled", { message: 'pulled image "big"', first: 25 * MINUTE })];
    expect([stateAt(events, 30 * MINUTE - 1), stateAt(events, 30 * MINUTE)]).toEqual(["pending", "stuck"]);
  });

  it("a pod whose events are not known may be pulling", () => {
    expect([stateAt(undefined, 45 * MINUTE - 1), stateAt(undefined, 45 * MINUTE)]).toEqual(["pending", "stuck"]);
    expect([stateAt([], 15 * MINUTE - 1), stateAt([], 15 * MINUTE)]).toEqual(["pending", "stuck"]);
  });
});

describe("a threshold that the user has raised for a check", () => {
  const rules = [{ check: "image-pull", ages: { warningMs: 2 * DAY * 1_000 } }];
  const pulls = waitingPod("ErrImagePull");
  const found = (...pods: Pod[]): Finding | undefined =>
    evaluateJob(job(), clusterOf({ pods, events: [] }), at(DAY), rules).finding;

  it("applies to the pods that the check explains, and to no others", () => {
    expect(found(pulls)).toMatchObject({ check: "image-pull", state: "pending" });
    const other = waitingPod("ContainerCreating", { metadata: { name: "export-1-y", uid: "y" } });
    expect(found(pulls, other)).toMatchObject({ check: "no-progress", state: "stuck" });
  });
});
