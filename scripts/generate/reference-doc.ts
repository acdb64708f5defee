import { type ApiItem, apiModel, type EntryPoint, entryPoints } from "./api-model.ts";

const GENERATED = "Generated from the doc comments: `npm run generate`.";

/** The exports that every program needs. They begin the page of `stalewatch`, in this order. */
const FIRST = ["Controller", "Manager"];

/** Returns the pages of docs/reference/ by file name. */
export function referencePages(): Readonly<Record<string, () => string>> {
  const pages = entryPoints.map((entry) => [fileOf(entry), () => entryPage(entry)]);
  return { "README.md": indexPage, ...Object.fromEntries(pages) };
}

function indexPage(): string {
  const tables = entryPoints.map((entry) => {
    const rows = apiModel(entry).items.map((item) => row(fileOf(entry), item));
    return `## ${entry}\n\n${table(rows)}`;
  });
  return `# Library reference

${GENERATED} Start with [the guide](../runtime.md).

${tables.join("\n\n")}
`;
}

function entryPage(entry: EntryPoint): string {
  return `# ${entry}\n\n${GENERATED}\n\n${inReadingOrder(apiModel(entry).items).map(section).join("\n\n")}\n`;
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

function table(rows: readonly string[]): string {
  return ["| export | description |", "|---|---|", ...rows].join("\n");
}

function row(page: string, item: ApiItem): string {
  const anchor = heading(item).toLowerCase().replaceAll(" ", "-");
  return `| [${item.name}](${page}#${anchor}) | ${cell(firstSentence(textOf(item)))} |`;
}

function heading({ kind, name }: ApiItem): string {
  const words: Record<string, string> = { TypeAlias: "type", Variable: "const" };
  return `${words[kind] ?? kind.toLowerCase()} ${name}`;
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

function firstSentence(text: string): string {
  return /^(?:`[^`]*`|[^`])*?[.:?](?=\s|$)/.exec(text)?.[0].replaceAll("\n", " ").replace(/:$/, ".") ?? text;
}

function cell(text: string): string {
  return text.replaceAll("|", "\\|").replaceAll("<", "&lt;");
}
