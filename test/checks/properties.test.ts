import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checks, jobOrder } from "../../src/checks/index.ts";
import { type ClusterView, RecordOfRuns, workloadOf } from "../../src/cluster/objects/index.ts";
import type { ObjectResult } from "../../src/jobs/evaluation/evaluate-object.ts";
import type { Finding } from "../../src/cluster/findings/index.ts";
import { at, CREATED, job } from "../cluster/builders.ts";
import { randomScene } from "./random-scenes.ts";
import { podOf, type Scene, evaluationAt, clusterOf } from "./scene.ts";
import { trials } from "../trials.ts";

const second = fc.integer({ min: 0, max: 200_000 });
const reasons = new Map(checks.map(({ id, reasons: all }) => [id, Object.keys(all)]));

/** Evaluates every object in a scene. */
function evaluationsOf(scene: Scene, now: number): readonly ObjectResult[] {
  const { pods = [], workloads = [] } = scene;
  return [
    evaluationAt(scene, now),
    ...pods.map((pod) => evaluationAt({ ...scene, subject: "pod", pods: [pod] }, now)),
    ...workloads.map((workload) => evaluationAt({ ...scene, subject: "workload", workloads: [workload] }, now)),
  ];
}

function reversed(scene: Scene): Scene {
  const { pods = [], events, workloads } = scene;
  return {
    ...scene,
    pods: pods.toReversed(),
    ...(events ? { events: events.toReversed() } : {}),
    ...(workloads ? { workloads: workloads.toReversed() } : {}),
  };
}

/** Omits the age and the evidence, which may grow with time. */
function stablePartOf(finding: Finding | undefined): Partial<Finding> | undefined {
  if (!finding) return undefined;
  const { check, reason, severity, state, since, sinceSource, message, cause = "" } = finding;
  return { check, reason, severity, state, since, sinceSource, message, cause };
}

describe("an evaluation of random objects", () => {
  test("returns a known reason, printable text and valid times", async () => {
    await fc.assert(
      fc.property(randomScene, second, (scene, now) => {
        for (const { finding, dueAt } of evaluationsOf(scene, now)) {
          if (dueAt !== undefined) expect(dueAt).toBeGreaterThan(at(now));
          if (!finding) continue;
          expect(reasons.get(finding.check)).toContain(finding.reason);
          expect(finding.since).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/);
          expect(finding.ageSeconds).toBeGreaterThanOrEqual(0);
          const { headline, message, evidence, next, sinceSource } = finding;
          for (const text of [
            headline,
            message,
            sinceSource,
            ...evidence,
            ...next.flatMap(({ text, command = "" }) => [text, command]),
          ]) {
            // oxlint-disable-next-line no-control-regex -- control characters are what must not be there
            expect(text).not.toMatch(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]/);
            expect(text.length).toBeLessThan(2_000);
          }
        }
      }),
      { numRuns: trials({ quick: 150, full: 5_000 }) },
    );
  });

  test("finds nothing new if only the number of ready pods changes, so that the sidecar may skip such an update", async () => {
    const ready = fc.integer({ min: 1, max: 4 });
    await fc.assert(
      fc.property(randomScene, second, ready, ready, (scene, now, before, after) => {
        const withReady = (count: number): ObjectResult => {
          const { metadata, spec, status } = scene.job ?? job();
          const changed = { metadata, spec: { ...spec, manualSelector: false }, status: { ...status, ready: count } };
          return evaluationAt({ ...scene, job: changed }, now);
        };
        const [old, current] = [withReady(before), withReady(after)];
        expect([current.finding?.check, current.dueAt]).toEqual([old.finding?.check, old.dueAt]);
      }),
      { numRuns: trials({ quick: 150, full: 5_000 }) },
    );
  });

  test("depends only on the objects and the time, not on the order of pods, events and Workloads", async () => {
    await fc.assert(
      fc.property(randomScene, second, (scene, now) => {
        const before = JSON.stringify(scene);
        const first = evaluationAt(scene, now);
        expect(evaluationAt(scene, now)).toEqual(first);
        expect(evaluationAt(reversed(scene), now)).toEqual(first);
        expect(JSON.stringify(scene)).toBe(before);
      }),
      { numRuns: trials({ quick: 150, full: 5_000 }) },
    );
  });

  test("does not change before dueAt while the objects stay the same", async () => {
    await fc.assert(
      fc.property(randomScene, second, fc.integer({ min: 1, max: 100_000 }), (scene, now, later) => {
        const first = evaluationAt(scene, now);
        const until =
          first.dueAt === undefined ? now + later : Math.min(now + later, (first.dueAt - 1 - at(0)) / 1_000);
        const { finding } = evaluationAt(scene, now, until);
        expect(stablePartOf(finding)).toEqual(stablePartOf(first.finding));
      }),
      { numRuns: trials({ quick: 150, full: 5_000 }) },
    );
  });
});

test("a healthy Job needs no lookup", () => {
  const lookups: string[] = [];
  const healthy = job({ status: { startTime: CREATED, active: 1, ready: 1 } });
  const cluster = clusterOf({ job: healthy, pods: [podOf()] });
  const recording: ClusterView = {
    knowsPodsOf: () => true,
    podsOf: (uid) => cluster.podsOf(uid),
    lastFailureOf: () => undefined,
    hasScheduledAfter: () => false,
    workloadOf,
    recordOf: (_, key) => new RecordOfRuns(key),
    failureEventOf: () => void lookups.push("failureEventFor"),
    eventsOfRun: () => void lookups.push("eventsOfRun"),
    jobsOf: (uid) => cluster.jobsOf(uid),
    knowsJobsOf: (uid) => cluster.knowsJobsOf(uid),
    ownerOf: (object) => cluster.ownerOf(object),
    unchangedSince: (object, what, token, now) => cluster.unchangedSince(object, what, token, now),
    seenSince: (object, what, token, now) => cluster.seenSince(object, what, token, now),
    find: () => void lookups.push("find"),
    byLabel: () => void lookups.push("byLabel"),
    eventsAbout: () => void lookups.push("eventsAbout"),
  };
  for (const stage of jobOrder) for (const check of stage.checks) check.evaluate(healthy, recording, at(600));
  expect(lookups).toEqual([]);
});
