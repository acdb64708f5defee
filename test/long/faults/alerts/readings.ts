// What a person must read on the dashboards, when all is well and during each fault.
import { panelsOf } from "../../../dashboards/dashboard-panels.ts";
import { type Ask, type Cell, computePanel } from "./grafana.ts";
import { type Dashboard, dashboards, lineOf, STATUS_URL } from "./panels.ts";

/** Patterns by the title of a panel. They may use the names in PARTS, and `|` between spaces separates cells. */
type Patterns = Readonly<Record<string, string>>;

const NUMBER = String.raw`-?[\d.]+(?:e-\d+)?`;
const PARTS: Patterns = {
  TIME: `${NUMBER} (?:ns|µs|ms|s|(?:milli)?seconds?|minutes?|mins?|hours?|days?)`,
  COUNT: `${NUMBER}(?: K)?`,
  SHARE: `${NUMBER}%`,
  RATE: `${NUMBER} /min`,
  WORD: String.raw`[\w./*-]+`,
  LEGEND: String.raw`[\w./<>(),: -]+`,
  TEXT: "[^|\\n]+",
  ROWS: String.raw`(?:.*\n)*`,
};

function each(pattern: string, titles: readonly string[]): Patterns {
  return Object.fromEntries(titles.map((title) => [title, pattern]));
}

const OF_JOBS = ["Stuck", "Failed", "Late CronJobs"];
const COUNTS = [...OF_JOBS, "Silent clusters"];

const PROBLEMS = "Problems, worst first";
const OF_PROGRAMS = ["Programs with a problem", "Critical", "Programs seen"];
const OF_LIBRARY = ["stale_sync_skips_total", "Corrected reads", "store_resource_version", "requeues_total"];

const WORST = "Stuck or failed";
const FINDINGS = "Everything that is stuck or failed";
const FINDING = String.raw`(?:Warning|Critical) | (?:Stuck|Failed) | (WORD) | (WORD) | (WORD) <${STATUS_URL}/\?finding=\1/\2/\3/(WORD)> | For: TIME( | TEXT)?`;

/** The cells of a table that may each be empty. */
function optional(cells: Patterns): string {
  return Object.entries(cells)
    .map(([heading, pattern]) => `( | ${heading}: ${pattern})?`)
    .join("");
}

