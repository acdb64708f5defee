import { gunzipSync } from "node:zlib";
import { type Clock, Deadline, type Env, messageOf, pauseUntilTick } from "../../library/base/index.ts";
import {
  type ConfigMap,
  isConflict,
  isForbidden,
  isNotFound,
  keyOf,
  type KubeClient,
  type Live,
  type ObjectRef,
  type Resource,
  resources,
  whyFailed,
} from "../../library/kube/index.ts";
import { isDeleting, type SavedRuns } from "../../cluster/objects/index.ts";
import { MAX_STATE_BYTES, parseState, type SavedState } from "./format.ts";
import { packState } from "./pack-state.ts";
import { type PublicTexts, publicState } from "./public-state.ts";
import { SaveReport } from "./save-report.ts";
import type { SavedStates } from "./saved-states.ts";

/** Has the format's version, so that two releases in one rollout never take each other's state for a damaged one. */
const KEY = "state.v1.json.gz";
const UNREADABLE_KEY = "state.v1.unreadable.json.gz";

/** A ConfigMap holds 1 MiB, which leaves room for a second, unreadable state. */
const MAX_PACKED_BYTES = 500_000;

/** A new or ended alert is saved within a minute. Mere history changes all the time, so it waits longer. */
const URGENT_EVERY_MS = 60_000;
const ROUTINE_EVERY_MS = 10 * 60_000;

/** Startup and shutdown wait for one attempt, so it must be short. */
const TIMEOUT_MS = 5_000;
const MAX_CONFLICTS = 5;

type BinaryConfigMap = ConfigMap & { binaryData?: Record<string, string> };
const configMaps: Resource<BinaryConfigMap> = resources.configMaps;

export interface StateConfigMapOptions {
  readonly ref: ObjectRef;
  readonly client: Pick<KubeClient, "get" | "update">;
  readonly states: SavedStates;
  readonly texts: PublicTexts;
  readonly env: Pick<Env, "clock" | "log" | "meter">;
}

/**
 * Keeps the state in one ConfigMap, so that it survives a new pod. This is the sidecar's only write to a cluster.
 *
 * Several sidecars may share it, as during a rollout. Before each write, we read the ConfigMap and adopt the entries that
 * another writer has added since we last saw it. So an entry that is missing from our state has ended, and is left out.
 * If a deployment tool wipes the data, the next round writes it again.
 */
export class StateConfigMap {
  readonly report: SaveReport;
  readonly #options: StateConfigMapOptions;
  readonly #clock: Clock;
  /** The content that we last read or wrote. Undefined before the first read. */
  #seen: { readonly packed: string | undefined; readonly ids: ReadonlySet<string> } | undefined;
  /** See `summarizeAlerts`. Undefined while a save is overdue. */
  #savedAlerts: string | undefined;
  #opening: Promise<void> | undefined;
  #isLoaded = false;

  constructor(options: StateConfigMapOptions) {
    this.report = new SaveReport("configmap", `ConfigMap ${keyOf(options.ref)}`, options.env);
    this.#options = options;
    this.#clock = options.env.clock;
  }

