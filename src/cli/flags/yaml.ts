import {
  type Alias,
  type Document,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseAllDocuments,
  visit,
  type YAMLError,
} from "yaml";
import {
  fileProblem,
  firstForeignLine,
  isRecord,
  type Json,
  messageOf,
  oneLine,
  readTextSync,
  StalewatchError,
  yamlProblem,
} from "../../library/base/index.ts";
import { unknownName, UsageError } from "../errors.ts";
import type { Migration } from "./migrations.ts";
import { withPlainIndentation, withPlainTypography } from "./typography.ts";

/** Much more than any configuration needs. The parser uses a kilobyte for each level of nesting. */
const MAX_LENGTH = 128 * 1_024;
/** No encoding needs more for `MAX_LENGTH` characters. */
const MAX_BYTES = 4 * MAX_LENGTH;

/** Reads a map from the YAML file that a flag names. In `spelled`, also `True`, `0.0` and an empty value are the text in the file. */
export function readMap(
  path: string,
  flag: string,
  keys: readonly string[],
  migrate?: Migration,
): { readonly entry: Entry; readonly spelled: Entry } {
  const [first, second] = parse(path, flag);
  if (second) {
    throw new UsageError(
      `${oneLine(path)} line ${second.lineOf(second.contents)} starts a second document`,
      "remove the --- before it",
    );
  }
  const entryOf = (value: unknown): Entry => new Entry(value ?? {}, oneLine(path), keys, migrate);
  return { entry: entryOf(first?.value), spelled: entryOf(first?.spelled) };
}

/** Reads a list of maps from the YAML file that a flag names. The lists of several documents are joined. */
export function readEntries(
  path: string,
  flag: string,
  keys: readonly string[],
  migrate?: Migration,
): readonly Entry[] {
  return parse(path, flag).flatMap(({ contents, value, lineOf }) => {
    if (!isSeq<Node>(contents)) {
      throw new UsageError(
        `${oneLine(path)} is not a list`,
        `start each entry with "- " and use the keys ${keys.join(", ")}`,
      );
    }
    const values = value as unknown[];
    return contents.items.map((item, index) => {
      return new Entry(values[index], `${oneLine(path)} line ${lineOf(item)}`, keys, migrate);
    });
  });
}

interface ParsedDocument {
  readonly contents: Node;
  /** Numbers other than zero are text, so that `1.10` and `0123` stay what they are. */
  readonly value: unknown;
  /** All scalars are text. */
  readonly spelled: unknown;
  readonly lineOf: (node: Node | undefined) => number;
}

/** Returns the documents that are not empty. */
function parse(path: string, flag: string): readonly ParsedDocument[] {
  const text = read(path, flag);
  const foreign = firstForeignLine(withPlainTypography(text));
  if (foreign) throw new UsageError(`${oneLine(path)} line ${foreign.line} ${foreign.problem}`, foreign.remedy);
  const { documents, lineCounter, problem } = parseAsMeant(text);
  const lineAt = (offset = 0): number => lineCounter.linePos(offset).line;
  const lineOf = (node: Node | undefined): number => lineAt(node?.range?.[0]);
  const invalid = (line: number, error: unknown): UsageError => {
    return new UsageError(`${oneLine(path)} line ${line} is not valid YAML: ${yamlProblem(error)}`);
  };
  if (problem) throw tabError(path, text, lineAt(problem.pos[0])) ?? invalid(lineAt(problem.pos[0]), problem);
  return documents.flatMap((document) => {
    const { contents } = document;
    if (contents === null || (isScalar(contents) && contents.value === null)) return [];
    try {
      const value = withSpelling(document, (scalar) => typeof scalar === "number" && scalar !== 0);
      const spelled = withSpelling(document, (scalar) => typeof scalar !== "symbol");
      return { contents, value, spelled, lineOf };
    } catch (error) {
      // An alias without an anchor, or too many aliases.
      const aliases: Alias[] = [];
      visit(document, { Alias: (_, alias) => void aliases.push(alias) });
      throw invalid(lineOf(aliases.find((alias) => !alias.resolve(document)) ?? aliases[0]), error);
    }
  });
}

interface Stream {
  readonly documents: readonly Document.Parsed[];
  readonly lineCounter: LineCounter;
  readonly problem: YAMLError | undefined;
}

/** If only the text as it is written is valid, its curly quotes and no-break spaces are part of a sentence. */
function parseAsMeant(text: string): Stream {
  const plain = withPlainTypography(text);
  const meant = parseStream(plain);
  if (!meant.problem || plain === text) return meant;
  const written = parseStream(text);
  return written.problem ? meant : written;
}

