// Reads a kubeconfig file as kubectl does. client-node's `KubeConfig` can't replace this folder: it rejects a name that
// two files in KUBECONFIG share, reads `token-file` instead of `tokenFile`, and starts a credential plugin for each
// concurrent request, without the cluster's details or a time limit. Importing it also takes 84 MiB.
import { CORE_SCHEMA, loadAll, mergeTag, type Schema, YAMLException } from "js-yaml";
import { dirname, resolve } from "node:path";
import {
  fileProblem,
  firstForeignLine,
  isRecord,
  type Json,
  readText,
  StalewatchError,
  yamlProblem,
} from "../../base/index.ts";
import { entriesOf, type Kubeconfig } from "./kubeconfig-entries.ts";
import { looksLikeContent } from "./kubeconfig-input.ts";

/** A context with its cluster, its user and their certificates has about 6 KiB and 30 values. */
const MAX_BYTES = 16 * 2 ** 20;
const MAX_VALUES = 250_000;
const MAX_DEPTH = 100;

const SCHEMA: Schema = CORE_SCHEMA.withTags(mergeTag);

/** Throws `KUBECONFIG_UNREADABLE` or `KUBECONFIG_INVALID`. */
export async function loadKubeconfig(file: string): Promise<Kubeconfig> {
  return entriesOf(parseKubeconfig(await readKubeconfig(file), file), resolve(file), dirname(file));
}

export async function readKubeconfig(file: string): Promise<string> {
  try {
    return await readText(file, MAX_BYTES);
  } catch (thrown) {
    if (looksLikeContent(file)) {
      const message = "cannot read the kubeconfig, whose path looks like file contents";
      const remedy =
        "pass the path of the file. In a program, you can also pass a KubeConfig after calling its loadFromString";
      throw new StalewatchError("KUBECONFIG_UNREADABLE", message, remedy);
    }
    const message = `cannot read kubeconfig ${file}: ${fileProblem(thrown)}`;
    throw new StalewatchError("KUBECONFIG_UNREADABLE", message, "check its path and permissions");
  }
}

/** Like kubectl, uses the first document, and the last of two equal keys. */
export function parseKubeconfig(text: string, file: string): Json {
  const invalid = (problem: string, remedy?: string): StalewatchError =>
    new StalewatchError("KUBECONFIG_INVALID", `invalid kubeconfig ${file}: ${problem}`, remedy);
  if (hasTooManyValues(text)) throw invalid(`it has more than ${MAX_VALUES} values`, "check its path, or split it");
  const foreign = firstForeignLine(text);
  if (foreign) throw invalid(`line ${foreign.line} ${foreign.problem}`, foreign.remedy);
  let documents: unknown[];
  try {
    documents = loadAll(text, { schema: SCHEMA, json: true, maxDepth: MAX_DEPTH });
  } catch (thrown) {
    // The message quotes lines that may contain a token.
    const { reason = "syntax error", mark } = thrown instanceof YAMLException ? thrown : {};
    throw invalid(`not YAML: ${yamlProblem(reason)} in line ${(mark?.line ?? 0) + 1}`);
  }
  const content = documents.find((document) => document !== null) ?? {};
  if (!isRecord(content)) throw invalid("it is not a map with clusters, users and contexts", "check its path");
  const wrong = ["clusters", "users", "contexts"].find((list) => !Array.isArray(content[list] ?? []));
  if (wrong) throw invalid(`${wrong} is not a list`);
  return content;
}

/** Counts the places where a value can start, because the parser needs memory for each. */
function hasTooManyValues(text: string): boolean {
  return !text
    .matchAll(/[\n,[{]|[-?] /g)
    .drop(MAX_VALUES)
    .next().done;
}
