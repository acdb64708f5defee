// Measures how long custom objects take to become ready.
//
// Suppose that someone edits a Database at 09:00, and its status says Ready for the new generation at 09:04. That's one
// measurement, if a watch delivered both. Another edit starts the clock again, and a pause or a deletion discards it.
import type { Meter } from "../../library/base/index.ts";
import { isOfKubernetes } from "../../library/kube/index.ts";
import { type Digest, isAcknowledged, type ObjectArrival, type ProfiledType } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import { readySeconds } from "../metrics.ts";
import type { ReadinessView } from "../report.ts";
import { DelayAccount } from "./delay-account.ts";

/** As many as can be watched at once. A type keeps its series after it's uninstalled, so they could otherwise add up. */
const MAX_TYPES = 300;

export class ReadyTimes {
  readonly #meter: Meter;
  /** When the change arrived that each object isn't ready for yet, wall time in milliseconds. */
  readonly #starts: WeakMap<Digest, number> = new WeakMap();
  readonly #accounts: Map<string, DelayAccount> = new Map();

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  set(type: ProfiledType, object: Digest, old: Digest | undefined, { at, isLive }: ObjectArrival): void {
    if (isOfKubernetes(type.group) || object.state === "paused" || object.deletedAt !== undefined) return;
    const hasChanged = !old || (object.wanted !== old.wanted && isUnacknowledged(object));
    const startMs = hasChanged ? (isLive ? at : undefined) : this.#starts.get(old);
    if (startMs === undefined) return;
    if (!object.isReady) this.#starts.set(object, startMs);
    else if (isLive && !hasChanged)
      this.#accountOf(type)?.add({ lowerBoundMs: at - startMs, upperBoundMs: at - startMs }, undefined);
  }

  /** Returns undefined until an object of the type has been measured. */
  view(type: ProfiledType): ReadinessView | undefined {
    const resource = pluralOf(type);
    const account = this.#accounts.get(resource);
    const count = account?.view()?.count;
    if (!account || !count) return undefined;
    return { kind: type.kind, resource, count, usuallySeconds: Math.round(account.usualMs()) / 1_000 };
  }

  #accountOf(type: ProfiledType): DelayAccount | undefined {
    const resource = pluralOf(type);
    if (!this.#accounts.has(resource) && this.#accounts.size < MAX_TYPES) {
      const histogram = this.#meter.histogram(readySeconds).labels({ resource, object_kind: type.kind });
      this.#accounts.set(resource, new DelayAccount(histogram));
    }
    return this.#accounts.get(resource);
  }
}

/** Without a status subresource, the controller's own writes raise the generation too, but those count as acknowledged. */
function isUnacknowledged({ wanted, handled }: Digest): boolean {
  return wanted !== undefined && !isAcknowledged(handled, wanted);
}
