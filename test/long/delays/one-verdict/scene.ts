import { panelsOf } from "../../../dashboards/dashboard-panels.ts";
import type { Notification } from "../../../real/alerts/monitoring.ts";
import {
  type ClusterAccess,
  type Daemon,
  type JaegerSpan,
  pause,
  type Prometheus,
  stalewatch,
} from "../../../real/harness/index.ts";
import { serverVersions, type Versions } from "../../../real/jobs.ts";
import { type Cell, computePanel, loadGrafana } from "../../faults/alerts/grafana.ts";
import { responsesOf, dashboards } from "../../faults/alerts/panels.ts";
import { programOf, type Sample, takeSample } from "./places.ts";
import { type Stage, startStage } from "./stage.ts";
import { issueLicense, Workload } from "./workload.ts";

const MINUTE_MS = 60_000;
const DELAY_MS = 45_000;
/** Gives the panels about the Job controller a known delay, well within the budget. */
const JOB_CONTROLLER_DELAY_MS = 3_000;
const HEALTHY_MS = 2.5 * MINUTE_MS;
const LATE_AT_LEAST_MS = 6 * MINUTE_MS;
export const NOTIFIED_WITHIN_MS: number = 10 * MINUTE_MS;
const FROZEN_MS = 3 * MINUTE_MS;
const RECOVERED_MS = 2 * MINUTE_MS;
/** Longer than the two minutes after which a cache that does not move can be stalled. */
const QUIET_MS = 2.5 * MINUTE_MS;
/** No divisor of the periods of the scene, so that the samples meet each part of them. */
const SAMPLE_EVERY_MS = 13_000;
/** A scrape by the sidecar, and one by Prometheus. */
const TWO_SCRAPES_MS = 40_000;
/** The rules tolerate a gap of this length in the sidecar's metrics. */
const SIDECAR_MISSED_MS = 3 * MINUTE_MS;
const READ_WAITS = 'controller_runtime_client_consistency_wait_duration_seconds_sum{job="reports"}';
const WAITS_OF_MACHINES = 'stale_sync_wait_seconds_sum{job="machines",resource="jobs"}';
const WAITS_OF_FLEET = 'stale_sync_wait_seconds_sum{job="fleet",resource="jobs"}';
/** A read or a reconcile that has waited for longer has waited for the late watch. */
const LONG_WAIT_SECONDS = 30;
/** The series that the panel reads. It begins with the first reconcile, so only a later one has a rate. */
const RECONCILES_OF_SIDECAR = 'workqueue_work_duration_seconds_count{job="stalewatch",name="jobs"}';

export type Phase = "healthy" | "late" | "frozen" | "recovered" | "quiet";

/**
 * The end of a phase, or shortly after an event: the frozen watches were cut, the Go twin has
 * stopped, the sidecar has, the CronJob invoice has run, the sidecar has reconciled a Job, or a long wait of a program has ended.
 */
export type Moment =
  | Phase
  | "cut"
  | "no twin"
  | "no sidecar"
  | "invoiced"
  | "licensed"
  | "reconciled"
  | `${"reports" | "machines" | "fleet"} waited`;

type Rows = readonly (readonly Cell[])[];

/** By the title of a dashboard, and that of its panel. */
export type Screens = Readonly<Record<string, Readonly<Record<string, Rows>>>>;

interface Advice {
  readonly text: string;
  readonly json: string;
}

interface TracedSkips {
  readonly count: number;
  readonly seconds: number;
}

/** All that the scene has observed. Times are wall times in milliseconds. */
export interface Observations {
  readonly phases: Readonly<Record<Phase, { readonly from: number; readonly samples: readonly Sample[] }>>;
  readonly screens: Readonly<Record<Moment, Screens>>;
  /** The sidecar's notification about the controller of the library, if it arrived before the freeze. */
  readonly notified: { readonly afterMs: number; readonly notification: Notification } | undefined;
  readonly notifications: readonly Notification[];
  /** What `tune` prints about the Go operators at the end of the phase `late`. */
  readonly tune: Readonly<Record<"reports" | "fleet", Advice>>;
  /** Those of fleet, at the same time. */
  readonly spans: readonly JaegerSpan[];
  /** The reconciles that machines has skipped for its Jobs according to its spans, in the range of a rate at the same time. */
  readonly tracedSkips: TracedSkips;
  /** Of the cached objects, at the start and the end of the phase `quiet`. */
  readonly quietVersions: readonly [Versions, Versions];
}

