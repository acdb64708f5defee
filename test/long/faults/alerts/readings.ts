// What a person must read on the dashboards, when all is well and during each fault.
import { panelsOf } from "../../../monitor/mixin/dashboard-panels.ts";
import { type Ask, type Cell, computePanel } from "./grafana.ts";
import { type Dashboard, dashboards, lineOf, OF_SIDECAR, STATUS_URL } from "./panels.ts";

/** Patterns by the title of a panel. They may use the names in PARTS, and `|` between spaces separates cells. */
type Patterns = Readonly<Record<string, string>>;

const NUMBER = String.raw`-?[\d.]+(?:e-\d+)?`;
const PARTS: Patterns = {
  TIME: `${NUMBER} (?:ns|µs|ms|s|mins?|hours?)`,
  COUNT: `${NUMBER}(?: K)?`,
  SHARE: `${NUMBER}%`,
  RATE: `${NUMBER}K? ops/s`,
  WORD: String.raw`[\w./-]+`,
  LEGEND: String.raw`[\w./<> -]+`,
  TEXT: "[^|\\n]+",
  ROWS: String.raw`(?:.*\n)*`,
};

function each(pattern: string, titles: readonly string[]): Patterns {
  return Object.fromEntries(titles.map((title) => [title, pattern]));
}

const COUNTS = [
  "Critical",
  "Stuck",
  "Failed",
  "CronJobs with missed runs",
  "Stale caches",
  "Missing leaders",
  "Targets down",
  "Silent clusters",
];
const FINDING = String.raw`(WORD) | (WORD) | (WORD) <${STATUS_URL}/\?finding=\1/\2/\3/(WORD)> | (warning|critical) | \4( | TEXT)?`;

/** The columns, units and links of each row, whatever the state of the cluster. */
const ROWS: Patterns = {
  ...each("(COUNT|unknown)( in red)?", [...COUNTS, "Deepest queue"]),
  ...each("(COUNT|no sidecar)( in red)?", ["Missing leaders", "Targets down", "Silent clusters"]),
  "Lateness of requeues": "(TIME|unknown)( in red)?",
  "Stuck, by owner": `${FINDING} | Stuck for: TIME`,
  "Failed, by owner": `${FINDING} | Since the failure: TIME`,
  CronJobs:
    "WORD | WORD( | Missed runs: COUNT)?( | Since the last success: TIME)?( | Last duration: TIME)?( | Failed runs: COUNT)?",
  "Do the controllers answer?":
    "WORD( | WORD( | TEXT)? | Waiting: COUNT | Oldest: TIME)?( | Response time: (TIME|none))?",
  "Lateness per interval": "WORD | WORD | p99: (TIME|none) | p50: (TIME|none)",
  "Caches that are stale now": "WORD( | WORD)? | WORD | WORD | Lag at least: TIME",
  Controllers:
    "WORD | WORD( | Busy workers: SHARE)?( | Queued: COUNT)?( | Period: TIME)?( | Work per resync: TIME)?( | Recommended: TIME)?( | Objects: COUNT)?( | Workers: COUNT)?( | Active workers: COUNT)?",
  ...each("LEGEND p(99|50): TIME", [
    "Delay of scheduled runs",
    "Delay of the Job controller",
    "Lateness of requeues per interval",
    "Time in the queue",
    "Duration of reconciles",
    "Request latency",
  ]),
  ...each("LEGEND: TIME", [
    "Duration of successful runs",
    "Lag",
    "Wait for a stale cache",
    "Requested delay",
    "Longest reconcile in progress",
    "Event loop delay",
    "Time to drain the queue",
  ]),
  ...each("LEGEND: COUNT", [
    "Stuck objects",
    "Cache versions behind the head",
    "Increase of resourceVersion",
    "Queued objects",
    "Time of the workers",
    "Active workers",
  ]),
  ...each("LEGEND: RATE", [
    "Skipped reconciles",
    "Failed watches and lists",
    "Lost watch events",
    "Requeues by result",
    "Reconciles by result",
    "Triggers of reconciles",
    "Errors and retries",
  ]),
  ...each(`LEGEND: ${NUMBER} req/s`, ["Requests", "Failed requests"]),
};

/** One of the rows. */
function among(row: string): string {
  return `ROWS${row}\nROWS`;
}

/** Rows about Jobs or CronJobs with the same finding. */
function findings(count: number, owner: string, finding: string): string {
  return `(${owner} <TEXT> | ${finding} | (Stuck for|Since the failure): TIME\n){${count}}`;
}

function orders(busy: string, period: string): string {
  return `shop-operator | orders | Busy workers: ${busy} | Queued: COUNT | Period: ${period} | Work per resync: TIME | Recommended: TIME | Objects: 100 | Workers: 4 | Active workers: COUNT`;
}

/** The whole text of each table and stat, and of the graphs in the first row. */
const HEALTHY: Patterns = {
  ...each("0\n", COUNTS),
  ...each("", ["Stuck, by owner", "Failed, by owner", "Caches that are stale now"]),
  CronJobs: among(
    "steady | heartbeat | Missed runs: 0 | Since the last success: TIME | Last duration: TIME | Failed runs: 0",
  ),
  "Deepest queue": "COUNT\n",
  "Lateness of requeues": "TIME\n",
  "Skipped reconciles": among("shop-operator orders configmaps: RATE"),
  "Cache versions behind the head": among(String.raw`kube-controller-manager pods: [12]?\d`),
  "Lateness of requeues per interval": among("shop-operator orders Tick p99: TIME"),
  "Do the controllers answer?": "(WORD | (ok|idle|pending|unknown) | Waiting: .*\n){7,8}",
  "Lateness per interval": "cronjob | schedule | .*\n",
  "Controllers (sidecar)": "ROWS",
  Controllers: among(orders(String.raw`[1-7]\d\.\d%`, "20 s")),
};

