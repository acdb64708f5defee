import { Burst, type Env, formatDuration, type LogFields, messageOf, type Timer } from "../base/index.ts";
import { type ListerWatcher, type Resource, resourceName } from "../kube/index.ts";
import { type FailureReason, reasonOf } from "./metrics.ts";

/**
 * Reasons that count as one problem. During an API server outage, some requests get no response and others an error,
 * and afterwards their versions may have expired.
 */
const OUTAGE: ReadonlySet<FailureReason> = new Set([
  "expired",
  "unreachable",
  "idle_timeout",
  "throttled",
  "server_error",
  "version_too_large",
]);

/** A problem is over if it does not return within this time. */
const RECHECK_MS = 5_000;
/** Once one type has recovered, we wait this long for the others to retry before we log that they're still failing. */
const MAX_RECOVERY_MS = 120_000;
/** The watches notice one outage within this time, because a quiet one only finds out when it's renewed. */
const MAX_NOTICE_MS = 120_000;
/** A line about more resource types than this only gives their number. */
const MAX_NAMES = 10;

/** A cache or a head watch. */
type Watcher = object;

/** Why a resource type cannot be listed or watched, according to the last attempt. */
export interface WatchFailure {
  readonly reason: FailureReason;
  /** With its remedy, in one line. */
  readonly error: string;
  /** Start of the failures for this reason, wall time. */
  readonly sinceMs: number;
}

interface FailingType {
  readonly name: string;
  /** Empty after the recovery. */
  readonly watchers: Set<Watcher>;
  /** `kind` is "outage", or else the reason. */
  failure: { readonly kind: string; readonly reason: FailureReason; readonly error: string; readonly since: number };
  /** When the type started failing, whatever the reasons since then (wall time). */
  failingSinceMs: number;
  /** Undefined until it is logged. */
  problem: Problem | undefined;
}

/** What several resource types have in common, such as an outage of the API server. */
interface Problem {
  readonly kind: string;
  readonly since: number;
  readonly types: Set<FailingType>;
  /** When the first and the latest of its types recovered (monotonic time). */
  recovery: { readonly first: number; readonly last: number } | undefined;
  timer: Timer | undefined;
}

interface Note {
  readonly level: "info" | "warn";
  readonly message: string;
  readonly name: string;
  readonly fields: LogFields;
}

const logs: WeakMap<object, WatchLog> = new WeakMap();

/**
 * Logs what happens to the caches and head watches of one client, with one line per incident.
 *
 * When the API server restarts, 30 watches fail within moments, and each of them retries several times. This class
 * groups those failures into one problem, and logs it once when it begins and once when it ends. A connection that is
 * replaced immediately isn't logged at all, except at debug level, which has every failure.
 *
 * A type is forgotten when its recovery has been logged or its last watcher stops, and a problem ends with its last
 * type.
 */
export class WatchLog {
  readonly #env: Pick<Env, "clock" | "log">;
  readonly #types: Map<string, FailingType> = new Map();
  readonly #problems: Set<Problem> = new Set();
  readonly #failures: Burst<FailingType>;
  readonly #notes: Burst<Note>;

  private constructor(env: Pick<Env, "clock" | "log">) {
    this.#env = env;
    this.#failures = new Burst(env.clock, (types) => this.#logFailures(types));
    this.#notes = new Burst(env.clock, (notes) => this.#logNotes(notes));
  }

  /** Returns the log that all users of a client share, because they have the same API server. */
  static of(client: ListerWatcher, env: Pick<Env, "clock" | "log">): WatchLog {
    return logs.getOrInsertComputed(client, () => new WatchLog(env));
  }

  /** Call it for each failed attempt. */
  failed(watcher: Watcher, resource: Resource, thrown: unknown): void {
    const name = resourceName(resource);
    const reason = reasonOf(thrown);
    const error = messageOf(thrown);
    const { clock, log } = this.#env;
    // An error of this program is logged even if the next attempt succeeds.
    log[reason === "internal" ? "error" : "debug"]("List or watch failed", { resource: name, reason, error });
    const kind = OUTAGE.has(reason) ? "outage" : reason;
    const known = this.#types.get(name);
    const isNew = known?.failure.kind !== kind;
    const failure = { kind, reason, error, since: isNew ? clock.monotonic() : known.failure.since };
    const type = known ?? { name, watchers: new Set(), failure, failingSinceMs: 0, problem: undefined };
    if (!isFailing(type)) type.failingSinceMs = clock.now();
    type.watchers.add(watcher);
    type.failure = failure;
    this.#types.set(name, type);
    if (isNew) this.#failures.add(type);
  }

  /** Returns why a resource type cannot be listed or watched now. */
  failureOf(resource: Resource): WatchFailure | undefined {
    const type = this.#types.get(resourceName(resource));
    if (!type || !isFailing(type)) return undefined;
    const { reason, error, since } = type.failure;
    const { clock } = this.#env;
    return { reason, error, sinceMs: clock.now() - (clock.monotonic() - since) };
  }

