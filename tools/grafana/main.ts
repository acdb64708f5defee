// Usage: node tools/grafana/main.ts PROMETHEUS_URL DASHBOARD.json PICTURE.png [--all] [--minutes 15] [--to UNIX_SECONDS] [--var NAME=VALUE]...
// Draws the first screen, or with --all the whole dashboard. Prints what a reader cannot see, and exits with 1 if there is a flaw.
import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { requireTool } from "../../test/real/harness/suites.ts";
import type { Dashboard } from "./dashboard.ts";
import { Easel } from "./draw.ts";
import { flawsOf, reportOf } from "./flaws.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    all: { type: "boolean", default: false },
    minutes: { type: "string", default: "15" },
    to: { type: "string" },
    var: { type: "string", multiple: true, default: [] },
  },
});
const [prometheus, file, picture] = positionals;
if (!prometheus || !file || !picture) throw new Error("name the URL of Prometheus, a dashboard's file, and a picture");

const choices: Record<string, string[]> = {};
for (const setting of values.var) {
  const [name = "", ...value] = setting.split("=");
  (choices[name] ??= []).push(value.join("="));
}
const dashboard = JSON.parse(readFileSync(file, "utf8")) as Dashboard;
await using easel = await Easel.open({ chromium: requireTool("chromium"), libraries: requireTool("grafana-data") });
const end = values.to === undefined ? {} : { to: Number(values.to) };
const options = { ...end, prometheus, choices, minutes: Number(values.minutes), isUnfolded: values.all };
const { png, readings } = await easel.draw(dashboard, options);
writeFileSync(picture, png);
console.log(reportOf(readings));
process.exitCode = flawsOf(readings).length > 0 ? 1 : 0;
