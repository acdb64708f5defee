// Reads everything about one controller, and assembles the measurement that library/tuning judges.
//
// An input can have up to three sources. Flags override what the controller exports, which overrides what we infer from
// its history. So with `--workers 8` for a controller that exports 2, the advice assumes 8, and a note points out the
// difference.
import { exactDuration, roundedDuration } from "../library/base/index.ts";
import {
  CHECK_TARGET,
  type CountedWork,
  type Inputs,
  type Measurement,
  type Missing,
  type Pressure,
  valuesOf,
} from "../library/tuning/index.ts";
import type { PromSeries } from "../lag/targets/index.ts";
import { hasWorkedForAnHour, measureCalls, readCloudCalls } from "./calls.ts";
import { readFaults } from "./faults.ts";
import { measureHistory } from "./history.ts";
import { findAmbiguity, notesOnReplicas } from "./identity.ts";
import { hangingWorkersOf, partsOfWork } from "./load.ts";
import { findOutage, type BrokenSpan } from "./outage.ts";
import { busiestLife, presentOf } from "./pressure.ts";
import type { SeriesReader } from "./reader.ts";
import { measureRollout } from "./rollout.ts";
import {
  absentMetric,
  LONGEST_RUNNING,
  readCpu,
  readEstimate,
  readGauges,
  readKubernetesMinor,
  readProcess,
  readResyncedKeys,
  readSeries,
  readSkips,
  readWaits,
  scrapesOf,
} from "./series.ts";
import { withStaleCaches } from "./stale-caches.ts";
import { endOf, HOUR, MIN_SCRAPES, OVERLOAD_SCRAPES, presentSteps, type QueueScrape, splitIntoLives } from "./steps.ts";
import { inputsOfWork, readWork } from "./work.ts";

interface MeasurementScope {
  /** How many scrapes to read. */
  readonly points: number;
  /** Undefined if the controller is still scraped. */
  readonly endedSecondsAgo?: number | undefined;
  readonly callsQuery?: string | undefined;
}

export async function measureController(
  reader: SeriesReader,
  given: Inputs,
  scope: MeasurementScope,
): Promise<Measurement> {
  const { points, endedSecondsAgo } = scope;
  const { interval, now } = reader;
  const isLibrary = (await readGauges(reader)).resync !== undefined;
  const series = await readSeries(reader, points, isLibrary);
  const refusal = await explainIfUnmeasurable(reader, series);
  const recentPoints = Math.min(points, Math.max(MIN_SCRAPES, Math.ceil(HOUR / interval) + 1));
  // A process that keeps crashing may never get far enough to export its queue's metrics.
  if (refusal)
    return { inputs: given, missing: [refusal], faults: await readFaults(reader, [], recentPoints, endedSecondsAgo) };

  const cloud = await readCloudCalls(reader, recentPoints, scope.callsQuery);
  const recent = {
    ...(await readProcess(reader, recentPoints, points)),
    ...(await readSkips(reader, recentPoints)),
    ...(await readWaits(reader, points)),
    cloudCalls: cloud?.series ?? [],
  };
  const outages = new Map<string | undefined, BrokenSpan | undefined>();
  const replicas = new Map(
    series.adds.map((adds) => {
      const scrapes = scrapesOf(adds, series, recent);
      const [from, to] = outages.getOrInsert(adds.labels["instance"], findOutage(scrapes)) ?? [0, 0];
      return [adds.labels["instance"], scrapes.filter(({ atSeconds }) => atSeconds <= from || atSeconds >= to)];
    }),
  );
  const lives = [...replicas.values()].flatMap((scrapes) => splitIntoLives(scrapes));
  const life = busiestLife(lives);
  const instance = [...replicas].find(([, scrapes]) => scrapes.some((one) => one === life.at(-1)))?.[0];
  const gauges = await readGauges(reader, instance);
  const estimate = await readEstimate(reader);
  const { work, ...recentWork } = await readRecentWork(reader, life, instance, gauges);
  const actual = valuesOf({ ...estimate, ...gauges });
  const exported = { ...inputsOfWork(work, actual), ...gauges };
  const known = { ...exported, ...given };
  const fromSeconds = now === undefined ? undefined : now - (points - 1) * interval;
  const resync = await withWatchedTypes(reader, estimate, known);
  const measured = measureHistory([...replicas.values()], valuesOf(known), resync, fromSeconds);
  const faults = await readFaults(reader, lives, recentPoints, endedSecondsAgo);
  const parts = partsOfWork(work);
  const longestRunning = reader.queueMetric(LONGEST_RUNNING);
  const since = endOf(life) - OVERLOAD_SCRAPES * interval;
  const lately = lives.flat().filter(({ atSeconds }) => atSeconds > since);
  // Drop inputs whose counter doesn't exist, because their 0 isn't a measurement.
  const unmeasured = { errorShare: series.errors, recoveredTriggers: series.recoveredTriggers } as Readonly<
    Record<string, readonly PromSeries[]>
  >;
  const inputs = Object.entries(measured.inputs).filter(([name]) => unmeasured[name]?.length !== 0);
  return {
    ...measured,
    ...recentWork,
    faults,
    isReconciling: Boolean(life.at(-1)?.longestRunning),
    loopingObjects: await reader.gauge(reader.controllerMetric("stalewatch_write_loop_objects")),
    slowestSeconds: Math.max(0, ...lately.map(({ longestRunning: age = 0 }) => age)),
    rollout: await measureRollout(reader, replicas, life.at(-1), valuesOf(known)),
    exportedObjects: actual.objects,
    inputs: { ...Object.fromEntries(inputs), ...known },
    cacheWaits: await withStaleCaches(measured.cacheWaits, reader),
    ...(await completePressure(reader, measured, isLibrary, parts.length > 0)),
    calls: measureCalls(life, measured.pressure, cloud, await hasWorkedForAnHour(reader, instance)),
    program: cloud?.program,
    load: measured.load && {
      ...measured.load,
      ...(parts.length > 0 && { parts }),
      ...(faults.stall && { isBacklogged: true }),
      hangingWorkers: hangingWorkersOf(
        measured.load,
        await reader.gauge(longestRunning),
        await reader.gauge(reader.queueMetric("workqueue_unfinished_work_seconds")),
      ),
      // Report the actual workers, because --workers may describe a planned change.
      ...(exported.workers && { workers: exported.workers.value }),
      endedSecondsAgo: endedSecondsAgo === undefined ? null : Math.round(endedSecondsAgo),
      ...(series.errors.length === 0 && { errorShare: null }),
    },
    kubernetesMinor: await readKubernetesMinor(reader),
    notes: [
      ...notesOn(endedSecondsAgo, exported, given),
      ...noteOutage(outages.get(instance), endOf(life)),
      ...notesOnReplicas(reader.replicas),
      ...shortHistory(points, interval),
      ...(measured.notes ?? []),
    ],
  };
}