/** Plays the scene to its end, and judges nothing. */
export async function playScene(): Promise<Observations> {
  loadGrafana();
  await using stack = new AsyncDisposableStack();
  const stage = await startStage(stack);
  const { cluster, proxies, managerJobs, monitoring } = stage;
  const workload = stack.use(new Workload(cluster));
  await workload.start();
  const healthy = await sampleUntil(stage, (ms) => ms >= HEALTHY_MS);

  for (const proxy of proxies) proxy.delayMs = DELAY_MS;
  managerJobs.delayMs = JOB_CONTROLLER_DELAY_MS;
  let notified: Observations["notified"];
  const late = await sampleUntil(stage, (afterMs) => {
    const notification = monitoring.notifications.find(({ alerts }) =>
      alerts.some(({ labels }) => programOf(labels) === "machines" && labels["alertname"] === "StalewatchCacheLagging"),
    );
    notified ??= notification && { afterMs, notification };
    return afterMs >= (notified ? LATE_AT_LEAST_MS : NOTIFIED_WITHIN_MS);
  });
  const tune = {
    reports: await tuneOperator(monitoring.prometheus, "reports"),
    fleet: await tuneOperator(monitoring.prometheus, "fleet"),
  };
  const spans = await stage.jaeger.spans("fleet");

  managerJobs.delayMs = 0;
  for (const proxy of proxies) proxy.delayMs = 2 * FROZEN_MS;
  const frozen = await sampleUntil(stage, (ms) => ms >= FROZEN_MS);

  for (const proxy of proxies) {
    proxy.delayMs = 0;
    proxy.cut();
  }
  // A histogram appears with its first measurement, so only the second is an increase.
  await issueLicense(cluster, "first", 0);
  const recovered = await sampleUntil(stage, (ms) => ms >= RECOVERED_MS);
  await issueLicense(cluster, "second", 7_000);
  const licensedAt = Date.now();

  await workload.stopChanges();
  await workload.abandonLease();
  await pause(5_000); // until the Job controller has removed the last finalizer
  const versionsBefore = await cachedVersions(cluster);
  const quiet = await sampleUntil(stage, (ms) => ms >= QUIET_MS);
  const quietVersions = [versionsBefore, await cachedVersions(cluster)] as const;

  await stage.running["gold-reports"].daemon.kill();
  await stutter(stage.running.metronome.daemon, MINUTE_MS);
  const withoutTwin = Date.now();
  await stage.sidecar.stop();
  await pause(SIDECAR_MISSED_MS + TWO_SCRAPES_MS);

  const screensAt = (at: number): Promise<Screens> => readScreens(monitoring.prometheus, at);
  // While a late watch is replaced, no wait ends for as long as a rate spans.
  const screensAfterWait = async (waits: string): Promise<Screens> =>
    await screensAt(await firstIncrease(monitoring.prometheus, waits, late.from, late.to, LONG_WAIT_SECONDS));
  const screens = {
    "no sidecar": await screensAt(Date.now()),
    healthy: await screensAt(healthy.to),
    late: await screensAt(late.to),
    // A rate over a minute spans only 45 s of scrapes. At second 5, they include the seconds 20 to 50, in which invoice changes.
    invoiced: await screensAt(late.to - (late.to % MINUTE_MS) - MINUTE_MS + 5_000),
    reconciled: await screensAt(
      await firstIncrease(monitoring.prometheus, RECONCILES_OF_SIDECAR, healthy.from, quiet.to),
    ),
    "reports waited": await screensAfterWait(READ_WAITS),
    "machines waited": await screensAfterWait(WAITS_OF_MACHINES),
    "fleet waited": await screensAfterWait(WAITS_OF_FLEET),
    frozen: await screensAt(frozen.to),
    cut: await screensAt(recovered.from + TWO_SCRAPES_MS),
    recovered: await screensAt(recovered.to),
    licensed: await screensAt(licensedAt + TWO_SCRAPES_MS),
    quiet: await screensAt(quiet.to),
    "no twin": await screensAt(withoutTwin),
  };
  const tracedSkips = await countTracedSkips(stage, late.to);
  const phases = { healthy, late, frozen, recovered, quiet };
  return {
    phases,
    screens,
    notified,
    notifications: monitoring.notifications,
    tune,
    spans,
    tracedSkips,
    quietVersions,
  };
}

