// Builds decoded objects so that they use as little memory as possible.
//
// Suppose that a cache holds 10,000 Jobs from one CronJob. Most have the same spec and owner, so we return the same
// object for each equal part, which is why decoded objects must never be modified. Parts are built bottom-up, so equal
// children are already identical, and `===` is enough to compare their parents.
//
// Recent parts are kept in a fixed-size table, until another part hashes to the same slot.
import type { Field, Shape } from "../shape.ts";
import { emptySlots, InternTable } from "./strings.ts";

/** A compiled shape. Both readers use it to find the fields of a message. */
export interface Plan {
  readonly fields: readonly PlannedField[];
  /** Fields by protobuf field number. Undefined for fields that are not kept. */
  readonly byNumber: readonly (PlannedField | undefined)[];
  readonly required: readonly PlannedField[];
  /** The fields with a `summary`, and the slot of their message. The field that has this slot comes last. */
  readonly summaries: readonly { readonly field: PlannedField; readonly from: number }[];
  readonly layout: Layout;
  /** Undefined for messages that are unique to an object, such as its metadata. */
  readonly sharing: Sharing | undefined;
}

export interface PlannedField {
  readonly name: string;
  /** Index of the field in its message. */
  readonly slot: number;
  readonly kind: Field["type"] | "strings" | "messages";
  readonly pointer: boolean;
  readonly required: boolean;
  /** The value of a required field that is missing. */
  readonly empty: unknown;
  /** Plan of a nested message. */
  readonly plan: Plan;
  readonly drop: readonly string[];
  readonly hasQuantities: boolean;
  readonly inlined: number | undefined;
  readonly summary: Field["summary"];
  /** Statistics for strings, lists and maps in this field. */
  readonly sharing: Sharing;
}

export function compileShape(shape: Shape<unknown>): Plan {
  return compile(shape, false);
}

function compile(shape: Shape<unknown>, isShared: boolean): Plan {
  const fields = shape.fields.map((field, slot) => planField(field, slot, isShared));
  const byNumber: (PlannedField | undefined)[] = [];
  const last = Math.max(0, ...shape.fields.map(({ number }) => number));
  for (let number = 0; number <= last; number += 1) {
    const slot = shape.fields.findIndex((field) => field.number === number && number > 0);
    byNumber.push(fields[slot]);
  }
  return {
    fields,
    byNumber,
    required: fields.filter((field) => field.required),
    summaries: shape.fields
      .flatMap(({ summary, number }, slot) =>
        summary ? { field: fields[slot] as PlannedField, from: byNumber[number]?.slot ?? slot } : [],
      )
      .toReversed(),
    layout: new Layout(),
    sharing: isShared ? new Sharing() : undefined,
  };
}

function planField(field: Field, slot: number, isParentShared: boolean): PlannedField {
  const { name, pointer, required = false, drop = [], hasQuantities = false, inlined, summary } = field;
  const plan = field.shape ? compile(field.shape, isParentShared || name !== "metadata") : EMPTY_PLAN;
  const empty = field.shape ? EMPTY : "";
  const kind = kindOf(field);
  const sharing = new Sharing();
  return { name, slot, kind, pointer, required, empty, plan, drop, hasQuantities, inlined, summary, sharing };
}

function kindOf(field: Field): PlannedField["kind"] {
  if (!field.repeated) return field.type;
  if (field.type === "message") return "messages";
  if (field.type === "string") return "strings";
  throw new TypeError(`invalid shape: field ${field.name} is a list of ${field.type}`);
}

/** Value of every empty message. It is frozen because objects share it. */
export const EMPTY: object = Object.freeze({});

/** The number of slots for recent messages, lists and maps. It must be a power of two. */
const RECENT = 16_384;
/** Larger maps, such as a ConfigMap's data, rarely have the same keys, so they get no layout. */
const MAX_LAYOUT_KEYS = 16;
/** Layouts are never freed, so we limit how many map keys can create. */
const MAX_MAP_LAYOUTS = 1_000;

