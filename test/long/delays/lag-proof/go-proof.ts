import {
  type ClusterAccess,
  DelayingProxy,
  eventually,
  pause,
  Prometheus,
  RealCluster,
  Sidecar,
  stalewatch,
} from "../../../real/harness/index.ts";
import { NAMESPACES, namespacesOfCaches, type Program, PROGRAMS, startProgram } from "./go-programs.ts";
import { type CheckedReading, contained, markdownTable, most, states } from "./proof.ts";
import { CommitTimes, contains, EventRecord, type Reading, Readings, truthOf, watchableTypes } from "./true-lag.ts";

/** Longer than the two minutes after which a cache of unknown scope is stalled. */
const OUTSIDE_MS = 150_000;
export const DELAY_SECONDS = 10;
const DELAYED_MS = 30_000;
export const FROZEN_AT_MOST_SECONDS = 240;
const CHANGE_EVERY_MS = 2_000;
const SCRAPE_INTERVAL = "5s";

/** One program, as the sidecar sees it in one way. */
export interface View {
  readonly program: Program;
  readonly flag: "--target" | "--prometheus";
}

export const VIEWS: readonly View[] = PROGRAMS.flatMap((program) => [
  { program, flag: "--target" },
  { program, flag: "--prometheus" },
]);

/** `outside`, `delayed` and `frozen` are the readings of the changing type in each phase. */
export interface ViewResult
  extends View, Readonly<Record<"outside" | "delayed" | "frozen", readonly CheckedReading[]>> {
  /** Readings of the other types, in all phases. */
  readonly ofOthers: readonly CheckedReading[];
  /** Names of the caches that had the version of an event in their scope. That confirms the namespace which a cache exports. */
  readonly receivers: ReadonlySet<string>;
  /** The greatest lag in the phase `outside`, if the cache had no filter. */
  readonly unfilteredLagSeconds: number;
  /** From the freeze until the sidecar had reported all informers of the type as stalled. */
  readonly stalledAfterSeconds: number | undefined;
}

export interface GoProof {
  readonly results: readonly ViewResult[];
  /** Of `stalewatch lag --sidecar --exit-code`, at the end of these phases. */
  readonly outcomes: Readonly<Record<"outside" | "frozen", Outcome>>;
}

interface Outcome {
  readonly code: number | null;
  /** A cache of a target is unknown. */
  readonly hasUnknown: boolean;
}

/**
 * Runs all programs behind one proxy. First only objects outside their filters change. Then objects inside them change, while the watches
 * are delayed, and then frozen. Compares each reading of the sidecar with the events that the cache should have received.
 */
