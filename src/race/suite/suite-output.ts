// Sorts the output of a run by test binary. It comes from the wrapper, or else from the command, as text or as that of `go test -json`.
import { isRecord, parseJson, withoutEscapes } from "../../library/base/index.ts";
import { GoOutput } from "./go-output.ts";
import type { SpecCount, TestResult } from "./test-results.ts";
import { WRAPPER_NOTICE } from "./test-wrapper.ts";

const MAX_LINE_LENGTH = 1_000;
const BUILD_FAILURE = /^FAIL\s.*\[(?:build|setup) failed\]$|^Failed to compile /;
const PACKAGE_END = /^(?:ok {2}|FAIL)\t(\S+)\t/;
/** With -json, a test binary puts this before the lines of the framework. */
const FRAME = "\u0016";
/** It also puts ^O and ^N around each error, and an escape character before any of its markers that a test prints. */
// oxlint-disable-next-line no-control-regex
const MARKERS = /\u001B([\u000E\u000F\u001B])|[\u000E\u000F]/g;

export class SuiteOutput {
  hasBuildFailure = false;
  readonly #binaries: GoOutput[] = [];
  /** By the package of -json, or "" for text. */
  readonly #open: Map<string, GoOutput> = new Map();
  /** Those of the keys whose output the wrapper delivers. */
  readonly #wrapped: Set<string> = new Set();

  /** Leaves out a result of the wrapper that a filter or a summary has printed again, and so without a time. */
  get results(): readonly TestResult[] {
    const all = this.#fromBinaries(({ results }) => results);
    const wrapped = new Set(all.filter(({ folder }) => folder !== undefined).map(resultLine));
    const isCopy = (result: TestResult): boolean =>
      result.folder === undefined &&
      result.messages.every(({ at }) => at === undefined) &&
      wrapped.has(resultLine(result));
    return all.filter((result) => !isCopy(result));
  }

  get specs(): readonly SpecCount[] {
    return this.#fromBinaries(({ specs }) => specs);
  }

  /** Takes a line of the command. `at` is the wall time at which it has arrived. */
  add(line: string, at: number): void {
    const event = line.startsWith('{"Time":') ? parseJson(line) : undefined;
    const { Package: name = "", Output: output, Time: time } = isRecord(event) ? event : { Output: line };
    if (typeof output !== "string") return;
    const key = String(name);
    const text = plainLine(output);
    const binary = this.#open.getOrInsertComputed(key, () => this.#addBinary(key));
    const ended = PACKAGE_END.exec(text)?.[1];
    this.hasBuildFailure ||= BUILD_FAILURE.test(text);
    if (text === WRAPPER_NOTICE) this.#wrapped.add(key);
    if (!this.#wrapped.has(key)) binary.add(text, typeof time === "string" ? Date.parse(time) : at);
    if (ended === undefined) return;
    binary.name = ended;
    this.#open.delete(key);
    this.#wrapped.delete(key);
  }

  /** Returns the function that takes the lines of a binary that the wrapper has started. */
  addWrapped(folder: string): (line: string, at: number) => void {
    const binary = this.#addBinary(folder, folder);
    return (line, at) => binary.add(plainLine(line), at);
  }

  #addBinary(name: string, folder?: string): GoOutput {
    const binary = new GoOutput(name, folder);
    this.#binaries.push(binary);
    return binary;
  }

  /** Leaves out a Ginkgo suite of the wrapper that a formatter, such as gotestsum, has printed again. Its name ends with its folder. */
  #fromBinaries<T extends { readonly package: string }>(read: (binary: GoOutput) => readonly T[]): readonly T[] {
    const endings = this.#binaries.map(({ name }) => ` - ${name}`);
    return this.#binaries.flatMap(read).filter((item) => !endings.some((ending) => item.package.endsWith(ending)));
  }
}

function resultLine({ outcome, test, durationMs }: TestResult): string {
  return `${outcome} ${test} ${durationMs}`;
}

function plainLine(line: string): string {
  return withoutEscapes(line.slice(line.lastIndexOf(FRAME) + 1).replace(MARKERS, "$1"))
    .trimEnd()
    .slice(0, MAX_LINE_LENGTH);
}