const IMAGE = "warning | image-pull | Image example.test/main cannot be pulled";
const PODS_BEHIND = among(String.raw`kube-controller-manager pods: ([3-9]\d|\d{3}|[\d.]+ K)`);

/** While the Job controller is late, it depends on the moment which healthy Jobs and CronJobs wait for it. */
const LATE_JOBS: Patterns = {
  ...each("COUNT( in red)?\n", ["Critical", "Stuck", "CronJobs with missed runs", "Deepest queue"]),
  "Stuck, by owner": "((steady|data) | .*\n)*",
  CronJobs: among("steady | heartbeat | Missed runs: .*"),
  "Do the controllers answer?": among("job | WORD( | TEXT)? | Waiting: .*"),
  "Lateness per interval": "ROWS",
};

/** How the dashboards differ from HEALTHY, by the name of the fault. */
const FAULTS: Readonly<Record<string, Patterns>> = {
  "200 old stuck Jobs": {
    Stuck: "200 in red\n",
    "Stuck, by owner": findings(200, "WORD | Job | export-WORD", IMAGE),
    // Prometheus may not have seen a run yet.
    "Lateness per interval": "ROWS",
  },
  "full quota": {
    Stuck: "10 in red\n",
    "CronJobs with missed runs": "2 in red\n",
    "Stuck, by owner": findings(
      8,
      String.raw`data | (CronJob | (backup|report)|Job | load-\d)`,
      "warning | quota-exceeded | ResourceQuota compute in namespace data rejects the pods: TEXT",
    ),
    CronJobs: "(data | (backup|report) | Missed runs: [1-9] | Failed runs: 0\n){2}ROWS",
  },
  "missing image": { Stuck: "1 in red\n", "Stuck, by owner": findings(1, "shop | Job | export", IMAGE) },
  "webhook down": {
    ...each("5 in red\n", ["Critical", "Stuck"]),
    "Stuck, by owner": findings(
      5,
      String.raw`shop(-eu)? | Job | mail-\d`,
      "critical | WORD | Webhook policy.example.com does not answer: TEXT",
    ),
  },
  "stale cache": {
    ...LATE_JOBS,
    "Stale caches": "1 in red\n",
    "Caches that are stale now": String.raw`kube-controller-manager | pods | lagging | Lag at least: [1-9](\.\d+)? s\n`,
    "Cache versions behind the head": PODS_BEHIND,
  },
  "dead watch": {
    ...LATE_JOBS,
    "Stale caches": "1 in red\n",
    "Caches that are stale now": "kube-controller-manager | pods | (lagging|stalled) | Lag at least: TIME\n",
    "Cache versions behind the head": PODS_BEHIND,
  },
  "lost leader": {
    ...LATE_JOBS,
    ...each("1 in red\n", ["Missing leaders", "Targets down"]),
    ...each("COUNT in red\n", ["Critical", "Stuck"]),
    "Stuck, by owner": among("kube-system | Lease | kube-controller-manager <TEXT> | critical | stale-lock | .*"),
    "Cache versions behind the head": "(?!ROWSkube-controller-manager)ROWS",
  },
  "short sync period": {
    // Resyncs supersede the requeues.
    "Lateness of requeues": "(TIME|unknown)\n",
    "Lateness of requeues per interval": "ROWS",
    "Deepest queue": String.raw`\d{2,3} in red\n`,
    Controllers: `${orders(String.raw`([89]\d\.\d|10\d)%`, "1 s")}\nROWS`,
  },
  "failed nightly run": {
    Failed: "1 in red\n",
    "Failed, by owner": findings(
      1,
      "shop | CronJob | nightly",
      "warning | job-failed | Container main exited with code 1.*?",
    ),
    CronJobs: among("shop | nightly | Missed runs: 0 | Failed runs: COUNT"),
  },
  "stopped sidecar": {
    ...each("unknown\n", COUNTS),
    ...each("no sidecar\n", ["Missing leaders", "Targets down"]),
    "Silent clusters": "1 in red\n",
    "Cache versions behind the head": "",
    // Only what covers the time range remains.
    CronJobs: "(WORD | WORD | Failed runs: COUNT\n)*",
    "Do the controllers answer?": "(WORD | Response time: TEXT\n)*",
    "Lateness per interval": "ROWS",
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
  min: 60,
  mins: 60,
  hour: 3_600,
  hours: 3_600,
  K: 1_000,
  "%": 0.01,
};

/** Whether the text means what Prometheus has answered, apart from rounding. */
function isTrue({ isLabel, value, text }: Cell): boolean {
  if (isLabel) return text === (value ?? "");
  if (typeof value !== "number" || Number.isNaN(value)) return ["", "none", "unknown", "no sidecar"].includes(text);
  const [, number, unit = ""] = new RegExp(`^(${NUMBER}) ?(\\S*)`).exec(text) ?? [];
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
    const [ofRow, whole] = [ROWS[title.replace(OF_SIDECAR, "")], expected[title]];
    const untrue = rows.flat().find((cell) => !isTrue(cell));
    const odd = lines.find((line) => !matches(line, ofRow ?? ""));
    if (ofRow === undefined || (type !== "timeseries" && !(title in HEALTHY))) problems.push(`${title} has no pattern`);
    else if (untrue) problems.push(`${title} shows ${String(untrue.value)} as ${untrue.text}`);
    else if (odd !== undefined) problems.push(`${title} has the row: ${odd}`);
    else if (whole !== undefined && !matches(text, whole)) problems.push(`${title} reads:\n${text.slice(0, 2_000)}`);
  }
  return problems;
}
