// Finds the command lines that the docs, the help and the tests contain.
import { globSync } from "node:fs";
import { basename } from "node:path";
import { type ESTree, parseSync, Visitor } from "vite";
import { codeBlocks, codeSpans, documents, read, root } from "../docs/markdown.ts";
import { matchesIn } from "../released/matches-in.ts";
import type { Help } from "./help.ts";

/** The arguments of `stalewatch`. */
export type Words = readonly string[];

/** Represents what a test computes. Like a placeholder of the docs, it is in capitals. */
export const COMPUTED = "COMPUTED";

export function linesOfDocs(help: Help): readonly Words[] {
  const pages = documents().map(read);
  const blocks = pages.flatMap(codeBlocks).map(({ text }) => text);
  const examples = [...help.values()].map(({ text }) => text.split(/^Examples?:$/m)[1] ?? "");
  return [...blocks, ...pages.flatMap(codeSpans), ...examples].flatMap((text) => linesInShell(text, help));
}

export function linesOfTests(help: Help): readonly Words[] {
  const files = globSync("test/**/*.ts", { cwd: root, exclude: ["**/side-by-side*"] }).toSorted();
  return files.flatMap((file) => linesInSource(file, read(file), help));
}

/** Returns the calls of `stalewatch`, without the rest of their pipelines. */
export function linesInShell(text: string, help: Help): readonly Words[] {
  const calls = matchesIn(text.replaceAll("\\\n", " "), /(?:^|[\s(])stalewatch +(.*?)(?= [|&;>#]|$)/gm);
  return calls.map(wordsOf).filter((words) => isCommandLine(words, help));
}

/**
 * Returns the strings, arrays and lists of arguments that start with a command. Those that start with a flag of a command count too, if the
 * called function or the file has the name of that command.
 */
export function linesInSource(file: string, source: string, help: Help): readonly Words[] {
  const lines: Words[] = [];
  const ofFile = basename(file).split(/[-.]/)[0] ?? "";
  const titles = new Set<object | undefined>();
  const add = (words: Words, command: string): void => {
    const given = words.slice(
      Math.max(
        0,
        words.findIndex((word) => word !== COMPUTED),
      ),
    );
    const [flag = ""] = given[0]?.split("=") ?? [];
    const flags = help.get(command)?.flags;
    if (isCommandLine(given, help)) lines.push(given);
    else if (flags && (flag === "--" || flags.has(flag))) lines.push([command, ...given]);
  };
  const addText = (node: ESTree.Expression): void => {
    const text = textOf(node);
    if (titles.has(node) || !text.includes(" ")) return;
    lines.push(...linesInShell(text, help));
    if (!text.includes("\n")) add(wordsOf(text), ofFile);
  };
  new Visitor({
    Literal: addText,
    TemplateLiteral: addText,
    ArrayExpression: ({ elements }) => add(elements.map(textOf), ofFile),
    CallExpression({ callee, arguments: args }) {
      const name = source.slice(callee.start, callee.end);
      if (/^(?:describe|it|test)\b/.test(name)) titles.add(args[0]);
      else add(args.map(textOf), help.has(name) && name !== "run" ? name : ofFile);
    },
  }).visit(parseSync(file, source).program);
  return lines;
}

/** Flags may come before the command. */
function isCommandLine(words: Words, help: Help): boolean {
  const [first = ""] = words;
  return help.has(first) || (/^--?\w/.test(first) && words.some((word) => help.has(word)));
}

function textOf(node: ESTree.Expression | ESTree.SpreadElement | null): string {
  if (node?.type === "Literal" && typeof node.value === "string") return node.value;
  if (node?.type === "TemplateLiteral") return node.quasis.map(({ value }) => value.cooked).join(COMPUTED);
  return COMPUTED;
}

function wordsOf(line: string): Words {
  const words = line.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? [];
  return words.map((word) => word.replaceAll(/'([^']*)'|"([^"]*)"/g, "$1$2"));
}
