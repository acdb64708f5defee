import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Finding } from "../../src/cluster/findings/index.ts";
import type { ReplayReport } from "../../src/reports/index.ts";
import { replayFile } from "../cluster/sources/recording/replay-file.ts";
import type { ExpectedFinding, FieldCase } from "./field-case.ts";
import { from, RecordingBuilder, type RecordingLine, textOf } from "./recording-builder.ts";
import { msAt } from "./time.ts";

/** The result of replaying a case. Each line describes one mistake. */
export interface Outcome {
  /** Findings that are missing or not expected. */
  readonly wrong: readonly string[];
  /** The same for a recording that starts in the middle. */
  readonly wrongAfterRestart: readonly string[];
  /** Warnings and critical findings in the healthy recording. */
  readonly falseAlarms: readonly string[];
}

/** Allowed difference between the expected and the reported start of a finding. */
const TOLERANCE_MS = 1_000;

export function linesOf(fieldCase: FieldCase, healthy: boolean): readonly RecordingLine[] {
  const recording = new RecordingBuilder();
  fieldCase.record(recording, healthy);
  return recording.lines(endOf(fieldCase, healthy));
}

function endOf({ end, healthyEnd = end }: FieldCase, healthy: boolean): number {
  return healthy ? healthyEnd : end;
}

/** Replays the recording and the healthy one, each from its start and from the middle. */
export async function outcomeOf(fieldCase: FieldCase): Promise<Outcome> {
  const lines = linesOf(fieldCase, false);
  const healthyCase = linesOf(fieldCase, true);
  const middle = fieldCase.expected.filter(({ at }) => at > fieldCase.restartAt);
  return {
    wrong: await wrongIn(fieldCase, lines, fieldCase.expected),
    wrongAfterRestart: await wrongIn(
      fieldCase,
      from(lines, fieldCase.restartAt),
      middle.map((one) => afterRestart(fieldCase, one)),
    ),
    falseAlarms: [
      ...(await alarmsIn(fieldCase, healthyCase)),
      ...(await alarmsIn(fieldCase, from(healthyCase, fieldCase.restartAt))),
    ],
  };
}

/** Observed states count from the restart. */
function afterRestart(
  { restartAt }: FieldCase,
  evaluation: FieldCase["expected"][number],
): FieldCase["expected"][number] {
  const findings = evaluation.findings.map((finding) =>
    finding.observed ? { ...finding, since: Math.max(finding.since, restartAt) } : finding,
  );
  return { ...evaluation, findings };
}

async function wrongIn(
  fieldCase: FieldCase,
  lines: readonly RecordingLine[],
  expected: FieldCase["expected"],
): Promise<readonly string[]> {
  const wrong: string[] = [];
  for (const { at, findings } of expected) {
    const { final } = await replay(fieldCase, lines, at);
    const missed = findings.filter((expected) => !final.some((found) => isAsExpected(found, expected)));
    const more = final.filter((found) => !findings.some((expected) => isAsExpected(found, expected)));
    wrong.push(
      ...missed.map((one) => `${at} s: not found: ${expectedLine(one)}`),
      ...more.map((one) => `${at} s: found: ${foundLine(one)}`),
    );
  }
  return wrong;
}

async function alarmsIn(fieldCase: FieldCase, lines: readonly RecordingLine[]): Promise<readonly string[]> {
  const { transitions } = await replay(fieldCase, lines, endOf(fieldCase, true));
  return transitions
    .filter(({ change, finding }) => change !== "cleared" && finding.severity !== "info")
    .filter(({ finding }) => finding.check !== "job-failed" || nameOf(finding.object) !== fieldCase.failsInBoth)
    .map(({ at, finding }) => `${at}: ${foundLine(finding)}`);
}

function isAsExpected(found: Finding, expected: ExpectedFinding): boolean {
  const { check, object, owner = object, since, severity, observed = false, reason } = expected;
  return (
    found.check === check &&
    nameOf(found.object) === object &&
    nameOf(found.owner) === owner &&
    found.severity === severity &&
    found.state === (check === "job-failed" ? "failed" : "stuck") &&
    Math.abs(Date.parse(found.since ?? "") - msAt(since)) <= TOLERANCE_MS &&
    (found.sinceSource === "observed") === observed &&
    (reason === undefined || found.reason === reason)
  );
}

function nameOf({ kind, name }: { readonly kind: string; readonly name: string }): string {
  return `${kind}/${name}`;
}

function expectedLine({ check, object, owner = object, since, severity }: ExpectedFinding): string {
  return `${check} ${severity} ${object} of ${owner} since ${since} s`;
}

function foundLine({ check, reason, severity, object, owner, since, sinceSource }: Finding): string {
  const seconds = (Date.parse(since ?? "") - msAt(0)) / 1_000;
  return `${check} ${severity} ${nameOf(object)} of ${nameOf(owner)} since ${seconds} s (${reason}, ${sinceSource})`;
}

/** Replays the recording up to a time, as `stalewatch replay` does. */
async function replay(fieldCase: FieldCase, lines: readonly RecordingLine[], until: number): Promise<ReplayReport> {
  const folder = await mkdtemp(join(tmpdir(), "stalewatch-field-"));
  try {
    const path = join(folder, `${fieldCase.id}.ndjson`);
    await writeFile(path, textOf(lines));
    const { report, failure } = await replayFile(path, {
      ownerRules: fieldCase.ownerRules ?? [],
      stepMs: 1_000,
      until: msAt(until),
      thresholds: fieldCase.thresholds ?? [],
    });
    if (failure) throw failure;
    return report;
  } finally {
    await rm(folder, { recursive: true });
  }
}
