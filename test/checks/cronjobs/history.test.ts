import { describe, expect, it } from "vitest";
import { jobOrder } from "../../../src/checks/index.ts";
import { type Finding, needsAttention, type ThresholdRules } from "../../../src/cluster/findings/index.ts";
import { evaluateObject, type ObjectResult } from "../../../src/jobs/evaluation/evaluate-object.ts";
import { type CronJob, type Job, resources } from "../../../src/library/kube/index.ts";
import { active, cronJob, dueRun, evaluationAt, findingAt, iso, LAST_MS } from "../../jobs/cronjobs/scene.ts";
import { TestCluster } from "../../cluster/test-cluster.ts";
import { podOf } from "../scene.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** Evaluates the last of these runs. */
function lastRunAt(owner: CronJob, jobs: readonly Job[], now: number, rules: ThresholdRules = []): ObjectResult {
  const cluster = new TestCluster();
  cluster.set(resources.cronJobs, owner);
  for (const job of jobs) cluster.set(resources.jobs, job);
  const object = jobs.at(-1) as Job;
  const { name, uid } = object.metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }];
  const containerStatuses = [{ name: "main", ready: true, state: { running: { startedAt: iso(LAST_MS) } } }];
  if (object.status.ready)
    cluster.set(resources.pods, podOf({ metadata: { ownerReferences }, status: { containerStatuses } }));
  return evaluateObject({ resource: resources.jobs, object, order: jobOrder }, cluster, now, rules);
}

describe("a failed run of a CronJob", () => {
  const failed = dueRun(LAST_MS, "Failed");
  const soon = LAST_MS + 10 * MINUTE;
  const after = (runs: number, more: Parameters<typeof cronJob>[0] = {}): CronJob =>
    cronJob({ ...more, status: { lastSuccessfulTime: iso(LAST_MS - runs * HOUR + 5 * MINUTE) } });

  it("is as old as its failure if it is the first", () => {
    const { finding } = lastRunAt(after(1), [failed], soon);
    expect(finding).toMatchObject({ check: "job-failed", since: iso(LAST_MS + 5 * MINUTE) });
    expect(finding?.message).not.toContain("No success");
  });

  it.each([2, 7])("counts %i runs since the last success, although only its own Job exists", (runs) => {
    const { finding } = lastRunAt(after(runs), [failed], soon);
    expect(finding?.since).toBe(iso(LAST_MS - (runs - 1) * HOUR));
    expect(finding?.message).toMatch(new RegExp(`^No success in ${runs} runs: The Job failed`));
  });

  it("is as old as the first failure if all Jobs exist", () => {
    const { finding } = lastRunAt(after(2), [dueRun(LAST_MS - HOUR, "Failed"), failed], soon);
    expect(finding?.since).toBe(iso(LAST_MS - HOUR + 5 * MINUTE));
    expect(finding?.message).toContain("No success in 2 runs");
  });

  it("does not count the runs of a suspension", () => {
    const late = dueRun(LAST_MS, "Failed", 20 * MINUTE);
    const sinceIn = (generation: number) =>
      lastRunAt(after(7, { metadata: { generation } }), [late], soon + HOUR).finding?.since;
    expect(sinceIn(3)).toBe(iso(LAST_MS + 25 * MINUTE));
    expect(sinceIn(1)).toBe(iso(LAST_MS - 6 * HOUR));
  });

  it.each([
    [false, "warning"],
    [true, "info"],
  ])("of a weekly backup without a success for 51 days, with suspend %s, is %s", (suspend, severity) => {
    const weekly = cronJob({
      metadata: { creationTimestamp: iso(LAST_MS - 400 * DAY) },
      spec: { schedule: "0 3 * * 5", suspend },
      status: { lastSuccessfulTime: iso(LAST_MS - 49 * DAY + 5 * MINUTE) },
    });
    const { finding } = lastRunAt(weekly, [failed], LAST_MS + 2 * DAY);
    expect(finding).toMatchObject({ severity, since: iso(LAST_MS - 42 * DAY) });
    expect(finding?.message).toContain("No success in 7 runs");
  });

  it("ends with a later success whose Job was deleted", () => {
    expect(lastRunAt(after(-1), [failed], soon + HOUR).finding).toBeUndefined();
  });
});

describe("a run that blocks its CronJob", () => {
  const running = dueRun(LAST_MS, "running");
  const owner = (concurrencyPolicy: string, annotations = {}): CronJob =>
    cronJob({ metadata: { annotations }, spec: { concurrencyPolicy }, status: active(running.metadata.name) });
  const blockedMs = LAST_MS + HOUR + 10_000;

  it("has a finding from the same second as the CronJob, and both read its log first", () => {
    expect(lastRunAt(owner("Forbid"), [running], blockedMs - 1_000)).toMatchObject({
      finding: undefined,
      dueAt: blockedMs,
    });
    const { finding } = lastRunAt(owner("Forbid"), [running], blockedMs);
    expect(finding).toMatchObject({ check: "run-blocked", reason: "BlocksNextRun", state: "stuck", severity: "info" });
    const log = `kubectl -n shop logs job/${running.metadata.name} --tail=50`;
    expect(finding?.next[0]?.command).toBe(log);
    expect(findingAt(owner("Forbid"), { jobs: [running] }, blockedMs)?.next[0]?.command).toBe(log);
    expect(lastRunAt(owner("Allow"), [running], blockedMs).finding).toBeUndefined();
  });

  it("follows the silence and the thresholds of the CronJob", () => {
    const silenced = owner("Forbid", { "stalewatch.dev/silence": "run-blocked=2027-01-01" });
    expect(lastRunAt(silenced, [running], blockedMs).finding?.silencedUntil).toBe("2027-01-01T00:00:00Z");
    const rules = [{ check: "run-blocked", ages: { warningMs: DAY } }];
    expect(lastRunAt(owner("Forbid"), [running], blockedMs, rules).finding).toBeUndefined();
  });
});

