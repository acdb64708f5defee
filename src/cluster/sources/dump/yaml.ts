import { isRecord } from "../../../library/base/index.ts";
import { MAX_OBJECT_LENGTH, MAX_VALUES, type ObjectParser, type Parsed, TOO_LONG, TOO_MANY_VALUES } from "./format.ts";
import { ItemParser, parseYaml } from "./yaml-parse.ts";

/** `items:` of a List in block style, as kubectl writes it. */
const ITEMS = /^items:\s*(?:#.*)?\n?$/;
/** The lines around the items of a List, as `kubectl get -o kyaml` writes them. It indents their contents further. */
const FLOW_ITEMS = /^ {2}items: \[\{\s*$/;
const NEXT_FLOW_ITEM = /^ {2}\}, \{\s*$/;
const FLOW_ITEMS_END = /^ {2}(\}?\]),?\s*$/;
const DASH = /^( *)-(?:\s|$)/;
const EMPTY = /^\s*(?:#.*)?\n?$/;
/** Every object has each of these keys once, so a repeated one starts the next object. */
const OWN_KEY = /^(apiVersion|kind|metadata):/;
const SEPARATOR = /^(?:---|\.\.\.)\s*(?:#.*)?\n?$/;
/** Matches a top-level line of prose: it starts with a letter, but has no colon that would make it a key. */
const PROSE = /^\p{L}(?![^\n]*:(?:\s|$))/u;
/** Matches whatever can start a value. It also matches inside strings, so counting these overestimates. */
const VALUE_START = /[\n,[{]|[-?:] /g;

/**
 * Parses YAML one document or list item at a time, so that a problem only affects that document or item.
 *
 * A List from `kubectl get pods -A -o yaml` can be 250 MB, which is too much for a YAML parser. So we split the text
 * first. Below a top-level `items:`, every dash in the same column as the first one starts a new item. That's safe,
 * because YAML indents an item's contents further (https://yaml.org/spec/1.2.2/#821-block-sequences). What we know
 * about a List is reset at the end of its document.
 */
export class YamlParser implements ObjectParser {
  readonly #onParsed: (parsed: Parsed) => void;
  #line: number;
  #incomplete = "";
  /** The current document without its items. */
  #document: YamlChunk;
  #item: YamlChunk | undefined;
  #items: ItemParser = new ItemParser();
  /** Column of the items' dashes. Undefined outside of `items:`, "first" before the first item. */
  #dashColumn: number | "first" | undefined;
  #isInFlowItems = false;
  #isList = false;
  /** Whether the document is a top-level array, without a List around it. */
  #isArray = false;
  /** Fields of the List so far. */
  #list: object = {};

  constructor(firstLine: number, onParsed: (parsed: Parsed) => void) {
    this.#onParsed = onParsed;
    this.#line = firstLine - 1;
    this.#document = new YamlChunk(firstLine);
  }

  /** Whether the line starts prose or JSON. A brace may instead start a document in flow style, as `kubectl get -o kyaml` writes it. */
  endsBefore(line: string): boolean {
    if (this.#document.hasKind() && PROSE.test(line)) return true;
    return line.startsWith("{") && (this.#isArray || this.#document.isBlock);
  }

  add(piece: string): void {
    if (!piece.endsWith("\n")) {
      // Beyond this length, the object is rejected anyway.
      if (this.#incomplete.length <= MAX_OBJECT_LENGTH) this.#incomplete += piece;
      return;
    }
    const line = this.#incomplete + piece;
    this.#incomplete = "";
    this.#line += 1;
    this.#addLine(line);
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
    if (!this.#item || this.#isArray || this.#document.hasKind()) return;
    this.#item = undefined;
    this.#onParsed({
      line: this.#line,
      problem: "is truncated: it ends in the middle of a List, whose last object is skipped",
    });
  }

  #addLine(line: string): void {
    // In YAML, these dots end a document. Before the end of a List, they stand for lines that someone has left out.
    if (line.startsWith("...")) this.#dropTruncatedItem();
    if (SEPARATOR.test(line)) return this.#endDocument();
    if (this.#isInFlowItems) return this.#addFlowLine(line);
    if (this.#document.isEmpty || this.#document.isBlock || !FLOW_ITEMS.test(line)) return this.#addBlockLine(line);
    this.#list = {};
    this.#isList = true;
    return this.#startFlowItem();
  }

  #addBlockLine(line: string): void {
    if (!this.#isList && !this.#isArray && this.#document.isEmpty && DASH.test(line)) {
      this.#isArray = true;
      this.#dashColumn = "first";
    }
    if (this.#dashColumn !== undefined && this.#addItemLine(line)) return;
    // `kubectl get -o yaml >> FILE` writes no separator.
    if (this.#isArray || this.#document.endsBefore(line)) this.#endDocument(this.#line);
    if (ITEMS.test(line)) {
      if (!this.#isList) this.#list = typeIn(this.#document.parse());
      this.#isList = true;
      this.#dashColumn = "first";
      return;
    }
    this.#document.add(line);
  }

  /**
   * Each item is wrapped in an array, so that it still parses if unusual formatting hides the boundary to the next one.
   */
  #startFlowItem(): void {
    this.#isInFlowItems = true;
    this.#item = new YamlChunk(this.#line);
    this.#item.add("[{\n");
  }

  #addFlowLine(line: string): void {
    const isNext = NEXT_FLOW_ITEM.test(line);
    const end = isNext ? "}]" : FLOW_ITEMS_END.exec(line)?.[1];
    this.#item?.add(end ?? line);
    if (end === undefined) return;
    const parsed = this.#item?.parse();
    this.#item = undefined;
    this.#isInFlowItems = false;
    if (!parsed || "problem" in parsed) this.#push(parsed);
    else for (const json of [parsed.json].flat()) this.#push({ json, line: parsed.line, list: this.#list });
    if (isNext) this.#startFlowItem();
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
      this.#item = new YamlChunk(this.#line);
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
    const item = this.#item?.parse((text, line) => this.#items.parse(text, line, Number(this.#dashColumn)));
    this.#push(item && "json" in item && this.#isList ? { ...item, list: this.#list } : item);
    this.#item = undefined;
  }

  #endDocument(nextLine: number = this.#line + 1): void {
    this.#endItem();
    const document = this.#document.parse();
    if (this.#isList) Object.assign(this.#list, typeIn(document));
    // The rest of a List is not an object.
    if (!this.#isList || (document && "problem" in document)) this.#push(document);
    this.#document = new YamlChunk(nextLine);
    this.#dashColumn = undefined;
    this.#isInFlowItems = false;
    this.#isList = false;
    this.#isArray = false;
    this.#items = new ItemParser();
  }

  #push(parsed: Parsed | undefined): void {
    if (parsed) this.#onParsed(parsed);
  }
}

function typeIn(parsed: Parsed | undefined): object {
  const json = parsed && "json" in parsed ? parsed.json : undefined;
  return isRecord(json) ? { apiVersion: json["apiVersion"] ?? json["api_version"], kind: json["kind"] } : {};
}

/** The lines of one document or one item of a list, which are parsed together. */
class YamlChunk {
  readonly #firstLine: number;
  #text = "";
  /** The first character that is not in a comment. */
  #start: string | undefined;
  #lines = 0;
  /** The limit that the text exceeds. */
  #excess: string | undefined;
  readonly #ownKeys: string[] = [];

  constructor(firstLine: number) {
    this.#firstLine = firstLine;
  }

  /** Whether there are only comments. */
  get isEmpty(): boolean {
    return this.#start === undefined;
  }

  get isBlock(): boolean {
    return !this.isEmpty && this.#start !== "{" && this.#start !== "[";
  }

  add(line: string): void {
    if (this.isEmpty && !EMPTY.test(line)) this.#start = line.trimStart()[0];
    const key = OWN_KEY.exec(line)?.[1];
    if (key !== undefined && !this.#ownKeys.includes(key)) this.#ownKeys.push(key);
    this.#lines += 1;
    if (this.#text.length + line.length > MAX_OBJECT_LENGTH) this.#excess ??= TOO_LONG;
    if (this.#lines > MAX_VALUES) this.#excess ??= TOO_MANY_VALUES;
    this.#text = this.#excess === undefined ? this.#text + line : "";
  }

  hasKind(): boolean {
    return this.#ownKeys.includes("kind");
  }

  /** Whether the line starts an object: after another one, or after text that is not part of any. */
  endsBefore(line: string): boolean {
    const key = OWN_KEY.exec(line)?.[1];
    if (key === undefined) return false;
    if (this.#ownKeys.length > 0) return this.#ownKeys.includes(key);
    const parsed = key === "apiVersion" && this.isBlock ? this.parse() : undefined;
    return parsed !== undefined && "json" in parsed && !isRecord(parsed.json);
  }

  /** Returns undefined if there are only comments. */
  parse(parser: typeof parseYaml = parseYaml): Parsed | undefined {
    if (this.isEmpty) return undefined;
    const problem = this.#excess ?? (hasTooManyValues(this.#text) ? TOO_MANY_VALUES : undefined);
    if (problem !== undefined) return { line: this.#firstLine, problem };
    return parser(this.#text, this.#firstLine);
  }
}

function hasTooManyValues(text: string): boolean {
  if (text.length <= MAX_VALUES) return false;
  const starts = text.matchAll(VALUE_START);
  for (let count = 0; count <= MAX_VALUES; count += 1) if (starts.next().done) return false;
  return true;
}
