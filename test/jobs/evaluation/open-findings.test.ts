import { beforeEach, describe, expect, it } from "vitest";
import { type Meter, noopMeter } from "../../../src/library/base/index.ts";
import { checks } from "../../../src/checks/index.ts";
import { type Finding, RootCauses } from "../../../src/cluster/findings/index.ts";
import { openProblem } from "../../../src/cluster/findings/page/index.ts";
import { Problems } from "../../../src/problems/index.ts";
import { AlertDecider } from "../../../src/jobs/alerts/decide.ts";
import { pageFindings } from "../../../src/jobs/page-state.ts";
import { Findings } from "../../../src/jobs/evaluation/open-findings.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { at, CREATED, createdMs, job, evaluateJob, waitingPod } from "../../cluster/builders.ts";

function keyOf(name: string, labels: Readonly<Record<string, string>>): string {
  return `${name}${JSON.stringify(labels)}`;
}

/** The last value of each series. */
let series: Map<string, number>;
let collect: () => void;
let findings: Findings;

const meter: Meter = {
  ...noopMeter,
  onCollect: (update) => ((collect = update), () => {}),
  gauge: ({ name }) => ({
    labels: (labels) => ({
      set: (value) => void series.set(keyOf(name, labels), value),
      add: () => expect.unreachable("findings only set gauges"),
    }),
    remove: (labels) => void series.delete(keyOf(name, labels)),
  }),
};

function scrape(): Map<string, number> {
  collect();
  return series;
}

beforeEach(() => {
  series = new Map();
  findings = new Findings({ meter });
});

function stuckJob(name: string, seconds: number, createdAfter = 0): Finding {
  const subject = job({
    metadata: { name, uid: name, creationTimestamp: new Date(at(createdAfter)).toISOString() },
    status: {},
  });
  const escalating = [{ check: "job-ignored", ages: { criticalMs: 300_000 } }];
  return evaluateJob(subject, [], at(seconds), escalating).finding as Finding;
}

