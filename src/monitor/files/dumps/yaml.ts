import {
  boolYaml11Tag,
  CORE_SCHEMA,
  intCoreTag,
  intYaml11Tag,
  load,
  type LoadOptions,
  mapTag,
  mergeTag,
  NOT_RESOLVED,
  type Schema,
  seqTag,
  type YAMLException,
} from "js-yaml";
import { isRecord, yamlProblem } from "../../../runtime/base/index.ts";
import { MAX_OBJECT_LENGTH, type Parsed } from "./format.ts";

/**
 * Yields the objects of YAML text: documents, and the items of Lists one by one. A problem affects only its item or document.
 *
 * No YAML parser can parse a List of 250 MB, or only one item of it. Therefore the text is split first, where that is safe: below a
 * top-level `items:`, each line with a dash at the indentation of the first one starts an item, because YAML indents the contents of an
 * item further (https://yaml.org/spec/1.2.2/#821-block-sequences). Each item is then parsed on its own.
 */
export async function* yamlObjects(batches: AsyncIterable<readonly string[]>): AsyncGenerator<Parsed, void, void> {
  const splitter = new Splitter();
  for await (const pieces of batches) {
    for (const piece of pieces) splitter.add(piece);
    yield* splitter.takeObjects();
  }
  splitter.end();
  yield* splitter.takeObjects();
}

