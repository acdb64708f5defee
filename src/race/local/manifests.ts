// Reads the manifests for --crd, --apply and --install from files and folders. It doesn't run kustomize: from a
// kustomization, it only reads the list of resources.
//
// Most of its tests are in test/cli/race/flags.test.ts. test/race/local/install/install.test.ts covers `installed`
// types.
import { readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { itemsOfList, parseManifests } from "../../formats/manifests/index.ts";
import {
  fileProblem,
  isRecord,
  type Json,
  messageWithoutRemedy,
  oneLine,
  readText,
  recordsIn,
  StalewatchError,
} from "../../library/base/index.ts";
import { fieldsAt, jsonIn, MAX_BODY_BYTES, type SampleFile } from "../trial/index.ts";

type NoteSink = (message: string) => void;

const KIND_OF_TYPES = "CustomResourceDefinition";
const KUSTOMIZATIONS = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
const MANIFEST = /^(?!\.|kustomization\.).+\.(?:ya?ml|json)$/i;
const HEEDED_FIELDS: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata", "resources"]);

/** Returns the CustomResourceDefinitions of all paths and the `installed` ones, and a sample for each file of `samplePaths` with other objects. */
export async function readTrialFiles(
  { typePaths, samplePaths }: { readonly typePaths: readonly string[]; readonly samplePaths: readonly string[] },
  note: NoteSink,
  installed: readonly Json[] = [],
): Promise<{ readonly types: readonly Json[]; readonly samples: readonly SampleFile[] }> {
  const types: Json[] = [];
  const applied: SampleFile[] = [];
  for (const path of typePaths) {
    // The whole bundle of an operator works too.
    const found = (await readObjects(path, note)).filter(isType);
    if (found.length === 0)
      throw badFile(`--crd ${path} has no ${KIND_OF_TYPES}`, "pass a folder such as config/crd/bases");
    types.push(...found);
  }
  for (const path of samplePaths) {
    const files = await readPath(path, note);
    if (files.length === 0) throw badFile(`--apply ${path} has no objects`, "pass a manifest with a sample object");
    applied.push(...files);
  }
  // If the --apply files contain both a CRD and an object of its kind, all their CRDs are just types to install.
  // Otherwise the CRDs are themselves the samples, for a program that watches CRDs.
  const all = applied.flatMap(({ objects }) => objects);
  const definedKinds = new Set(all.filter(isType).map((type) => fieldsAt(fieldsAt(type, "spec"), "names")["kind"]));
  const hasInstanceOfOwnType = all.some(({ kind }) => definedKinds.has(kind));
  const isSupportingType = (object: Json): boolean => hasInstanceOfOwnType && isType(object);
  types.push(...all.filter(isSupportingType));
  const samples = applied.map((file) => ({
    ...file,
    objects: file.objects.filter((object) => !isSupportingType(object)),
  }));
  // Only an installation leads the API server to a webhook of the program.
  const plain = types.map((type): Json => ({ ...type, spec: { ...fieldsAt(type, "spec"), conversion: undefined } }));
  const byName = new Map([...plain, ...installed].map((type) => [fieldsAt(type, "metadata")["name"], type]));
  return { types: [...byName.values()], samples: samples.filter(({ objects }) => objects.length > 0) };
}

/** Returns all objects of a file or a folder, in their order. Rejects with `RACE_SAMPLE`. */
export async function readObjects(path: string, note: NoteSink): Promise<readonly Json[]> {
  return (await readPath(path, note)).flatMap(({ objects }) => objects);
}

async function readPath(path: string, note: NoteSink): Promise<readonly SampleFile[]> {
  const entry = await stat(path).catch((error: unknown) => failToRead(path, error));
  if (entry.isDirectory()) return await readFolder(path, note);
  if (/^kustomization\./i.test(basename(path)))
    throw badFile(`${path} is not a manifest`, "pass its folder, or the output of kustomize build");
  return await readFiles([path], note);
}

/**
 * Reads a folder's own manifests in name order, without descending into subfolders. If they contain any object, they
 * win, whether or not a kustomization lists them. Only otherwise do we fall back to the local files that it lists.
 *
 * A kustomization has two other effects: a broken file that it doesn't list is skipped instead of being an error, and a
 * note names the fields and resources that we ignored.
 */
async function readFolder(folder: string, note: NoteSink): Promise<readonly SampleFile[]> {
  const names = await readdir(folder).catch((error: unknown) => failToRead(folder, error));
  const own = names.toSorted().flatMap((name) => (MANIFEST.test(name) ? join(folder, name) : []));
  // A kustomization that cannot be read counts as none, so that it excuses no file.
  const candidates = await Promise.all(KUSTOMIZATIONS.map((name) => documentsIn(join(folder, name)).catch(() => [])));
  const kustomization = candidates.flat().find(isRecord);
  if (!kustomization) return await readFiles(own, note);
  const resources = [kustomization["resources"] ?? []].flat().map(String);
  const listed = resources.map((resource) => join(folder, resource));
  const found = await readFiles(own, note, listed);
  // Kubebuilder's config/crd has no manifest of its own, and lists those in bases/.
  const local = listed.filter((file) => MANIFEST.test(basename(file)) && !/https?:/.test(file));
  const files = found.length > 0 ? own : local;
  const fields = Object.keys(kustomization).filter((key) => !HEEDED_FIELDS.has(key) && kustomization[key] !== null);
  const unread = resources.filter((resource) => !files.includes(join(folder, resource)));
  const ignored = [...fields, ...unread.map((resource) => `the resource ${resource}`)].join(", ");
  const advice = "To use all of it, pass the output of kustomize build";
  if (ignored) note(`ignoring ${ignored} in the kustomization of ${folder}. ${advice}`);
  return found.length > 0 ? found : await readFiles(files, note);
}

/** Reads each file. If a kustomization has `listed` its resources, an unlisted file that cannot be read is skipped with a note. */
async function readFiles(names: readonly string[], note: NoteSink, listed?: readonly string[]): Promise<SampleFile[]> {
  const samples: SampleFile[] = [];
  for (const name of names) {
    const isUnlisted = listed?.includes(name) === false;
    try {
      const objects = await objectsIn(name);
      if (objects.length > 0) samples.push({ name, objects, ...(isUnlisted && { isUnlisted }) });
    } catch (error) {
      if (!isUnlisted) throw error;
      note(`skipping a file that the kustomization does not list: ${messageWithoutRemedy(error)}`);
    }
  }
  return samples;
}

async function documentsIn(file: string): Promise<readonly unknown[]> {
  const text = await readText(file, MAX_BODY_BYTES).catch((error: unknown) => failToRead(file, error));
  return parseManifests(text, (problem, remedy) => badFile(`${file} ${problem}`, remedy));
}

async function objectsIn(file: string): Promise<readonly Json[]> {
  const objects = (await documentsIn(file)).flatMap((document, index) => {
    if (document === null) return [];
    return (isList(document) ? itemsOfList(document) : [document]).map((object) => {
      if (isRecord(object) && typeof object["kind"] === "string" && typeof object["apiVersion"] === "string")
        return object;
      throw badFile(`document ${index + 1} of ${file} has no kind or apiVersion`, "pass only manifests");
    });
  });
  if (objects.filter(isType).every(isComplete)) return objects.map(withRoundedSchema);
  const message = `a ${KIND_OF_TYPES} in ${file} lacks its name, group, kind, plural or versions`;
  throw badFile(message, "pass complete apiextensions.k8s.io/v1 definitions, not patches");
}

/** An exact large integer cannot be cloned. A definition needs none, because the limits of a schema are floats. */
function withRoundedSchema(object: Json): Json {
  return isType(object) ? jsonIn(JSON.stringify(object)) : object;
}

/** Whether a document is a list. Kind and `items` must both fit: a custom resource may have that field, or a kind such as `AccessList`. */
function isList(value: unknown): value is Json {
  if (!isRecord(value) || !String(value["kind"]).endsWith("List")) return false;
  return Array.isArray(value["items"]) || value["items"] === null;
}

export function isType({ kind }: Json): boolean {
  return kind === KIND_OF_TYPES;
}

/** Whether a CustomResourceDefinition has the fields that the embedded API server needs, but does not validate. */
function isComplete(type: Json): boolean {
  const spec = fieldsAt(type, "spec");
  const { kind, plural } = fieldsAt(spec, "names");
  const texts = [fieldsAt(type, "metadata")["name"], spec["group"], kind, plural];
  return texts.every((text) => typeof text === "string") && recordsIn(spec["versions"]).length > 0;
}

function failToRead(path: string, error: unknown): never {
  throw badFile(`cannot read ${path}: ${fileProblem(error)}`, "check the path");
}

function badFile(message: string, remedy: string): StalewatchError {
  return new StalewatchError("RACE_SAMPLE", oneLine(message), remedy);
}
