// Scores the Job alerts of a simulated month: npm run bench:month [-- FILE] [--days N] [--seed N] [--only NAMESPACE_PATTERN].
// scenario.ts describes the format of FILE, which defaults to ordinary-month.ts. The sidecar's own code decides the alerts, and its pod is
// replaced every week. The rules' waits, Alertmanager and the peer, kubernetes-mixin's KubeJobFailed, are modeled. Exits with 1 if an incident notifies late or not at all.
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { renderTable } from "../../src/cli/output.ts";
import { type Condition, type Firing, firingsOf, type Notification, notify } from "./notifications.ts";
import ordinaryMonth from "./ordinary-month.ts";
import { play } from "./play.ts";
import { type Incident, MINUTE, type Run, type Scenario } from "./scenario.ts";

/** The `for` of KubeJobFailed. */
const MIXIN_WAIT_MINUTES = 15;

interface Outcome {
  readonly firings: readonly Firing[];
  readonly sent: readonly Notification[];
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    days: { type: "string", default: "30" },
    seed: { type: "string", default: "1000" },
    only: { type: "string", default: "" },
  },
});
const [file] = positionals;
const scenario = file === undefined ? ordinaryMonth : await load(file);
const month = await play(scenario, {
  days: Number(values.days),
  seed: Number(values.seed),
  only: new RegExp(values.only),
});
const failed = month.runs.filter(({ ok }) => ok === false);
const ours = outcomeOf(month.conditions);
const mixin = outcomeOf(failed.map(kubeJobFailed));

const namespaces = [...new Set(month.runs.map(({ namespace }) => namespace))].toSorted();
const headings = [
  "NAMESPACE",
  "JOBS",
  "FAILED",
  "NOTIFICATIONS",
  "ALERT-HOURS",
  "MIXIN NOTIFICATIONS",
  "MIXIN ALERT-HOURS",
];
console.log(renderTable(headings, [...namespaces.map(countRow), countRow(undefined)]));

const incidents = month.incidents.filter(({ from }) => from < month.end * MINUTE);
const incidentRows = incidents.map((incident) => [
  [incident.namespace, incident.work].filter(Boolean).join("/"),
  String(incident.limitMs / MINUTE),
  ...[ours, mixin].map((outcome) => String(minutesToNotify(incident, outcome) ?? "never")),
]);
console.log(`\n${renderTable(["INCIDENT", "LIMIT", "NOTIFIED AFTER MINUTES", "MIXIN"], incidentRows)}`);
const inTime = incidents.filter(
  (incident) => (minutesToNotify(incident, ours) ?? Infinity) <= incident.limitMs / MINUTE,
);
console.log(`\n${inTime.length} of ${incidents.length} incidents notified in time.`);
process.exitCode = inTime.length === incidents.length ? 0 : 1;

async function load(path: string): Promise<Scenario> {
  const loaded = (await import(pathToFileURL(resolve(path)).href)) as { default?: Scenario };
  if (!loaded.default) throw new Error(`${path} has no default export: see bench/month/scenario.ts`);
  return loaded.default;
}

/** It fires for each failed Job for as long as that exists, and is grouped by namespace. */
function kubeJobFailed({ namespace, work, ended = 0, deleted }: Run): Condition {
  const span = {
    from: Math.ceil(ended / MINUTE),
    until: deleted === undefined ? month.end : Math.ceil(deleted / MINUTE),
  };
  return { namespace, group: namespace, works: new Set([work]), spans: [span], wait: MIXIN_WAIT_MINUTES, keep: 0 };
}

function outcomeOf(conditions: readonly Condition[]): Outcome {
  const firings = conditions.flatMap((condition) => firingsOf(condition, month.end));
  return { firings, sent: notify(firings, month.end) };
}

/** Counts new and repeated notifications, but not resolved ones. Without a namespace, counts all. */
function countRow(name: string | undefined): string[] {
  const isIn = ({ namespace }: { readonly namespace: string }): boolean => name === undefined || namespace === name;
  const figures = [ours, mixin].flatMap(({ firings, sent }) => {
    const minutes = firings.reduce((sum, { condition, from, until }) => sum + (isIn(condition) ? until - from : 0), 0);
    return [sent.filter((one) => isIn(one) && one.kind !== "resolved").length, Math.round(minutes / 60)];
  });
  return [name ?? "total", ...[month.runs.filter(isIn).length, failed.filter(isIn).length, ...figures].map(String)];
}

/** Only a notification that brings a new alert about the incident's work counts, because nobody rereads one that was firing already. */
function minutesToNotify(
  { namespace, work, from, until, limitMs }: Incident,
  { firings, sent }: Outcome,
): number | undefined {
  const own = failed.filter((run) => run.namespace === namespace && run.work === work && run.created >= from);
  const firstMinute = Math.min(...own.map(({ ended = 0 }) => ended)) / MINUTE;
  const lastMinute = (until + limitMs) / MINUTE;
  const minutes = firings.flatMap(({ condition, from: startMinute }) => {
    const isAboutIt = condition.namespace === namespace && condition.works.has(work);
    if (!isAboutIt || startMinute < from / MINUTE || startMinute > lastMinute) return [];
    return sent.find(({ minute, firing }) => minute >= startMinute && firing.has(condition))?.minute ?? [];
  });
  return minutes.length > 0 ? Math.max(0, Math.round(Math.min(...minutes) - firstMinute)) : undefined;
}
