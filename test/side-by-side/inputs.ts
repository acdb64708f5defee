// Finds the dumps and recordings of the tests and docs.
import { existsSync, globSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { loadAll } from "js-yaml";
import { fieldCases } from "../field/field-cases.ts";
import { recordingFiles } from "../field/recordings.ts";
import { releases } from "../released/releases.ts";
import { root } from "../released/workspace.ts";
import type { Stage } from "./stage.ts";

export interface DumpedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly uid?: string };
}

/** A dump, an archive or a recording. */
export interface Input {
  /** Relative to the folder of the stage. */
  readonly path: string;
  readonly isRecording: boolean;
  /** Empty for an archive or a recording. */
  readonly objects: readonly DumpedObject[];
  /** By flag: the file of settings that belongs to it. */
  readonly settings: Readonly<Record<string, string>>;
}

const FOLDERS = ["test", "docs", "examples"];
const SETTINGS = { "--owners": "owners", "--thresholds": "thresholds", "--controllers": "profiles" };

/** Makes the inputs readable in the folder of the stage, under their paths in the repository. */
export function inputsIn(stage: Stage): readonly Input[] {
  for (const folder of FOLDERS) symlinkSync(join(root, folder), join(stage.folder, folder));
  const patterns = FOLDERS.map((folder) => `${folder}/**/*.{yaml,yml,json,ndjson,gz,tgz,tar,xz,zip}`);
  const stored = globSync(patterns, { cwd: root, exclude: ["**/node_modules"] }).toSorted();
  return [...stored.flatMap(storedInput), ...fieldRecordings(stage)];
}

function storedInput(path: string): readonly Input[] {
  const isRecording = /\.ndjson(\.gz)?$/.test(path);
  const isText = /\.(ya?ml|json)(\.gz)?$/.test(path);
  const objects = isText ? objectsIn(path) : [];
  if (isText && objects.length === 0) return [];
  const settings = Object.entries(SETTINGS).flatMap(([flag, name]) => {
    const folders = [".", "../config", `${releases().at(-1)?.name}/config`];
    const files = folders.map((folder) => join(dirname(path), folder, `${name}.yaml`));
    return files.filter((file) => existsSync(join(root, file))).map((file) => [flag, file] as const);
  });
  return [{ path, isRecording, objects, settings: Object.fromEntries(settings) }];
}

function objectsIn(path: string): readonly DumpedObject[] {
  const bytes = readFileSync(join(root, path));
  const text = (path.endsWith(".gz") ? gunzipSync(bytes) : bytes).toString();
  // A template of Helm is not YAML.
  if (path.includes("/templates/")) return [];
  const documents = loadAll(text) as readonly ({ items?: readonly unknown[] } | null)[];
  return documents.flatMap((document) => document?.items ?? [document]).filter(isObject);
}

function isObject(value: unknown): value is DumpedObject {
  const { apiVersion, kind, metadata } = (value ?? {}) as Partial<DumpedObject>;
  return [apiVersion, kind, metadata?.name].every((field) => typeof field === "string");
}

/** Most recordings of the field cases are not in Git. Their first line has their settings. */
function fieldRecordings(stage: Stage): readonly Input[] {
  return Object.entries(recordingFiles(fieldCases)).map(([name, text]) => {
    const path = stage.write(name.replace(/^test\//, ""), text);
    const header = JSON.parse(text.slice(0, text.indexOf("\n"))) as { case: Readonly<Record<string, unknown>> };
    const settings = Object.entries(SETTINGS)
      .filter(([, key]) => header.case[key] !== undefined)
      .map(([flag, key]) => [flag, stage.write(`${path}.${key}.json`, JSON.stringify(header.case[key]))] as const);
    return { path, isRecording: true, objects: [], settings: Object.fromEntries(settings) };
  });
}
