import { type Env, noopLog, noopMeter, whenAborted, withTimeout } from "../../../runtime/base/index.ts";
import { Informer, type InformerEvent } from "../../../runtime/cache/index.ts";
import { type Digest, digestResource } from "../../profiles/index.ts";
import type { Admission } from "../found/admissions.ts";
import type { Delivery } from "../found/found-digests.ts";
import { noResponse, unreadable } from "../found/refusals.ts";
import { scopesOf } from "../scopes.ts";
import { Confirmations } from "./confirmations.ts";

const CONFIRM_TIMEOUT_MS = 10_000;
/** About a minute, with two relists. */
const MAX_FAILED_CONFIRMATIONS = 12;

interface FoundCacheOptions extends Delivery {
  /** Empty for all. */
  readonly namespaces: readonly string[];
  readonly env: Env;
}

/** Watches one found type with one watch per scope, without metrics and logs. The observer has it from its last list until its admission ends. */
export class FoundCache {
  readonly #admission: Admission;
  readonly #options: FoundCacheOptions;
  readonly #informers: readonly Informer<Digest>[];
  readonly #confirmations: Confirmations;
  #isDelivered = false;
  #confirming: Promise<void> | undefined;

  constructor(admission: Admission, options: FoundCacheOptions) {
    const { type, client } = admission;
    const { observer, keptLabels, namespaces } = options;
    const env = { ...options.env, meter: noopMeter, log: noopLog };
    const resource = digestResource(type, keptLabels);
    this.#admission = admission;
    this.#options = options;
    this.#informers = scopesOf(type, namespaces).map((scope) => new Informer({ client, resource, scope, env }));
    const relist = ({ metadata }: Digest): void =>
      void this.#informers.find(({ lister }) => lister.get(metadata))?.relist("verification");
    this.#confirmations = new Confirmations({ type, resource, client, observer, relist, clock: env.clock });
  }

  get isDelivered(): boolean {
    return this.#isDelivered;
  }

  get confirmedAt(): number {
    return this.#confirmations.confirmedAt;
  }

  /** Resolves when the admission has ended. */
  async run(): Promise<void> {
    const { signal } = this.#admission;
    for (const informer of this.#informers) informer.addHandler((event) => this.#onEvent(event));
    await Promise.all([...this.#informers.map((informer) => informer.run({ signal })), this.#deliver()]);
    await this.#confirming;
  }

  /** Joins a confirmation that is in progress. Never rejects. */
  async confirm(): Promise<void> {
    if (this.#isDelivered) await (this.#confirming ??= this.#confirm().finally(() => (this.#confirming = undefined)));
  }

  async #confirm(): Promise<void> {
    const [{ clock }, { signal }, ms] = [this.#options.env, this.#admission, CONFIRM_TIMEOUT_MS];
    const timeoutError = (): Error => noResponse(ms);
    await withTimeout({ clock, ms, signal, timeoutError }, (limited) => this.#confirmations.confirm(limited));
    const problem = this.#confirmations.problemAfter(MAX_FAILED_CONFIRMATIONS);
    if (problem !== undefined) this.#admission.refuse(unreadable(`its cache is not up to date: ${problem}`));
  }

  async #deliver(): Promise<void> {
    const { type, signal } = this.#admission;
    const { observer } = this.#options;
    // They reject only after the abort.
    await Promise.allSettled(this.#informers.map((informer) => informer.whenSynced(signal)));
    if (signal.aborted) return;
    observer.addType(type);
    this.#isDelivered = true;
    // In one step, so that no answer has a part of the type.
    for (const { lister } of this.#informers)
      for (const object of lister.list()) this.#onEvent({ type: "add", object, cause: "list" });
    await whenAborted(signal);
    this.#isDelivered = false;
    observer.removeType(type);
  }

  #onEvent(event: InformerEvent<Digest>): void {
    const { type, signal } = this.#admission;
    const { observer, env } = this.#options;
    if (!this.#isDelivered || signal.aborted) return;
    const object = event.object as Digest;
    const sighting = { at: env.clock.now(), isLive: event.cause === "watch" };
    if (event.type === "update" && event.old.metadata.uid !== object.metadata.uid)
      observer.remove(type, event.old as Digest, { ...sighting, isLive: false });
    if (event.type === "delete") observer.remove(type, object, sighting);
    else observer.set(type, object, sighting);
  }
}