describe("the failing runs of a CronJob", () => {
  const FAILED: Partial<Finding> = { check: "job-failed", state: "failed" };
  const LATE: Partial<Finding> = { ...FAILED, reason: "DeadlineExceeded" };
  const RETRIES: Partial<Finding> = { check: "crash-loop" };
  const BRIEF: Partial<Finding> = { ...RETRIES, endsSoon: true };
  const owner = { kind: "CronJob", name: "export" };
  const DELETED: Partial<Finding> = { check: "no-success", object: { ...stuckJob("a", 120).object, ...owner } };

  it.for<[string, Partial<Finding>[], string[]]>([
    ["brief retries", [BRIEF], []],
    ["lasting retries", [RETRIES], ["job-failed run-0"]],
    ["retries after a failure", [FAILED, RETRIES], ["job-failed run-0"]],
    ["retries after a silenced failure", [{ ...FAILED, silencedUntil: CREATED }, RETRIES], ["job-failed run-1"]],
    ["retries after deleted runs", [DELETED, BRIEF], ["job-failed export"]],
    ["another problem after deleted runs", [DELETED, { check: "image-pull" }], ["image-pull run-1"]],
  ])("raise at most one alert for %s", ([, parts, expected]) => {
    for (const [index, part] of parts.entries()) {
      const { cause: _, ...base } = stuckJob(`run-${index}`, 120);
      const finding = { ...base, owner, ...part };
      findings.of(resources.jobs).set(`shop/${finding.object.name}`, finding);
    }
    const decider = new AlertDecider({
      problems: new Problems(),
      workloads: findings.workloads,
      findJob: () => null,
      installedAt: () => 0,
      sinceMsOf: () => createdMs,
    });
    const alerts = decider.decide(findings.list(undefined), at(120)).filter(({ coveredBy }) => coveredBy === "");
    expect(alerts.map(({ check, finding }) => `${check} ${finding?.object.name}`)).toEqual(expected);
  });

  it("raise no alert for an effect until 10 minutes after its cause has ended", () => {
    const { cause: _, ...base } = { ...stuckJob("run", 120), owner };
    const blocked = { ...base, check: "run-blocked", object: { ...base.object, ...owner } } as const;
    const decider = new AlertDecider({
      problems: new Problems(),
      workloads: findings.workloads,
      findJob: () => null,
      installedAt: () => 0,
      sinceMsOf: () => createdMs,
    });
    const causedBy = { ...base.object, check: "image-pull" } as const;
    expect(decider.decide([{ ...blocked, causedBy }], at(0))).toEqual([]);
    expect(decider.decide([blocked], at(599))).toEqual([]);
    expect(decider.decide([blocked], at(600))).toMatchObject([{ name: "StalewatchJobOwnerStuck" }]);
  });

  it("are exported as they are, whichever alert they raise", () => {
    const { cause: _, ...base } = stuckJob("run", 120);
    findings.of(resources.jobs).set("shop/run", { ...base, owner, ...RETRIES });
    expect([...scrape().keys()].filter((key) => key.includes("_since_"))).toEqual([
      expect.stringMatching(/^stalewatch_stuck_since.*"check":"crash-loop".*"caused_by":""/),
    ]);
  });

  it.for<[string, Partial<Finding>, Partial<Finding>, string | undefined]>([
    ["retries", FAILED, RETRIES, "job-failed"],
    [
      "a deadline before the start",
      { check: "container-config" },
      { ...LATE, noLog: "NotStarted" },
      "container-config",
    ],
    ["a deadline while it ran", { check: "container-config" }, LATE, undefined],
    ["critical retries", FAILED, { ...RETRIES, severity: "critical" }, undefined],
    ["an unusually long run", { check: "long-running", reason: "LongerThanUsual" }, DELETED, "long-running"],
    [
      "a long run that may be healthy",
      { check: "long-running", reason: "RunsLong", mayBeHealthy: true },
      DELETED,
      undefined,
    ],
  ])("have a cause only if its alert can replace theirs: %s", ([, first, second, expected]) => {
    const { cause: _, ...base } = { ...stuckJob("run", 120), owner };
    expect(new RootCauses([{ ...base, ...first }]).link({ ...base, ...second }).causedBy?.check).toBe(expected);
  });

  it.for([
    ["export", true],
    ["export-2", false],
  ] as const)("have a link that opens any problem of CronJob %s: %s", ([name, opens]) => {
    const state = {
      findings: pageFindings([{ ...stuckJob("a", 120), owner: { ...owner, name }, check: "image-pull" }]),
    };
    const opened = openProblem({ state, view: { finding: "shop/CronJob/export/job-failed" } });
    expect(opened !== undefined).toBe(opens);
  });
});

