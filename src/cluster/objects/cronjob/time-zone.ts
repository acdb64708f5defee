import { BoundedMap } from "../../../library/base/index.ts";

export const UTC = "UTC";

/** kube-apiserver validates each part of spec.timeZone with this pattern. */
const ZONE_PART = /^(?!-)[A-Za-z._\-0-9+]{1,14}$/;

/**
 * How far apart we sample a zone's offset. No zone changes it and back within a week, so if two neighboring samples
 * agree, the offset is constant in between.
 */
const STEP_MS = 7 * 24 * 3_600_000;

/** How many samples a zone keeps. It's enough for the five years over which a schedule is searched. */
const MAX_STEPS = 300;

/** Every valid zone that was asked for. Never emptied, since there's only a limited number of zones. */
const zones: Map<string, TimeZone> = new Map();

/** A time zone of the IANA database, with its offsets from UTC. Accepts only names that a CronJob's `spec.timeZone` may have. */
export class TimeZone {
  readonly name: string;
  /** Undefined for UTC, because most schedules use it and creating the first formatter costs 5 MB. */
  readonly #format: Intl.DateTimeFormat | undefined;
  /** Offsets at multiples of `STEP_MS`, because formatting a time takes microseconds, and a guess compares dozens of zones. */
  readonly #steps: BoundedMap<number, number> = new BoundedMap(MAX_STEPS);

  private constructor(name: string, format: Intl.DateTimeFormat | undefined) {
    this.name = name;
    this.#format = format;
  }

  /** Returns undefined if there is no such zone. Names are case-sensitive, as in Kubernetes. */
  static of(name: string): TimeZone | undefined {
    if (name === UTC) return zones.getOrInsertComputed(name, () => new TimeZone(name, undefined));
    const known = zones.get(name);
    if (known) return known;
    // JavaScript also accepts offsets ("+01:00") and any case, but Kubernetes does not.
    const isValid = /^[A-Z]/.test(name) && name.split("/").every((part) => ZONE_PART.test(part)) && name !== "Local";
    if (!isValid) return undefined;
    try {
      const format = new Intl.DateTimeFormat("en-US", { timeZone: name, timeZoneName: "longOffset" });
      const canonical = format.resolvedOptions().timeZone;
      if (canonical !== name && canonical.toLowerCase() === name.toLowerCase()) return undefined;
      return zones.getOrInsertComputed(name, () => new TimeZone(name, format));
    } catch {
      // It throws only for unknown zones.
      return undefined;
    }
  }

  /** Returns the offset from UTC in milliseconds. */
  offsetAt(ms: number): number {
    if (!this.#format) return 0;
    const step = Math.floor(ms / STEP_MS);
    const before = this.#offsetAtStep(step);
    return before === this.#offsetAtStep(step + 1) ? before : this.#readOffset(ms);
  }

  #offsetAtStep(step: number): number {
    return this.#steps.getOrInsertComputed(step, () => this.#readOffset(step * STEP_MS));
  }

  #readOffset(ms: number): number {
    const text = this.#format?.format(ms) ?? "";
    const [, sign, hours = "0", minutes = "0", seconds = "0"] = /GMT([+-])(\d+):(\d+)(?::(\d+))?$/.exec(text) ?? [];
    const size = (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds)) * 1_000;
    return sign === "-" ? -size : size;
  }

  /** Returns the first change of the offset after `from` and until `to`, in whole seconds. */
  changeBetween(from: number, to: number): number | undefined {
    if (!this.#format) return undefined;
    const before = this.offsetAt(from);
    let low = from;
    while (low < to) {
      let high = Math.min(low + STEP_MS, to);
      if (this.offsetAt(high) === before) {
        low = high;
        continue;
      }
      while (high - low > 1_000) {
        const middle = Math.floor((low + high) / 2);
        if (this.offsetAt(middle) === before) low = middle;
        else high = middle;
      }
      return Math.floor(high / 1_000) * 1_000;
    }
    return undefined;
  }
}
