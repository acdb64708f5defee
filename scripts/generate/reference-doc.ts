import { exactDuration } from "../../src/library/base/index.ts";
import { standardIntervals } from "../../src/library/patterns/index.ts";
import { type ApiItem, apiModel, type EntryPoint, entryPoints } from "./api-model.ts";

const GENERATED = "Generated from the doc comments: `npm run generate`.";

/** The exports that every program needs. They begin the page of `stalewatch`, in this order. */
const FIRST = ["Controller", "Manager"];

const CONTENTS: Readonly<Record<EntryPoint, string>> = {
  stalewatch: "`Controller`, `Manager`, their options, the API client and the built-in resource types",
  "stalewatch/client-node":
    "`makeInformer`, `InformerController` and `recordWrites`, for a program that uses client-node",
  "stalewatch/patterns": "schedules, retries, intervals and `LagGuard`, for a controller that runs Jobs",
  "stalewatch/testing": "`EmbeddedCluster`, its faults, simulated Jobs and `findRaces`",
};

/** Exports of `stalewatch` that its page only names. Kubernetes documents their fields, and caches keep all of them. */
const WHOLE_OBJECTS = new Set([
  "DaemonSet",
  "Deployment",
  "FullCronJob",
  "FullJob",
  "FullPod",
  "Namespace",
  "Node",
  "PersistentVolumeClaim",
  "ReplicaSet",
  "Service",
  "ServiceAccount",
  "StatefulSet",
]);

/** Exports of `stalewatch` that its page describes without their members, because a Manager calls these for the user. */
const MANAGER_PARTS = new Set([
  "ConsistencyError",
  "ConsistencyStore",
  "EventRecorder",
  "Informer",
  "InformerSet",
  "LeaderElector",
  "ManagedController",
  "PriorityQueue",
  "QueueEntry",
  "Transport",
]);

/** Returns the pages of docs/reference/ by file name. */
export function referencePages(): Readonly<Record<string, () => string>> {
  const pages = entryPoints.map((entry) => [fileOf(entry), () => entryPage(entry)]);
  return { "README.md": indexPage, ...Object.fromEntries(pages) };
}

function indexPage(): string {
  const rows = entryPoints.map((entry) => `| [${entry}](${fileOf(entry)}) | ${CONTENTS[entry]} |`);
  return `# Library reference

${GENERATED} Start with [the guide](../runtime.md). The Go package has [its own reference](go.md).

| module | contents |
|---|---|
${rows.join("\n")}
`;
}

function entryPage(entry: EntryPoint): string {
  const items = inReadingOrder(exportsOf(entry));
  const isMain = entry === "stalewatch";
  const sections = isMain ? mainSections(items) : items.map((item) => section(item));
  const declared = items.filter(({ name = "" }) => !isMain || !(WHOLE_OBJECTS.has(name) || MANAGER_PARTS.has(name)));
  const shared = isMain ? "" : " Types that this page doesn't define are [exports of `stalewatch`](stalewatch.md).";
  return `# ${entry}\n\n${GENERATED}${shared}\n\n${[...sections, ...otherTypeSections(entry, declared)].join("\n\n")}\n`;
}

function exportsOf(entry: EntryPoint): readonly ApiItem[] {
  return apiModel(entry).items.filter(({ canonicalReference }) => !canonicalReference.includes("~"));
}

/** Defines the types that the declarations mention and that no page would define otherwise. A class is only described. */
function otherTypeSections(entry: EntryPoint, declared: readonly ApiItem[]): readonly string[] {
  const known = new Set([...exportsOf(entry), ...exportsOf("stalewatch")].map(({ name }) => name));
  const others = apiModel(entry).items.filter(({ name }) => !known.has(name));
  const byReference = new Map(others.map((item) => [item.canonicalReference, item]));
  const mentioned = new Set<ApiItem>();
  const follow = ({ excerptTokens = [], members = [] }: ApiItem): void => {
    for (const { canonicalReference = "" } of excerptTokens) {
      const item = byReference.get(canonicalReference);
      if (!item || mentioned.has(item)) continue;
      mentioned.add(item);
      if (item.kind !== "Class") follow(item);
    }
    members.forEach(follow);
  };
  declared.forEach(follow);
  const sections = others
    .filter((item) => mentioned.has(item))
    .map((item) => (item.kind === "Class" ? description(item) : section(item, "###")));
  return ["## Other types", "The declarations above use these types, which you don't need to import.", ...sections];
}

