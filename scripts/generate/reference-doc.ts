import { type ApiItem, apiModel, type EntryPoint, entryPoints } from "./api-model.ts";

const GENERATED = "Generated from the doc comments: `npm run generate`.";

/** The exports that every program needs. They begin the page of `stalewatch`, in this order. */
const FIRST = ["Controller", "Manager"];

const CONTENTS: Readonly<Record<EntryPoint, string>> = {
  stalewatch: "`Controller`, `Manager`, their options, the API client and the built-in resource types",
  "stalewatch/client-node": "`InformerController` and `recordWrites`, for a program that uses client-node",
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
  const items = inReadingOrder(apiModel(entry).items);
  const sections = entry === "stalewatch" ? mainSections(items) : items.map(section);
  return `# ${entry}\n\n${GENERATED}\n\n${sections.join("\n\n")}\n`;
}

function mainSections(items: readonly ApiItem[]): readonly string[] {
  const objects = items.filter(({ name = "" }) => WHOLE_OBJECTS.has(name));
  const parts = items.filter(({ name = "" }) => MANAGER_PARTS.has(name));
  const others = items.filter((item) => !objects.includes(item) && !parts.includes(item));
  const names = objects.map(({ name }) => `\`${name}\``).join(", ");
  return [
    ...others.map(section),
    "## Objects with all fields",
    `These interfaces declare the common fields of Kubernetes objects whose caches keep all fields except managedFields: ${names}.`,
    "## Parts of a Manager",
    "A `Manager` uses these for you. If you use one alone, your editor shows its members and their comments.",
    ...parts.map((item) => `### ${heading(item)}\n\n${textOf(item)}`),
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

function section(item: ApiItem): string {
  const text = textOf(item);
  // Not "ts", because tests compile only examples.
  return [`## ${heading(item)}`, text, `\`\`\`typescript\n${declaration(item)}\n\`\`\``].filter(Boolean).join("\n\n");
}

function declaration(item: ApiItem): string {
  const { members } = item;
  const head = excerpt(item)
    .replace(/^export (declare )?/, "")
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
