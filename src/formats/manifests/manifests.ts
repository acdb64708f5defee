// Reads manifests as kubectl does, for `wait` and `race`.
import { CORE_SCHEMA, defineScalarTag, loadAll, mergeTag, NOT_RESOLVED, Schema } from "js-yaml";
import { type Document, isCollection, parseAllDocuments, visit } from "yaml";
import { firstForeignLine, isRecord, type Json, yamlProblem } from "../../library/base/index.ts";
import { asExactJson, MAY_BE_NUMBER, readNumber } from "./manifest-numbers.ts";

type ErrorFor = (problem: string, remedy: string) => Error;

/** kubectl reads these as YAML 1.1 does. A parser's own mode for that version would also turn `.` and dates into other types. */
const OLD_SCALARS = [
  { tag: "!number", default: true, test: MAY_BE_NUMBER, resolve: readNumber },
  { tag: "!yes", default: true, test: /^(?:[Yy]|[Yy]es|YES|[Oo]n|ON)$/, resolve: (): unknown => true },
  { tag: "!no", default: true, test: /^(?:[Nn]|[Nn]o|NO|[Oo]ff|OFF)$/, resolve: (): unknown => false },
];
type ScalarTags = typeof OLD_SCALARS;

const BLOCK_VALUE = String.raw`^( *)\S.*: +[|>][-+\d]*\n(?:\1 .*\n|\n)*`;
const QUOTED_VALUE = String.raw`^([ -]*[\w./-]+: +)('(?:[^']|'')*'|"(?:[^"\\]|\\[^])*")`;
const BLOCK_OR_QUOTED = new RegExp(`${BLOCK_VALUE}|${QUOTED_VALUE}`, "gm");

/**
 * Returns the value of each document, and null for an empty one. Errors quote nothing, because the text may have a Secret.
 * With `keepsWords`, a word such as `no` stays text, for a caller that reads only names.
 */
export function parseManifests(text: string, errorFor: ErrorFor, keepsWords: boolean = false): readonly unknown[] {
  const foreign = firstForeignLine(text);
  if (foreign) throw errorFor(`line ${foreign.line} ${foreign.problem}`, foreign.remedy);
  const scalars = keepsWords ? [] : OLD_SCALARS;
  try {
    return parseStrictly(text, scalars) ?? parseLeniently(text, scalars);
  } catch (error) {
    if (/^[^#\n]*\{\{/m.test(text.replace(BLOCK_OR_QUOTED, "")))
      throw errorFor("is a template, not a manifest", "pass the output of helm template");
    throw errorFor(`is neither YAML nor JSON: ${yamlProblem(error)}`, "correct it");
  }
}

/** Returns the items of a List. The API server omits the type of built-in items, so they get it from the list. */
export function itemsOfList({ apiVersion, kind, items }: Json): readonly unknown[] {
  const type = typeof kind === "string" && kind !== "List" ? { apiVersion, kind: kind.replace(/List$/, "") } : {};
  const all: readonly unknown[] = Array.isArray(items) ? items : [];
  return all.map((item) => (isRecord(item) && !item["kind"] && !item["apiVersion"] ? { ...item, ...type } : item));
}

/** This parser is several times faster, but refuses some indentation that kubectl accepts, and cannot limit what aliases expand to. */
function parseStrictly(text: string, scalars: ScalarTags): readonly unknown[] | undefined {
  const tags = scalars.map(({ tag, test, resolve }) => {
    const resolveMatch = (word: string): unknown => {
      const value = test.test(word) ? resolve(word) : NOT_RESOLVED;
      if (typeof value === "bigint") throw new RangeError("only the other parser keeps a large integer");
      return value;
    };
    return defineScalarTag(tag, { implicit: true, resolve: resolveMatch, identify: () => false });
  });
  try {
    return loadAll(text, { schema: new Schema([...tags, ...CORE_SCHEMA.tags, mergeTag]), json: true, maxAliases: 0 });
  } catch {
    return undefined;
  }
}

function parseLeniently(text: string, scalars: ScalarTags): readonly unknown[] {
  const parse = (yaml: string): readonly Document[] =>
    parseAllDocuments(yaml, { merge: true, uniqueKeys: false, customTags: (tags) => [...scalars, ...tags] });
  const documents = parse(text);
  return (documents.some(({ errors }) => errors.length > 0) ? parse(asValidYaml(text)) : documents).map(documentJson);
}

/** kubectl accepts JSON objects one after the other, and a quoted value whose further lines are not indented, as in some published CRDs. */
function asValidYaml(text: string): string {
  if (text.startsWith("{")) return text.replaceAll(/(?<=\})\n+(?=\{)/g, "\n---\n");
  return text.replace(BLOCK_OR_QUOTED, (whole, _: string | undefined, key: string | undefined, value: string) =>
    key === undefined ? whole : key + value.replaceAll("\n", `\n${" ".repeat(key.length)}`),
  );
}

function documentJson(document: Document): unknown {
  const [error] = document.errors;
  if (error) throw error;
  visit(document, {
    Pair(_, { key }) {
      // To a parser, `{{ .Values.image }}` is such a map.
      if (isCollection(key)) throw new Error("a key is a map or a list");
    },
  });
  // An alias may lack its anchor, or refer to itself.
  return asExactJson(document.toJS({ maxAliasCount: 10_000 }));
}
