// What a finding says besides its own check's result, each beside a twin for which it must not.
import { describe, expect, it } from "vitest";
import { jobOrder } from "../../src/checks/index.ts";
import { evaluateObject } from "../../src/jobs/evaluation/evaluate-object.ts";
import { type CronJob, type Job, type Pod, resources } from "../../src/library/kube/index.ts";
import { at, CREATED, job, meta } from "../cluster/builders.ts";
import { clusterOf, condition, eventAbout, findingAt, podOf, time } from "./scene.ts";

const blocked = (status: string): Job => {
  const conditions = [condition("SchedulingBlocked", 0, { status, reason: "NotFound", message: "no PodGroup" })];
  return job({ status: { startTime: CREATED, conditions } });
};

describe("a Job without pods", () => {
  it("quotes a condition that no check knows, and doesn't blame the Job controller", () => {
    const finding = findingAt({ job: blocked("True"), events: [] }, 3_600);
    const message = "The Job has no pods, and its condition SchedulingBlocked says NotFound: no PodGroup";
    expect([finding?.message, finding?.severity, finding?.cause]).toEqual([message, "warning", undefined]);
  });

  it("blames the Job controller if that condition is false", () => {
    const finding = findingAt({ job: blocked("False"), events: [] }, 3_600);
    expect(finding).toMatchObject({ severity: "critical", cause: "Job controller" });
  });
});

it.each([
  [0, "Startup probe failed: connection refused", "it fails its startup probe"],
  [0, "", "it exited with code 0"],
  [1, "Startup probe failed: connection refused", "it exited with code 1"],
])("a native sidecar that exited with %i after %j", (exitCode, message, expected) => {
  const lastState = { terminated: { exitCode, startedAt: CREATED, finishedAt: time(30) } };
  const pod = podOf({
    spec: { initContainers: [{ name: "proxy", restartPolicy: "Always", startupProbe: {} }] },
    status: {
      phase: "Pending",
      initContainerStatuses: [
        { name: "proxy", restartCount: 5, state: { waiting: { reason: "CrashLoopBackOff" } }, lastState },
      ],
    },
  });
  const event = eventAbout("export-1-x", "Unhealthy", { message, last: 890 });
  const events = message
    ? [{ ...event, involvedObject: { ...event.involvedObject, fieldPath: "spec.initContainers{proxy}" } }]
    : [];
  expect(
    findingAt({ job: job({ status: { startTime: CREATED, active: 1 } }), pods: [pod], events }, 900)?.message,
  ).toContain(expected);
});

describe("a run of a CronJob that is still running after a later one has succeeded", () => {
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "CronJob", name: "export", uid: "uid-of-export", controller: true },
  ];
  const running = job({ metadata: { ownerReferences }, status: { startTime: CREATED, active: 1, ready: 1 } });
  const later = [2, 3, 4].map((number) =>
    job({
      metadata: meta(`export-${number}`, { ownerReferences, creationTimestamp: time(number * 300) }),
      status: { startTime: time(number * 300), conditions: [condition("Complete", number * 300 + 10)] },
    }),
  );
  const main = { name: "main", ready: true, state: { running: { startedAt: CREATED } } };

  function findingOf(concurrencyPolicy: string, pod: Pod, active: CronJob["status"]["active"] = [], object = running) {
    const cluster = clusterOf({ job: object, jobs: later, pods: [pod] });
    const spec = { schedule: "*/5 * * * *", concurrencyPolicy } as CronJob["spec"];
    cluster.set(resources.cronJobs, {
      metadata: meta("export"),
      spec,
      status: { active, lastScheduleTime: time(1_200) },
    });
    return evaluateObject({ resource: resources.jobs, object, order: jobOrder }, cluster, at(1_300)).finding;
  }

  const manual = {
    ...running,
    metadata: { ...running.metadata, annotations: { "cronjob.kubernetes.io/instantiate": "manual" } },
  };

  it.each([
    ["stays a warning if it overlaps in spite of Forbid", "Forbid", [], running, "warning"],
    ["is info if overlaps are allowed", "Allow", [], running, "info"],
    ["is info if the CronJob knows it", "Forbid", [{ name: "export-1", uid: "uid-of-export-1" }], running, "info"],
    ["is info if a user started it", "Forbid", [], manual, "info"],
  ])("%s", (_, policy, active, object, severity) => {
    const finding = findingOf(policy, podOf({ status: { containerStatuses: [main] } }), active, object);
    expect([finding?.severity, finding?.message.includes("in spite of")]).toEqual([severity, severity === "warning"]);
  });

  it.each([
    [{ terminated: { exitCode: 0, finishedAt: time(60) } }, true],
    [main.state, false],
  ])("with a proxy that is %j, names the proxy: %s", (state, isNamed) => {
    const spec = { containers: [{ name: "main" }, { name: "istio-proxy" }] };
    const pod = podOf({ spec, status: { containerStatuses: [main, { name: "istio-proxy", state }] } });
    const sentence = "Container istio-proxy has exited, and main may be waiting for it";
    expect(findingOf("Allow", pod)?.message.includes(sentence)).toBe(isNamed);
  });
});
