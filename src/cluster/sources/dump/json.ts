import { Assembler } from "stream-json/core/assembler.js";
import { jsonParser, type Token } from "stream-json/core/parser.js";
import { isRecord, type Json, messageOf, parseJson } from "../../../library/base/index.ts";
import { MAX_DEPTH } from "../../expressions/index.ts";
import {
  ELLIPSIS,
  type BodyLines,
  MAX_OBJECT_LENGTH,
  MAX_VALUES,
  type ObjectParser,
  type Parsed,
  SHORTENED,
  TOO_DEEP,
  TOO_LONG,
  TOO_MANY_VALUES,
} from "./format.ts";

/**
 * Limits beyond which we can't even skip an object, because the tokenizer still needs memory for each open bracket and
 * for the current string.
 */
const MAX_SKIPPED_DEPTH = 100_000;
const MAX_TOKEN_LENGTH = 2 * MAX_OBJECT_LENGTH;
const MAX_TOKEN_ESCAPES = 2 * MAX_VALUES;
/** The parser's own limits would end the file at an object that we can skip. */
const PARSER_OPTIONS = { streamValues: false, jsonStreaming: true, maxDepth: Infinity, maxPackedLength: Infinity };
/** Matches a value such as `***`, where a redaction tool has replaced the quotes too, and left invalid JSON. */
const BARE_REDACTION = /(?<=^\s*(?:"[^"]*": )?)\*{3}\w*\**(?=,?\s*$)/;
const BARE_ELLIPSIS = new RegExp(String.raw`^\s*(?:"[^"]*": )?${ELLIPSIS},?\s*$`);

/**
 * Parses JSON as a stream: single objects, consecutive objects, and the items of lists.
 *
 * The output of `kubectl get pods -A -o json` can be hundreds of megabytes, so we only hold one item at a time. An item
 * that exceeds a limit is skipped, and the others are still read. After invalid JSON, the rest of the section is lost,
 * but the objects before it are kept, and the problem has a line number. Valid objects of an ordinary size can bypass the
 * tokenizer (`addBody`), because `JSON.parse` is several times as fast.
 */
export class JsonParser implements ObjectParser {
  readonly #onParsed: (parsed: Parsed) => void;
  readonly #objects: ObjectAssembler;
  /** Undefined after invalid JSON. */
  #tokenize: ReturnType<typeof jsonParser> | undefined = jsonParser(PARSER_OPTIONS);
  /** Size of the text since the last token. */
  #tokenLength = 0;
  #tokenEscapes = 0;

  constructor(firstLine: number, onParsed: (parsed: Parsed) => void) {
    this.#onParsed = onParsed;
    this.#objects = new ObjectAssembler(firstLine, onParsed);
  }

  endsBefore(line: string): boolean {
    return this.#objects.depth === 0 && this.#tokenize !== undefined && /^[A-Za-z-]/.test(line);
  }

  add(piece: string): void {
    const tokens = this.#tokensIn(piece.includes("***") ? piece.replace(BARE_REDACTION, '"REDACTED"') : piece);
    if (!this.#tokenize) return;
    const escapes = escapesIn(piece);
    this.#objects.add(piece, escapes, tokens);
    const isInToken = tokens.length === 0 && !piece.endsWith("\n");
    this.#tokenLength = isInToken ? this.#tokenLength + piece.length : 0;
    this.#tokenEscapes = isInToken ? this.#tokenEscapes + escapes : 0;
    if (this.#objects.depth > MAX_SKIPPED_DEPTH) {
      this.#fail(`is skipped from here on: it is nested deeper than ${MAX_DEPTH} levels`);
    } else if (this.#tokenLength > MAX_TOKEN_LENGTH || this.#tokenEscapes > MAX_TOKEN_ESCAPES) {
      this.#fail("is skipped from here on: it contains a string that is far too long for an object");
    }
  }

  get isAtObjectStart(): boolean {
    return this.#tokenize !== undefined && this.#objects.isAtObjectStart;
  }

  addBody({ text, count }: BodyLines): boolean {
    // Each value takes at least one character, so a shorter text is within the limits on size.
    const json = text.length < MAX_VALUES - 2 ? parseJson(`{${text}}`) : undefined;
    if (!isRecord(json) || !isOrdinary(json, MAX_DEPTH)) return false;
    const isList = this.#objects.depth === 1 && ITEM_KEYS.values().some((key) => Array.isArray(json[key]));
    if (!isList) this.#objects.addParsed(json, count);
    return !isList;
  }

  end(): void {
    if (this.#tokenize && this.#objects.depth > 0)
      this.#fail("is truncated: it ends in the middle of an object or list");
  }

  #tokensIn(piece: string): readonly Token[] {
    try {
      const tokens = this.#tokenize?.(piece);
      return typeof tokens === "object" ? tokens.values : [];
    } catch (error) {
      this.#fail(BARE_ELLIPSIS.test(piece) ? SHORTENED : `is not valid JSON from here on: ${messageOf(error)}`);
      return [];
    }
  }

  #fail(problem: string): void {
    this.#tokenize = undefined;
    this.#onParsed({ line: this.#objects.line, problem });
  }
}

/** Whether a value has at most this many levels, and no number such as 1e999, which JSON can't write back. */
function isOrdinary(value: unknown, levels: number): boolean {
  if (typeof value !== "object" || value === null) return typeof value !== "number" || Number.isFinite(value);
  if (levels === 0) return false;
  if (Array.isArray(value)) return value.every((item) => isOrdinary(item, levels - 1));
  for (const key in value) if (!isOrdinary((value as Json)[key], levels - 1)) return false;
  return true;
}

/**
 * Counts the backslash escapes. The tokenizer concatenates strings at each one, which costs as much memory as a value.
 */
function escapesIn(piece: string): number {
  let count = 0;
  for (let at = piece.indexOf("\\"); at >= 0; at = piece.indexOf("\\", at + 2)) count += 1;
  return count;
}

/** The keys that hold a list's items. Rancher uses `data`. */
const ITEM_KEYS: ReadonlySet<string> = new Set(["items", "data"]);
/** Fields of a list that its items may need. */
const LIST_FIELDS: ReadonlySet<string> = new Set(["apiVersion", "api_version", "kind"]);

/** Assembles objects from tokens. For a list, it assembles each item separately, and never the list itself. */
class ObjectAssembler {
  depth = 0;
  line: number;
  readonly #onParsed: (parsed: Parsed) => void;
  /** Depth of the current list's items. Infinity outside of a list. */
  #itemDepth = Number.POSITIVE_INFINITY;
  #key = "";
  #lastToken: Token["name"] | undefined;
  /** The value at the top level, unless it is a list, or the current item. */
  #value: LimitedValue | undefined;
  /** Fields of the list so far. */
  #list: Record<string, unknown> = {};

  constructor(line: number, onParsed: (parsed: Parsed) => void) {
    this.line = line;
    this.#onParsed = onParsed;
  }

  /** Adds the tokens that end in this piece of text. */
  add(piece: string, escapes: number, tokens: readonly Token[]): void {
    this.#value?.addText(piece.length, escapes);
    for (const token of tokens) this.#add(token);
    if (piece.endsWith("\n")) this.line += 1;
  }

  get isAtObjectStart(): boolean {
    return this.#value?.tokens === 1 && this.#lastToken === "startObject";
  }

  /** Takes the object that has just started, and the number of lines before its closing brace. */
  addParsed(json: unknown, lines: number): void {
    this.#value?.setParsed(json);
    this.line += lines;
  }

  #add(token: Token): void {
    const { name } = token;
    this.#lastToken = name;
    if (name === "endObject" || name === "endArray") this.depth -= 1;
    else this.#start(token);
    if (this.depth < this.#itemDepth) this.#itemDepth = Number.POSITIVE_INFINITY;
    // A list shows that its type was collected, even without items.
    if (this.depth === 0 && name === "endObject" && !this.#value)
      this.#onParsed({ line: this.line, json: { ...this.#list, items: [] } });
    this.#value?.add(token, this.depth);
    if (this.#value?.depth !== this.depth) return;
    const parsed = this.#value.parsed();
    this.#value = undefined;
    this.#onParsed(this.depth === 0 ? parsed : { ...parsed, list: this.#list });
  }

  #start(token: Token): void {
    const { name } = token;
    if (this.depth === 0) [this.#list, this.#key] = [{}, ""];
    if (this.depth === 0 || this.depth === this.#itemDepth) this.#value = new LimitedValue(this.line, this.depth);
    if (this.depth === 1) this.#addListField(token);
    if (name === "startArray" && (this.depth === 0 || (this.depth === 1 && ITEM_KEYS.has(this.#key)))) {
      this.#value = undefined;
      this.#itemDepth = this.depth + 1;
    }
    if (name === "startObject" || name === "startArray") this.depth += 1;
  }

  #addListField(token: Token): void {
    if (token.name === "keyValue") this.#key = token.value;
    if (token.name !== "stringValue" || !LIST_FIELDS.has(this.#key)) return;
    this.#list[this.#key] = token.value;
  }
}

/** One value, which is dropped as soon as it exceeds a limit. */
class LimitedValue {
  /** Number of brackets around it. */
  readonly depth: number;
  readonly #line: number;
  /** The assembler, or the problem if the value exceeds a limit. */
  #assembler: Assembler | string = new Assembler();
  #length = 0;
  tokens = 0;
  #parsed: unknown;

  constructor(line: number, depth: number) {
    this.#line = line;
    this.depth = depth;
  }

  addText(length: number, escapes: number): void {
    this.tokens += escapes;
    this.#length += length;
    if (this.#length > MAX_OBJECT_LENGTH && typeof this.#assembler !== "string") this.#assembler = TOO_LONG;
  }

  /** `depth` is the number of open brackets after the token. */
  add(token: Token, depth: number): void {
    if (typeof this.#assembler === "string") return;
    this.#assembler.consume(token);
    this.tokens += 1;
    if (depth - this.depth > MAX_DEPTH) this.#assembler = TOO_DEEP;
    else if (this.tokens > MAX_VALUES) this.#assembler = TOO_MANY_VALUES;
  }

  setParsed(json: unknown): void {
    this.#parsed = json;
  }

  parsed(): Parsed {
    const [line, assembler] = [this.#line, this.#assembler];
    if (this.#parsed !== undefined) return { line, json: this.#parsed, isDetached: true };
    return typeof assembler === "string" ? { line, problem: assembler } : { line, json: assembler.current };
  }
}
