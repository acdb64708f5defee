// Reads the files of --crd and --apply.
import { readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { type Document, parseAllDocuments, type ScalarTag } from "yaml";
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
import { fieldsAt, MAX_BODY_BYTES, type Sample } from "../trial/index.ts";

const KIND_OF_TYPES = "CustomResourceDefinition";
const KUSTOMIZATION = /^kustomization\./i;

/** kubectl reads these as YAML 1.1 does. The parser's own mode for that version would also turn `.` and dates into other types. */
const AS_KUBECTL: readonly ScalarTag[] = [
  { tag: "tag:yaml.org,2002:int", default: true, test: /^0[0-7]+$/, resolve: (text) => Number.parseInt(text, 8) },
  { tag: "tag:yaml.org,2002:bool", default: true, test: /^(?:[Yy]|[Yy]es|YES|[Oo]n|ON)$/, resolve: () => true },
  { tag: "tag:yaml.org,2002:bool", default: true, test: /^(?:[Nn]|[Nn]o|NO|[Oo]ff|OFF)$/, resolve: () => false },
];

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
  const types = new Map<unknown, Json>();
  for (const path of paths) {
    const found = (await samplesAt(path)).flatMap(typesIn);
    if (found.length === 0)
      throw badFile(`--crd ${path} has no ${KIND_OF_TYPES}`, "pass a folder such as config/crd/bases");
    for (const type of found) types.set(fieldsAt(type, "metadata")["name"], type);
  }
  return [...types.values()];
}

function typesIn({ name, objects }: Sample): readonly Json[] {
  const types = objects.filter(({ kind }) => kind === KIND_OF_TYPES);
  if (types.every(isComplete)) return types;
  const message = `a ${KIND_OF_TYPES} in ${name} lacks its name, group, kind, plural or versions`;
  throw badFile(message, "pass whole definitions of apiextensions.k8s.io/v1, not patches");
}

/** The embedded API server does not validate it. */
function isComplete(type: Json): boolean {
  const spec = fieldsAt(type, "spec");
  const { kind, plural } = fieldsAt(spec, "names");
  const texts = [fieldsAt(type, "metadata")["name"], spec["group"], kind, plural];
  return texts.every((text) => typeof text === "string") && recordsIn(spec["versions"]).length > 0;
}

async function samplesAt(path: string): Promise<readonly Sample[]> {
  const files = await filesAt(path).catch((error: unknown) => unreadable(path, error));
  const samples = await Promise.all(files.map(async (name) => ({ name, objects: await objectsIn(name) })));
  return samples.filter(({ objects }) => objects.length > 0);
}

async function filesAt(path: string): Promise<readonly string[]> {
  if (!(await stat(path)).isDirectory()) return [path];
  const names = (await readdir(path)).filter(
    (name) => /^[^.].*\.(?:ya?ml|json)$/i.test(name) && !KUSTOMIZATION.test(name),
  );
  return names.toSorted().map((name) => join(path, name));
}

function documentsIn(text: string): readonly Document[] {
  return parseAllDocuments(text, { merge: true, uniqueKeys: false, customTags: (tags) => [...AS_KUBECTL, ...tags] });
}

const BLOCK_VALUE = String.raw`^( *)\S.*: +[|>][-+\d]*\r?\n(?:\1 .*\r?\n|\r?\n)*`;
const QUOTED_VALUE = String.raw`^([ -]*[\w./-]+: +)('(?:[^']|'')*'|"(?:[^"\\]|\\[^])*")`;
const BLOCK_OR_QUOTED = new RegExp(`${BLOCK_VALUE}|${QUOTED_VALUE}`, "gm");

/** kubectl accepts a quoted value whose further lines are not indented, and some published CRDs have such values. */
function withIndentedQuotes(text: string): string {
  return text.replace(BLOCK_OR_QUOTED, (whole, _: string | undefined, key: string | undefined, value: string) =>
    key === undefined ? whole : key + value.replaceAll("\n", `\n${" ".repeat(key.length)}`),
  );
}

async function objectsIn(file: string): Promise<readonly Json[]> {
  if (KUSTOMIZATION.test(basename(file)))
    throw badFile(`${file} is not a manifest`, "pass its folder, or the output of kustomize build");
  const text = await readText(file, MAX_BODY_BYTES).catch((error: unknown) => unreadable(file, error));
  const strictly = documentsIn(text);
  const documents = strictly.some(({ errors }) => errors.length > 0) ? documentsIn(withIndentedQuotes(text)) : strictly;
  return documents.flatMap((document, index) => {
    const value = valueOf(document, file);
    if (value === null) return [];
    return itemsOf(value).map((object) => {
      if (isRecord(object) && typeof object["kind"] === "string" && typeof object["apiVersion"] === "string")
        return object;
      throw badFile(`document ${index + 1} of ${file} lacks kind or apiVersion`, "pass only manifests");
    });
  });
}

function valueOf(document: Document, file: string): unknown {
  try {
    const [error] = document.errors;
    if (error) throw error;
    // An alias may lack its anchor, or refer to itself.
    return JSON.parse(JSON.stringify(document.toJS()));
  } catch (error) {
    throw badFile(`${file} is neither YAML nor JSON: ${yamlProblem(error)}`, "correct it");
  }
}

function itemsOf(value: unknown): readonly unknown[] {
  const items = isRecord(value) && String(value["kind"]).endsWith("List") ? value["items"] : undefined;
  return Array.isArray(items) ? items : [value];
}

function unreadable(path: string, error: unknown): never {
  throw badFile(`cannot read ${path}: ${fileProblem(error)}`, "check the path");
}

function badFile(message: string, remedy: string): StalewatchError {
  return new StalewatchError("RACE_SAMPLE", oneLine(message), remedy);
}