function within(text: string, more: Parameters<typeof cronJob>[0] = {}): CronJob {
  return cronJob({ metadata: { annotations: { "stalewatch.dev/succeed-within": text } }, ...more });
}

describe("success-overdue", () => {
  const successMs = LAST_MS + 5 * MINUTE;
  const status = { lastSuccessfulTime: iso(successMs) };
  const thresholds = [{ check: "success-overdue", ages: { warningMs: 20 * MINUTE } }];

  it.each([false, true])("begins at the time of the annotation, with suspend %s", (suspend) => {
    const object = within("30m", { spec: { suspend }, status });
    const endMs = successMs + 30 * MINUTE;
    expect(evaluationAt(object, { thresholds }, endMs - 1_000)).toMatchObject({ finding: undefined, dueAt: endMs });
    expect(findingAt(object, {}, endMs)).toMatchObject({
      check: "success-overdue",
      severity: "warning",
      since: iso(successMs),
    });
  });

  it("replaces the reminder of a suspension", () => {
    const object = within("26h", { spec: { suspend: true }, status });
    expect(findingAt(object, {}, successMs + 25 * HOUR)?.check).toBe("cronjob-suspended");
    const finding = findingAt(object, {}, successMs + 26 * HOUR);
    expect(finding?.message).toBe(
      `The CronJob is suspended, and no run has succeeded since ${iso(successMs)}, but one must succeed within 1d2h`,
    );
  });

  it("begins at a threshold, and never without one", () => {
    const endMs = successMs + 20 * MINUTE;
    expect(findingAt(cronJob({ status }), { thresholds }, endMs - 1_000)).toBeUndefined();
    expect(findingAt(cronJob({ status }), { thresholds }, endMs)?.check).toBe("success-overdue");
    expect(findingAt(cronJob({ status }), {}, endMs)).toBeUndefined();
  });

  it("counts from the creation without a success, and applies to a template only by its annotation", () => {
    const template = { ...within("1h", { spec: { suspend: true } }), status: {} };
    expect(findingAt(template, {}, LAST_MS)?.since).toBe("2026-01-01T00:00:00Z");
    expect(findingAt({ ...template, metadata: cronJob().metadata }, { thresholds }, LAST_MS)).toBeUndefined();
  });

  it.each([
    ["the Job template", (metadata: object) => ({ metadata })],
    ["the pod template", (metadata: object) => ({ spec: { template: { metadata } } })],
  ])("takes the annotations of %s, unless the CronJob has its own", (_, templateWith) => {
    const annotations = {
      "stalewatch.dev/succeed-within": "“30 minutes”",
      "stalewatch.dev/silence": "success-overdue=2030-01-01",
    };
    const spec = { suspend: true, jobTemplate: templateWith({ annotations }) };
    expect(findingAt(cronJob({ spec, status }), {}, successMs + 30 * MINUTE)).toMatchObject({
      reason: "NoRecentSuccess",
      silencedUntil: "2030-01-01T00:00:00Z",
    });
    expect(findingAt(within("1h", { spec, status }), {}, successMs + 30 * MINUTE)).toBeUndefined();
  });

  it.each(["", "26", "daily", "0", "-1h"])("reports the annotation %j", (text) => {
    expect(findingAt(within(text, { status }), { thresholds }, successMs)).toMatchObject({
      reason: "InvalidSucceedWithin",
      state: "stuck",
      severity: "warning",
    });
  });
});

describe("cronjob-suspended", () => {
  const suspended = cronJob({ spec: { suspend: true } });

  it("begins an hour after the last run", () => {
    expect(evaluationAt(suspended, {}, LAST_MS + HOUR - 1_000)).toMatchObject({
      finding: undefined,
      dueAt: LAST_MS + HOUR,
    });
    expect(findingAt(suspended, {}, LAST_MS + HOUR)).toMatchObject({
      check: "cronjob-suspended",
      severity: "info",
      since: iso(LAST_MS),
    });
  });

  it("does not report a template", () => {
    expect(findingAt({ ...suspended, status: {} }, {}, LAST_MS + DAY)).toBeUndefined();
  });

  it("changes the exit code only if a threshold makes it a warning", () => {
    const thresholds = [{ check: "cronjob-suspended", ages: { warningMs: DAY } }];
    const at = (ms: number) => needsAttention(findingAt(suspended, { thresholds }, LAST_MS + ms) as Finding);
    expect([at(DAY - 1_000), at(DAY)]).toEqual([false, true]);
  });
});
