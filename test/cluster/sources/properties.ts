import * as fc from "fast-check";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type Dump, recordedTypes } from "../../../src/cluster/sources/index.ts";
import { apiVersionOf, resources } from "../../../src/library/kube/index.ts";
import { arbitraryOf } from "../../library/kube/arbitrary-objects.ts";
import { dumpOf, folderOf, jobNames, jsonList, NOW, wireJob, yamlList } from "./files.ts";
import { jobsInDump } from "../../reports/reports.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { replayFile } from "./recording/replay-file.ts";

type Json = Record<string, unknown>;

/** Objects with random fields that an API server could have. */
const objects: fc.Arbitrary<readonly Json[]> = fc
  .array(
    fc
      .constantFrom(resources.jobs, resources.pods, resources.cronJobs, resources.leases, resources.events)
      .chain((kind) => {
        const fields = arbitraryOf(kind.shape ?? { fields: [] });
        return fields.map((object) => ({ apiVersion: apiVersionOf(kind), kind: kind.kind, ...object }));
      }),
    { maxLength: 6 },
  )
  .map((all) => all.map(identified));

function identified(object: Json, index: number): Json {
  const metadata = { ...(object["metadata"] as Json | undefined), name: `o-${index}`, uid: `uid-${index}` };
  return { ...object, metadata };
}

/** Valid and broken files. */
const texts: fc.Arbitrary<Uint8Array> = fc.oneof(
  fc.uint8Array({ maxLength: 200 }),
  fc.string({ unit: "grapheme", maxLength: 100 }).map((text) => Buffer.from(text)),
  fc
    .stringMatching(/^[-{}[\]:,"'|>&*!%@#\n a-z0-9]{0,60}$/)
    .map((text) => Buffer.from(`apiVersion: v1\nitems:\n- kind: Job\n${text}\n- kind: Job\n`)),
  fc
    .tuple(objects, fc.boolean(), fc.array(fc.tuple(fc.nat(), fc.integer({ min: 0, max: 255 })), { maxLength: 8 }))
    .map(([all, asYaml, changes]) => {
      const bytes = Buffer.from(asYaml ? yamlList(all) : jsonList(all));
      for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
      return bytes;
    }),
);

/** Notes name lines, which differ between formats. */
function evaluated(dump: Dump): JobsReport {
  return { ...jobsInDump(dump, { all: true }), notes: [], remarks: [] };
}

function messages(dump: Dump): readonly string[] {
  return dump.notes().map(({ message }) => message);
}

/** Properties of all dumps and recordings. */
export function dumpProperties(numRuns: number): void {
  describe("any file", () => {
    it("can be read and evaluated", async () => {
      await fc.assert(
        fc.property(texts, fc.integer({ min: 1, max: 64 }), async (bytes, chunk) => {
          evaluated(await dumpOf(bytes, chunk));
        }),
        { numRuns },
      );
    });

    it("can be replayed, or fails with BAD_RECORDING", async () => {
      const path = join(folderOf({}), "r.ndjson");
      const lines = fc.oneof(
        texts.map((bytes) => Buffer.from(bytes).toString()),
        fc.json(),
        recordedLines,
      );
      await fc.assert(
        fc.property(fc.array(lines, { maxLength: 5 }), async (all) => {
          writeFileSync(path, all.join("\n"));
          const options = { stepMs: 3_600_000 };
          const replayed = await replayFile(path, options).catch((failure: unknown) => ({ failure }));
          if (replayed.failure) expect(replayed.failure).toMatchObject({ code: "BAD_RECORDING" });
        }),
        { numRuns },
      );
    });

    it("contains the same objects and findings in JSON and YAML", async () => {
      await fc.assert(
        fc.property(objects, async (all) => {
          const [json, yaml] = [await dumpOf(jsonList(all)), await dumpOf(yamlList(all))];
          for (const kind of recordedTypes())
            expect([...yaml.snapshot.list(kind)]).toEqual([...json.snapshot.list(kind)]);
          expect(evaluated(yaml)).toEqual(evaluated(json));
          expect(messages(yaml)).toEqual(messages(json));
        }),
        { numRuns },
      );
    });

    it("loses only the last objects if it is truncated", async () => {
      const all = ["a", "b", "c", "d"].map((name) => wireJob(name));
      await fc.assert(
        fc.property(fc.boolean(), fc.double({ min: 0, max: 1, noNaN: true }), async (asYaml, part) => {
          const text = asYaml ? yamlList(all) : jsonList(all);
          const cut = text.slice(0, Math.floor(part * text.length));
          const names = jobNames(await dumpOf(cut));
          expect(["a", "b", "c", "d"].slice(0, names.length)).toEqual(names);
          // An object is complete when the next one, or the end of the list, has started.
          const started = cut.split(asYaml ? /^- /m : /^ {8}\{/m).length - 1;
          expect(names.length).toBeGreaterThanOrEqual(started - 1);
        }),
        { numRuns },
      );
    });
  });
}

const recordedLines: fc.Arbitrary<string> = fc
  .tuple(
    fc.integer({ min: NOW - 86_400_000, max: NOW }),
    fc.constantFrom("LISTED", "ADDED", "MODIFIED", "DELETED", "BOOKMARK", "WATCH_ENDED", "TARGET", "OTHER", "END"),
    objects,
  )
  .map(([at, type, items]) => {
    const object = type === "LISTED" ? { apiVersion: "v1", kind: "List", items } : items[0];
    return JSON.stringify({ at: new Date(at).toISOString(), type, object });
  });