/** The columns, units and links of each row, whatever the state of the cluster. */
const ROWS: Patterns = {
  ...each("(COUNT|no sidecar)( in red)?", COUNTS),
  ...each("COUNT( /hour)?|none seen", ["Unfinished", "Succeeded"]),
  [WORST]: `${FINDING}${optional({ "Same reason": "TEXT" })}|(Healthy|Not known|Warning)( | For: –)? | TEXT`,
  [FINDINGS]: String.raw`${FINDING} | \4`,
  "Failed runs of frequent work": "WORD | WORD | TEXT | Share: SHARE | Failed: COUNT | Runs: COUNT",
  CronJobs: `WORD | WORD( | [A-Z][a-z ]+)?${optional({ "Last result": "TEXT", Missed: "COUNT", "Succeeded ago": "TIME", "Next run in": "(TIME|due now)" })}`,
  ...each("(COUNT|no sidecar)( in red)?", [...OF_PROGRAMS, "Objects failing"]),
  ...each("RATE|needs a library", OF_LIBRARY),
  "Cache lag": "TIME( in red)?",
  [PROBLEMS]: "TEXT( | TEXT){1,3}",
  Programs: `TEXT( | TEXT)?${optional({ Queued: "COUNT", Wait: "TIME", Errors: "SHARE", Restarts: "COUNT", Lag: "TIME", Skips: "RATE" })}`,
  "Failing objects": "(critical|warning|pending|info)( | WORD){2,4} | For: TIME( | WORD)?",
  "All stale caches": "TEXT( | WORD){2,3} | Lag: (TIME|–)",
  "Are the controllers responding?": `WORD( | WORD | Waiting objects: COUNT | Longest wait: TIME)?${optional({ "Response time": "(TIME|none)" })}`,
  Intervals: `(WORD | )?WORD | WORD${optional({ Configured: "TIME", "Mean requested": "TIME", Fired: "RATE", Superseded: "RATE", "Runs are late by": "(TIME|none)" })}`,
  "Queues (sidecar)": `WORD${optional({ Queued: "COUNT", "Mean wait": "TIME", "Mean duration": "TIME", "Longest in progress": "TIME", Reconciles: "RATE", Errors: "RATE" })}`,
  Controllers: `WORD | WORD${optional({ Busy: "SHARE", Wait: "TIME", Reconciles: "RATE", "API calls": "RATE", Period: "(TIME|off)", Recommended: "TIME" })}`,
  Resyncs: `WORD | WORD${optional({ Objects: "COUNT", "Work per resync": "TIME", Period: "(TIME|off)" })}`,
  "Work by cause": `WORD | WORD | TEXT${optional({ Busy: "SHARE", Reconciles: "RATE", Wait: "TIME" })}`,
  ...each("(LEGEND )?p(99|50): TIME", ["Delay of scheduled runs", "Delay of the Job controller", "Requeue lateness"]),
  ...each("LEGEND: TIME", [
    "Duration of successful runs",
    "Lag, at least",
    "Wait for a stale cache",
    "Queue wait",
    "Time until Ready",
    "Time in the queue",
    "Wait for a worker",
    "Reconcile duration",
    "Request and event loop latency",
  ]),
  "Progress of cache versions": "LEGEND: RATE",
  "Versions behind the head": "LEGEND: COUNT",
  ...each("LEGEND: SHARE", ["Share of the sync period", "Worker time", "Busy workers", "CPU"]),
  ...each("LEGEND: COUNT", ["Running and finished Jobs", "Stuck objects", "Queued objects", "Restarts"]),
  Memory: String.raw`LEGEND: [\d.]+ [MG]iB`,
  ...each("LEGEND: RATE", [
    "Skipped reconciles",
    "Failed watches and requests",
    "Requeues by interval",
    "Results by controller",
    "Reconcile triggers",
    "Errors and retries",
  ]),
  "Failed requests": "LEGEND: RATE",
};

/** One of the rows. */
function among(row: string): string {
  return `ROWS${row}\nROWS`;
}

/** Rows about Jobs or CronJobs with the same finding. */
function findings(count: number, verdict: string, owner: string, finding: string): Patterns {
  return {
    [WORST]: `(${verdict} | .*\n)+`,
    [FINDINGS]: `(${verdict} | ${owner} <TEXT> | For: TIME | ${finding}\n){${count}}`,
  };
}

/** `busy` is a percentage. */
function orders(busy: string, period: string): string {
  return `shop-operator | orders | Busy: ${busy}% | Wait: TIME | Reconciles: RATE | API calls: RATE | Period: ${period} | Recommended: TIME`;
}

/** The whole text of each table and stat, and of some graphs. */
const HEALTHY: Patterns = {
  ...each("0\n", COUNTS),
  ...each("COUNT( /hour)?\n", ["Unfinished", "Succeeded"]),
  [WORST]: "Healthy | .*\n",
  [FINDINGS]: "",
  "Failed runs of frequent work": "ROWS",
  ...each("", ["All stale caches", "Failing objects"]),
  [PROBLEMS]: "No problems | .*\n",
  Programs: among("shop-operator.*"),
  ...each("COUNT( in red)?\n", OF_PROGRAMS),
  "Objects failing": "0\n",
  "Cache lag": "TIME( in red)?\n",
  Resyncs: among("shop-operator | orders | Objects: 100 | Work per resync: TIME | Period: 20 s"),
  ...each("RATE\n", OF_LIBRARY),
  CronJobs: among(
    "steady | heartbeat | WORD | Last result: Succeeded | Missed: 0 | Succeeded ago: TIME | Next run in: TEXT",
  ),
  "Skipped reconciles": among("shop-operator: configmaps cache: RATE"),
  "Versions behind the head": among(String.raw`kube-controller-manager: pods cache: [12]?\d`),
  "Requeues by interval": among("shop-operator: Tick interval, orders: RATE"),
  "Requeue lateness": among("shop-operator: orders, Tick, p99: TIME"),
  "Are the controllers responding?": "(WORD | (ok|idle|pending|unknown) | Waiting objects: .*\n){7,8}",
  Intervals: among("cronjob | schedule | .*"),
  "Queues (sidecar)": "ROWS",
  "Work by cause": "ROWS",
  Controllers: among(orders(String.raw`[1-7]\d`, "20 s")),
};

