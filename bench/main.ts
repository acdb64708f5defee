// Runs the benchmarks and prints a table: npm run bench [-- --only NAME] [-- --json FILE] [-- --beside REVISION].
// Each --beside adds a commit or a tag, or "release" for the last release, to the peers of `small-cluster`, `sidecar-load` and `prometheus-cost`.
// The file has an array of `Comparison`. A missed goal is not an error, because other work on the machine changes the figures.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { renderTable } from "../src/cli/output.ts";
import { LAST_RELEASE } from "../test/side-by-side/corrected-results.ts";
import { buildRelease } from "../test/side-by-side/history.ts";
import { type Benchmark, type Comparison, type OtherVersion, RELEASE } from "./benchmark.ts";
import { clusterLimits } from "./cluster-limits.ts";
import { commands } from "./commands.ts";
import { goInformer } from "./go-informer.ts";
import { folderUntilExit } from "./load/built-sidecar.ts";
import { nodeInformer } from "./node-informer.ts";
import { ownWrites } from "./own-writes.ts";
import { prometheusCost } from "./prometheus-cost.ts";
import { reconcileTelemetry } from "./reconcile-telemetry.ts";
import { sidecarLoad, sidecarLoadFifth } from "./sidecar-load.ts";
import { smallCluster } from "./small-cluster.ts";

const benchmarks: readonly Benchmark[] = [
  commands,
  reconcileTelemetry,
  ownWrites,
  goInformer,
  nodeInformer,
  sidecarLoad,
  sidecarLoadFifth,
  clusterLimits,
  smallCluster,
  prometheusCost,
];

const { values } = parseArgs({
  options: {
    only: { type: "string" },
    json: { type: "string" },
    beside: { type: "string", multiple: true, default: [] },
  },
});
const chosen = benchmarks.filter((benchmark) => values.only === undefined || benchmark.name === values.only);
if (chosen.length === 0) {
  console.error(`unknown benchmark ${values.only}: use one of ${benchmarks.map(({ name }) => name).join(", ")}`);
  process.exit(2);
}

const versions: OtherVersion[] = [];
for (const name of values.beside) {
  const checkout = join(folderUntilExit(), "checkout");
  await buildRelease(name === RELEASE ? LAST_RELEASE : name, checkout);
  versions.push({ name, checkout });
}

const figures: Comparison[] = [];
for (const benchmark of chosen) {
  const missing = benchmark.missing?.();
  if (missing !== undefined) console.error(`skipped ${benchmark.name}: ${missing}`);
  else figures.push(...(await benchmark.run(versions)));
}

const rows = figures.map(({ name, unit, ours, peer, peerValue, ratio, goal, met }) => {
  const most = Number.isNaN(goal) ? "-" : `<= ${round(goal)}`;
  const isMet = Number.isNaN(ratio) || Number.isNaN(goal) ? "-" : met ? "yes" : "NO";
  return [name, unit, round(ours), peer, round(peerValue), round(ratio), most, isMet];
});
console.log(renderTable(["BENCHMARK", "UNIT", "STALEWATCH", "PEER", "VALUE", "RATIO", "GOAL", "MET"], rows));
if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(figures, null, 2)}\n`);

function round(value: number): string {
  return Number.isNaN(value) ? "-" : Number(value.toPrecision(3)).toString();
}
