import type { Informer, InformerEvent } from "../../../src/library/cache/index.ts";
import { compareVersions, keyOf, type KubeObject } from "../../../src/library/kube/index.ts";
import { type HistoryPlayer, type Snapshot, snapshot } from "./histories.ts";

/** Keeps a copy of the cache from events alone, and records events that contradict earlier ones. */
export class EventCopy {
  readonly #objects: Map<string, { uid: string; version: string }> = new Map();
  readonly violations: string[] = [];

  readonly handler = (event: InformerEvent<KubeObject>): void => {
    const { metadata } = event.object;
    const key = keyOf(metadata);
    const known = this.#objects.get(key);
    if (event.type === "add" && known) this.#report(event, "exists already");
    if (event.type === "update" && known?.version !== event.old.metadata.resourceVersion)
      this.#report(event, "old is not the last state received");
    if (event.type === "update" && known?.uid !== event.old.metadata.uid) this.#report(event, "old has another UID");
    if (event.type === "delete" && known?.uid !== metadata.uid) this.#report(event, "does not exist");
    if (event.type === "delete") this.#objects.delete(key);
    else this.#objects.set(key, { uid: metadata.uid, version: metadata.resourceVersion });
  };

  get state(): Snapshot {
    return new Map([...this.#objects].map(([key, { version }]) => [key, version]));
  }

  #report({ type, object: { metadata } }: InformerEvent<KubeObject>, what: string): void {
    this.violations.push(`${type} ${metadata.name}@${metadata.resourceVersion}: ${what}`);
  }
}

/** Checks the guarantees of an informer while a history is played. */
export class Observer {
  readonly violations: string[] = [];
  readonly copies: EventCopy[] = [];
  readonly #informer: Informer;
  readonly #history: HistoryPlayer;
  /** True from a rollback of the API server until the informer has noticed it. */
  #isRolledBack = false;

  constructor(informer: Informer, history: HistoryPlayer) {
    this.#informer = informer;
    this.#history = history;
    const check = (): boolean => {
      this.#compare();
      return false;
    };
    const checkAgain = (): void => {
      this.#isRolledBack = false;
      informer.when(check).then(checkAgain, () => {}); // resolves after a rollback, rejects at the end
    };
    checkAgain();
    history.onRollback = (target) => {
      this.#isRolledBack ||= compareVersions(informer.lastStoreSyncResourceVersion(), target) === 1;
    };
    this.addHandler();
  }

  addHandler(): void {
    const copy = new EventCopy();
    this.copies.push(copy);
    this.#informer.addHandler(copy.handler);
    this.#informer.addHandler((event) => {
      // The object of a tombstone can have a version from before a rollback.
      if (this.#isRolledBack || (event.type === "delete" && event.tombstone)) return;
      const version = this.#informer.lastStoreSyncResourceVersion();
      const { name, resourceVersion } = event.object.metadata;
      if (compareVersions(version, resourceVersion) !== -1) return;
      this.violations.push(`received ${name}@${resourceVersion} while the cache was at ${version}`);
    });
  }

  /** The cache must contain exactly the objects that the API server had at the cache's version. */
  #compare(): void {
    if (this.#isRolledBack || this.#history.isLossy) return;
    const version = this.#informer.lastStoreSyncResourceVersion();
    const expected = text(this.#history.stateAt(version));
    const actual = text(snapshot(this.#informer.lister.list()));
    if (actual !== expected) this.violations.push(`at ${version}: cache has ${actual}, API server had ${expected}`);
  }
}

export function text(state: Snapshot): string {
  return [...state]
    .map(([key, version]) => `${key}@${version}`)
    .sort()
    .join(" ");
}
