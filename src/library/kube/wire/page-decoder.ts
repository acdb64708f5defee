// Decodes the objects of lists and watches one at a time, so that a bad object can't take the others down.
//
// If one Job in a list of 500 has a field of the wrong type, we return the other 499. We also return that Job's
// metadata if it's readable, because a cache must not conclude that it was deleted.
import { type Clock, type Counter, type Env, TimeSlices } from "../../base/index.ts";
import type { UndecodableObject } from "../api.ts";
import { invalidObjectsTotal } from "../metrics.ts";
import { type DeepReadonly, keyOf, type KubeObject } from "../objects.ts";
import { type Resource, resourceName } from "../resource.ts";
import type { Codec, ListMeta, Raw } from "./codec.ts";
import { whyUndecodable } from "./frames.ts";

/** Must return quickly and not throw. `managedFields` works only during the call. */
export type DecodeObserver<T extends KubeObject> = (object: DeepReadonly<T>, managedFields: () => unknown) => void;

/** Decodes the objects of one resource type. Counts and logs objects that cannot be decoded. */
export class ObjectDecoder<T extends KubeObject> {
  readonly resource: Resource<T>;
  readonly codec: Codec;
  readonly clock: Clock;
  readonly #observers: DecodeObserver<KubeObject>[] = [];
  readonly #invalidObjects: Counter;
  readonly #log: Env["log"];
  #hasWarned = false;

  constructor(resource: Resource<T>, codec: Codec, { meter, log, clock }: Pick<Env, "meter" | "log" | "clock">) {
    const { group, version, resource: plural } = resource;
    this.resource = resource;
    this.codec = codec;
    this.clock = clock;
    this.#invalidObjects = meter
      .counter(invalidObjectsTotal)
      .labels({ group, version, resource: plural, reason: "decode_error" });
    this.#log = log;
  }

  observe(observer: DecodeObserver<T>): void {
    this.#observers.push(observer as DecodeObserver<KubeObject>);
  }

  /** Throws `DecodeError`. */
  decode(raw: Raw): DeepReadonly<T> {
    const object = this.codec.object(this.resource, raw);
    for (const observer of this.#observers) observer(object, () => this.codec.managedFields(raw));
    return object;
  }

  /**
   * Counts and logs an object that can't be decoded, and returns whatever metadata is readable in `rest`. Only the
   * first one is logged as a warning.
   */
  reject(why: string, rest: Raw | undefined): UndecodableObject {
    const object = rest && this.codec.identity(rest);
    this.#invalidObjects.inc();
    const fields = { resource: resourceName(this.resource), object: object && keyOf(object.metadata), why };
    this.#log[this.#hasWarned ? "debug" : "warn"]("Skipping undecodable object", fields);
    this.#hasWarned = true;
    return { object, why };
  }
}

/** Collects the objects of one page of a list. */
export class PageDecoder<T extends KubeObject> {
  readonly items: DeepReadonly<T>[] = [];
  /** These objects exist, so a cache must not treat them as deleted. */
  readonly undecodable: UndecodableObject[] = [];
  /**
   * Decoding has to yield explicitly, because awaiting data that has already arrived doesn't let the event loop run.
   */
  readonly slices: TimeSlices;
  metadata: ListMeta = {};
  readonly #decoder: ObjectDecoder<T>;

  constructor(decoder: ObjectDecoder<T>) {
    this.#decoder = decoder;
    this.slices = new TimeSlices(decoder.clock);
  }

  /** Throws `DecodeError`. */
  setMetadata(raw: Raw): void {
    this.metadata = this.#decoder.codec.listMeta(raw);
  }

  add(raw: Raw): void {
    try {
      this.items.push(this.#decoder.decode(raw));
    } catch (thrown) {
      this.addUndecodable(whyUndecodable(thrown), raw);
    }
  }

  addUndecodable(why: string, rest: Raw): void {
    this.undecodable.push(this.#decoder.reject(why, rest));
  }
}