export async function proveGoPrograms(): Promise<GoProof> {
  await using stack = new AsyncDisposableStack();
  const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
  const proxy = stack.use(await DelayingProxy.start(cluster, { resource: ["pods", "configmaps"], delayMs: 0 }));
  const { inside, outside } = await createObjects(cluster);
  const allEvents = stack.use(await EventRecord.start(cluster, await watchableTypes(cluster)));
  const selectedEvents = stack.use(await EventRecord.start(cluster, SELECTED));
  const namespaceEvents = new Map<string, EventRecord>();
  for (const namespace of NAMESPACES) {
    const selectors = { fieldSelector: `metadata.namespace=${namespace}` };
    const configMaps = { group: "", version: "v1", resource: "configmaps", selectors };
    namespaceEvents.set(namespace, stack.use(await EventRecord.start(cluster, [configMaps])));
  }
  const commits = stack.use(await CommitTimes.start(cluster, { resource: "serviceaccounts", pauseMs: 200 }));
  const urls = new Map<string, URL>();
  for (const program of PROGRAMS) urls.set(program.name, await startProgram(stack, cluster, proxy.server, program));
  const sidecar = await startMonitoring(stack, cluster, urls);
  const readings = stack.use(new Readings(sidecar, 1_000));
  const outcome = async (): Promise<Outcome> => {
    const { code, stdout } = await stalewatch("lag", `--sidecar=${sidecar.urls.status}`, "--exit-code");
    return { code, hasUnknown: /\d+ unknown in (?!Stalewatch)/.test(stdout) };
  };
  const changeUntil = async (paths: readonly string[], isOver: (elapsedMs: number) => boolean): Promise<Phase> => {
    const from = Date.now();
    while (!isOver(Date.now() - from)) {
      const patch = { metadata: { annotations: { changed: String(Date.now()) } } };
      for (const path of paths) await cluster.raw.patch(path, patch);
      await pause(CHANGE_EVERY_MS);
    }
    return [from, Date.now()];
  };

  await untilBookmarks(readings);
  const cacheNamespaces = new Map<Program, ReadonlyMap<string, string>>();
  for (const program of PROGRAMS) {
    if (program.namespaces) cacheNamespaces.set(program, await namespacesOfCaches(urls.get(program.name)!));
  }
  const outsidePhase = await changeUntil(outside, (ms) => ms >= OUTSIDE_MS);
  const outsideOutcome = await outcome();
  proxy.delayMs = DELAY_SECONDS * 1_000;
  const delayedPhase = await changeUntil(inside, (ms) => ms >= DELAYED_MS);
  proxy.delayMs = 2 * FROZEN_AT_MOST_SECONDS * 1_000;
  const stalledAfter = new Map<View, number>();
  const frozenPhase = await changeUntil(inside, (ms) => {
    for (const view of VIEWS) {
      const stalled = readings.latest.filter((reading) => isChanging(view, reading) && reading.state === "stalled");
      if (stalled.length === view.program.informers && !stalledAfter.has(view)) stalledAfter.set(view, ms / 1_000);
    }
    return stalledAfter.size === VIEWS.length || ms > FROZEN_AT_MOST_SECONDS * 1_000;
  });
  const frozenOutcome = await outcome();
  await readings.stop();
  await pause(1_000); // until the events and the write after the last reading have arrived
  for (const record of [commits, allEvents, selectedEvents, ...namespaceEvents.values()]) await record.stop();

  const results = VIEWS.map((view): ViewResult => {
    const { program } = view;
    const eventsOf = (reading: Reading): EventRecord => {
      if (!program.isFiltered || !isChanging(view, reading)) return allEvents;
      if (!program.namespaces) return selectedEvents;
      const events = namespaceEvents.get(cacheNamespaces.get(program)?.get(reading.name) ?? "");
      if (!events) throw new Error(`the cache ${reading.name} of ${program.name} exports none of its namespaces`);
      return events;
    };
    const isAtEvent = (reading: Reading): boolean => {
      const version = Number(reading.storeResourceVersion);
      return eventsOf(reading).firstAbove(reading, version - 1) === version;
    };
    const judge = (reading: Reading): CheckedReading => {
      const truth = truthOf(reading, eventsOf(reading), commits);
      return { reading, truth, contained: contains(reading, truth) };
    };
    const during = (phase: Phase): Reading[] => readings.between(...phase).filter((it) => isChanging(view, it));
    const all = readings.between(outsidePhase[0], frozenPhase[1]).filter((reading) => isOf(view, reading));
    const atEvents = during([delayedPhase[0], frozenPhase[1]]).filter(isAtEvent);
    return {
      ...view,
      outside: during(outsidePhase).map(judge),
      delayed: during(delayedPhase).map(judge),
      frozen: during(frozenPhase).map(judge),
      ofOthers: all.filter((reading) => !isChanging(view, reading)).map(judge),
      receivers: new Set(atEvents.map(({ name }) => name)),
      unfilteredLagSeconds: Math.max(...during(outsidePhase).map((it) => truthOf(it, allEvents, commits).least)),
      stalledAfterSeconds: stalledAfter.get(view),
    };
  });
  return { results, outcomes: { outside: outsideOutcome, frozen: frozenOutcome } };
}

/** Wall times in milliseconds. */
type Phase = readonly [from: number, to: number];

function isOf({ program, flag }: View, { target }: Reading): boolean {
  return flag === "--target" ? target === program.name : target.startsWith(`${program.name}/`);
}

function isChanging(view: View, reading: Reading): boolean {
  return isOf(view, reading) && reading.resource === view.program.resource;
}

