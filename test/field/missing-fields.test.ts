// The API server requires some fields, and so do our types. People who edit a dump before they share it remove them anyway.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { readDump } from "../../src/cluster/sources/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import type { WireObject } from "../cluster/sources/files.ts";
import { cronJobsInDump, jobsInDump } from "../reports/reports.ts";

const folder = join(import.meta.dirname, "reports");
const at = Date.parse("2026-09-15T12:00:00Z");
const REQUIRED = ["apiVersion", "kind", "name", "uid", "type"];

/** Keeps the type and name of the object itself, without which it would not be read at all. */
function without(missing: string, object: WireObject): string {
  return JSON.stringify(object, function (this: object, key, value: unknown) {
    return key === missing && this !== object && this !== object.metadata ? undefined : value;
  });
}

it.each(readdirSync(folder))("%s can be evaluated without required fields", async (name) => {
  const { items } = parse(readFileSync(join(folder, name, "dump.yaml"), "utf8")) as { items: WireObject[] };
  for (const missing of REQUIRED) {
    const text = items.map((item) => without(missing, item)).join("\n");
    const dump = await readDump({ paths: ["-"], stdin: Readable.from([Buffer.from(text)]), now: at, at });
    expect([...dump.snapshot.list(resources.jobs)]).toHaveLength(items.filter(({ kind }) => kind === "Job").length);
    expect(() => [jobsInDump(dump, { all: true }), cronJobsInDump(dump, { namespaces: [] })]).not.toThrow();
  }
});
