import { isDeepStrictEqual } from "node:util";
import { keyOf } from "../../library/kube/index.ts";
import { changes, type NextStep } from "../../cluster/findings/index.ts";
import type { Digest } from "../../cluster/profiles/index.ts";
import { isNamed, type NameTest, parseName } from "./names.ts";

/** A Deployment, StatefulSet or DaemonSet. It stays the same object while its digest changes. */
export interface AppsWorkload {
  readonly kind: string;
  readonly object: Digest;
  readonly isDeleted: boolean;
}

interface WorkloadEntry extends AppsWorkload {
  object: Digest;
  isDeleted: boolean;
}

/** Kubernetes truncates the prefix of a generated name to this length. */
export const MAX_NAME_START = 58;
/**
 * Names are indexed by this many final letters. That narrows down a search, and keeps each workload in only a few
 * lists.
 */
const INDEXED_LETTERS = 2;
/** How many deleted controller workloads to remember. The oldest is forgotten first. */
const MAX_DELETED = 200;

/**
 * Indexes the workloads that may run controllers by name, ServiceAccount, owner and release, because a cluster can have
 * too many to scan.
 *
 * A deleted workload normally leaves the index at once. But if someone deletes an operator's Deployment, we want to say
 * that the operator was uninstalled, so a followed workload stays until `MAX_DELETED` later ones push it out.
 */
export class Workloads {
  /** By UID. */
  readonly #entries: Map<string, WorkloadEntry> = new Map();
  readonly #index: Map<string, WorkloadEntry[]> = new Map();
  readonly #patterns: Map<string, (object: Digest) => boolean> = new Map();
  /** The existing workloads that run a controller. On deletion, they move to `#deleted` and stay in the index. */
  readonly #followed: Set<AppsWorkload> = new Set();
  readonly #deleted: WorkloadEntry[] = [];

  set(kind: string, object: Digest): void {
    const known = this.#entries.get(object.metadata.uid);
    const entry = known ?? { kind, object, isDeleted: false };
    const hasSameKeys = known !== undefined && isDeepStrictEqual(known.object.workload, object.workload);
    if (known && !hasSameKeys) this.#unlist(known);
    entry.object = object;
    entry.isDeleted = object.deletedAt !== undefined;
    if (hasSameKeys) return;
    this.#entries.set(object.metadata.uid, entry);
    for (const key of this.#keysOf(object)) this.#list(key, entry);
  }

  remove({ metadata }: Digest): void {
    const entry = this.#entries.get(metadata.uid);
    if (!entry) return;
    this.#entries.delete(metadata.uid);
    entry.isDeleted = true;
    if (!this.#followed.delete(entry)) return this.#unlist(entry);
    const oldest = this.#deleted.push(entry) > MAX_DELETED ? this.#deleted.shift() : undefined;
    if (oldest) this.#unlist(oldest);
  }

  /** Removes a workload that is no longer read. It may still exist, so it does not count as uninstalled. */
  forget(object: Digest): void {
    const entry = this.#entries.get(object.metadata.uid);
    if (entry) this.#followed.delete(entry);
    this.remove(object);
  }

  /** Marks a workload as running a controller, so that it is remembered after its deletion. */
  follow(workload: AppsWorkload): void {
    if (!workload.isDeleted) this.#followed.add(workload);
  }

  /** Whether a workload that runs a controller has no ready pod. */
  hasDown(): boolean {
    return this.#followed.values().some(({ object }) => object.downSince !== undefined);
  }

  /** Returns the workloads that ran a controller, and were scaled to zero, or deleted and not created again. */
  removed(): readonly AppsWorkload[] {
    const wantsPods = ({ isDeleted, object }: AppsWorkload): boolean => !isDeleted && object.replicas !== 0;
    return [...this.#followed, ...this.#deleted].filter(({ object: { metadata } }) => {
      const namesakes = this.called(metadata.name).filter(({ object }) => keyOf(object.metadata) === keyOf(metadata));
      return !namesakes.some(wantsPods);
    });
  }

  /** Returns the workloads that match NAME or NAMESPACE/NAME, and follows them, including later ones. */
  named(pattern: string | undefined): readonly AppsWorkload[] {
    if (pattern === undefined) return [];
    if (!this.#patterns.has(pattern)) {
      const matches = isNamed(pattern);
      this.#patterns.set(pattern, matches);
      for (const entry of this.#entries.values()) if (matches(entry.object)) this.#list(`pattern ${pattern}`, entry);
    }
    return this.#at(`pattern ${pattern}`);
  }

  /** Returns the workloads with this name, comparing only the part that fits into the name of a pod. */
  called(name: string): readonly AppsWorkload[] {
    return this.#at(`name ${name.slice(0, MAX_NAME_START)}`);
  }

  /** `account` is NAMESPACE/NAME. */
  withAccount(account: string): readonly AppsWorkload[] {
    return this.#at(`account ${account}`);
  }

  ownedBy(ownerUid: string): readonly AppsWorkload[] {
    return this.#at(`owner ${ownerUid}`);
  }

  inRelease(release: string): readonly AppsWorkload[] {
    return this.#at(`release ${release}`);
  }

  /** Returns the workloads whose name, or whose namespace, passes the test. */
  fitting(test: NameTest, field: "name" | "namespace" = "name"): readonly AppsWorkload[] {
    const listed = new Set(test.endings.flatMap((letters) => this.#at(endingKey(field, letters))));
    return [...listed].filter(({ object }) => test.fits(parseName(object.metadata[field] ?? "")));
  }

  #at(key: string): readonly WorkloadEntry[] {
    return this.#index.get(key) ?? [];
  }

  #list(key: string, entry: WorkloadEntry): void {
    const entries = this.#index.get(key);
    if (entries) entries.push(entry);
    else this.#index.set(key, [entry]);
    if (key.startsWith("pattern ")) this.follow(entry);
  }

  #unlist(entry: WorkloadEntry): void {
    for (const key of this.#keysOf(entry.object)) {
      const rest = this.#at(key).filter((other) => other !== entry);
      if (rest.length > 0) this.#index.set(key, rest);
      else this.#index.delete(key);
    }
  }

  #keysOf(object: Digest): ReadonlySet<string> {
    const { name, namespace = "" } = object.metadata;
    const { account, owner, releases = [] } = object.workload ?? {};
    const patterns = [...this.#patterns].filter(([, matches]) => matches(object));
    return new Set([
      `name ${name.slice(0, MAX_NAME_START)}`,
      ...endingKeys("name", name),
      ...endingKeys("namespace", namespace),
      ...(account === undefined ? [] : [`account ${namespace}/${account}`]),
      ...(owner ? [`owner ${owner.uid}`] : []),
      ...releases.map((release) => `release ${release}`),
      ...patterns.map(([pattern]) => `pattern ${pattern}`),
    ]);
  }
}

function endingKeys(field: string, text: string): readonly string[] {
  const { words, stem } = parseName(text);
  return [words, stem].map((some) => endingKey(field, some.join("")));
}

function endingKey(field: string, letters: string): string {
  return `end of ${field} ${letters.slice(-INDEXED_LETTERS)}`;
}

export function nameOfWorkload({ kind, object }: AppsWorkload): string {
  return `${kind} ${keyOf(object.metadata)}`;
}

/** Returns the next step that restarts the workload. `when` is the condition, such as "If it does nothing". */
export function restartStep(workload: AppsWorkload, when: string): NextStep {
  return changes.restartWorkload(workload.object, kubectlKind(workload), when);
}

export function kubectlKind({ kind }: AppsWorkload): string {
  return kind.toLowerCase();
}
