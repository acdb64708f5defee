// The paths and tests of `--controllers` and `--owners` (docs/reference/profiles.md#paths-tests-and-patterns).
import { isRecord, StalewatchError } from "../../library/base/index.ts";
import { parseIfJson } from "./nesting.ts";
import type { OnWarning } from "./patterns.ts";
import { bracketStep, COMPARISON, comparison, isSet, keyStep, type PathStep } from "./steps.ts";

/** Returns the values at a path of an object. Throws `DecodeError` if it leads into JSON beyond the limits of nesting.ts. */
export interface Path {
  (json: unknown): readonly unknown[];
  readonly text: string;
  readonly steps: readonly PathStep[];
}

export type FieldTest = (json: unknown) => boolean;

const NAME = String.raw`(?:\\\.|[\w/*-])+`;
const BARE_PATH = String.raw`(?:\$?\.)?(?:metadata|spec|status|operation)(?:\.${NAME}|\.?\[[^[\]]+\])*`;
const PATH = String.raw`(?:${BARE_PATH}|\{${BARE_PATH}\})`;
const WHOLE_PATH = new RegExp(`^${PATH}$`);
const STEP = new RegExp(String.raw`\[([^\]]+)\]|${NAME}`, "g");
const TEST = new RegExp(String.raw`^(?:!\s*(${PATH})|(${PATH})\s*(?:${COMPARISON})?)$`);
/** The key of a label, or of an annotation with a prefix, whose dots separate no steps. */
const DOTTED_KEY = /^(metadata\.(?:labels|annotations(?=.*\/)))\.([\w./-]+)$/;
const METADATA =
  /^(?:name|generateName|namespace|selfLink|uid|resourceVersion|generation|(?:creation|deletion)Timestamp|deletionGracePeriodSeconds|labels|annotations|ownerReferences|finalizers|managedFields)$/;

/** Parses a path such as `status.conditions[type=Ready].status`. Throws `BAD_PROFILE`. */
export function parsePath(text: string, onWarning: OnWarning = () => {}): Path {
  const trimmed = text.trim();
  if (!WHOLE_PATH.test(trimmed)) {
    throw badSyntax(text, "path", "status.observedGeneration or metadata.annotations[a.io/b]");
  }
  const bare = trimmed.replace(/^[{$.]+|\}$/g, "").replace(DOTTED_KEY, "$1[$2]");
  const steps = Array.from(bare.matchAll(STEP), ([name, inner]) =>
    inner === undefined ? keyStep(name.replaceAll("\\.", ".")) : bracketStep(inner, onWarning),
  );
  const [root, field] = steps.map(({ key }) => key);
  if (root === "metadata" && field !== undefined && !METADATA.test(field)) {
    onWarning("use a field of metadata, such as labels or annotations");
  }
  return buildPath(steps, bare);
}

/** Returns a path that takes everything between two dots as a key. Unlike `parsePath`, it never throws. */
export function literalPath(text: string): Path {
  return buildPath(text.split(".").map(keyStep), text);
}

/** Parses PATH (is set, and is neither false nor an empty list), !PATH, PATH=VALUE or PATH!=VALUE. Throws `BAD_PROFILE`. */
export function parseTest(text: string, onWarning: OnWarning = () => {}): FieldTest & { readonly path: Path } {
  const [match, negated, name, operator, wanted = ""] = TEST.exec(text.trim()) ?? [];
  if (match === undefined) throw badSyntax(text, "test", "spec.suspend or status.conditions[type=Ready].status=False");
  const path = parsePath(negated ?? name ?? "", onWarning);
  const passes = operator === undefined ? isSet : comparison(path.steps.at(-1)?.key, operator, wanted, onWarning);
  return Object.assign((json: unknown) => path(json).some(passes) === (negated === undefined), { path });
}

/** Returns the dotted path of the deepest plain field of this object that contains all values of the path. */
export function enclosingField({ steps }: Path, json: unknown): string {
  const keys: string[] = [];
  let value = json;
  for (const { key } of steps) {
    if (key === undefined || key.includes(".") || !isRecord(value)) break;
    keys.push(key);
    value = value[key];
  }
  return keys.join(".");
}

function buildPath(steps: readonly PathStep[], text: string): Path {
  const valuesIn = (json: unknown): readonly unknown[] =>
    steps.reduce((values, { read }) => values.flatMap((value) => read(parseIfJson(value, text))), [json]);
  return Object.assign(valuesIn, { text, steps });
}

function badSyntax(text: string, what: string, examples: string): StalewatchError {
  return new StalewatchError(
    "BAD_PROFILE",
    `"${text}" is not a ${what}`,
    `start with metadata, spec or status, as in ${examples}`,
  );
}
