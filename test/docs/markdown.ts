import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const root: string = join(import.meta.dirname, "../..");

/** Returns the paths of all Markdown files, relative to the root. */
export function documents(): string[] {
  return globSync("**/*.md", {
    cwd: root,
    exclude: (path) => /(^|\/)(node_modules|\.[^/]+)$/.test(path),
  }).toSorted();
}

export function read(document: string): string {
  return readFileSync(join(root, document), "utf8");
}

/** A fenced code block: "```LANGUAGE FILE". A block with a file name is the content of that file. */
interface CodeBlock {
  readonly language: string;
  readonly file: string;
  readonly text: string;
}

export function codeBlocks(text: string): CodeBlock[] {
  return [...text.matchAll(/^```(\w*) ?(\S*)[^\n]*\n([\s\S]*?)^```/gm)].map(
    ([, language = "", file = "", block = ""]) => ({ language, file, text: block }),
  );
}

export function withoutBlocks(text: string): string {
  return text.replaceAll(/^```[\s\S]*?^```/gm, "");
}

/** Returns the inline code of a document. */
export function codeSpans(text: string): string[] {
  return [...withoutBlocks(text).matchAll(/`([^`]+)`/g)].map(([, code = ""]) => code.replaceAll(/\s+/g, " "));
}
