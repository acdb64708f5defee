// One fault often meets the conditions of two alerts. Each pair runs the cases of both in one program, and repairs both at the same moment.
import { beforeAll, describe, expect, it } from "vitest";
import { isInhibited } from "../../../src/cli/doctor/monitoring/routing.ts";
import { alertmanagerFile, alerts, inhibitionsFile, ruleFile } from "../../../src/alerting/index.ts";
import { overload } from "../cases/controllers.ts";
import { staleCache } from "../cases/own-caches.ts";
import { type FiredAlert, type Labels, type Series, START } from "../evaluate.ts";
import { notifiedAlerts } from "../notifications.ts";
import { promtoolMissing } from "../promtool.ts";
import { OPERATOR, type Changes, type RuleCase, series } from "../rule-case.ts";
import { runbookOf } from "../runbooks.ts";
import { cases, firedIn, nameOf, seriesOf, withLabels } from "../scenarios.ts";

const CONFIG = { ...alertmanagerFile() };
/** Late enough for the slowest alert to fire. */
const REPAIR = 90;
const MINUTES = 105;
const DOWN = "StalewatchControllerDown";
const GONE = "StalewatchControllerGone";

/** Changes that give a case the form in which it follows its causes. */
const LASTING_FORMS: Readonly<Record<string, Changes>> = {
  StalewatchQueueNotDraining: overload(),
  StalewatchWatchFailing: withLabelsOfPods(stallBeforeRepair()),
};

/** The stall is too short to raise a page besides the cause under test. */
function stallBeforeRepair(): Record<string, Series> {
  return staleCache("unreachable", { isBreak: (minute) => minute < REPAIR - 4 });
}

function withLabelsOfPods(all: Readonly<Record<string, Series>>): Changes {
  const entries = Object.entries(all).map(([name, one]) => [name, ...withLabels([one], { resource: "pods" })]);
  return Object.fromEntries(entries) as Changes;
}

function labelsOf(alertname: string, more: Labels = {}): Labels {
  const { severity = "critical" } = alerts.find(({ name }) => name === alertname) ?? {};
  return {
    alertname,
    severity,
    cluster: "eu",
    namespace: "ops",
    program: "operator",
    program_id: "ops/operator",
    ...more,
  };
}

const ofPrograms = cases.filter(({ labels }) => labels["program_id"] !== undefined);
const pairs = ofPrograms.flatMap((cause) => {
  const hidden = ofPrograms
    .filter(({ alert }) => isInhibited(CONFIG, labelsOf(cause.alert), labelsOf(alert)))
    // These can't be due together, because only a controller that finishes reconciles fails to drain its queue.
    .filter(({ alert }) => !/Controller(?:Stopped|Down)/.test(cause.alert) || alert !== "StalewatchQueueNotDraining")
    // The replica that is down here keeps its target, so the program isn't gone.
    .filter(({ alert }) => cause.alert !== DOWN || alert !== GONE);
  return hidden.map((symptom) => ({ name: `${cause.alert} and ${symptom.alert}`, cause, symptom }));
});

/** Moves a case into the program "operator", and lets it last from `from` until the repair. Each case gets a replica of its own. */
function inProgram(ruleCase: RuleCase, instance: string, from: number): Series[] {
  return seriesOf(ruleCase, LASTING_FORMS[ruleCase.alert]).map((one) => {
    const own = ["target", "program"].filter((label) => one.labels[label]).map((label) => [label, "operator"]);
    const id = one.labels["program_id"] && { program_id: "ops/operator" };
    const labels = { ...one.labels, ...Object.fromEntries(own), ...id, instance };
    return { ...one, labels, from, until: REPAIR, isScraped: undefined };
  });
}

/** Shows that the replica belongs to the program, also if its case has only the sidecar's series. */
function replica(instance: string): Series {
  return series("workqueue_depth", { ...OPERATOR, instance, name: "idle" }, 0, 0);
}

