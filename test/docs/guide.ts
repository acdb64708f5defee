import { globSync } from "node:fs";
import { basename } from "node:path";
import { codeBlocks, read, root } from "./markdown.ts";

/** The tutorial whose code blocks are files of one project. */
export const GUIDE = "docs/runtime.md";

export interface Step {
  readonly command: string;
  /** The files that the reader has created before this command, by name. */
  readonly files: ReadonlyMap<string, string>;
}

/** Returns the `node` commands of the guide in order. */
export function guideSteps(): Step[] {
  const files = new Map<string, string>();
  const steps: Step[] = [];
  for (const { language, file, text } of codeBlocks(read(GUIDE))) {
    if (file !== "") files.set(file, text);
    else if (language !== "sh") throw new Error(`${GUIDE}: a code block is neither a command nor a file:\n${text}`);
    for (const command of file === "" ? text.split("\n") : []) {
      for (const [name, content] of copiedBy(command)) files.set(name, content);
      if (command.startsWith("node ")) steps.push({ command, files: new Map(files) });
    }
  }
  return steps;
}

/** Returns the files that a command copies from the examples of the clone, by their new names. */
function copiedBy(command: string): [string, string][] {
  const [, pattern, target = ""] = /^cp \.\.\/stalewatch\/(examples\/\S+) (\S+)$/.exec(command) ?? [];
  if (pattern === undefined) return [];
  const paths = globSync(pattern, { cwd: root });
  if (paths.length < pattern.split(",").length) throw new Error(`${GUIDE}: a file does not exist: ${command}`);
  return paths.map((path) => [target === "." ? basename(path) : target, read(path)]);
}
