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
    `${fieldCases.length} of ${rows.length} reports have a constructed recording. ${correct} of them give the expected findings, with ${falseAlarms} false alarms in the healthy recordings.`,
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
  const difference = fieldCase.difference === undefined ? "" : ` *In the recording:* ${fieldCase.difference}`;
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

/** Generates docs/field-cases.md. */
export async function fieldCasesDoc(): Promise<string> {
  const { text } = await fieldCaseTable();
  return `${INTRODUCTION}\n${text}`;
}

const INTRODUCTION = `# Field cases

These tests are based on public reports of stuck Jobs, stale caches, expensive resyncs, lost leaders and wrong alerts. This page is generated from the
cases in \`test/field\`: run \`npm run generate\`. \`npm run field-cases\` replays the cases and prints the table.

Most reports have a recording, which \`npm run field-cases\` writes to \`test/field/recordings\`. A clone has those of A08 and A38.
A recording is constructed from the report, with made-up names, and does not come from a cluster.
Next to it is a constructed recording of a similar healthy cluster. Replay one of them:

\`\`\`sh
stalewatch replay test/field/recordings/A08.ndjson
\`\`\`

The first line of a recording contains the address of the report and the expected findings. A test compares their check, object, owner, severity and
start. It also replays each recording from the middle, as after a restart. The healthy recording must not cause a warning, except \`job-failed\`
where the healthy behavior is that a Job fails (A15 and A38).

Each folder in \`test/field/reports\` has a dump that is constructed after another report, and the exact output of \`stalewatch jobs\` for it. These answers are
model-labelled.

If a case needs \`--owners\` or \`--thresholds\`, the first line contains these settings:

\`\`\`sh
head -n 1 test/field/recordings/A38.ndjson | jq .case.owners > owners.yaml
stalewatch replay test/field/recordings/A38.ndjson --owners owners.yaml
\`\`\`
`;
