import { describe, expect, it } from "vitest";
import type { AgeThresholds } from "../../src/cluster/findings/index.ts";
import { type CheckInfo, checks, jobOrder, podOrder, workloadOrder } from "../../src/checks/index.ts";
import { at } from "../cluster/builders.ts";
import { casesEnding } from "./ending/cases.ts";
import { casesRunning } from "./running/cases.ts";
import { casesStarting } from "./starting/cases.ts";
import { casesSuspended } from "./suspended/cases.ts";
import { casesWithoutPods } from "./without-pods/cases.ts";
import type { CheckCase } from "./check-case.ts";
import { findingAt, time, evaluationAt } from "./scene.ts";

/** The cases of `run-blocked` need a CronJob, and are in cronjobs/. */
const infos = new Map(
  [...jobOrder, ...podOrder, ...workloadOrder]
    .flatMap<CheckInfo>((stage) => stage.checks)
    .filter(({ id }) => id !== "run-blocked")
    .map((info) => [info.id, info]),
);
const cases = [...casesWithoutPods, ...casesSuspended, ...casesStarting, ...casesRunning, ...casesEnding];
const named = cases.map((one) => [one.case === undefined ? one.id : `${one.id}, ${one.case},`, one] as const);

const DAY = 86_400;

function thresholdsOf({ id, thresholds }: CheckCase): AgeThresholds {
  return thresholds ?? (infos.get(id) as CheckInfo).thresholds;
}

/** Returns each severity with the second after `CREATED` from which the case has it. */
function severitiesOf(one: CheckCase): readonly (readonly [string, number])[] {
  const { infoMs = Number.POSITIVE_INFINITY, warningMs, criticalMs } = thresholdsOf(one);
  const warning = warningMs < criticalMs ? warningMs : Number.POSITIVE_INFINITY;
  const ages = Object.entries({ info: infoMs, warning, critical: criticalMs });
  const endsAtMs = (one.lasts ?? Number.POSITIVE_INFINITY) * 1_000;
  return ages.filter(([, ms]) => ms < endsAtMs).map(([severity, ms]) => [severity, one.since + ms / 1_000]);
}

describe("the cases", () => {
  it("cover every check", () => {
    expect([...new Set(cases.map(({ id }) => id))].toSorted()).toEqual([...infos.keys()].toSorted());
  });

  it.each([...infos.values()].map((info) => [info.id, info] as const))(
    "%s has public sources, a remedy and a phrase for each reason",
    (id, info) => {
      expect(info.sources.length).toBeGreaterThan(0);
      for (const url of info.sources) expect(URL.canParse(url)).toBe(true);
      const shown = cases.filter((one) => one.id === id).map(({ reason }) => reason);
      expect(Object.keys(info.reasons)).toEqual(expect.arrayContaining(shown));
      expect(info.remedy.length).toBeGreaterThan(0);
    },
  );
});

describe("default severities", () => {
  it("are critical only for checks of the cluster and its controllers, and then from the start", () => {
    const critical = checks.filter(({ thresholds }) => Number.isFinite(thresholds.criticalMs));
    expect(critical.map(({ id }) => id).toSorted()).toEqual([
      "admission-denied",
      "deadline-ignored",
      "failure-not-recorded",
      "job-ignored",
      "no-pods",
      "stale-active-jobs",
      "stale-status",
      "success-not-recorded",
      "ttl-ignored",
      "uncounted-pods",
    ]);
    for (const { thresholds } of critical) expect(thresholds.criticalMs).toBe(thresholds.warningMs);
  });

  it.each(named)("%s is critical only if a webhook or a controller is at fault, however old it is", (_, one) => {
    for (const age of [DAY / 4, 2 * DAY, 365 * DAY]) {
      const { severity, reason, cause = "" } = findingAt(one.scene, one.since, one.since + age) ?? {};
      expect(severity === "critical").toBe(reason === "WebhookFailed" || /\b(Job|TTL) controller$/.test(cause));
    }
  });
});