/** What the programs with a selector select of the objects that change. */
const SELECTED = [
  {
    group: "",
    version: "v1",
    resource: "pods",
    selectors: { fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" },
  },
  { group: "", version: "v1", resource: "configmaps", selectors: { labelSelector: "tier=gold" } },
];

/** Returns the paths of objects that are inside all filters, and outside all of them. */
async function createObjects({ raw }: ClusterAccess): Promise<Record<"inside" | "outside", string[]>> {
  const create = async (
    namespace: string,
    resource: string,
    name: string,
    more: object,
    labels = {},
  ): Promise<string> => {
    const collection = `/api/v1/namespaces/${namespace}/${resource}`;
    await raw.post(collection, { metadata: { name, labels }, ...more });
    return `${collection}/${name}`;
  };
  for (const name of NAMESPACES) await raw.post("/api/v1/namespaces", { metadata: { name } });
  const pod = { spec: { nodeName: "worker-1", containers: [{ name: "main", image: "example.test/main" }] } };
  const finished = await create("orders", "pods", "finished", pod);
  await raw.patch(`${finished}/status`, { status: { phase: "Succeeded" } });
  return {
    inside: [
      await create("orders", "pods", "unfinished", pod),
      await create("orders", "configmaps", "gold", {}, { tier: "gold" }),
      await create("billing", "configmaps", "gold", {}, { tier: "gold" }),
    ],
    outside: [finished, await create("default", "configmaps", "plain", {})],
  };
}

/** Starts a Prometheus that scrapes the programs, and a sidecar that reads them both ways. No flag names a scope. */
async function startMonitoring(
  stack: AsyncDisposableStack,
  access: ClusterAccess,
  urls: ReadonlyMap<string, URL>,
): Promise<Sidecar> {
  const { certFile } = access.authority.ca;
  const jobs = Array.from(urls, ([name, { protocol, host }]) => ({
    job_name: name,
    scrape_interval: SCRAPE_INTERVAL,
    scheme: protocol.replace(":", ""),
    tls_config: { ca_file: certFile },
    static_configs: [{ targets: [host] }],
  }));
  const prometheus = stack.use(await Prometheus.start({ config: { scrape_configs: jobs } }));
  const args = [
    ...Array.from(urls, ([name, { origin }]) => `--target=${name}=${origin}`),
    `--target-ca-file=${certFile}`,
    `--target-interval=${SCRAPE_INTERVAL}`,
    `--prometheus=${prometheus.url}`,
    "--probe-interval=15s",
  ];
  return stack.use(await Sidecar.start({ kubeconfig: access.kubeconfig(), args }));
}

/** Nothing changes yet, so a version moves only with a bookmark. That takes about a minute. */
async function untilBookmarks(readings: Readings): Promise<void> {
  const hasMoved = (view: View): boolean => {
    const synced = readings.between(0, Infinity).filter((it) => isChanging(view, it) && it.storeResourceVersion);
    const informers = [...Map.groupBy(synced, ({ name }) => name).values()];
    const moved = informers.filter((all) => new Set(all.map((it) => it.storeResourceVersion)).size > 1);
    const isFresh = readings.latest.every((reading) => !isOf(view, reading) || reading.state === "fresh");
    return moved.length === view.program.informers && isFresh;
  };
  const patience = { timeoutMs: 200_000, everyMs: 1_000 };
  await eventually("every cache has followed a bookmark and is fresh", () => VIEWS.every(hasMoved), patience);
}

const HEAD = [
  "program",
  "read with",
  "measurements",
  "true lag within range",
  "only other objects change",
  `delayed by ${DELAY_SECONDS} s`,
  "frozen: `stalled` after (s)",
  "frozen: max. lower bound (s)",
];

/** Returns the results as a Markdown table. */
export function goProofTable(results: readonly ViewResult[]): string {
  const rows = results.map(({ program, flag, outside, delayed, frozen, ofOthers, stalledAfterSeconds }) => {
    const all = [...outside, ...delayed, ...frozen, ...ofOthers];
    return [
      program.name,
      `\`${flag}\``,
      String(all.length),
      contained(all),
      states(outside),
      states(delayed),
      stalledAfterSeconds?.toFixed(0) ?? "never",
      most(frozen, ({ reading }) => reading.lagLowerBoundSeconds ?? 0),
    ];
  });
  return markdownTable(HEAD, rows);
}
