import type { Expectation, FieldCase } from "./field-case.ts";
import { fieldCases } from "./field-cases.ts";
import { linesOf } from "./outcome.ts";
import { textOf } from "./recording-builder.ts";
import { iso } from "./time.ts";

const FOLDER = "test/field/recordings";

/** Only the cases that test/field/README.md replays have a recording in Git. */
export const DOCUMENTED: readonly FieldCase[] = fieldCases.filter(
  ({ id }) => id === "image-never-pulled" || id === "owner-ignores-failure",
);

/** Returns the recordings of the cases by path. */
export function recordingFiles(cases: readonly FieldCase[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    cases.flatMap((fieldCase) => [
      [`${FOLDER}/${fieldCase.id}.ndjson`, recordingOf(fieldCase)],
      [
        `${FOLDER}/${fieldCase.id}.healthy.ndjson`,
        textOf(linesOf(fieldCase, true), { case: healthyHeaderOf(fieldCase) }),
      ],
    ]),
  );
}

/** The first line describes the case. */
export function recordingOf(fieldCase: FieldCase): string {
  return textOf(linesOf(fieldCase, false), { case: headerOf(fieldCase) });
}

function headerOf(fieldCase: FieldCase): object {
  const { id, url, problem, difference, expected } = fieldCase;
  return { id, url, problem, difference, ...settingsOf(fieldCase), expected: expected.map(expectationOf) };
}

function healthyHeaderOf(fieldCase: FieldCase): object {
  const { id, url, healthyCase } = fieldCase;
  return { id, url, problem: `Healthy: ${healthyCase}`, ...settingsOf(fieldCase), expected: [] };
}

/** Returns the contents for files of --owners and --thresholds. */
function settingsOf({ ownerRules, thresholds }: FieldCase): object {
  return {
    owners: ownerRules?.map(({ resource, ...rules }) => ({ ...rules, ...resource })),
    thresholds: thresholds?.map(({ check, ages: { warningMs = 0 } }) => ({
      check,
      warning: `${warningMs / 1_000}s`,
    })),
  };
}

function expectationOf({ at, findings }: Expectation): object {
  return { at: iso(at), findings: findings.map((finding) => ({ ...finding, since: iso(finding.since) })) };
}