describe("every check", () => {
  it.each(named.filter(([, { shownFrom }]) => shownFrom === undefined))(
    "%s changes its severity exactly at its thresholds",
    (_, one) => {
      const state = { queued: "queued", "job-failed": "failed" }[one.id] ?? "stuck";
      for (const [severity, second] of severitiesOf(one)) {
        const before = findingAt(one.scene, one.since, second - 1);
        if (second > one.since) expect([before?.state, before?.severity]).not.toEqual([state, severity]);
        expect(findingAt(one.scene, one.since, second)).toMatchObject({
          check: one.id,
          reason: one.reason,
          state,
          severity,
          since: time(one.since),
          ageSeconds: second - one.since,
        });
      }
    },
  );

  it.each(named.filter(([, { shownFrom }]) => shownFrom !== undefined))(
    "%s replaces the finding of another check at the right second",
    (_, one) => {
      const from = one.since + (one.shownFrom ?? 0);
      expect(findingAt(one.scene, from - 1)?.check).not.toBe(one.id);
      expect(findingAt(one.scene, from)).toMatchObject({ check: one.id, reason: one.reason, since: time(one.since) });
    },
  );

  it.each(named)("%s returns in dueAt every time at which its severity changes", (_, one) => {
    const asked: number[] = [];
    for (let second = one.since; asked.length < 30;) {
      const { dueAt } = evaluationAt(one.scene, one.since, second);
      if (dueAt === undefined) break;
      second = (dueAt - at(0)) / 1_000;
      asked.push(second);
    }
    expect(asked.length).toBeLessThan(30);
    const wanted = severitiesOf(one).map(([, second]) => second);
    expect(asked).toEqual(expect.arrayContaining(wanted.filter((second) => second > one.since)));
  });

  it.each(named)("%s does not report the healthy case", (_, one) => {
    const thresholds = severitiesOf(one).flatMap(([, second]) => [second - 1, second]);
    const last = one.healthy.seconds ?? Math.max(...thresholds, 0) + DAY;
    for (const second of [one.since, ...thresholds, last]) {
      const finding = findingAt(one.healthy.scene, one.since, second);
      // The scenes stand still, so each running Job reaches the limit of 12 hours. Any other finding comes before that one.
      const found = finding?.reason === "RunsLong" && second >= DAY / 2 ? undefined : finding;
      expect({ second, stuck: found?.state === "stuck" && found.severity !== "info" && found }).toEqual({
        second,
        stuck: false,
      });
      // Slow work is pending, because it must end in time.
      if (one.id !== "no-progress" && found?.reason !== "Retrying") expect(found?.check).not.toBe(one.id);
    }
  });

  it.each(named)("%s names the object, the facts, a command and the cause", (_, one) => {
    const found = findingAt(one.scene, one.since, one.since + (one.shownFrom ?? (one.lasts ?? 6 * 3_600) - 1));
    expect(found?.headline).toContain(found?.object.name);
    expect(found?.message).toMatch(/^[A-Z]/);
    expect(found?.evidence.length).toBeGreaterThan(0);
    expect(found?.next[0]?.command).toMatch(/^kubectl /);
    expect([found?.cause, found?.node]).toEqual([one.cause, one.node]);
  });

  it("has a cause if it blames kube-controller-manager", () => {
    const blaming = named.flatMap(([title, one]) => {
      const found = findingAt(one.scene, one.since, one.since + (one.shownFrom ?? 6 * 3_600));
      const blames = found?.next.some(({ command = "" }) => command.includes("kube-controller-manager"));
      return blames ? [{ title, cause: found?.cause ?? "" }] : [];
    });
    expect(blaming).not.toEqual([]);
    expect(blaming.filter(({ cause }) => !/ controller$|^finalizer /.test(cause))).toEqual([]);
  });
});