  /** Whether it has been read, or it's known that there's nothing to read. */
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  /** Makes the first attempt to read the state. Never rejects: if it fails, `run` adopts the state later. */
  open(signal: AbortSignal): Promise<void> {
    return (this.#opening ??= this.#attempt(signal, (limited) => this.#read(limited)));
  }

  /** Saves changes until the signal aborts, and once more then. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    await this.open(signal);
    const startMs = this.#clock.monotonic();
    let dueMs = startMs;
    while (await pauseUntilTick(this.#clock, URGENT_EVERY_MS, signal)) {
      const nowMs = this.#clock.monotonic();
      if (nowMs < dueMs && summarizeAlerts(this.#options.states.current().state) === this.#savedAlerts) continue;
      // The first rounds come sooner, because the pod that this one replaces may still be writing.
      dueMs = nowMs + Math.min(nowMs - startMs, ROUTINE_EVERY_MS);
      await this.#attempt(signal, (limited) => this.#save(limited));
    }
    await this.#attempt(undefined, (limited) => this.#save(limited));
  }

  async #attempt(signal: AbortSignal | undefined, call: (limited: AbortSignal) => Promise<unknown>): Promise<void> {
    using deadline = new Deadline(this.#clock, signal).set(TIMEOUT_MS, () => new Error("no response within 5s"));
    try {
      await call(deadline.signal);
    } catch (error) {
      // These won't be fixed within a minute, and each attempt ends up in the audit log.
      const isLasting = isForbidden(error) || isNotFound(error);
      this.#isLoaded ||= isLasting;
      this.#savedAlerts = isLasting ? summarizeAlerts(this.#options.states.current().state) : undefined;
      if (!signal?.aborted) this.report.failed(explain(error));
    }
  }

  async #save(signal: AbortSignal, conflicts: number = 0): Promise<void> {
    const { client, states, texts } = this.#options;
    const live = await this.#read(signal);
    const { state, dropped } = states.current();
    const fitting = packState(publicState(state, texts), MAX_PACKED_BYTES);
    const packed = fitting.bytes.toString("base64");
    if (live.binaryData?.[KEY] !== packed) {
      live.binaryData = { ...live.binaryData, [KEY]: packed };
      try {
        await client.update(configMaps, live, { signal });
      } catch (error) {
        if (!isConflict(error) || conflicts === MAX_CONFLICTS) throw error;
        return this.#save(signal, conflicts + 1);
      }
    }
    this.#seen = { packed, ids: idsOf(fitting.state) };
    this.#savedAlerts = summarizeAlerts(state);
    this.report.saved(dropped + fitting.dropped);
  }

  /** Adopts what is new in the ConfigMap. Returns the object to update, in which unreadable content has another key. */
  async #read(signal: AbortSignal): Promise<Live<BinaryConfigMap>> {
    const { client, ref, states } = this.#options;
    const live = await client.get(configMaps, ref, { signal });
    this.#isLoaded = true;
    const packed = live.binaryData?.[KEY];
    const seen = this.#seen;
    if (packed === undefined || packed === seen?.packed) return live;
    let saved: SavedState;
    try {
      const text = gunzipSync(Buffer.from(packed, "base64"), { maxOutputLength: MAX_STATE_BYTES }).toString();
      saved = parseState(text, this.#clock.now());
    } catch (error) {
      this.report.unreadable(`ConfigMap ${keyOf(ref)}`, `whose data moves to key ${UNREADABLE_KEY}`, messageOf(error));
      live.binaryData = { ...live.binaryData, [UNREADABLE_KEY]: packed };
      return live;
    }
    states.adopt(seen ? addedTo(seen.ids, saved) : saved);
    this.#seen = { packed, ids: idsOf(saved) };
    return live;
  }
}

/** Returns a text that changes when an alert begins or ends, or when a failed Job is about to exist nowhere else. */
function summarizeAlerts({ problems, failures }: SavedState): string {
  const open = problems.filter(({ severity }) => severity !== undefined).map(({ id }) => id);
  return [...failures.map(({ job }) => job.metadata.uid), ...open].sort().join();
}

function idsOf({ problems, failures, workloads, runs }: SavedState): ReadonlySet<string> {
  return new Set([
    ...problems.map(({ kind, id }) => `${kind} ${id}`),
    ...failures.flatMap(({ job }) => (isDeleting(job) ? job.metadata.uid : [])),
    ...workloads.map(({ key }) => `workload ${key}`),
    ...runs.map(idOfRuns),
  ]);
}

/** Changes with each run. The pod that this one replaces may have seen a success whose Job was gone before we started. */
function idOfRuns({ key, recent }: SavedRuns): string {
  return `runs ${key} ${recent.at(-1)?.endMs}`;
}

/** Returns what another writer has added. It knows no more than we do about objects that still exist. */
function addedTo(ids: ReadonlySet<string>, saved: SavedState): SavedState {
  const { installedMs, problems, failures, workloads, runs } = saved;
  return {
    installedMs,
    problems: problems.filter(({ kind, id }) => !ids.has(`${kind} ${id}`)),
    states: [],
    failures: failures.filter(({ job }) => isDeleting(job) && !ids.has(job.metadata.uid)),
    workloads: workloads.filter(({ key }) => !ids.has(`workload ${key}`)),
    runs: runs.filter((record) => !ids.has(idOfRuns(record))),
  };
}

function explain(error: unknown): string {
  if (isNotFound(error)) return "it does not exist: create it without data, as the chart does";
  return isForbidden(error) ? "forbidden: grant get and update on it, as the chart does" : whyFailed(error);
}