function mainSections(items: readonly ApiItem[]): readonly string[] {
  const objects = items.filter(({ name = "" }) => WHOLE_OBJECTS.has(name));
  const parts = items.filter(({ name = "" }) => MANAGER_PARTS.has(name));
  const others = items.filter((item) => !objects.includes(item) && !parts.includes(item));
  const names = objects.map(({ name }) => `\`${name}\``).join(", ");
  return [
    ...others.map((item) => section(item)),
    "## Objects with all fields",
    `These interfaces declare the common fields of Kubernetes objects whose caches keep all fields except managedFields: ${names}.`,
    "## Parts of a Manager",
    "A `Manager` uses these for you. If you use one alone, your editor shows its members and their comments.",
    ...parts.map(description),
  ];
}

/** Moves `Controller` and `Manager` to the front, and keeps the order of the other exports. */
export function inReadingOrder(items: readonly ApiItem[]): readonly ApiItem[] {
  const first = FIRST.flatMap((name) => items.filter((item) => item.name === name));
  return [...first, ...items.filter((item) => !first.includes(item))];
}

/** `patterns.md` for `stalewatch/patterns`. */
function fileOf(entry: EntryPoint): string {
  return `${entry.replace("stalewatch/", "")}.md`;
}

function heading({ kind, name = "" }: ApiItem): string {
  const words: Record<string, string> = { TypeAlias: "type", Variable: "const" };
  // API Extractor renames an export that has the name of a global, such as Event.
  return `${words[kind] ?? kind.toLowerCase()} ${name.replace(/_\d+$/, "")}`;
}

function description(item: ApiItem): string {
  return `### ${heading(item)}\n\n${textOf(item)}`.trimEnd();
}

function section(item: ApiItem, level: string = "##"): string {
  const interval = standardIntervals.find(({ name }) => name === item.name);
  const duration =
    interval && `Its type is \`${interval.type}\`, and its duration is ${exactDuration(interval.ms / 1_000)}.`;
  const text = [textOf(item), duration].filter(Boolean).join(" ");
  // Not "ts", because tests compile only examples.
  return [`${level} ${heading(item)}`, text, `\`\`\`typescript\n${declaration(item)}\n\`\`\``]
    .filter(Boolean)
    .join("\n\n");
}

function declaration(item: ApiItem): string {
  const { members } = item;
  const head = excerpt(item)
    .replace(/^(export )?(declare )?/, "")
    .trim();
  if (item.kind === "Variable") return `const ${head};`;
  if (!members) return head;
  const inside = members.map((member) => `${commentOf(member)}  ${excerpt(member)}`);
  return `${head} {\n${inside.join("\n")}\n}`;
}

/** The declaration as the compiler writes it, but indented by two spaces. */
function excerpt({ excerptTokens = [] }: ApiItem): string {
  const text = excerptTokens.map((token) => token.text).join("");
  return text.replaceAll(/^(?: {4})+/gm, (indent) => " ".repeat(indent.length / 2));
}

function commentOf(item: ApiItem): string {
  const text = textOf(item);
  if (text === "") return "";
  if (!text.includes("\n")) return `  /** ${text} */\n`;
  const lines = text.split("\n").map((line) => `   * ${line}`.trimEnd());
  return `  /**\n${lines.join("\n")}\n   */\n`;
}

/** Returns a doc comment without its comment signs. API Extractor adds a sentence to constructors without one. */
function textOf({ docComment = "" }: ApiItem): string {
  if (docComment.includes("Constructs a new instance of the")) return "";
  const lines = docComment
    .replace(/^\/\*\*/, "")
    .replace(/\*\/\s*$/, "")
    .split("\n");
  const text = lines
    .map((line) => line.replace(/^\s*\* ?/, ""))
    .join("\n")
    .trim();
  // The tests of the docs compile each "ts" block. An example without imports is only a fragment.
  return text.replaceAll(/^```ts\n(?!import )/gm, "```typescript\n").replaceAll(/^@example\s+/gm, "Example:\n\n");
}