/** Returns the series that let the cause and the symptom be due at the same time. */
function contextOf(cause: string, symptom: string): Series[] {
  if (symptom === GONE) return [];
  // A program isn't down if its other replica runs without an election.
  const standby = series("leader_election_master_status", { ...OPERATOR, instance: "b", name: "lock" }, 0, 0);
  return cause === DOWN ? [replica("a"), standby] : [replica("a")];
}

describe.skipIf(promtoolMissing)("a cause and its symptom", () => {
  let fired: FiredAlert[][];

  beforeAll(() => {
    const scenarios = pairs.map(({ cause, symptom }) => {
      // The symptom must not fire first, because Alertmanager can't take back a notification.
      const later = START + Math.max(0, cause.minutes[0] - symptom.minutes[0]);
      const context = contextOf(cause.alert, symptom.alert);
      return { series: [...inProgram(cause, "a", START), ...inProgram(symptom, "b", later), ...context] };
    });
    // Two alerts fire all the time, which fills a batch of promtool twice as fast.
    const batches = Map.groupBy(scenarios, (_, index) => Math.floor(index / 12));
    fired = [...batches.values()].flatMap((batch) => firedIn(batch, ruleFile(), MINUTES));
  }, 900_000);

  it.each(pairs.map((pair, index) => ({ ...pair, index })))(
    "send one notification for $name, also after the repair",
    ({ cause, symptom, index }) => {
      const all = fired[index];
      expect(all.map(({ labels }) => labels["alertname"])).toContain(symptom.alert);
      expect(notifiedAlerts(all).map(nameOf)).toEqual([cause.alert]);
    },
  );
});

/** Returns the pairs in which the cause still hides the symptom if they have these labels. */
function hiddenWith(cause: Labels, symptom: Labels): string[] {
  const hidden = pairs.filter((pair) => {
    return isInhibited(CONFIG, labelsOf(pair.cause.alert, cause), labelsOf(pair.symptom.alert, symptom));
  });
  return hidden.map(({ name }) => name);
}

describe("the inhibitions", () => {
  it("are at most ten", () => {
    expect(inhibitionsFile().inhibit_rules.length).toBeLessThanOrEqual(10);
    expect(pairs.length).toBeGreaterThan(20);
  });

  it.each<[string, Labels]>([
    ["cluster", { cluster: "us" }],
    ["namespace", { namespace: "staging", program_id: "staging/operator" }],
    ["program", { program: "billing", program_id: "ops/billing" }],
  ])("hide no alert about another %s", (_, other) => {
    expect(hiddenWith({}, other)).toEqual([]);
  });

  it("hide no alert of rules that lack program_id", () => {
    expect(hiddenWith({ program_id: "" }, { program_id: "" })).toEqual([]);
  });

  it("hide nothing behind a cause that the user has lowered to info", () => {
    expect(hiddenWith({ severity: "info" }, {})).toEqual([]);
  });

  it("hide no page, so that a wrong cluster label can't lose one", () => {
    const pages = alerts.map(({ name }) => labelsOf(name, { severity: "critical" }));
    expect(pages.filter((page) => pages.some((cause) => isInhibited(CONFIG, cause, page)))).toEqual([]);
  });
});

/** The most minutes that an alert can outlast its repair, if that is more than ten. */
const SLOW_TO_RESOLVE: Readonly<Record<string, number>> = {
  StalewatchApiServerStale: 16,
  StalewatchCacheLagging: 11,
  StalewatchControllerDown: 11,
  StalewatchEventsLost: 21,
  StalewatchReconcileErrors: 21,
  StalewatchSeriesDropped: 21,
  StalewatchStaleReads: 21,
  StalewatchStaleSkips: 21,
  StalewatchWatchFailing: 16,
};

it.each(cases)("$alert resolves within ten minutes, or its runbook says how long it takes", ({ alert, minutes }) => {
  const [, ends, resolves] = minutes;
  const limit = SLOW_TO_RESOLVE[alert];
  expect(resolves - ends).toBeLessThanOrEqual(limit ?? 10);
  expect(limit === undefined || runbookOf(alert).includes(`${limit} minutes`)).toBe(true);
});
