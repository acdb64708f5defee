import type { FieldCase } from "../../test/field/field-case.ts";
import { fieldCases } from "../../test/field/field-cases.ts";
import { type Outcome, outcomeOf } from "../../test/field/outcome.ts";
import { type UnrecordedCase, unrecordedCases } from "../../test/field/unrecorded-cases.ts";

/** Results of all field cases. */
export interface FieldCaseTable {
  /** Markdown. */
  readonly text: string;
  /** Share of recordings with the expected findings, 0 to 1. */
  readonly correct: number;
  readonly falseAlarms: number;
}

/** Replays every case. */
export async function fieldCaseTable(): Promise<FieldCaseTable> {
  const results: { fieldCase: FieldCase; outcome: Outcome }[] = [];
  for (const fieldCase of fieldCases) results.push({ fieldCase, outcome: await outcomeOf(fieldCase) });
  const correct = results.filter(({ outcome }) => isCorrect(outcome)).length;
  const falseAlarms = results.reduce((sum, { outcome }) => sum + outcome.falseAlarms.length, 0);
  const rows = [...results.map(recordedRow), ...unrecordedCases.map(unrecordedRow)].sort();
  const related = unrecordedCases.filter((one) => "related" in one).length;
  const text = [
    `${fieldCases.length} of ${rows.length} reports have a constructed case. ${correct} of them give the expected findings, with ${falseAlarms} false alarms in the healthy cases.`,
    `No test reproduces the other ${unrecordedCases.length}. For ${related} of them, the table names a related test of the behavior that prevents or shows the problem.`,
    "",
    "| Report | Problem | Result |",
    "|---|---|---|",
    ...rows,
  ];
  return { text: `${text.join("\n")}\n`, correct: correct / fieldCases.length, falseAlarms };
}

function isCorrect({ wrong, wrongAfterRestart }: Outcome): boolean {
  return wrong.length === 0 && wrongAfterRestart.length === 0;
}

function recordedRow({ fieldCase, outcome }: { fieldCase: FieldCase; outcome: Outcome }): string {
  const findings = fieldCase.expected.flatMap((expectation) => expectation.findings);
  const checks = [...new Set(findings.map(({ check }) => `\`${check}\``))].join(", ") || "no finding";
  const mistake = isCorrect(outcome) ? "" : `**wrong**: ${[...outcome.wrong, ...outcome.wrongAfterRestart][0]}; `;
  const alarm = outcome.falseAlarms.length === 0 ? "" : `; **false alarm**: ${outcome.falseAlarms[0]}`;
  const difference = fieldCase.difference === undefined ? "" : ` *In the constructed case:* ${fieldCase.difference}`;
  return rowOf(fieldCase, `${fieldCase.problem}${difference}`, `${mistake}${checks}${alarm}`);
}

function unrecordedRow(unrecorded: UnrecordedCase): string {
  const result =
    "related" in unrecorded
      ? `related test: \`${unrecorded.related.name}\` in \`${unrecorded.related.file}\``
      : `not tested: ${unrecorded.why}`;
  return rowOf(unrecorded, unrecorded.problem, result);
}

function rowOf({ id, url }: { readonly id: string; readonly url: string }, problem: string, result: string): string {
  return `| [${id}](${url}) | ${problem} | ${result.replaceAll("|", "\\|")} |`;
}

/** Generates test/field/README.md. */
export async function fieldCasesDoc(): Promise<string> {
  const { text } = await fieldCaseTable();
  return `${INTRODUCTION}\n${text}`;
}

const INTRODUCTION = `# Field cases

These tests are constructed after public reports of stuck Jobs, stale caches, expensive resyncs, lost leaders and wrong alerts. Unless noted, none of their data comes from
a cluster, and the expected answers are model-labelled. \`npm run generate\` writes this page from \`test/field\`.

A constructed case is a series of watch events. A test compares the check, object, owner, severity and start of its findings, also after a restart in the middle.
Each case has a similar healthy case, which must cause no warning except \`job-failed\` for a Job that is meant to fail.

\`npm run field-cases\` writes all cases to \`test/field/recordings\`, in the format that \`replay\` reads. A clone already has two of them. The first line of a file
contains the expected findings, and any settings for \`--owners\` or \`--thresholds\`:

\`\`\`sh
stalewatch replay test/field/recordings/image-never-pulled.ndjson
head -n 1 test/field/recordings/owner-ignores-failure.ndjson | jq .case.owners > owners.yaml
stalewatch replay test/field/recordings/owner-ignores-failure.ndjson --owners owners.yaml
\`\`\`

\`test/field/reports\` has constructed dumps for more reports, each with the check, reason, object and severity of its findings.
\`test/field/controllers\` has 37 constructed dumps of controllers with their healthy twins, and dumps of the real Flux, cert-manager and Kueue.
`;