/** `items:` of a List in block style, as kubectl writes it. */
const ITEMS = /^items:\s*(?:#.*)?\n?$/;
const DASH = /^( *)-(?:\s|$)/;
const EMPTY = /^\s*(?:#.*)?\n?$/;
/** Every object has these keys once. */
const TYPE_KEY = /^(apiVersion|kind):/;
const SEPARATOR = /^(?:---|\.\.\.)\s*(?:#.*)?\n?$/;

/** Splits text into documents and items. */
class Splitter {
  #line = 0;
  #incomplete = "";
  /** The current document without its items. */
  #document = new Part(1);
  #item: Part | undefined;
  /** Column of the items' dashes. Undefined outside of `items:`, "first" before the first item. */
  #dashColumn: number | "first" | undefined;
  #isList = false;
  /** Fields of the List so far. */
  #list: object = {};
  readonly #objects: Parsed[] = [];

  /** Returns the objects that have been completed since the last call. */
  takeObjects(): readonly Parsed[] {
    return this.#objects.splice(0);
  }

  /** Adds a line including its "\n", or part of a line. */
  add(piece: string): void {
    if (!piece.endsWith("\n")) {
      // Beyond this length, the object is rejected anyway.
      if (this.#incomplete.length <= MAX_OBJECT_LENGTH) this.#incomplete += piece;
      return;
    }
    const line = this.#incomplete + piece;
    this.#incomplete = "";
    this.#line += 1;
    this.#addLine(line.endsWith("\r\n") ? `${line.slice(0, -2)}\n` : line);
  }

  end(): void {
    if (this.#incomplete !== "") this.add("\n");
    this.#dropTruncatedItem();
    this.#endDocument();
  }

  /**
   * kubectl writes `kind: List` after the items. If it is missing, the last item may be valid YAML but incomplete: a Job without its status
   * would look stuck.
   */
  #dropTruncatedItem(): void {
    if (!this.#item || this.#document.hasKind()) return;
    this.#item = undefined;
    this.#objects.push({
      line: this.#line,
      problem: "is truncated: it ends within a List, whose last object is skipped",
    });
  }

  #addLine(line: string): void {
    if (SEPARATOR.test(line)) return this.#endDocument();
    if (this.#dashColumn !== undefined && this.#addItemLine(line)) return;
    // `kubectl get -o yaml >> FILE` writes no separator.
    if (this.#document.repeats(line)) this.#endDocument(this.#line);
    if (ITEMS.test(line)) {
      if (!this.#isList) this.#list = typeIn(this.#document.parse());
      this.#isList = true;
      this.#dashColumn = "first";
      return;
    }
    this.#document.add(line);
  }

  /** Returns false if the items end before this line. */
  #addItemLine(line: string): boolean {
    if (EMPTY.test(line)) {
      this.#item?.add(line);
      return true;
    }
    const column = DASH.exec(line)?.[1]?.length;
    if (this.#dashColumn === "first") this.#dashColumn = column;
    if (this.#dashColumn === undefined) return false;
    if (column === this.#dashColumn) {
      this.#endItem();
      this.#item = new Part(this.#line);
      this.#item.add(`${line.slice(0, column)} ${line.slice(column + 1)}`);
      return true;
    }
    if (line.search(/\S/) > this.#dashColumn) {
      this.#item?.add(line);
      return true;
    }
    this.#endItem();
    this.#dashColumn = undefined;
    return false;
  }

  #endItem(): void {
    const item = this.#item?.parse();
    this.#push(item && "json" in item ? { ...item, list: this.#list } : item);
    this.#item = undefined;
  }

  #endDocument(nextLine: number = this.#line + 1): void {
    this.#endItem();
    const document = this.#document.parse();
    if (this.#isList) Object.assign(this.#list, typeIn(document));
    // The rest of a List is not an object.
    if (!this.#isList || (document && "problem" in document)) this.#push(document);
    this.#document = new Part(nextLine);
    this.#dashColumn = undefined;
    this.#isList = false;
  }

  #push(parsed: Parsed | undefined): void {
    if (parsed) this.#objects.push(parsed);
  }
}

function typeIn(parsed: Parsed | undefined): object {
  const json = parsed && "json" in parsed ? parsed.json : undefined;
  return isRecord(json) ? { apiVersion: json["apiVersion"], kind: json["kind"] } : {};
}

/** Lines that are parsed together. */
class Part {
  readonly #firstLine: number;
  #text = "";
  #isEmpty = true;
  #isTooLong = false;
  readonly #typeKeys: string[] = [];

  constructor(firstLine: number) {
    this.#firstLine = firstLine;
  }

  add(line: string): void {
    this.#isEmpty &&= EMPTY.test(line);
    const key = TYPE_KEY.exec(line)?.[1];
    if (key !== undefined && !this.#typeKeys.includes(key)) this.#typeKeys.push(key);
    this.#isTooLong ||= this.#text.length + line.length > MAX_OBJECT_LENGTH;
    this.#text = this.#isTooLong ? "" : this.#text + line;
  }

  hasKind(): boolean {
    return this.#typeKeys.includes("kind");
  }

  /** Whether the line has a key that names the type for the second time. */
  repeats(line: string): boolean {
    return this.#typeKeys.includes(TYPE_KEY.exec(line)?.[1] ?? "");
  }

  /** Returns undefined if there are only comments. */
  parse(): Parsed | undefined {
    const line = this.#firstLine;
    if (this.#isTooLong) return { line, problem: `contains an object larger than ${MAX_OBJECT_LENGTH >> 20} MiB` };
    if (this.#isEmpty) return undefined;
    try {
      return { line, json: load(this.#text, OPTIONS) };
    } catch (error) {
      const { reason = error, mark } = error as Partial<YAMLException>;
      return { line: line + (mark?.line ?? 0), problem: `is not valid YAML: ${yamlProblem(reason)}` };
    }
  }
}

/**
 * Reads `yes`, `on`, `010`, `<<` and times as kubectl does, which differs from both YAML 1.1 and 1.2. The exceptions are `y` and `n`: they
 * remain text, because many programs write such text without quotes.
 */
const SCHEMA: Schema = CORE_SCHEMA.withTags(
  mergeTag,
  {
    ...boolYaml11Tag,
    resolve: (text, ...more) => (text.length === 1 ? NOT_RESOLVED : boolYaml11Tag.resolve(text, ...more)),
  },
  {
    ...intYaml11Tag,
    resolve: (text, ...more) => {
      // In YAML 1.1, 1:20 is 80.
      const value = text.includes(":") ? NOT_RESOLVED : intYaml11Tag.resolve(text, ...more);
      return value === NOT_RESOLVED ? intCoreTag.resolve(text, ...more) : value;
    },
  },
  // Rejects an anchor that contains itself.
  { ...mapTag, carrierIsResult: false },
  { ...seqTag, carrierIsResult: false },
);

/** kubectl writes no aliases. Aliases of aliases grow exponentially: with ten, an object becomes at most 40 times as large. */
const MAX_ALIASES = 10;

/** `json` accepts duplicate keys. */
const OPTIONS: LoadOptions = { schema: SCHEMA, json: true, maxAliases: MAX_ALIASES };
