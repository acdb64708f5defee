import { Assembler } from "stream-json/core/assembler.js";
import { jsonParser, type Token } from "stream-json/core/parser.js";
import { messageOf } from "../../../runtime/base/index.ts";
import { MAX_OBJECT_LENGTH, type Parsed } from "./format.ts";

/**
 * Yields the objects of JSON text as soon as each is complete: single objects, consecutive objects, and the items of lists. Never holds a
 * whole list. After invalid JSON, the rest of the text is lost.
 *
 * Parses line by line, so that a problem has its line, and does not affect the objects before it.
 */
export async function* jsonObjects(batches: AsyncIterable<readonly string[]>): AsyncGenerator<Parsed, void, void> {
  const parse = jsonParser({ streamValues: false, jsonStreaming: true });
  const items = new ObjectAssembler();
  for await (const pieces of batches) {
    for (const piece of pieces) {
      try {
        items.add(piece, parse(piece));
      } catch (error) {
        yield* items.takeObjects();
        yield { line: items.line, problem: `is not valid JSON from here on: ${messageOf(error)}` };
        return;
      }
    }
    yield* items.takeObjects();
  }
  if (items.depth > 0) yield { line: items.line, problem: "is truncated: it ends within an object or list" };
}

/** Fields of a list that its items may need. */
const LIST_FIELDS: ReadonlySet<string> = new Set(["apiVersion", "kind"]);

/** Assembles objects from tokens. Omits `items` from the object that contains them. */
class ObjectAssembler {
  depth = 0;
  line = 1;
  /** Depth of the current list's items. Infinity outside of a list. */
  #itemDepth = Number.POSITIVE_INFINITY;
  #key = "";
  #outer = new Assembler();
  #item: Assembler | undefined;
  #isList = false;
  /** Fields of the list so far. */
  #list: Record<string, unknown> = {};
  #startLine = 1;
  #length = 0;
  readonly #objects: Parsed[] = [];

  /** Returns the objects that have been completed since the last call. */
  takeObjects(): readonly Parsed[] {
    return this.#objects.splice(0);
  }

  /** Adds the tokens that end in this piece of text. Throws if an object is too long. */
  add(piece: string, tokens: ReturnType<ReturnType<typeof jsonParser>>): void {
    if (typeof tokens === "object") for (const token of tokens.values) this.#add(token);
    if (piece.endsWith("\n")) this.line += 1;
    if (this.depth === 0 && typeof tokens === "object") this.#length = 0;
    if (piece === "\n") return;
    this.#length += piece.length;
    if (this.#length > MAX_OBJECT_LENGTH) throw new Error(`object larger than ${MAX_OBJECT_LENGTH >> 20} MiB`);
  }

  #add(token: Token): void {
    const { name } = token;
    const isStart = name === "startObject" || name === "startArray";
    const isEnd = name === "endObject" || name === "endArray";
    if (isStart) this.#start(name);
    if (isEnd) this.depth -= 1;
    if (this.depth === 1) this.#addListField(token);
    if (isEnd && this.depth < this.#itemDepth) this.#itemDepth = Number.POSITIVE_INFINITY;
    (this.#item ?? this.#outer).consume(token);
    if (isEnd || (!isStart && name !== "keyValue")) this.#end();
  }

  #addListField(token: Token): void {
    if (token.name === "keyValue") this.#key = token.value;
    if (token.name !== "stringValue" || !LIST_FIELDS.has(this.#key)) return;
    this.#list[this.#key] = token.value;
  }

  #start(name: "startObject" | "startArray"): void {
    if (this.depth === 0) this.#startOuter();
    if (this.depth === this.#itemDepth) {
      this.#item = new Assembler();
      this.#startLine = this.line;
      this.#length = 0;
    }
    this.depth += 1;
    const isItems = this.depth === 2 && this.#key === "items" && !this.#isList;
    if (name === "startArray" && (this.depth === 1 || isItems)) {
      this.#isList = true;
      this.#itemDepth = this.depth;
    }
  }

  #startOuter(): void {
    this.#outer = new Assembler();
    this.#isList = false;
    this.#list = {};
    this.#key = "";
    this.#startLine = this.line;
    this.#length = 0;
  }

  #end(): void {
    if (this.#item && this.depth === this.#itemDepth) {
      this.#objects.push({ json: this.#item.current, line: this.#startLine, list: this.#list });
      this.#item = undefined;
      this.#length = 0;
    } else if (this.depth === 0 && !this.#isList) {
      this.#objects.push({ json: this.#outer.current, line: this.#startLine });
    }
  }
}
