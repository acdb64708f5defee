// Reads the failed tests, and when each has failed, from the output of Ginkgo 2 and of `go test`, with -v or with -json.
import { getOrCreate, isRecord, parseJson, withoutEscapes } from "../../runtime/base/index.ts";
import type { TestFailure } from "./result.ts";

export interface TimedFailure extends TestFailure {
  /** Wall time. Undefined if the output does not say, or has arrived only at the end. */
  readonly at: number | undefined;
  /** How long the test has run. */
  readonly durationMs: number;
}

/** A message of a plain test, whose further lines may still come. */
interface OutputBlock {
  readonly at: number;
  readonly lines: string[];
}

interface RunningTest {
  readonly startedAt: number;
  message?: OutputBlock;
}

const MAX_MESSAGE_LINES = 12;
const MAX_LINE_LENGTH = 1_000;
/** Ginkgo prints the time of a failure as the local time. */
const SPEC_END = /^\s*In \[[^\]]+\] at: (.+:\d+) @ (\d\d\/\d\d\/\d\d \d\d:\d\d:\d\d(?:\.\d+)?)$/;
const SPEC_HEADER = /^(?:[•+S] |\[\w+\] )?\[(?:FAILED|PANICKED|TIMEDOUT)\] \[([\d.]+) seconds\]/;
const SPEC_MESSAGE = /^\s*\[(?:FAILED|PANICKED|TIMEDOUT)\] (?!in \[)/;
/** A spec may fail in another of its nodes in the next run. */
const SPEC_NODE = /\[(?:It|(?:Just)?(?:Before|After)(?:Each|All)|DeferCleanup[^\]]*)\] /g;
const SPEC_SUMMARY = /^(?:SUCCESS|FAIL)! .*-- (\d+) Passed \| \d+ Failed/;
const TEST_START = /^=== (RUN|CONT|NAME) +(\S+)/;
const TEST_RESULT = /^\s*--- (PASS|FAIL): (\S+) \(([\d.]+)s\)/;
const TEST_MESSAGE = /^\s+([\w.-]+\.go:\d+): ?/;
/** How testify and Gomega begin a failure. Any other message may be one of `t.Log`. */
const ASSERTION = /^\s*(?:Error Trace:|Expected$|Timed out after|Failed after|Unexpected error:)/m;
const BUILD_FAILURE = /^FAIL\s.*\[(?:build|setup) failed\]$|^Failed to compile /;
/** `go test` holds the output of several packages back. That shows only in a test that takes this long. */
const MIN_TIMED_MS = 200;

/** Takes the output line by line, and keeps only what it needs of it. */
export class SuiteOutput {
  /** `go test -json` mixes the lines of its packages. */
  readonly #packages: Map<unknown, PackageOutput> = new Map();

