// Shares the `fieldsV1` trees of managedFields between objects, which take half of a pod's memory and parsing time.
//
// Two pods of one Deployment have nearly the same trees, but not quite: each has a key with its own IP address. So we
// share subtrees. For each position in a tree, we remember the last few texts that appeared there, with their values.
// If the input continues with one of them, we skip it without parsing. Shared values are frozen. Nothing else in an
// object is shared, because applications modify their objects.
import { isRecord } from "../base/index.ts";

/** Enough for the field managers of one object, or for the workloads that are changing at the same time. */
const RECENT_TEXTS = 8;
/** Everything is forgotten after this many characters have been remembered, which bounds the memory. */
const MAX_REMEMBERED = 500_000;
/** What a position costs, in characters. */
const POSITION_COST = 200;

const MARKER = '"fieldsV1":';
const KEY = /"(?:[^"\\]|\\.)*":/y;
const NO_FIELDS: object = Object.freeze({});

/** A path in the trees, such as `f:spec` and then `f:containers`. */
interface Position {
  readonly name: string;
  /** The most recently added one comes first. */
  readonly recent: { readonly text: string; readonly value: object }[];
  /** By the key's JSON. */
  readonly children: Map<string, Position>;
}

/** The trees of one resource type. */
export class SharedFields {
  #root: Position = newPosition("");
  #remembered = 0;
  /** Where the last tree that `#read` returned ends. */
  #end = 0;

  /** Like `JSON.parse`, for a watch event. */
  parseEvent(text: string): unknown {
    const trees: object[] = [];
    let rest = "";
    let from = 0;
    for (let at = text.indexOf(MARKER); at >= 0; at = text.indexOf(MARKER, from)) {
      const tree = this.#readTree(text, at + MARKER.length);
      if (!tree) return JSON.parse(text);
      rest += text.slice(from, at + MARKER.length) + trees.length;
      trees.push(tree);
      from = this.#end;
    }
    const event: unknown = JSON.parse(rest + text.slice(from));
    const entries = entriesOf(isRecord(event) ? event["object"] : undefined);
    // The marker may also appear elsewhere, as in an object that embeds another.
    if (trees.length > 0 && (entries.length !== trees.length || entries.some(({ fieldsV1 }, at) => fieldsV1 !== at)))
      return JSON.parse(text);
    for (const [at, tree] of trees.entries()) (entries[at] as Entry).fieldsV1 = tree;
    return event;
  }

  /** Replaces the trees of a parsed object, unless they're shared already. */
  shareIn(object: unknown): void {
    for (const entry of entriesOf(object)) {
      if (Object.isFrozen(entry.fieldsV1) || Object.isFrozen(entry)) continue;
      const tree = this.#readTree(JSON.stringify(entry.fieldsV1), 0);
      if (tree) entry.fieldsV1 = tree;
    }
  }

  #readTree(text: string, at: number): object | undefined {
    if (this.#remembered > MAX_REMEMBERED) [this.#root, this.#remembered] = [newPosition(""), 0];
    try {
      return this.#read(text, at, this.#root);
    } catch {
      return undefined; // a key with an invalid escape, or a tree that's too deep
    }
  }

  /** Returns undefined for anything but nested objects without white space, which is how the API server writes them. */
  #read(text: string, start: number, position: Position): object | undefined {
    if (text[start] !== "{") return undefined;
    this.#end = start + 2;
    if (text[start + 1] === "}") return NO_FIELDS;
    for (const known of position.recent) {
      this.#end = start + known.text.length;
      if (text[this.#end - 1] === "}" && text.slice(start, this.#end) === known.text) return known.value;
    }
    const value: Record<string, object> = {};
    let at = start;
    do {
      KEY.lastIndex = at + 1;
      if (!KEY.test(text)) return undefined;
      const valueAt = KEY.lastIndex;
      const child = this.#childOf(position, text.slice(at + 1, valueAt - 1));
      const fields = child.name === "__proto__" ? undefined : this.#read(text, valueAt, child);
      if (!fields) return undefined;
      value[child.name] = fields;
      at = this.#end;
    } while (text[at] === ",");
    if (text[at] !== "}") return undefined;
    this.#end = at + 1;
    this.#remembered += this.#end - start;
    position.recent.unshift({ text: detached(text.slice(start, this.#end)), value: Object.freeze(value) });
    if (position.recent.length > RECENT_TEXTS) position.recent.pop();
    return value;
  }

  #childOf({ children }: Position, key: string): Position {
    const known = children.get(key);
    if (known) return known;
    const child = newPosition(JSON.parse(key) as string);
    this.#remembered += POSITION_COST;
    children.set(detached(key), child);
    return child;
  }
}

interface Entry {
  fieldsV1?: unknown;
}

function newPosition(name: string): Position {
  return { name, recent: [], children: new Map() };
}

function entriesOf(object: unknown): readonly Entry[] {
  const metadata = isRecord(object) ? object["metadata"] : undefined;
  const entries = isRecord(metadata) ? metadata["managedFields"] : undefined;
  return Array.isArray(entries) ? entries.filter(isRecord) : [];
}

/** Copies a slice, which would otherwise keep its whole event in memory. */
function detached(slice: string): string {
  return ` ${slice}`.slice(1);
}