/** The model has one number of objects for resyncs and requeues, and an object that requeues does so only once. */
async function withWatchedTypes(
  reader: SeriesReader,
  estimate: Inputs | undefined,
  known: Inputs,
): Promise<Inputs | undefined> {
  return estimate && !known.requeueAfterSeconds ? { ...estimate, ...(await readResyncedKeys(reader)) } : estimate;
}

async function explainIfUnmeasurable(
  reader: SeriesReader,
  series: Parameters<typeof absentMetric>[0],
): Promise<Missing | false> {
  const ambiguity = findAmbiguity(reader.replicas);
  if (ambiguity) return { reason: "cluster-label", name: ambiguity };
  const hasWorked = series.reconciles.some(
    ({ samples }) => new Set(samples.slice(-MIN_SCRAPES).map(([, count]) => count)).size > 1,
  );
  if (!hasWorked && (await reader.gauge(reader.processMetric("leader_election_master_status"))) === 0)
    return { reason: "leader" };
  const absent = absentMetric(series);
  return absent && { reason: "metric", name: absent };
}

async function readRecentWork(
  reader: SeriesReader,
  life: readonly QueueScrape[],
  instance: string | undefined,
  gauges: Inputs,
): Promise<Pick<Measurement, "counted" | "latest"> & Pick<CountedWork, "work">> {
  const present = presentOf(life, valuesOf(gauges));
  if (!present) return { work: [] };
  const counted = await readWork(reader, instance, present.atSeconds, present.seconds);
  return {
    work: counted.work,
    counted,
    latest: await readWork(reader, instance, present.atSeconds, present.latestSeconds),
  };
}

/** Adds the CPU limits. If a library counts the causes, we also needn't wait to see whether bursts are resyncs. */
async function completePressure(
  reader: SeriesReader,
  { pressure, wait }: Measurement,
  isLibrary: boolean,
  isCounted: boolean,
): Promise<Pick<Measurement, "pressure" | "wait">> {
  if (!pressure) return { wait };
  const cpu = await readCpu(reader, pressure, isLibrary);
  const withCpu = (some: Pressure): Pressure => ({ ...some, process: { ...some.process, ...cpu } });
  return {
    pressure: { ...withCpu(pressure), awaitsResyncs: pressure.awaitsResyncs && !isCounted },
    wait: wait?.worst ? { ...wait, worst: { ...wait.worst, pressure: withCpu(wait.worst.pressure) } } : wait,
  };
}

function noteOutage([from, to]: BrokenSpan = [0, -Infinity], now: number): readonly string[] {
  if (now - to > HOUR) return [];
  return [
    `For ${roundedDuration(to - from)}, a reconcile was blocked or most reconciles failed. That ended ${roundedDuration(now - to)} ago, and doesn't count as load.`,
  ];
}

/** Waiting doesn't help if --history itself is too short. */
function shortHistory(points: number, interval: number): readonly string[] {
  const needed = presentSteps(interval) + 1;
  return points < needed
    ? [`--history is too short for a verdict. Set it to at least ${exactDuration(needed * interval)}.`]
    : [];
}

const EXPORTED_INPUTS = [
  ["--sync-period", "syncPeriodSeconds", roundedDuration],
  ["--requeue-after", "requeueAfterSeconds", roundedDuration],
  ["--workers", "workers", String],
] as const;

function notesOn(endedSecondsAgo: number | undefined, exported: Inputs, given: Inputs): readonly string[] {
  const notes = EXPORTED_INPUTS.flatMap(([flag, name, format]) => {
    const actual = exported[name]?.value;
    const flagged = given[name]?.value;
    if (actual === undefined || flagged === undefined || actual === flagged) return [];
    return `${flag} is ${format(flagged)}, but the controller exports ${format(actual)}. The advice is based on the flag.`;
  });
  if (endedSecondsAgo === undefined) return notes;
  const ended = `The last scrape was ${roundedDuration(endedSecondsAgo)} ago, so this result only covers the time up to then.`;
  return [`${ended} ${CHECK_TARGET}`, ...notes];
}
