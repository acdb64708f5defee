import { PasteFilter, withoutEscapes } from "../../../library/base/index.ts";
import { type ObjectParser, type Parsed } from "./format.ts";
import { JsonParser } from "./json.ts";
import { MarkedLogs, type OpenLog } from "./marked-logs.ts";
import { YamlParser } from "./yaml.ts";

/** Detects UTF-16 lines in a UTF-8 file. PowerShell appends in UTF-16, whatever the file's encoding is. */
// oxlint-disable-next-line no-control-regex -- every other byte is zero
const UTF_16 = /\0[^\0]\0|^\0\n$/;
/** kubectl prints the types that it could read, and an error for each of the others. */
const KUBECTL_ERROR =
  /^(?:Error from server\b|error: (?:the server|You must) |Unable to connect to the server|The connection to the server )/;

/** Recognizes, by its first line, output that users pass by mistake. */
const NOT_A_DUMP: readonly (readonly [RegExp, string])[] = [
  [/^Name: {2,}\S/, "is the output of kubectl describe"],
  [/^(?:NAMESPACE|NAME|LAST SEEN)(?: {2,}|[,\t])[A-Z]/, "is a table"],
];

const SKIPPING: ObjectParser = { endsBefore: (line) => /^(?:apiVersion:|\{)/.test(line), add: () => {}, end: () => {} };

/**
 * Splits text into sections, and parses each one as JSON or YAML.
 *
 * Suppose that someone pastes a terminal session: a prompt, some YAML, another prompt, and then JSON. Each section gets
 * its own parser, chosen by its first character. It ends at a line that can't belong to it, or where a container log
 * begins.
 */
export class SectionParser {
  readonly #onParsed: (parsed: Parsed) => void;
  readonly #onProblem: (problem: string) => void;
  readonly #remedy: string;
  readonly #logs: MarkedLogs;
  readonly #paste: PasteFilter = new PasteFilter();
  /** Undefined between sections. */
  #parser: ObjectParser | undefined;
  #line = 0;
  #isLineStart = true;
  /** The current line is not part of a section. */
  #skipsLine = false;
  #hasOtherEncoding = false;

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

  /** Adds a line including its "\n", or part of a line. */
  add(text: string): void {
    const piece = withoutEscapes(text);
    const isLineStart = this.#isLineStart;
    this.#isLineStart = piece.endsWith("\n");
    if (isLineStart) this.#line += 1;
    if (this.#logs.add(piece)) {
      this.#skipsLine = true;
      this.#endSection();
    } else if (isLineStart) this.#startLine(piece);
    else if (!this.#skipsLine) this.#addContent(piece);
  }

  end(): void {
    this.#endSection();
    if (this.#hasOtherEncoding) this.#onProblem(`has lines in another encoding, which are skipped: ${this.#remedy}`);
    if (this.#logs.isInLog) this.#onProblem(`is truncated in the middle of a container log: ${this.#remedy}`);
  }

  #startLine(piece: string): void {
    const line = this.#contentOf(piece);
    this.#skipsLine = line === undefined || line === "\n";
    if (line === undefined || this.#parser?.endsBefore(line)) this.#endSection();
    if (line !== undefined) this.#addContent(line);
  }

  /** Returns an empty line for one that is not part of an object, and undefined for one that ends a section. */
  #contentOf(piece: string): string | undefined {
    if (piece.includes("\0") && UTF_16.test(piece)) {
      this.#hasOtherEncoding = true;
      return "\n";
    }
    // The second byte of a line break in UTF-16 starts the next line.
    const line = this.#paste.clean(this.#hasOtherEncoding && piece.startsWith("\0") ? piece.slice(1) : piece);
    if (line === undefined || !KUBECTL_ERROR.test(line)) return line;
    const problem = "is a kubectl error, so objects may be missing: fix the cause, and create the dump again";
    this.#onParsed({ line: this.#line, problem });
    return "\n";
  }

  #addContent(piece: string): void {
    if (!this.#parser && piece.trim() === "") return;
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