async function sampleUntil(
  stage: Stage,
  isOver: (elapsedMs: number) => boolean,
): Promise<{ from: number; to: number; samples: Sample[] }> {
  const from = Date.now();
  const samples: Sample[] = [];
  while (!isOver(Date.now() - from)) {
    if (Date.now() >= from + samples.length * SAMPLE_EVERY_MS) samples.push(await takeSample(stage));
    else await pause(500);
  }
  return { from, to: Date.now(), samples };
}

/** Halts the process for three of every five seconds. */
async function stutter({ pid }: Daemon, forMs: number): Promise<void> {
  for (let ms = 0; ms < forMs; ms += 5_000) {
    process.kill(pid, "SIGSTOP");
    await pause(3_000);
    process.kill(pid, "SIGCONT");
    await pause(2_000);
  }
}

async function tuneOperator({ url }: Prometheus, name: string): Promise<Advice> {
  const text = await stalewatch("tune", name, `--prometheus=${url}`);
  const json = await stalewatch("tune", name, `--prometheus=${url}`, "--output=json");
  return { text: text.stdout + text.stderr, json: json.stdout };
}

async function cachedVersions(cluster: ClusterAccess): Promise<Versions> {
  const collections = ["/apis/batch/v1/jobs", "/api/v1/pods", "/apis/example.com/v1/machines"];
  const versions = await Promise.all(collections.map((collection) => serverVersions(cluster, collection)));
  return Object.assign({}, ...versions) as Versions;
}

/** Returns when a scrape has first raised the counter by more than `least`, or else `to`. A rate shows a rare event for less than a minute. */
async function firstIncrease(
  prometheus: Prometheus,
  counter: string,
  from: number,
  to: number,
  least = 0,
): Promise<number> {
  for (let at = from; at < to; at += 5_000) {
    const grown = await responsesOf(prometheus, at)(`${counter} - ${counter} offset 5s > ${least}`, false);
    if (grown.length > 0) return at;
  }
  return to;
}

/** Returns the times of the first and the last scrape in the minute before `at`. A rate of a panel spans only these. */
async function rangeOfRate({ url }: Prometheus, job: string, at: number): Promise<{ from: number; to: number }> {
  const parameters = new URLSearchParams({ query: `up{job="${job}"}[1m]`, time: `${at / 1_000}` });
  const response = await fetch(`${url}/api/v1/query?${parameters.toString()}`);
  const { data } = (await response.json()) as { data: { result: { values: [number, string][] }[] } };
  const times = data.result.flatMap(({ values }) => values).map(([seconds]) => Math.round(seconds * 1_000));
  return { from: times[0] ?? at, to: times.at(-1) ?? at };
}

async function countTracedSkips({ jaeger, monitoring }: Stage, at: number): Promise<TracedSkips> {
  const { from, to } = await rangeOfRate(monitoring.prometheus, "machines", at);
  const skips = (await jaeger.spans("machines", { from, to })).filter(
    ({ startTime, tags }) =>
      startTime >= from * 1_000 &&
      startTime < to * 1_000 &&
      tags.some(({ key, value }) => key === "stalewatch.stale" && String(value).includes("jobs.v1.batch")),
  );
  return { count: skips.length, seconds: (to - from) / 1_000 };
}

async function readScreens(prometheus: Prometheus, at: number): Promise<Screens> {
  const ask = responsesOf(prometheus, at);
  const screens: Record<string, Record<string, Rows>> = {};
  for (const dashboard of dashboards) {
    const screen: Record<string, Rows> = {};
    for (const panel of panelsOf(dashboard)) screen[panel.title] = await computePanel(panel, ask);
    screens[dashboard.title.replace("Stalewatch / ", "")] = screen;
  }
  return screens;
}
