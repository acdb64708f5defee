// Reads the files of --crd and --apply.
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import {
  fileProblem,
  isRecord,
  type Json,
  oneLine,
  readText,
  recordsIn,
  StalewatchError,
  yamlProblem,
} from "../../runtime/base/index.ts";
import { MAX_BODY_BYTES, type Sample } from "../trial/index.ts";

const KIND_OF_TYPES = "CustomResourceDefinition";

/** Returns a sample for each file with objects. The files of a folder come in the order of their names. */
export async function readSamples(paths: readonly string[]): Promise<readonly Sample[]> {
  const samples: Sample[] = [];
  for (const path of paths) {
    const found = await samplesAt(path);
    if (found.length === 0) throw badFile(`--apply ${path} has no objects`, "pass the manifest of a sample");
    samples.push(...found);
  }
  return samples;
}

/** Skips other kinds, so that the whole bundle of an operator works too. */
export async function readTypes(paths: readonly string[]): Promise<readonly Json[]> {
  const types: Json[] = [];
  for (const path of paths) {
    const found = (await samplesAt(path))
      .flatMap(({ objects }) => objects)
      .filter(({ kind }) => kind === KIND_OF_TYPES);
    if (found.length === 0)
      throw badFile(`--crd ${path} has no ${KIND_OF_TYPES}`, "pass a folder such as config/crd/bases");
    types.push(...found);
  }
  return [
    ...new Map(
      types.map((type) => [JSON.stringify(isRecord(type["metadata"]) && type["metadata"]["name"]), type]),
    ).values(),
  ];
}

async function samplesAt(path: string): Promise<readonly Sample[]> {
  const files = await filesAt(path).catch((error: unknown) => unreadable(path, error));
  const samples = await Promise.all(files.map(async (name) => ({ name, objects: await objectsIn(name) })));
  return samples.filter(({ objects }) => objects.length > 0);
}

async function filesAt(path: string): Promise<readonly string[]> {
  if (!(await stat(path)).isDirectory()) return [path];
  const names = (await readdir(path)).filter((name) => /^(?!\.|kustomization\.).*\.(?:ya?ml|json)$/i.test(name));
  return names.toSorted().map((name) => join(path, name));
}

async function objectsIn(file: string): Promise<readonly Json[]> {
  const text = await readText(file, MAX_BODY_BYTES).catch((error: unknown) => unreadable(file, error));
  return parseAllDocuments(text, { merge: true, uniqueKeys: false }).flatMap((document, index) => {
    const [error] = document.errors;
    if (error) throw badFile(`${file} is neither YAML nor JSON: ${yamlProblem(error)}`, "correct it");
    const value: unknown = document.toJS();
    if (value === null) return [];
    const objects = isRecord(value) && Array.isArray(value["items"]) ? recordsIn(value["items"]) : [value];
    return objects.map((object) => {
      if (isRecord(object) && typeof object["kind"] === "string" && typeof object["apiVersion"] === "string")
        return object;
      throw badFile(`document ${index + 1} of ${file} lacks kind or apiVersion`, "pass only manifests");
    });
  });
}

function unreadable(path: string, error: unknown): never {
  throw badFile(`cannot read ${path}: ${fileProblem(error)}`, "check the path");
}

function badFile(message: string, remedy: string): StalewatchError {
  return new StalewatchError("RACE_SAMPLE", oneLine(message), remedy);
}
