// Prints the sync-period model next to a simulation of the real queue: npm run tune:check [-- COUNT SEED].
import { renderTable } from "../src/cli/output.ts";
import type { Behavior } from "../src/library/tuning/index.ts";
import { compare, errorOf, summaryOf } from "../test/library/tuning/comparison.ts";

const [count = 200, seed = 1] = process.argv.slice(2).map(Number);
const comparisons = compare(count, seed);
const round = (value = Number.NaN): string => (Number.isFinite(value) ? `${Number(value.toPrecision(3))}` : "-");
const describe = ({ drains, utilization, drainSeconds }: Behavior): string =>
  `${drains ? "drains" : "overloaded"} ${round(utilization * 100)}% ${round(drainSeconds)}`;

const header = [
  "QUEUE",
  "OBJECTS",
  "WORKERS",
  "RECONCILE",
  "CHANGES/S",
  "ERRORS",
  "REQUEUE",
  "QPS",
  "PERIOD",
  "MODEL",
  "SIMULATION",
  "ERROR",
];
const rows = comparisons.map((one) => {
  const { objects, workers, reconcileSeconds, changesPerSecond, errorShare, requeueAfterSeconds, kubeApiQps } =
    one.workload;
  return [
    `${one.workload.resync},${one.workload.priorityQueue ? "priority" : "fifo"}`,
    ...[
      objects,
      workers,
      reconcileSeconds,
      changesPerSecond,
      errorShare,
      requeueAfterSeconds,
      kubeApiQps,
      one.periodSeconds,
    ].map((value) => round(value)),
    describe(one.model),
    describe(one.simulated),
    one.simulated.drains ? `${Math.round(errorOf(one) * 100)}%` : "-",
  ];
});
const { draining, accurate, cautious, overloaded, recognized } = summaryOf(comparisons);
console.log(`${renderTable(header, rows)}
Times are seconds. Model and simulation show utilization and drain time.
${draining} drain. The model is within 10% for ${accurate} of them, and warns of ${cautious} because they have no margin.
${overloaded} do not drain. The model recognizes ${recognized} of them.`);