/** Builds messages, lists and maps from the values that a reader puts on its stack, and reuses recent equal ones. */
export class ObjectBuilder {
  readonly strings: InternTable = new InternTable();
  /** Stack of values. A message starts at a `base`, and its nested messages after that. */
  readonly values: unknown[] = [];
  readonly #owners: unknown[] = emptySlots(RECENT);
  readonly #parts: (readonly unknown[] | undefined)[] = emptySlots(RECENT);
  readonly #built: (object | undefined)[] = emptySlots(RECENT);
  readonly #mapLayout: Layout = new Layout();
  #mapLayouts = 0;

  /** Builds a message from one value per field, starting at `base`. Undefined fields are left out. */
  message(plan: Plan, base: number, hash: number): object {
    const { fields } = plan;
    const { values } = this;
    const from = base + fields.length;
    let to = from;
    let { layout } = plan;
    for (let slot = 0; slot < fields.length; slot += 1) {
      const value = values[base + slot];
      if (value === undefined) continue;
      layout = layout.withSlot(slot, fields[slot] as PlannedField);
      values[to++] = value;
    }
    if (to === from) return EMPTY;
    if (!plan.sharing?.isWorthwhile()) return layout.build(values, from, 1);
    const slot = slotOf(hash);
    if (this.#isAt(slot, layout, from, to)) return plan.sharing.countHit(this.#built[slot] as object);
    return this.#remember(slot, layout, values.slice(from, to), layout.build(values, from, 1));
  }

  /** Builds a list from the values between `from` and `to`. */
  list(sharing: Sharing, from: number, to: number, hash: number): readonly unknown[] {
    if (!sharing.isWorthwhile()) return this.values.slice(from, to);
    const slot = slotOf(hash);
    if (this.#isAt(slot, sharing, from, to)) return sharing.countHit(this.#built[slot] as unknown[]);
    const list = this.values.slice(from, to);
    return this.#remember(slot, sharing, list, list);
  }

  /** Builds a map from alternating keys and values. The last of two equal keys wins. */
  map(sharing: Sharing, from: number, to: number, hash: number): object {
    if (!sharing.isWorthwhile()) return this.#buildMap(from, to);
    const slot = slotOf(hash);
    if (this.#isAt(slot, sharing, from, to)) return sharing.countHit(this.#built[slot] as object);
    return this.#remember(slot, sharing, this.values.slice(from, to), this.#buildMap(from, to));
  }

  #isAt(slot: number, owner: object, from: number, to: number): boolean {
    const { values } = this;
    const parts = this.#parts[slot];
    if (this.#owners[slot] !== owner || parts?.length !== to - from) return false;
    for (let part = 0; part < parts.length; part += 1) if (parts[part] !== values[from + part]) return false;
    return true;
  }

  #remember<B extends object>(slot: number, owner: object, parts: readonly unknown[], built: B): B {
    this.#owners[slot] = owner;
    this.#parts[slot] = parts;
    this.#built[slot] = built;
    return built;
  }

  #buildMap(from: number, to: number): object {
    const { values } = this;
    let layout: Layout | undefined = to - from > 2 * MAX_LAYOUT_KEYS ? undefined : this.#mapLayout;
    for (let at = from; at < to && layout; at += 2) layout = this.#nextMapLayout(layout, values[at] as string);
    if (layout) return layout.build(values, from + 1, 2);
    const pairs: [string, unknown][] = [];
    for (let at = from; at < to; at += 2) pairs.push([values[at] as string, values[at + 1]]);
    return Object.fromEntries(pairs);
  }

  /** Returns undefined if there are too many layouts. Clusters usually have few sets of label keys, but nothing limits them. */
  #nextMapLayout(layout: Layout, key: string): Layout | undefined {
    const known = layout.known(key);
    if (known || this.#mapLayouts === MAX_MAP_LAYOUTS) return known;
    this.#mapLayouts += 1;
    return layout.with({ name: key, kind: "string" });
  }
}

/** Multiplies by 2^32 divided by the golden ratio, which spreads similar hashes. */
function slotOf(hash: number): number {
  return (Math.imul(hash, 0x9e3779b1) >>> 8) & (RECENT - 1);
}

interface LayoutField {
  readonly name: string;
  readonly kind: string;
}

/**
 * A set of fields that occur together. We build objects by copying a template from JSON.parse, so that they share a V8
 * hidden class and have no spare capacity. An object that grows field by field takes 25% more memory.
 */
class Layout {
  readonly #fields: readonly LayoutField[];
  readonly #names: readonly string[];
  readonly #template: Readonly<Record<string, unknown>>;
  readonly #next: Map<string, Layout> = new Map();
  /** Contents of `#next` by slot, because array access is faster. */
  readonly #nextBySlot: (Layout | undefined)[] = [];

