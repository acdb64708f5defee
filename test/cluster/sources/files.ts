import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { onTestFinished } from "vitest";
import { stringify } from "yaml";
import { type Dump, readDump } from "../../../src/cluster/sources/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { CREATED } from "../builders.ts";

/** Creates a directory with these files for the duration of the test. */
export function folderOf(files: Readonly<Record<string, string | Uint8Array>>): string {
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-dump-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** Creates a file for the duration of the test, and returns its path. */
export function fileOf(content: string | Uint8Array, name: string = "file"): string {
  return join(folderOf({ [name]: content }), name);
}

/** Reads the text from standard input. `now` is an hour after `CREATED`. */
export async function dumpOf(text: string | Uint8Array, chunk: number = 1 << 16): Promise<Dump> {
  const bytes = Buffer.from(text as string);
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunk) }, (_, index) => {
    return bytes.subarray(index * chunk, (index + 1) * chunk);
  });
  return readDump({ paths: ["-"], stdin: Readable.from(chunks), now: NOW });
}

export function dumpAt(path: string): Promise<Dump> {
  return readDump({ paths: [path], stdin: Readable.from([]), now: NOW });
}

export function jobNames({ snapshot }: Dump): readonly string[] {
  return [...snapshot.list(resources.jobs)].map(({ metadata }) => metadata.name);
}

export const NOW: number = Date.parse(CREATED) + 3_600_000;

/** Shows that pods were read, and that there are none. */
export const NO_PODS = '{"apiVersion": "v1", "kind": "PodList", "items": []}';

/** An object in the format of the API. */
export interface WireObject {
  apiVersion: string;
  kind: string;
  metadata: Record<string, unknown>;
  spec?: object;
  status?: object;
}

export function wireJob(name: string, more: Partial<WireObject> = {}): WireObject {
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace: "shop", uid: `uid-of-${name}`, resourceVersion: "10", creationTimestamp: CREATED },
    spec: { parallelism: 1, completions: 1, suspend: false, template: { spec: { containers: [{ name: "main" }] } } },
    status: { startTime: CREATED, active: 1, conditions: [] },
    ...more,
  };
}

/** A complete Job. */
export function doneJob(name: string): WireObject {
  const conditions = [{ type: "Complete", status: "True", lastTransitionTime: CREATED }];
  return wireJob(name, { status: { startTime: CREATED, completionTime: CREATED, succeeded: 1, conditions } });
}

/** A pod of the Job with a container that waits for this reason. */
export function wirePod(name: string, of: WireObject, reason: string): WireObject {
  const owner = {
    apiVersion: "batch/v1",
    kind: "Job",
    name: of.metadata["name"],
    uid: of.metadata["uid"],
    controller: true,
  };
  const containerStatuses = [{ name: "main", state: { waiting: { reason, message: "it says why" } } }];
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name,
      namespace: "shop",
      uid: `uid-of-${name}`,
      resourceVersion: "11",
      creationTimestamp: CREATED,
      ownerReferences: [owner],
    },
    spec: { containers: [{ name: "main", image: "registry.example/export:v9" }] },
    status: { phase: "Pending", startTime: CREATED, containerStatuses },
  };
}

/** Output of `kubectl get -o json`. */
export function jsonList(items: readonly unknown[]): string {
  return `${JSON.stringify({ apiVersion: "v1", items, kind: "List", metadata: { resourceVersion: "" } }, null, 4)}\n`;
}

/** Output of `kubectl get -o yaml`. */
export function yamlList(items: readonly unknown[]): string {
  return stringify(
    { apiVersion: "v1", items, kind: "List", metadata: { resourceVersion: "" } },
    { indentSeq: false, lineWidth: 80, aliasDuplicateObjects: false },
  );
}

/** Output of `kubectl get -o kyaml`. */
export function kyamlList(items: readonly unknown[]): string {
  const texts = items.map((item) =>
    JSON.stringify(item, null, 2)
      .replaceAll(/"(\w+)":/g, "$1:")
      .replaceAll("\n", "\n  "),
  );
  return `---\n{\n  apiVersion: "v1",\n  items: [${texts.join(", ")}],\n  kind: "List",\n}\n`;
}