function parseStream(text: string): Stream {
  const lineCounter = new LineCounter();
  // Warnings would go to standard error and quote the file.
  const documents = parseAllDocuments(text, { lineCounter, prettyErrors: false, logLevel: "error" });
  const [problem] = "empty" in documents ? documents.errors : documents.flatMap(({ errors }) => errors);
  return { documents, lineCounter, problem };
}

/** The width of a tab is unknown. The parser may take its line as the rest of a value, and complain about the line before. */
function tabError(path: string, text: string, line: number): UsageError | undefined {
  const lines = text.split("\n").slice(line - 1);
  const next = lines.findIndex((each, index) => index > 0 && each.trim() !== "");
  const offset = [0, next].find((index) => /^[ -]*\t\s*[^\s#]/.test(lines[index] ?? ""));
  if (offset === undefined) return undefined;
  return new UsageError(
    `${oneLine(path)} line ${line + offset} is indented with a tab`,
    "use spaces, as YAML requires",
  );
}

function read(path: string, flag: string): string {
  let text: string;
  try {
    text = readTextSync(path, MAX_BYTES);
  } catch (error) {
    throw new UsageError(`cannot read ${flag} ${oneLine(path)}: ${fileProblem(error)}`);
  }
  if (text.length <= MAX_LENGTH) return withPlainIndentation(text);
  throw new UsageError(`${oneLine(path)} is larger than ${MAX_LENGTH >> 10} KiB`, "remove unrelated content");
}

/** Replaces the selected scalars of the document with their text, and returns its value. */
function withSpelling(document: Document, selects: (value: unknown) => boolean): unknown {
  visit(document, {
    Scalar(_, scalar) {
      if (selects(scalar.value)) scalar.value = scalar.source ?? scalar.value;
    },
  });
  return document.toJS();
}

/** A map that a user has written. Errors start with its position. */
export class Entry {
  /** Position for errors: `thresholds.yaml line 3`. */
  readonly where: string;
  readonly #values: Json;

  constructor(stored: unknown, where: string, keys: readonly string[], migrate?: Migration) {
    if (!isRecord(stored)) throw new UsageError(`${where} is not a map`, `use the keys ${keys.join(", ")}`);
    const value = migrate?.(stored, where) ?? stored;
    const unknown = Object.keys(value).find((key) => !keys.includes(key));
    if (unknown !== undefined) throw unknownName(`${where}: unknown key`, unknown, keys, `use ${keys.join(", ")}`);
    this.where = where;
    this.#values = value;
  }

  keys(): readonly string[] {
    return Object.keys(this.#values);
  }

  get(key: string): unknown {
    return this.#values[key] ?? undefined;
  }

  text(key: string): string | undefined {
    const value = this.get(key);
    if (value === undefined || typeof value === "string") return value;
    if (typeof value === "number" || typeof value === "boolean") return String(value);
    throw this.invalid(key, "use a single value");
  }

  required(key: string): string {
    const text = this.text(key);
    if (text === undefined) throw new UsageError(`${this.where}: ${key} is required`);
    return text;
  }

  texts(key: string): readonly string[] | undefined {
    const value = this.get(key);
    if (value === undefined) return undefined;
    if (Array.isArray(value) && value.every((each) => typeof each === "string")) return value;
    throw this.invalid(key, "use a list such as [One, Two]");
  }

  /** Parses a text. A plain error of `parse` says what to use instead. */
  parse<T>(key: string, parse: (text: string) => T): T | undefined {
    const text = this.text(key);
    if (text === undefined) return undefined;
    try {
      return parse(text);
    } catch (error) {
      if (error instanceof StalewatchError) throw new UsageError(`${this.where}: ${messageOf(error)}`);
      throw this.invalid(key, messageOf(error));
    }
  }

  entry(key: string, keys: readonly string[]): Entry {
    return new Entry(this.get(key) ?? {}, `${this.where}: ${key}`, keys);
  }

  entries(key: string, keys: readonly string[]): readonly Entry[] {
    const value = this.get(key) ?? [];
    if (!Array.isArray(value)) throw this.invalid(key, "use a list");
    return value.map((each) => new Entry(each, `${this.where}: ${key}`, keys));
  }

  invalid(key: string, remedy: string): UsageError {
    return new UsageError(`${this.where}: invalid ${key}`, remedy);
  }
}
