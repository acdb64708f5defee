// Runs the case of each alert as ordinary monitoring stacks scrape it.
import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import { type FiredAlert, type Labels, renderedAlerts, type Series, START, valuesOf } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { OPERATOR, type RuleCase, series } from "../rule-case.ts";
import { alertsIn, cases, type Scenario, seriesOf, withLabels } from "../scenarios.ts";

const MINUTES = 90;

/** With a break, the controller works, the target answers, or the finding is a new one. So only an alert that fires outlasts it. */
const RESTARTED_BY_BREAKS = new Set([
  "StalewatchControllerStopped",
  "StalewatchWorkerHung",
  "StalewatchControllerGone",
  "StalewatchTargetDown",
  "StalewatchDown",
]);

function subjectOf({ labels, wasInterrupted }: Pick<FiredAlert, "labels" | "wasInterrupted">): string {
  const { alertname, namespace = "", program = "" } = labels;
  return `${alertname} ${namespace}/${program}${wasInterrupted ? " with an interruption" : ""}`;
}

function healthy(all: readonly Series[]): Series[] {
  return all.map((one) => ({ ...one, value: one.healthy, valueAt: undefined }));
}

function scrapedTwice(all: readonly Series[]): Series[] {
  return ["a", "b"].flatMap((replica) => withLabels(all, { prometheus_replica: replica }));
}

function everyOtherMinute(one: Series): Series {
  const values = valuesOf(one, MINUTES).replaceAll("_", "stale").split(" ");
  return { ...one, samples: values.map((value, minute) => (minute % 2 === 0 ? value : "_")).join(" ") };
}

/** Gives a process a name, which it exports while it is up. */
function named(all: readonly Series[], program: string): Series[] {
  const up = all.find(({ metric }) => metric === "up");
  const info = series("stalewatch_program_info", { ...OPERATOR, program }, up && up.value !== 1 ? undefined : 1, 1);
  return withLabels([...all, { ...up, ...info }], { instance: program });
}

function stacksOf(ruleCase: RuleCase): Scenario[] {
  const { alert, labels, minutes } = ruleCase;
  const all = seriesOf(ruleCase);
  const scenario = (name: string, scraped: readonly Series[], subjects: readonly Labels[] = [{}]): Scenario => ({
    name: `${alert} with ${name}`,
    series: scraped,
    expected: subjects
      .map((own) => subjectOf({ labels: { alertname: alert, ...labels, ...own }, wasInterrupted: false }))
      .toSorted(),
    describe: subjectOf,
  });
  const firstBreak = RESTARTED_BY_BREAKS.has(alert) ? minutes[0] + 1 : START + 6;
  const isBreak = (minute: number): boolean => minute >= firstBreak && (minute - firstBreak) % 7 === 0;
  const common = [
    scenario("two scrapes", scrapedTwice(all)),
    scenario("a scrape every 120 s", all.map(everyOtherMinute)),
    scenario(
      "short breaks",
      all.map((one) => ({ ...one, isBreak })),
    ),
  ];
  if (labels["job"] === undefined) {
    const neighbor = named([series("up", OPERATOR, 1, 1)], labels["program"] ?? labels["target"] ?? "operator");
    const twins = ["ops", "staging"].flatMap((namespace) => withLabels(neighbor, { namespace, job: "stalewatch" }));
    return [...common, scenario("healthy programs of two namespaces in the sidecar's scrape job", [...all, ...twins])];
  }
  const own = all.filter((one) => one.labels["job"] === labels["job"]);
  const rest = all.filter((one) => !own.includes(one));
  const staging = { namespace: "staging" };
  const orders = [...rest, ...named(own, "orders")];
  const later = own.map((one) => ({ ...one, from: (one.from ?? START) + 3, until: (one.until ?? MINUTES) + 3 }));
  const relabeled = named(own, "orders").map((one) => {
    return { ...one, labels: { ...one.labels, exported_program: one.labels["program"] ?? "", program: "of-target" } };
  });
  return [
    ...common,
    scenario("a healthy twin in another namespace", [...all, ...withLabels(healthy(own), staging)]),
    scenario("a twin that breaks later", [...all, ...withLabels(later, staging)], [{}, staging]),
    scenario(
      "a healthy program in its scrape job",
      [...orders, ...named(healthy(own), "billing")],
      [{ program: "orders" }],
    ),
    scenario(
      "a program in its scrape job that breaks later",
      [...orders, ...named(later, "billing")],
      [{ program: "orders" }, { program: "billing" }],
    ),
    scenario("a target label program", [...rest, ...relabeled], [{ program: "orders" }]),
  ];
}

describe.skipIf(promtoolMissing)("in an ordinary stack", () => {
  const scenarios = cases.flatMap(stacksOf);
  let fired: string[][];

  beforeAll(() => {
    fired = alertsIn(scenarios, ruleFile(), MINUTES);
  }, 900_000);

  it.each(scenarios.map(({ name, expected }, index) => [name, expected, index] as const))(
    "%s",
    (_, expected, index) => {
      expect(fired[index]).toEqual(expected);
    },
  );

  it("two scrapes double no number in a text", { timeout: 120_000 }, () => {
    const all = cases.flatMap((one) => withLabels(scrapedTwice(seriesOf(one)), { cluster: one.alert }));
    const minutes = Object.fromEntries(cases.map(({ alert, minutes: [fires] }) => [alert, fires]));
    const texts = renderedAlerts(ruleFile(), all, minutes).map(({ alertname, description }) => [
      alertname,
      description,
    ]);
    expect(Object.fromEntries(texts)).toEqual(Object.fromEntries(cases.map((one) => [one.alert, one.description])));
  });
});