  constructor(fields: readonly LayoutField[] = []) {
    this.#fields = fields;
    this.#names = fields.map(({ name }) => name);
    // V8 stores integers and pointers differently. A matching template avoids a new hidden class for the first value.
    const members = fields.map(({ name, kind }) => `${JSON.stringify(name)}:${kind === "int" ? 0 : null}`);
    this.#template = JSON.parse(`{${members.join(",")}}`) as Record<string, unknown>;
  }

  /** Returns this layout plus the field with this slot in its plan. */
  withSlot(slot: number, field: LayoutField): Layout {
    return this.#nextBySlot[slot] ?? (this.#nextBySlot[slot] = this.with(field));
  }

  with(field: LayoutField): Layout {
    const known = this.#next.get(field.name);
    if (known) return known;
    const layout = new Layout([...this.#fields, field]);
    this.#next.set(field.name, layout);
    return layout;
  }

  /** Returns this layout plus a map key, if that layout exists already. */
  known(key: string): Layout | undefined {
    return this.#next.get(key);
  }

  /** Builds an object from every `step`th value, starting at `from`. */
  build(values: readonly unknown[], from: number, step: number): object {
    const object = { ...this.#template };
    const names = this.#names;
    for (let at = 0; at < names.length; at += 1) object[names[at] as string] = values[from + at * step];
    return object;
  }
}

const EMPTY_PLAN: Plan = {
  fields: [],
  byNumber: [],
  required: [],
  summaries: [],
  layout: new Layout(),
  sharing: undefined,
};

/** A field gets this many lookups before we judge its hit rate. */
const TRIAL_LOOKUPS = 512;
/** With fewer hits than one in 8 lookups, lookups cost more than they save and evict useful entries. */
const MIN_HIT_RATE = 1 / 8;
/** A field with few hits still looks up one in this many values, so that it can recover. */
const SAMPLE_EVERY = 64;
/** The counts are halved after this many lookups, so that old results fade. */
const HALVE_AFTER = 8_192;

/**
 * Decides whether it's worth looking for an equal value before building one. Specs and owners usually repeat, while
 * statuses and most labels don't, but that depends on the cluster. So each field tracks its own hit rate.
 */
export class Sharing {
  #lookups = 0;
  #hits = 0;
  #skipped = 0;

  /** Call this once per value. */
  isWorthwhile(): boolean {
    if (this.#lookups > TRIAL_LOOKUPS && this.#hits < this.#lookups * MIN_HIT_RATE) {
      this.#skipped += 1;
      if (this.#skipped % SAMPLE_EVERY !== 0) return false;
    }
    this.#lookups += 1;
    if (this.#lookups > HALVE_AFTER) {
      this.#lookups >>>= 1;
      this.#hits >>>= 1;
    }
    return true;
  }

  countHit<B>(found: B): B {
    this.#hits += 1;
    return found;
  }
}