  get failures(): readonly TimedFailure[] {
    const all = [...this.#packages.values()].flatMap(({ failures }) => failures);
    // A test fails with each of its subtests.
    return all.filter(({ test }) => !all.some((other) => other.test.startsWith(`${test}/`)));
  }

  get passed(): number {
    return [...this.#packages.values()].reduce((sum, { passed }) => sum + passed, 0);
  }

  get hasBuildFailure(): boolean {
    return [...this.#packages.values()].some(({ hasBuildFailure }) => hasBuildFailure);
  }

  /** `at` is the wall time at which the line has arrived. */
  add(line: string, at: number): void {
    const event = line.startsWith('{"Time":') ? parseJson(line) : undefined;
    const { Package: name, Output: output = "", Time: time } = isRecord(event) ? event : { Output: line };
    const text = withoutEscapes(String(output)).trimEnd().slice(0, MAX_LINE_LENGTH);
    const reader = getOrCreate(this.#packages, name, () => new PackageOutput());
    reader.add(text, typeof time === "string" ? Date.parse(time) : at);
  }
}

class PackageOutput {
  readonly failures: TimedFailure[] = [];
  passed = 0;
  hasBuildFailure = false;
  #spec: { durationMs: number; name: string[]; hasName: boolean; message?: string[] } | undefined;
  /** The plain test around a suite of Ginkgo does not count. */
  #isInSuite = false;
  readonly #running: Map<string, RunningTest> = new Map();
  #current: RunningTest | undefined;
  #message: OutputBlock | undefined;

  add(line: string, at: number): void {
    this.hasBuildFailure ||= BUILD_FAILURE.test(line);
    if (!this.#addToSpec(line)) this.#addToTest(line, at);
  }

  /** Returns whether the line belongs to a failed spec. */
  #addToSpec(line: string): boolean {
    const passed = SPEC_SUMMARY.exec(line)?.[1];
    if (passed !== undefined) {
      this.passed += Number(passed);
      this.#isInSuite = true;
      this.#spec = undefined;
    }
    const spec = this.#spec;
    const [, location, time] = SPEC_END.exec(line) ?? [];
    const seconds = SPEC_HEADER.exec(line)?.[1];
    if (seconds !== undefined) this.#spec = { durationMs: Number(seconds) * 1_000, name: [], hasName: false };
    else if (!spec) return false;
    else if (location !== undefined) this.#endSpec(location, Date.parse(time ?? ""));
    else if (!spec.hasName) {
      spec.hasName = line === "";
      if (!/\.go:\d+$/.test(line)) spec.name.push(line.trim());
    } else if (SPEC_MESSAGE.test(line)) spec.message = [line.replace(SPEC_MESSAGE, "")];
    else if (spec.message && spec.message.length < MAX_MESSAGE_LINES) spec.message.push(line.slice(2));
    return true;
  }

  #endSpec(location: string, at: number): void {
    const { name = [], message = [], durationMs = 0 } = this.#spec ?? {};
    const test = name.join(" ").replace(SPEC_NODE, "").trim();
    this.failures.push({ test, location, message: message.join("\n").trim(), at, durationMs });
    this.#spec = undefined;
  }

  #addToTest(line: string, at: number): void {
    const [, how, started] = TEST_START.exec(line) ?? [];
    const [, result, ended, seconds] = TEST_RESULT.exec(line) ?? [];
    const isContinued = /^\s{5}/.test(line) && ended === undefined && !TEST_MESSAGE.test(line);
    if (isContinued && this.#message && this.#message.lines.length < MAX_MESSAGE_LINES) this.#message.lines.push(line);
    if (isContinued) return;
    this.#endMessage();
    if (started !== undefined) {
      if (how === "RUN") this.#running.set(started, { startedAt: at });
      this.#current = this.#running.get(started);
    } else if (ended !== undefined) this.#endTest(ended, result === "FAIL", Number(seconds) * 1_000, at);
    else if (TEST_MESSAGE.test(line)) this.#message = { at, lines: [line] };
  }

  /** Keeps the first assertion of a test, or else its last message. */
  #endMessage(): void {
    const test = this.#current;
    if (test && this.#message && !ASSERTION.test(textOf(test.message))) test.message = this.#message;
    this.#message = undefined;
  }

  #endTest(name: string, hasFailed: boolean, durationMs: number, at: number): void {
    const { startedAt = at, message } = this.#running.get(name) ?? {};
    this.#running.delete(name);
    // Lines that were held back arrive together, so in less time than the test has taken.
    const isLive = durationMs >= MIN_TIMED_MS && at - startedAt >= durationMs - MIN_TIMED_MS / 2;
    const location = TEST_MESSAGE.exec(message?.lines[0] ?? "")?.[1] ?? "";
    if (this.#isInSuite) this.#isInSuite = false;
    else if (!hasFailed) this.passed++;
    else
      this.failures.push({
        test: name,
        location,
        message: textOf(message),
        at: isLive ? message?.at : undefined,
        durationMs,
      });
  }
}

function textOf(message: OutputBlock | undefined): string {
  const lines = message?.lines.map((line) => line.replace(TEST_MESSAGE, "").trim()) ?? [];
  return lines.join("\n").trim();
}
