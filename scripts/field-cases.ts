// Writes the recordings of public reports, replays them and prints a table of the results: `npm run field-cases`. Fails if less than 95%
// of the recordings give the expected findings, or if a healthy recording causes a warning.
import { writeFileSync } from "node:fs";
import { fieldCases } from "../test/field/field-cases.ts";
import { recordingFiles } from "../test/field/recordings.ts";
import { fieldCaseTable } from "./generate/field-cases-doc.ts";

const MIN_CORRECT = 0.95;

for (const [path, recording] of Object.entries(recordingFiles(fieldCases))) writeFileSync(path, recording);
const { text, correct, falseAlarms } = await fieldCaseTable();
process.stdout.write(text);
if (correct < MIN_CORRECT || falseAlarms > 0) process.exitCode = 1;
