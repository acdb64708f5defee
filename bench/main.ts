// Runs the benchmarks and prints a table: npm run bench [-- --only NAME] [-- --json FILE].
// The file has an array of `Comparison`. A missed goal is not an error, because other work on the machine changes the figures.
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { renderTable } from "../src/cli/output.ts";
import { apiBytes } from "./api-bytes.ts";
import { apiRequests } from "./api-requests.ts";
import type { Benchmark, Comparison } from "./benchmark.ts";
import { clusterLimits } from "./cluster-limits.ts";
import { controllerLogs } from "./controller-logs.ts";
import { dump } from "./dump.ts";
import { exposition } from "./exposition.ts";
import { informer } from "./informer.ts";
import { informerReal } from "./informer-real.ts";
import { profiles } from "./profiles.ts";
import { reconcileTelemetry } from "./reconcile-telemetry.ts";
import { sidecarLoad, sidecarLoadFifth } from "./sidecar-load.ts";
import { smallCluster } from "./small-cluster.ts";
import { start } from "./start.ts";
import { targets } from "./targets.ts";
import { types } from "./types.ts";

const benchmarks: readonly Benchmark[] = [
  reconcileTelemetry,
  exposition,
  informer,
  informerReal,
  targets,
  apiRequests,
  sidecarLoad,
  sidecarLoadFifth,
  apiBytes,
  profiles,
  types,
  controllerLogs,
  clusterLimits,
  dump,
  start,
  smallCluster,
];

const { values } = parseArgs({ options: { only: { type: "string" }, json: { type: "string" } } });
const chosen = benchmarks.filter((benchmark) => values.only === undefined || benchmark.name === values.only);
if (chosen.length === 0) {
  console.error(`unknown benchmark ${values.only}: use one of ${benchmarks.map(({ name }) => name).join(", ")}`);
  process.exit(2);
}

const figures: Comparison[] = [];
for (const benchmark of chosen) {
  const missing = benchmark.missing?.();
  if (missing !== undefined) console.error(`skipped ${benchmark.name}: ${missing}`);
  else figures.push(...(await benchmark.run()));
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