describe("Findings", () => {
  it("publishes a series only while an object is stuck", () => {
    const before = [...scrape().keys()];
    findings.of(resources.jobs).set("shop/a", stuckJob("a", 120));
    findings.of(resources.jobs).set("shop/b", stuckJob("b", 120));
    const since = [...scrape()].filter(([key]) => key.startsWith("stalewatch_stuck_since_timestamp_seconds"));
    expect(since).toHaveLength(2);
    expect(since[0]).toEqual([
      `stalewatch_stuck_since_timestamp_seconds${JSON.stringify({
        check: "job-ignored",
        reason: "StatusEmpty",
        severity: "warning",
        namespace: "shop",
        owner_kind: "Job",
        owner_name: "a",
        resource: "jobs",
        name: "a",
        cause: "Job controller",
        caused_by: "",
      })}`,
      createdMs / 1_000,
    ]);
    const count = `stalewatch_stuck_objects${JSON.stringify({ check: "job-ignored", reason: "StatusEmpty", namespace: "shop" })}`;
    expect(scrape().get(count)).toBe(2);
    findings.of(resources.jobs).set("shop/a", undefined);
    expect(scrape().get(count)).toBe(1);
    findings.of(resources.jobs).set("shop/b", undefined);
    expect([...scrape().keys()]).toEqual(before);
  });

  it("publishes no metrics for pending findings", () => {
    const before = scrape().size;
    findings.of(resources.jobs).set("shop/a", stuckJob("a", 30));
    expect(scrape().size).toBe(before);
    expect(findings.list(at(30))).toEqual([]);
    expect(findings.list(at(30), { all: true })).toHaveLength(1);
  });

  it("replaces the series if the reason changes", () => {
    const withPod = evaluateJob(job(), [waitingPod("InvalidImageName")], at(3_600)).finding as Finding;
    findings.of(resources.jobs).set("shop/export-1", stuckJob("export-1", 120));
    findings.of(resources.jobs).set("shop/export-1", withPod);
    const since = [...scrape().keys()].filter((key) => key.includes("stuck_since"));
    expect(since).toHaveLength(1);
    expect(since[0]).toContain("InvalidImageName");
  });

  it("counts silenced objects in their own metric", () => {
    const before = scrape().size;
    findings.of(resources.jobs).set("shop/a", { ...stuckJob("a", 120), silencedUntil: "2027-01-01T00:00:00Z" });
    expect([...scrape()].slice(before)).toEqual([
      [`stalewatch_silenced_objects${JSON.stringify({ check: "job-ignored", namespace: "shop" })}`, 1],
    ]);
    findings.of(resources.jobs).set("shop/a", undefined);
    expect(scrape().size).toBe(before);
  });

  it("replaces the series if the severity changes, and shortens its cause", () => {
    const cause = `webhook ${"x".repeat(500)}\u001b`;
    for (const seconds of [120, 400]) findings.of(resources.jobs).set("shop/a", { ...stuckJob("a", seconds), cause });
    const since = [...scrape().keys()].filter((key) => key.includes("stuck_since"));
    expect(since).toHaveLength(1);
    expect(since[0]).toContain('"severity":"critical"');
    expect(since[0]).toContain(`"cause":"webhook ${"x".repeat(112)}"`);
  });

  it("separates objects of different types with the same name", () => {
    findings.of(resources.jobs).set("shop/a", stuckJob("a", 120));
    findings.of(resources.cronJobs).set("shop/a", stuckJob("a", 120));
    findings.of(resources.jobs).set("shop/a", undefined);
    expect(findings.of(resources.jobs).get("shop/a")).toBeUndefined();
    expect(findings.of(resources.cronJobs).get("shop/a")).toBeDefined();
  });

  it("lists the most severe first, then the oldest, with their current age", () => {
    findings.of(resources.jobs).set("shop/young", stuckJob("young", 120, 60));
    findings.of(resources.jobs).set("shop/old", stuckJob("old", 120));
    findings.of(resources.jobs).set("shop/oldest", stuckJob("oldest", 120, -600));
    const names = (seconds: number): string[] =>
      findings.list(at(seconds)).map(({ severity, object }) => `${severity} ${object.name}`);
    expect(names(120)).toEqual(["critical oldest", "warning old", "warning young"]);
    // Only an evaluation changes the severity.
    expect(names(300)).toEqual(["critical oldest", "warning old", "warning young"]);
    expect(findings.list(at(300))[1]).toMatchObject({ since: CREATED, ageSeconds: 300 });
    findings.of(resources.jobs).set("shop/old", stuckJob("old", 300));
    expect(names(300)).toEqual(["critical oldest", "critical old", "warning young"]);
  });

  it("publishes the thresholds", () => {
    series.clear();
    const thresholds = [{ check: "image-pull", ages: { warningMs: 8_000, criticalMs: 20_000 } }];
    expect(new Findings({ meter }, thresholds)).toBeDefined();
    const threshold = (check: string, severity: string): number | undefined =>
      series.get(`stalewatch_check_threshold_seconds${JSON.stringify({ check, severity })}`);
    expect(threshold("image-pull", "warning")).toBe(8);
    expect(threshold("image-pull", "critical")).toBe(20);
    for (const check of checks.filter(({ id }) => id !== "image-pull")) {
      const { warningMs } = check.thresholds;
      expect(threshold(check.id, "warning")).toBe(Number.isFinite(warningMs) ? warningMs / 1_000 : undefined);
    }
  });
});
