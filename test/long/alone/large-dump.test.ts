import { spawn } from "node:child_process";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { expect, test } from "vitest";
import { packedProduct } from "../../real/harness/index.ts";
import { stringify } from "yaml";
import { typicalJob } from "../../../bench/load/objects.ts";
import { CREATED } from "../../cluster/builders.ts";

const JOBS = 50_000;
/** Heap limit in megabytes: much less than the file, and about three times the size of the result. */
const HEAP = 128;

/** The limit is for reading: findings need memory too. */
const SUCCEEDED = {
  startTime: CREATED,
  completionTime: CREATED,
  succeeded: 1,
  conditions: [{ type: "Complete", status: "True", lastTransitionTime: CREATED, reason: "CompletionsReached" }],
};

function jobAt(index: number): object {
  const owner = { name: `cron-${index % 500}`, uid: `cron-${index % 500}` };
  const { metadata, ...rest } = typicalJob(index, owner, { spec: { suspend: false }, status: SUCCEEDED });
  const served = { uid: `uid-${index}`, resourceVersion: String(index + 1), creationTimestamp: CREATED };
  return { apiVersion: "batch/v1", kind: "Job", metadata: { ...metadata, ...served }, ...rest };
}

/** Prints JSON like kubectl, about 220 MB. */
function* json(): Generator<string, void, void> {
  yield '{\n    "apiVersion": "v1",\n    "items": [\n        ';
  for (let index = 0; index < JOBS; index += 1) {
    yield `${index === 0 ? "" : ",\n        "}${JSON.stringify(jobAt(index), null, 4).replaceAll("\n", "\n        ")}`;
  }
  yield '\n    ],\n    "kind": "List"\n}\n';
}

/** Prints YAML like kubectl, about 130 MB. */
function* yaml(): Generator<string, void, void> {
  yield "apiVersion: v1\nitems:\n";
  for (let index = 0; index < JOBS; index += 1) {
    yield `- ${stringify(jobAt(index), { indentSeq: false, aliasDuplicateObjects: false }).trimEnd().replaceAll("\n", "\n  ")}\n`;
  }
  yield "kind: List\n";
}

test.each([
  ["JSON", json],
  ["YAML", yaml],
])("reads a dump of 50,000 healthy Jobs as %s with a heap of 128 MB", async (_, dump) => {
  const { bin } = packedProduct();
  const argv = [`--max-old-space-size=${HEAP}`, bin, "jobs", "-f", "-", "--at", "2026-01-02T03:05:00Z", "-o", "json"];
  const child = spawn(process.execPath, argv, { stdio: ["pipe", "pipe", "inherit"] });
  const output = text(child.stdout);
  await pipeline(Readable.from(dump()), child.stdin);
  expect(JSON.parse(await output)).toMatchObject({ objects: { jobs: JOBS }, healthy: JOBS, findings: [] });
});
