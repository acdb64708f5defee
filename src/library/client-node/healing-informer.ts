import { callHandler, errorFields, omitUndefined, StalewatchError } from "../base/index.ts";
import { handlerErrors, type Informer, type Lister } from "../cache/index.ts";
import { type KubeObject, type Resource, resourceName, type Scope } from "../kube/index.ts";
import type { ClientNodeInformer, MakeInformerOptions } from "./api.ts";
import { originalOf } from "./cached-form.ts";
import { InformerRun, type InformerTarget, type InformerVerb } from "./informer-run.ts";
import { INFORMER_METRICS } from "./metrics.ts";
import { type ApplicationEnv, envOf } from "./settings.ts";
import { Succession } from "./succession.ts";

type Listener = (value: never) => unknown;

/** Keeps an informer running for a controller. */
export interface InformerHold extends Pick<InformerRun, "cache" | "failed"> {
  release(): Promise<void>;
}

/**
 * The informer that applications get. It has their listeners, and decides when a cache runs: from `start` to `stop`,
 * and while a controller holds it.
 *
 * Suppose that an `error` handler calls `stop` and then `start`, as client-node needs. Really doing so would skip the
 * backoff, and make the cache forget for how long it has been failing. So `stop` only silences the listeners at first,
 * and ends the run in the next turn of the event loop if nobody has started it again. If someone has, only an open watch
 * is replaced.
 */
export class HealingInformer<T> implements ClientNodeInformer<T> {
  readonly resource: Resource;
  readonly scope: Scope;
  readonly #target: InformerTarget;
  readonly #ownOptions: MakeInformerOptions;
  readonly #succession: Succession;
  #options: MakeInformerOptions;
  #env: ApplicationEnv;
  /** The arrays are replaced instead of modified, so that a listener can remove itself. */
  readonly #listeners: Record<InformerVerb, readonly Listener[]> = {
    add: [],
    update: [],
    delete: [],
    connect: [],
    error: [],
  };
  /** Changes that reached the cache after `stop`. The listeners get them after the next `start`. */
  #undelivered: [verb: InformerVerb, object: unknown][] = [];
  #isStarted = false;
  #holds = 0;
  #run: InformerRun | undefined;
  #ended: Promise<void> = Promise.resolve();
  /** The last cache that has had a list. It stays readable after its run. */
  #shown: { readonly cache: Informer; readonly lister: Lister<KubeObject> } | undefined;

  constructor(target: InformerTarget, options: MakeInformerOptions = {}) {
    this.resource = target.resource;
    this.scope = target.scope;
    this.#target = target;
    this.#succession = new Succession(target, () => void this.stop());
    this.#options = this.#ownOptions = omitUndefined(options);
    this.#env = envOf(options, INFORMER_METRICS);
  }

  on(verb: InformerVerb | "change", listener: Listener): void {
    for (const one of this.#verbsOf(verb)) this.#listeners[one] = [...this.#listeners[one], listener];
  }

  off(verb: InformerVerb | "change", listener: Listener): void {
    for (const one of this.#verbsOf(verb)) {
      const at = this.#listeners[one].indexOf(listener);
      if (at >= 0) this.#listeners[one] = this.#listeners[one].toSpliced(at, 1);
    }
  }

  start(): Promise<void> {
    this.#succession.started();
    if (!this.#isStarted) this.#run?.watchAgain();
    this.#isStarted = true;
    return this.#ensureRun(true).whenAttempted();
  }

  stop(): Promise<void> {
    this.#isStarted = false;
    setImmediate(() => this.#stopIfUnused());
    return Promise.resolve();
  }

  get(name: string, namespace?: string): T | undefined {
    const cached = this.#shown?.lister.get({ name, namespace: namespace || "" });
    return cached && (originalOf(cached) as T);
  }

  list(namespace?: string): readonly T[] {
    return (this.#shown?.lister.list(namespace || undefined).map(originalOf) ?? []) as T[];
  }

  latestResourceVersion(): string {
    return this.#shown?.cache.lastStoreSyncResourceVersion() ?? "";
  }

  /** Takes the options that it lacks from a controller, unless another controller is already running with it. */
  inherit({ registry, auditEvery, env }: MakeInformerOptions): void {
    if (this.#holds > 0) return;
    this.#options = { ...this.#options, ...omitUndefined({ registry, auditEvery, env }), ...this.#ownOptions };
    this.#env = envOf(this.#options, INFORMER_METRICS);
    // A cache can't move its metrics to another registry, but a new one can continue where it stops.
    if (!this.#run || this.#run.failed.aborted) return;
    this.#stopRun();
    this.#ensureRun(true);
  }

  /** If the informer isn't running, it starts with a list, so that the controller doesn't reconcile old objects. */
  hold(): InformerHold {
    this.#holds += 1;
    const { cache, failed } = this.#ensureRun(false);
    const release = async (): Promise<void> => {
      this.#holds -= 1;
      if (this.#stopIfUnused()) await this.#ended;
    };
    return { cache, failed, release };
  }

  get #isUsed(): boolean {
    return this.#isStarted || this.#holds > 0;
  }

  #ensureRun(resumes: boolean): InformerRun {
    for (const [verb, object] of this.#undelivered.splice(0)) this.#emit(verb, object);
    if (this.#run && !this.#run.failed.aborted) return this.#run;
    this.#run = new InformerRun({
      ...this.#target,
      ...this.#options,
      env: this.#env,
      previous: this.#ended.then(() => this.#shown?.cache),
      resumes,
      onSynced: (cache) => {
        if (this.#shown?.cache !== cache) this.#shown = { cache, lister: cache.overlay() };
      },
      emit: (verb, value) => this.#emit(verb, value),
    });
    this.#ended = this.#run.ended;
    return this.#run;
  }

  #stopIfUnused(): boolean {
    if (!this.#isUsed) this.#stopRun();
    return !this.#isUsed;
  }

  #stopRun(): void {
    this.#run?.stop();
    this.#run = undefined;
  }

  #emit(verb: InformerVerb, value: unknown): void {
    if (!this.#isUsed) {
      if (verb !== "connect" && verb !== "error") this.#undelivered.push([verb, value]);
      return;
    }
    if (verb === "error") return this.#succession.report(() => this.#callListeners(verb, value));
    if (verb !== "connect") this.#succession.worked();
    this.#callListeners(verb, value);
  }

  #callListeners(verb: InformerVerb, value: unknown): void {
    for (const listener of this.#listeners[verb]) {
      callHandler(
        () => listener(value as never),
        (thrown) => this.#listenerFailed(verb, thrown),
      );
    }
  }

  #listenerFailed(event: InformerVerb, thrown: unknown): void {
    const { meter, log } = this.#env;
    handlerErrors(meter, this.resource).inc();
    log.error("Event handler failed", { resource: resourceName(this.resource), event, ...errorFields(thrown) });
  }

  #verbsOf(verb: InformerVerb | "change"): readonly InformerVerb[] {
    if (verb === "change") return ["add", "update", "delete"];
    if (Object.hasOwn(this.#listeners, verb)) return [verb];
    const remedy = "use add, update, delete, change, connect or error";
    throw new StalewatchError("BAD_ARGUMENTS", `an informer has no event named ${verb}`, remedy);
  }
}
