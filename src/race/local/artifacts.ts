// Keeps the log and the writes of each run in the folder of --artifacts.
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileProblem, oneLine, StalewatchError } from "../../library/base/index.ts";
import type { OutputLine, RunRecord } from "../trial/index.ts";
import type { SecretValues } from "./secret-values.ts";

const FILE_OF_RUN = /^run-\d+\.(?:log|writes\.jsonl)$/;

/** Creates the folder, and removes the files of an earlier trial, which would look like runs of this one. Throws `RACE_ARTIFACTS`. */
export function prepareArtifacts(folder: string): void {
  writeTo(folder, () => {
    mkdirSync(folder, { recursive: true });
    for (const name of readdirSync(folder)) if (FILE_OF_RUN.test(name)) rmSync(join(folder, name));
  });
}

/** Writes `run-NN.log` and `run-NN.writes.jsonl`. Times are seconds since the first entry of either. No content of an object is saved. */
export function saveRun(
  folder: string,
  run: RunRecord,
  number: number,
  description: string,
  secrets: SecretValues,
): void {
  const startAt = Math.min(run.output[0]?.at ?? Infinity, run.writes[0]?.sentAt ?? Infinity);
  const sent = [...run.writes, ...run.conflicts].toSorted((a, b) => a.sentAt - b.sentAt);
  const writes = sent.map(({ sentAt, actor, verb, resource, name, version, fields, refusal }) =>
    JSON.stringify({
      seconds: secondsBetween(startAt, sentAt),
      actor,
      verb: refusal ? "refused" : verb,
      resource,
      name,
      resourceVersion: version,
      fields: fields?.map((field) => secrets.mask(field)),
      ...(refusal && { status: 409, reason: refusal }),
    }),
  );
  const refusals = run.refusals.map(({ request, status, count, message }) =>
    JSON.stringify({
      actor: "program",
      verb: "refused",
      request: secrets.mask(request),
      status,
      count,
      message: secrets.mask(message),
    }),
  );
  saveLog(folder, number, description, run.output, startAt);
  saveLines(folder, number, "writes.jsonl", [...writes, ...refusals]);
}

/** Writes `run-NN.log`, with the seconds since `startAt` before each line. */
export function saveLog(
  folder: string,
  number: number,
  description: string,
  output: readonly OutputLine[],
  startAt: number = output[0]?.at ?? 0,
): void {
  const lines = output.map(({ at, text }) => `${secondsBetween(startAt, at).toFixed(3).padStart(8)}s ${text}`);
  saveLines(folder, number, "log", [`# run ${number}: ${description}`, ...lines]);
}

function saveLines(folder: string, number: number, ending: string, lines: readonly string[]): void {
  const path = join(folder, `run-${String(number).padStart(2, "0")}.${ending}`);
  writeTo(folder, () => writeFileSync(path, lines.map((line) => `${line}\n`).join(""), { mode: 0o600 }));
}

function secondsBetween(from: number, to: number): number {
  return Math.round(to - from) / 1_000;
}

function writeTo(folder: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    const message = `--artifacts: cannot write to ${oneLine(folder)}: ${fileProblem(error)}`;
    throw new StalewatchError("RACE_ARTIFACTS", message, "choose a folder that you can write to");
  }
}
