// Collects the examples in the docs that change what the chart, `stalewatch rules` or `stalewatch dashboards` prints.
import { parse, parseAllDocuments } from "yaml";
import { nameOf } from "../../../src/cli/flags/definition.ts";
import { ruleFlags } from "../../../src/cli/flags/mixin.ts";
import { isRecord } from "../../../src/library/base/index.ts";
import { codeBlocks, codeSpans, documents, read } from "../../docs/markdown.ts";
import { CHART } from "./tools.ts";

/** An example is either the content of a file or the words of a command line. */
export interface SettingsExample {
  readonly document: string;
  readonly title: string;
  readonly file?: object;
  readonly words?: readonly string[];
}

const CHART_KEYS = Object.keys(parse(read(`${CHART}/values.yaml`)) as object);
/** `config` names the file itself, and is also a key of the chart. */
const RULE_KEYS = Object.values(ruleFlags)
  .map(nameOf)
  .filter((key) => key !== "config");
const MANUAL = documents().filter((document) => document === "README.md" || document.startsWith("docs/"));

/** Values files, the values of a HelmRelease, `helm` commands, and values in running text such as `logs.enabled=true`. */
export function chartExamples(): SettingsExample[] {
  return MANUAL.flatMap((document) => {
    const files = yamlMapsIn(document).map((map) => (map["kind"] === "HelmRelease" ? map["spec"].values : map));
    const commands = commandsIn(document).filter((words) => words[0] === "helm" && words.includes(CHART));
    const settings = codeSpans(read(document)).filter((span) =>
      CHART_KEYS.includes(/^(\w+)[\w.-]*=\S+$/.exec(span)?.[1]),
    );
    return [
      ...fileExamples(document, files, CHART_KEYS),
      ...commands.map((words) => lineExample(document, words.filter(isValueArgument))),
      ...[...new Set(settings)].map((setting) => lineExample(document, ["--set", setting])),
    ];
  });
}

/** Files for `--config`, and command lines without the leading `stalewatch`. */
export function commandExamples(): SettingsExample[] {
  return MANUAL.flatMap((document) => {
    const commands = commandsIn(document).filter(([program, command, flag]) => {
      return program === "stalewatch" && ["rules", "dashboards"].includes(command) && flag?.startsWith("--");
    });
    return [
      ...fileExamples(document, yamlMapsIn(document), RULE_KEYS),
      ...commands.map((words) => lineExample(document, words.slice(1))),
    ];
  });
}

/** One known key is enough, so that a misspelled key next to it fails the test instead of hiding the example. */
function fileExamples(document: string, files: readonly object[], keys: readonly string[]): SettingsExample[] {
  return files
    .filter((file) => Object.keys(file).some((key) => keys.includes(key)))
    .map((file) => ({ document, title: Object.keys(file).join(", "), file }));
}

function lineExample(document: string, words: readonly string[]): SettingsExample {
  return { document, title: words.join(" "), words };
}

function isValueArgument(word: string, index: number, words: readonly string[]): boolean {
  return word.startsWith("--set") || words[index - 1]?.startsWith("--set");
}

function yamlMapsIn(document: string) {
  return codeBlocks(read(document))
    .filter(({ language }) => language === "yaml")
    .flatMap(({ text }) => parseAllDocuments(text).map((each) => each.toJS()))
    .filter(isRecord);
}

/** Returns the words of each command, up to a pipe, a redirection or a comment. */
function commandsIn(document: string): string[][] {
  const text = read(document);
  const blocks = codeBlocks(text).filter(({ language }) => language === "sh" || language === "console");
  const lines = blocks.flatMap((block) => block.text.replaceAll("\\\n", "").split("\n"));
  return [...new Set([...lines, ...codeSpans(text)])].map((line) => {
    const command = withoutPlaceholders(line.replace(/^\$ /, "").replace(/ [|>#].*/, ""));
    const words = command.match(/(?:'[^']*'|\S)+/g) ?? [];
    return words.map((word) => word.replaceAll("'", ""));
  });
}

function withoutPlaceholders(command: string): string {
  return command
    .replace("REPOSITORY", "registry.example.com/stalewatch")
    .replace("TAG", "20261225")
    .replace("COUNT", "500")
    .replace("$(date +%s)", "1798500000");
}
