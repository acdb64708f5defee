import { foreignLine, withoutEscapes } from "../../../library/base/index.ts";
import { type BodyLines, type ObjectParser, type Parsed } from "./format.ts";
import { JsonParser } from "./json.ts";
import { MarkedLogs, type OpenLog } from "./marked-logs.ts";
import { pieceEnd } from "./text.ts";
import { YamlParser } from "./yaml.ts";

/** What kubectl prints to standard error although it succeeds: warnings of the API server, its own log, and the note for an empty list. */
const KUBECTL_REMARK = /^(?:Warning: |[IW]\d{4} \d\d:\d\d:\d\d\.\d+ |No resources found\b)/;
/** kubectl prints the types that it could read, and an error for each of the others. */
const KUBECTL_ERROR =
  /^(?:Error from server\b|error: (?:the server|You must) |Unable to connect to the server|The connection to the server )/;

/** Recognizes, by its first line, output that users pass by mistake. */
const NOT_A_DUMP: readonly (readonly [RegExp, string])[] = [
  [/^Name: {2,}\S/, "is the output of kubectl describe"],
  [/^(?:NAMESPACE|NAME|LAST SEEN)(?: {2,}|[,\t])[A-Z]/, "is a table"],
];

/**
 * How much text we hold back to see the end of an indented object. A longer object is parsed line by line, which applies
 * the limits on its size as it goes.
 */
const MAX_HELD_LENGTH = 1 << 18;
/** A search for an object's end may cover a whole chunk, so we stop searching in a chunk after this many were in vain. */
const MAX_MISSES = 2;
const OPENING_LINE = /^[ \t]*\{\n$/;

const SKIPPING: ObjectParser = { endsBefore: (line) => /^(?:apiVersion:|\{)/.test(line), add: () => {}, end: () => {} };

/**
 * Splits text into sections, and parses each one as JSON or YAML.
 *
 * Suppose that a script appends the output of several commands to one file, or that `kubectl cluster-info dump` prints
 * JSON between logs. Each section gets its own parser, chosen by its first character. It ends at a line that can't
 * belong to it, or where a container log begins.
 *
 * Going line by line is slow, so there's a shortcut for JSON as kubectl prints it. If an object starts with a line that has
 * only "{", we look for a "}" with the same indentation, and offer the parser everything in between. It only accepts
 * valid JSON, which can't contain any of the lines that we look for here.
 */
export class SectionParser {
  readonly #onParsed: (parsed: Parsed) => void;
  readonly #onProblem: (problem: string) => void;
  readonly #remedy: string;
  readonly #logs: MarkedLogs;
  /** Undefined between sections. */
  #parser: ObjectParser | undefined;
  #line = 0;
  #isLineStart = true;
  /** The current line is not part of a section. */
  #skipsLine = false;
  /** How the last line of the object that has just been opened should start. */
  #closing: string | undefined;
  /** The text after that line, until we've found the end. */
  #held = "";
  #searchedLength = 0;

  /** `onProblem` receives problems without a line. Each continues a sentence that starts with the name of the file. */
  constructor(
    onParsed: (parsed: Parsed) => void,
    onProblem: (problem: string) => void,
    remedy: string,
    openLog: OpenLog,
  ) {
    this.#logs = new MarkedLogs(openLog);
    this.#remedy = remedy;
    this.#onParsed = onParsed;
    this.#onProblem = onProblem;
  }

  /** Adds a chunk from `textChunks`. */
  add(chunk: string): void {
    this.#held += chunk;
    // A pipe may deliver a few bytes at a time, and we mustn't search everything again for each of them.
    if (this.#held.length >= 2 * this.#searchedLength || (!chunk.endsWith("\n") && chunk !== "")) this.#read(true);
  }

  /** Parses what is held back. Call it after the last chunk, even if the file couldn't be read to its end. */
  flush(): void {
    this.#read(false);
  }

  #read(mayHold: boolean): void {
    const text = this.#held;
    let [at, misses] = [0, 0];
    while (at < text.length) {
      if (this.#closing !== undefined && misses < MAX_MISSES) {
        const body = linesBefore(this.#closing, text, at);
        if (!body && mayHold && text.length - at < MAX_HELD_LENGTH && text.endsWith("\n")) break;
        if (body && this.#parser?.addBody?.(body)) [at, this.#line] = [at + body.text.length, this.#line + body.count];
        else misses += 1;
      }
      const piece = text.slice(at, pieceEnd(text, at));
      at += piece.length;
      this.#addPiece(piece);
      const opens = this.#parser?.isAtObjectStart === true && OPENING_LINE.test(piece);
      this.#closing = opens ? `${piece.slice(0, -2)}}` : undefined;
    }
    this.#held = text.slice(at);
    this.#searchedLength = this.#held.length;
  }

  #addPiece(piece: string): void {
    const isLineStart = this.#isLineStart;
    this.#isLineStart = piece.endsWith("\n");
    if (isLineStart) this.#line += 1;
    if (this.#logs.add(withoutEscapes(piece))) {
      this.#skipsLine = true;
      this.#endSection();
    } else if (isLineStart) this.#startLine(piece);
    else if (!this.#skipsLine) this.#addContent(piece);
  }

  end(): void {
    this.#endSection();
    if (this.#logs.isInLog) this.#onProblem(`is truncated in the middle of a container log: ${this.#remedy}`);
  }

  #startLine(line: string): void {
    const foreign = foreignLine(line);
    const isError = KUBECTL_ERROR.test(line);
    this.#skipsLine = foreign !== undefined || isError || KUBECTL_REMARK.test(line) || line.startsWith("#");
    if (foreign) {
      this.#onParsed({ line: this.#line, problem: `${foreign.problem}: ${foreign.remedy}` });
      this.#endSection();
      this.#parser = SKIPPING;
      return;
    }
    if (isError) {
      const problem = "is a kubectl error, so objects may be missing: fix the cause, and create the dump again";
      this.#onParsed({ line: this.#line, problem });
    }
    if (!this.#skipsLine && this.#parser?.endsBefore(line)) this.#endSection();
    // An empty line keeps the parser's line numbers right.
    this.#addContent(this.#skipsLine ? "\n" : line);
  }

  #addContent(piece: string): void {
    if (!this.#parser && /^\s*(?:#|$)/.test(piece)) return;
    this.#parser ??= this.#parserFor(piece.trimStart());
    this.#parser.add(piece);
  }

  #parserFor(start: string): ObjectParser {
    const [, mistake] = NOT_A_DUMP.find(([pattern]) => pattern.test(start)) ?? [];
    if (mistake === undefined) return new (/^[[{]/.test(start) ? JsonParser : YamlParser)(this.#line, this.#onParsed);
    const problem = `${mistake}: ${this.#remedy}`;
    if (this.#line === 1) this.#onProblem(problem);
    else this.#onParsed({ line: this.#line, problem });
    return SKIPPING;
  }

  #endSection(): void {
    this.#parser?.end();
    this.#parser = undefined;
  }
}

/** Returns the lines from `start` up to the first that begins with `closing`. Undefined if none does. */
function linesBefore(closing: string, text: string, start: number): BodyLines | undefined {
  const last = closing.length - 1;
  for (let at = start, count = 0; at < text.length; at = pieceEnd(text, at), count += 1) {
    // Comparing the brace first spares us the indentation of most lines.
    if (text[at + last] === "}" && text.startsWith(closing, at)) return { text: text.slice(start, at), count };
  }
  return undefined;
}