const IMAGE = "TEXTexample.test/mainTEXT | image-pull";
const PODS_BEHIND = among(String.raw`kube-controller-manager: pods cache: ([3-9]\d|\d{3}|[\d.]+ K)`);

/** The one stale cache, and what may follow from it. */
function staleCache(state: string, lag: string): Patterns {
  const capitalized = state.replaceAll(/\b[a-z]/g, (letter) => letter.toUpperCase());
  return {
    [PROBLEMS]: `Cache ${state} | kube-controller-manager( | WORD)? | pods cache: .*\n((?!.*Cache (lagging|stalled)).*\n)*`,
    "All stale caches": `${capitalized} | kube-controller-manager | pods | Lag: ${lag}\n`,
    "Versions behind the head": PODS_BEHIND,
  };
}

/** While the Job controller is late, it depends on the moment which healthy Jobs and CronJobs wait for it. */
const LATE_JOBS: Patterns = {
  ...each("COUNT( in red)?\n", ["Stuck", "Late CronJobs"]),
  [WORST]: "ROWS",
  [FINDINGS]: "(WORD | Stuck | (steady|data) | .*\n)*",
  CronJobs: among("steady | heartbeat | .*Missed: .*"),
  "Are the controllers responding?": among("job | WORD | Waiting objects: .*"),
  Intervals: "ROWS",
};

/** How the dashboards differ from HEALTHY, by the name of the fault. */
const FAULTS: Readonly<Record<string, Patterns>> = {
  "200 old stuck Jobs": {
    Stuck: "200 in red\n",
    ...findings(200, "Warning | Stuck", "WORD | Job | export-WORD", IMAGE),
    // Prometheus may not have seen a run yet.
    Intervals: "ROWS",
  },
  "full quota": {
    // Each CronJob counts once, together with its stuck run.
    Stuck: "8 in red\n",
    "Late CronJobs": "2 in red\n",
    ...findings(
      8,
      "Warning | Stuck",
      String.raw`data | (CronJob | (backup|report)|Job | load-\d)`,
      "ResourceQuota computeTEXT | quota-exceeded",
    ),
    CronJobs: "(data | (backup|report) | TEXT | Missed: [1-9]( | Next run in: TEXT)?\n){2}ROWS",
  },
  "missing image": { Stuck: "1 in red\n" },
  "webhook down": {
    Stuck: "5 in red\n",
    ...findings(5, "Critical | Stuck", String.raw`shop(-eu)? | Job | mail-\d`, "TEXTpolicy.example.comTEXT | WORD"),
  },
  "stale cache": { ...LATE_JOBS, ...staleCache("lagging", String.raw`[1-9] seconds?`) },
  "dead watch": { ...LATE_JOBS, ...staleCache("stalled", "TIME") },
  "lost leader": {
    ...LATE_JOBS,
    Stuck: "COUNT in red\n",
    [FINDINGS]: among("Critical | Stuck | kube-system | Lease | kube-controller-manager <TEXT> | .* | stale-lock"),
    [PROBLEMS]: "Not working | kube-controller-manager( | WORD)? | Lease TEXT has no leader.*\nROWS",
    "Versions behind the head": "(?!ROWSkube-controller-manager: )ROWS",
  },
  "short sync period": {
    // Resyncs supersede the requeues.
    "Requeue lateness": "ROWS",
    Resyncs: among("shop-operator | orders | Objects: 100 | Work per resync: TIME | Period: 1 s"),
    [PROBLEMS]: "Queue backlog | shop-operator | Controller orders .*\nROWS",
    Controllers: `${orders(String.raw`([89]|10)\d`, "1 s")}\nROWS`,
  },
  "failed nightly run": {
    Failed: "1 in red\n",
    // The round also has the missing image.
    [WORST]: "Warning | Stuck | .*\nWarning | Failed | .*\n",
    [FINDINGS]: [
      `Warning | Stuck | shop | Job | export <TEXT> | For: TIME | ${IMAGE}\n`,
      "Warning | Failed | shop | CronJob | nightly <TEXT> | For: TIME | TEXTcode 1 | job-failed\n",
    ].join(""),
    CronJobs: among("shop | nightly | .*Missed: 0( | Next run in: TEXT)?"),
  },
  "stopped sidecar": {
    ...each("no sidecar\n", OF_JOBS),
    ...each("(COUNT( /hour)?|none seen)\n", ["Unfinished", "Succeeded"]),
    ...each("", [WORST, "CronJobs"]),
    "Silent clusters": "1 in red\n",
    [PROBLEMS]: among("Sidecar down | Stalewatch | .*"),
    "Objects failing": "no sidecar\n",
    "Versions behind the head": "",
    // Only what covers the time range remains.
    "Are the controllers responding?": "(WORD | Response time: TEXT\n)*",
    Intervals: "ROWS",
  },
};