  /** Whether a resource type that worked until this wall time cannot be listed or watched now. */
  hasFailuresSince(sinceMs: number): boolean {
    return [...this.#types.values()].some((type) => isFailing(type) && type.failingSinceMs >= sinceMs);
  }

  /** Call it after each success. */
  recovered(watcher: Watcher, resource: Resource): void {
    const type = this.#release(watcher, resource);
    if (!type?.problem) return;
    const now = this.#env.clock.monotonic();
    type.problem.recovery = { first: type.problem.recovery?.first ?? now, last: now };
    this.#recheckLater(type.problem);
  }

  /** Call it when a watcher stops: it no longer counts as failing. Logs what is left to log. */
  stopped(watcher: Watcher, resource: Resource): void {
    this.#failures.end();
    this.#notes.end();
    const type = this.#release(watcher, resource);
    if (type?.problem) this.#remove(type, type.problem);
    if (![...this.#types.values()].some(isFailing)) for (const problem of this.#problems) this.#recheck(problem);
  }

  /** Logs an event of one resource type. Types that have it at the same time share a line. */
  note(level: Note["level"], message: string, resource: Resource, fields: LogFields): void {
    this.#notes.add({ level, message, name: resourceName(resource), fields });
  }

  /** Returns the type if this was its last failing watcher. */
  #release(watcher: Watcher, resource: Resource): FailingType | undefined {
    if (this.#types.size === 0) return undefined;
    const type = this.#types.get(resourceName(resource));
    if (!type?.watchers.delete(watcher) || isFailing(type)) return undefined;
    if (!type.problem) this.#types.delete(type.name);
    return type;
  }

  #remove(type: FailingType, problem: Problem): void {
    if (!isFailing(type)) this.#types.delete(type.name);
    problem.types.delete(type);
    if (problem.types.size > 0) return;
    problem.timer?.cancel();
    this.#problems.delete(problem);
  }

  #logFailures(types: readonly FailingType[]): void {
    const changed = new Set(types.filter((type) => isFailing(type) && type.problem?.kind !== type.failure.kind));
    for (const [kind, group] of Map.groupBy(changed, ({ failure }) => failure.kind)) {
      const [{ failure }] = group as [FailingType];
      const { reason, error, since } = failure;
      // Some watches notice an outage later than others. But if many types fail long after a few, something new has happened.
      const known = [...this.#problems].find((other) => {
        if (other.kind !== kind) return false;
        // All requests send the same token.
        if (kind === "unauthorized") return true;
        return kind === "outage" && (since - other.since < MAX_NOTICE_MS || other.types.size > group.length);
      });
      const problem = known ?? { kind, since, types: new Set(), recovery: undefined, timer: undefined };
      this.#problems.add(problem);
      for (const type of group) {
        if (type.problem) this.#remove(type, type.problem);
        type.problem = problem;
        problem.types.add(type);
      }
      if (known) continue;
      this.#env.log.warn("Cannot watch resource types", { ...summarizeTypes(group), reason, error });
    }
  }

  #recheckLater(problem: Problem): void {
    problem.timer ??= this.#env.clock.setTimer(() => this.#recheck(problem), RECHECK_MS, { unref: true });
  }

  /** Logs the end of a problem if no type fails again. */
  #recheck(problem: Problem): void {
    const { recovery, since, types } = problem;
    problem.timer?.cancel();
    problem.timer = undefined;
    const failing = [...types].filter(isFailing);
    const recovered = [...types].filter((type) => !isFailing(type));
    if (recovered.length === 0) problem.recovery = undefined; // all types have failed again
    if (!recovery || recovered.length === 0) return;
    const isOver = failing.length === 0 || this.#env.clock.monotonic() - recovery.first >= MAX_RECOVERY_MS;
    if (!isOver) return this.#recheckLater(problem);
    problem.recovery = undefined;
    for (const type of recovered) this.#remove(type, problem);
    const after = formatDuration(recovery.last - since);
    const stillFailing = failing.length > 0 && { stillFailing: failing.map(({ name }) => name) };
    this.#env.log.info("Watching resource types again", { ...summarizeTypes(recovered), after, ...stillFailing });
  }

  #logNotes(notes: readonly Note[]): void {
    for (const group of Map.groupBy(notes, ({ message }) => message).values()) {
      const [{ level, message, name, fields }] = group as [Note];
      const common = Object.entries(fields).filter(([field, value]) => {
        return group.every((note) => note.fields[field] === value);
      });
      const subject = group.length === 1 ? { resource: name } : summarizeTypes(group);
      this.#env.log[level](message, { ...subject, ...Object.fromEntries(common) });
    }
  }
}

function isFailing({ watchers }: FailingType): boolean {
  return watchers.size > 0;
}

function summarizeTypes(types: readonly { readonly name: string }[]): { count: number; resources?: readonly string[] } {
  const resources = [...new Set(types.map(({ name }) => name))];
  const count = resources.length;
  return count > MAX_NAMES ? { count } : { count, resources };
}
