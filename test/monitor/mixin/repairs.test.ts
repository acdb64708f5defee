// One fault often meets the conditions of two alerts. Each pair runs the cases of both in one program, and repairs both at the same moment.
import { beforeAll, describe, expect, it } from "vitest";
import { isInhibited } from "../../../src/monitor/doctor/monitoring/routing.ts";
import { alertmanagerFile, alerts, ruleFile } from "../../../src/monitor/mixin/index.ts";
import { type FiredAlert, type Labels, type Series, START } from "./evaluate.ts";
import { notifiedAlerts } from "./notifications.ts";
import { promtoolMissing } from "./promtool.ts";
import { OPERATOR, type RuleCase, series } from "./rule-case.ts";
import { cases, firedIn, nameOf, seriesOf } from "./scenarios.ts";

const CONFIG = { ...alertmanagerFile() };
/** Late enough for the slowest alert to fire. */
const REPAIR = 90;
const MINUTES = 127;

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

/** The sidecar's own outage hides no symptom: it only keeps other alerts from being reported as resolved. */
const causes = cases.filter(({ alert }) => alert !== "StalewatchDown");
const symptoms = cases.filter(({ labels }) => labels["program_id"] !== undefined || labels["cause"] !== undefined);
const pairs = causes.flatMap((cause) => {
  const hidden = symptoms
    .filter(({ alert }) => isInhibited(CONFIG, labelsOf(cause.alert), labelsOf(alert)))
    // These two can't be due together, because only a controller that finishes reconciles fails to drain its queue.
    .filter(({ alert }) => cause.alert !== "StalewatchControllerStopped" || alert !== "StalewatchQueueNotDraining")
    // Only a library's loop explains a queue, and a variant of this case covers that.
    .filter(() => cause.alert !== "StalewatchWriteLoop");
  return hidden.map((symptom) => ({ name: `${cause.alert} and ${symptom.alert}`, cause, symptom }));
});

/** Moves a case into the program "operator", and lets it last from `from` until the repair. Each case gets a replica of its own. */
function inProgram(ruleCase: RuleCase, instance: string, from: number): Series[] {
  return seriesOf(ruleCase).map((one) => {
    const renamed = Object.entries({
      target: "operator",
      program: "operator",
      owner_name: "lock",
      cause: "scheduler operator",
    });
    const own = renamed.filter(([label]) => one.labels[label] && one.labels["target"] !== "apiserver");
    const isOfJobs = ruleCase.alert === "StalewatchJobsBlocked";
    const severity = one.labels["severity"] && { severity: "critical", ...(!isOfJobs && { namespace: "ops" }) };
    const labels = { ...one.labels, ...Object.fromEntries(own), ...severity, instance };
    if (ruleCase.alert === "StalewatchLeaderMissing") delete labels["cause"];
    return { ...one, labels, from, until: REPAIR, isScraped: undefined };
  });
}

/** Shows the program's name and lease. It is the replica that StalewatchControllerDown's case takes down. */
function leader(isDown: boolean, instance: string): Series {
  const status = series(
    "leader_election_master_status",
    { ...OPERATOR, instance, name: "lock" },
    isDown ? undefined : 1,
    1,
  );
  return { ...status, until: REPAIR };
}

describe.skipIf(promtoolMissing)("a cause and its symptom", () => {
  let fired: FiredAlert[][];

  beforeAll(() => {
    const scenarios = pairs.map(({ cause, symptom }) => {
      // The symptom must not fire first, because Alertmanager can't take back a notification.
      const later = START + Math.max(0, cause.minutes[0] - symptom.minutes[0]);
      const lease =
        symptom.alert === "StalewatchControllerDown"
          ? leader(true, "b")
          : leader(cause.alert === "StalewatchControllerDown", "a");
      return { series: [...inProgram(cause, "a", START), ...inProgram(symptom, "b", later), lease] };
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

describe("the inhibitions", () => {
  const ofPrograms = pairs.filter(({ cause }) => !cause.alert.includes("ApiServer"));

  it("cover many pairs", () => {
    expect(ofPrograms.length).toBeGreaterThan(60);
  });

  it.each<[string, Labels]>([
    ["cluster", { cluster: "us" }],
    ["namespace", { namespace: "staging", program_id: "staging/operator" }],
    ["program", { program: "billing", program_id: "ops/billing" }],
  ])("hide no alert about another %s", (_, other) => {
    const hidden = ofPrograms.filter(({ cause, symptom }) => {
      return isInhibited(CONFIG, labelsOf(cause.alert), labelsOf(symptom.alert, other));
    });
    expect(hidden.map(({ name }) => name)).toEqual([]);
  });

  it("hide no alert of rules that lack program_id", () => {
    const hidden = ofPrograms.filter(({ cause, symptom }) => {
      return isInhibited(
        CONFIG,
        labelsOf(cause.alert, { program_id: "" }),
        labelsOf(symptom.alert, { program_id: "" }),
      );
    });
    expect(hidden.map(({ name }) => name)).toEqual([]);
  });

  it("hide nothing behind a cause that the user has lowered to info", () => {
    const hidden = ofPrograms.filter(({ cause, symptom }) => {
      return isInhibited(CONFIG, labelsOf(cause.alert, { severity: "info" }), labelsOf(symptom.alert));
    });
    expect(hidden.map(({ name }) => name)).toEqual([]);
  });

  it.each([
    ["critical", 0],
    ["warning", ofPrograms.length],
  ])("let a cause that is a warning hide a symptom that is %s in %i pairs", (severity, count) => {
    const hidden = ofPrograms.filter(({ cause, symptom }) => {
      return isInhibited(CONFIG, labelsOf(cause.alert, { severity: "warning" }), labelsOf(symptom.alert, { severity }));
    });
    expect(hidden).toHaveLength(count);
  });

  it("never go in a circle, in which all alerts would be silent", () => {
    let left = pairs.map(({ cause, symptom }) => [cause.alert, symptom.alert]);
    for (const _ of cases) {
      const hidden = new Set(left.map(([, symptom]) => symptom));
      left = left.filter(([cause]) => hidden.has(cause));
    }
    expect(left).toEqual([]);
  });
});