function matches(text: string, pattern: string): boolean {
  const source = pattern
    .replaceAll(" | ", String.raw` \| `)
    .replaceAll(new RegExp(Object.keys(PARTS).join("|"), "g"), (name) => `(?:${PARTS[name]})`);
  return new RegExp(`^(?:${source})$`).test(text);
}

/** The factors of the units that Grafana shows. The metrics have base units. */
const FACTORS: Readonly<Record<string, number>> = {
  ns: 1e-9,
  µs: 1e-6,
  ms: 1e-3,
  milliseconds: 1e-3,
  min: 60,
  mins: 60,
  hour: 3_600,
  hours: 3_600,
  day: 86_400,
  days: 86_400,
  K: 1_000,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
};

const WHOLE_UNITS: Readonly<Record<string, number>> = { second: 1, minute: 60, hour: 3_600, day: 86_400 };

/** Whether the text means what Prometheus has answered, apart from rounding. */
function isTrue({ isLabel, isReworded, value, text }: Cell): boolean {
  if (isReworded) return true;
  if (isLabel) return text === (value ?? "");
  if (typeof value !== "number" || Number.isNaN(value)) return !/\d/.test(text);
  const [, number, unit = ""] = new RegExp(`^(${NUMBER}) ?(\\S*)`).exec(text) ?? [];
  // A duration in words is rounded down.
  const rounded = WHOLE_UNITS[unit.replace(/s$/, "")];
  if (rounded !== undefined && !text.includes(".")) return Math.abs(Number(number) * rounded - value) < rounded;
  if (unit === "%") return Math.abs(Number(number) - 100 * value) <= 1;
  return Math.abs(Number(number) * (FACTORS[unit] ?? 1) - value) <= Math.abs(value) * 0.02 + 1e-9;
}

/** Computes every panel, and returns a line for each that does not read as it must during the faults with these names. */
export async function misreadings(
  faults: readonly string[],
  ask: Ask,
  shown: readonly Dashboard[] = dashboards,
): Promise<string[]> {
  const expected: Patterns = Object.assign({}, HEALTHY, ...faults.map((name) => FAULTS[name]));
  const problems: string[] = [];
  for (const panel of shown.flatMap(panelsOf)) {
    const { title, type } = panel;
    const rows = await computePanel(panel, ask);
    const lines = rows
      .map((row) => lineOf(row) + (type === "stat" && row[0]?.isRed ? " in red" : ""))
      .filter((line) => line !== "");
    const text = lines.map((line) => `${line}\n`).join("");
    const [ofRow, whole] = [ROWS[title], expected[title]];
    const scale = panel.fieldConfig?.defaults?.unit === "suffix:min" ? 60 : 1;
    const untrue = rows
      .flat()
      .find((cell) => !isTrue({ ...cell, value: scale === 1 ? cell.value : scale * Number(cell.value) }));
    const odd = lines.find((line) => !matches(line, ofRow ?? ""));
    if (ofRow === undefined || (type !== "timeseries" && !(title in HEALTHY))) problems.push(`${title} has no pattern`);
    else if (untrue) problems.push(`${title} shows ${String(untrue.value)} as ${untrue.text}`);
    else if (odd !== undefined) problems.push(`${title} has the row: ${odd}`);
    else if (whole !== undefined && !matches(text, whole)) problems.push(`${title} reads:\n${text.slice(0, 2_000)}`);
  }
  return problems;
}
