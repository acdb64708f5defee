import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import { staleCache } from "../cases/own-caches.ts";
import { renderedAlerts, type Series } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { OPERATOR, series, sidecar } from "../rule-case.ts";
import { alertsIn, type Scenario, withLabels } from "../scenarios.ts";

const MINUTES = 100;
const STAGING = { namespace: "staging" };

type When = (minute: number) => boolean;
const always: When = () => true;
const never: When = () => false;
const before =
  (end: number): When =>
  (minute) =>
    minute < end;
const since =
  (start: number): When =>
  (minute) =>
    minute >= start;
const inCrashLoop: When = (minute) => minute < 5 || minute % 7 < 2;

/** All pods belong to the workload "orders", except that of "billing". */
function podOf(instance: string): string {
  return `${instance === "billing" ? instance : "orders"}-${instance.length}`;
}

function sampled(metric: string, instance: string, valueAt: (minute: number) => number | "stale"): Series {
  const samples = Array.from({ length: MINUTES + 1 }, (_, minute) => valueAt(minute)).join(" ");
  return { metric, labels: { ...OPERATOR, instance, pod: podOf(instance) }, value: undefined, samples };
}

function pushed(program: string, isScraped: When): Series[] {
  const all = [
    series("controller_runtime_max_concurrent_reconciles", { controller: "runner" }, 1, 1),
    series("leader_election_master_status", { name: "lock" }, 1, 1),
    ...(program ? [series("stalewatch_program_info", { program }, 1, 1)] : []),
  ];
  return withLabels(all, { ...OPERATOR, instance: program, pod: podOf(program) }).map((one) => ({ ...one, isScraped }));
}

function pod(program: string, isUp: When, exists: When = always): Series[] {
  const up = sampled("up", program, (minute) => (exists(minute) ? Number(isUp(minute)) : "stale"));
  return [up, ...pushed(program, (minute) => exists(minute) && isUp(minute))];
}

function standbyFor(name: string): Series[] {
  const status = series(
    "leader_election_master_status",
    { ...OPERATOR, instance: "orders", pod: podOf("orders"), name },
    0,
    0,
  );
  return [status, ...pod("orders", always).filter(({ metric }) => metric !== status.metric)];
}

function started(minuteAt: (minute: number) => number): Series {
  return sampled("process_start_time_seconds", "orders", (minute) => minuteAt(minute) * 60);
}

const orders = pod("orders", always);
const dead = pod("orders", before(5));
const removed = [...pod("orders", always, before(70)), ...pod("billing", always)];
const stalled = withLabels(Object.values(staleCache("forbidden")), { instance: "orders", pod: podOf("orders") });
const DOWN = "ControllerDown ops/orders from 17";

const CASES: Readonly<Record<string, readonly [series: readonly Series[], ...alerts: string[]]>> = {
  "a crash loop": [pod("orders", inCrashLoop), "ControllerDown ops/orders from 19"],
  "two restarts": [pod("orders", (minute) => minute !== 5 && minute !== 9)],
  "crashes between the scrapes": [
    [...orders, started((minute) => minute - (minute % 3))],
    "ControllerDown ops/orders from 16",
  ],
  "crashes after 4 minutes, with 7 minutes until it responds again": [
    [
      ...pod("orders", (minute) => minute % 11 < 4),
      { ...started((minute) => minute - (minute % 11)), isLost: (minute) => minute % 11 >= 4 },
    ],
    "ControllerDown ops/orders from 27",
  ],
  "crashes after which objects wait": [
    [
      ...orders,
      started((minute) => minute - (minute % 3)),
      ...withLabels(
        [
          sampled("workqueue_depth", "orders", (minute) => Number(minute > 10)),
          sampled("controller_runtime_reconcile_total", "orders", () => 0),
        ],
        { name: "runner", controller: "runner" },
      ),
    ],
    "ControllerDown ops/orders from 16",
    "ControllerStopped ops/orders from 21",
  ],
  "crashes because lists fail": [
    [
      ...orders,
      started((minute) => minute - (minute % 3)),
      ...withLabels([sampled("stalewatch_list_failures_total", "orders", (minute) => 9 * minute)], {
        purpose: "cache",
      }),
    ],
    "ControllerDown ops/orders from 16",
  ],
  "failed scrapes of a process that keeps running": [[...pod("orders", inCrashLoop), started(() => 0)]],
  "a crash loop of one of two replicas": [[...pod("orders", inCrashLoop), ...withLabels(orders, { instance: "b" })]],
  "pushed metrics that end": [pushed("orders", before(5)), "ControllerGone ops/orders from 15 until 71"],
  "pushed metrics of a new pod": [
    [...pushed("orders", before(5)), ...withLabels(pushed("orders", since(7)), { instance: "b" })],
  ],
  "pushed metrics that gain a name": [[...pushed("", before(5)), ...pushed("orders", since(5))]],
  "scraped metrics that gain a name": [[...pod("", always, before(5)), ...pod("orders", always, since(5))]],
  "a name gained in a pod with a second port that never answers": [
    [...pod("", always, before(5)), ...pod("orders", always, since(5)), ...pod("port", never, since(5))],
  ],
  "a standby that gains a name before its leader": [[...pod("", always), ...standbyFor("lock")]],
  "a standby beside the leader of another lease": [
    [...pod("billing", always), ...standbyFor("other")],
    "ControllerDown ops/orders from 10",
  ],
  "a rollout in a shared job to a pod that never answers": [
    [...removed, ...pod("new", never, since(70))],
    "ControllerDown ops/orders from 82",
  ],
  "a removal from a shared job": [removed, "ControllerGone ops/orders from 80"],
  "a death while staging is stalled": [
    [...dead, ...withLabels([...orders, ...stalled], STAGING)],
    DOWN,
    "WatchStalled staging/orders from 6",
  ],
  "a crash loop in which the pod exports only its start time": [
    [...pushed("orders", before(5)), sampled("up", "orders", () => 1), started((minute) => minute - (minute % 3))],
    "ControllerDown ops/orders from 17",
  ],
  "a stall in one scrape of 120 s": [
    [...orders, ...stalled.map((one) => ({ ...one, samples: `_x6 ${one.value} _ stale` }))],
    "WatchStalled ops/orders from 7 until 15",
  ],
};

describe.skipIf(promtoolMissing)("the alerts about a program", () => {
  const scenarios = Object.entries(CASES).map(([name, [own, ...expected]]): Scenario => ({
    name,
    series: [sidecar, ...own],
    expected,
    describe({ labels: { alertname = "", namespace = "", program = "" }, from, until, wasInterrupted }) {
      const end = (until <= MINUTES ? ` until ${until}` : "") + (wasInterrupted ? " with an interruption" : "");
      return `${alertname.replace("Stalewatch", "")} ${namespace}/${program} from ${from}${end}`;
    },
  }));
  let fired: string[][];

  beforeAll(() => {
    fired = alertsIn(scenarios, ruleFile(), MINUTES);
  }, 120_000);

  it.each(scenarios.map(({ name, expected }, index) => [name, expected, index] as const))(
    "for %s",
    (_, expected, index) => {
      expect(fired[index]).toEqual(expected);
    },
  );

  it("say that it keeps crashing, also between two crashes", () => {
    const rendered = renderedAlerts(ruleFile(), pod("orders", inCrashLoop), { StalewatchControllerDown: 22 });
    expect(rendered).toMatchObject([{ summary: "orders in ops keeps crashing" }]);
  });
});
