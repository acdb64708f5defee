import { beforeAll, describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";
import { codeBlocks, codeSpans, documents, read } from "./markdown.ts";

/** The flags in the help of each command. */
const flags = new Map<string, readonly string[]>();
let scripts: Readonly<Record<string, string>>;

beforeAll(async () => {
  for (const [, name = ""] of (await help("--help")).matchAll(/^ {2}([a-z]+) /gm)) {
    flags.set(
      name,
      [...(await help(name, "--help")).matchAll(/(--?[A-Za-z][a-z-]*)[ ,]/g)].map(([, flag = ""]) => flag),
    );
  }
  ({ scripts } = JSON.parse(read("package.json")) as { scripts: Record<string, string> });
});

async function help(...argv: readonly string[]): Promise<string> {
  const terminal = memoryTerminal();
  await main(argv, { terminal });
  return terminal.stdout();
}

/** Returns the stalewatch and npm commands of a document, without the commands that they are piped to. */
function commandLines(text: string): string[] {
  const shell = codeBlocks(text).filter(({ language }) => ["sh", "console", ""].includes(language));
  const lines = [...shell.flatMap((block) => block.text.split("\n")), ...codeSpans(text)];
  return lines
    .flatMap((line) => line.replace(/ # .*/, "").split(/ (?:&&|\||;) /))
    .map((line) => line.replace(/^\$ /, "").trim())
    .filter((line) => /^(npx )?stalewatch |^npm (run|test)\b/.test(line));
}

/** Returns the unknown commands, scripts and flags of a command line. */
function unknownIn(line: string): string[] {
  const [, script, rest = ""] = /^npm (?:run )?([\w:-]+)(.*)/.exec(line) ?? [];
  if (script === undefined) return unknownWords(line.replace(/^npx /, "").split(" ").slice(1));
  const runs = scripts[script];
  if (runs === undefined) return [`npm run ${script}`];
  const [, command] = /bin\/stalewatch\.js ?(\w*)$/.exec(runs) ?? [];
  const words = rest.replace(/^ -- /, "").split(" ").filter(Boolean);
  return command === undefined ? [] : unknownWords([command, ...words].filter(Boolean));
}

function unknownWords([command = "", ...words]: readonly string[]): string[] {
  const known = flags.get(command);
  if (!known) return [command];
  // "-" alone means standard input.
  const own = words.includes("--") ? words.slice(0, words.indexOf("--")) : words;
  const given = own.map((word) => word.replace(/=.*/, "")).filter((word) => /^-./.test(word));
  return given.filter((word) => !known.includes(word));
}

describe("commands in the docs", () => {
  it.each(documents())("%s uses existing commands", (document) => {
    expect(commandLines(read(document)).flatMap(unknownIn)).toEqual([]);
  });

  it.each(documents())("%s uses existing flags", (document) => {
    const foreign = ["--enable-feature", "--agent", "--web.enable-remote-write-receiver"]; // of Prometheus
    foreign.push("--diagnostics-address"); // of Cluster API
    foreign.push("--ignore-scripts", "--global"); // of npm
    foreign.push("--reset-then-reuse-values", "--no-hooks", "--set"); // of Helm
    foreign.push("--output-directory"); // of kubectl
    foreign.push("--master"); // of operators
    foreign.push("--beside"); // of the benchmarks
    foreign.push("--drift-default-interval"); // of examples/job-runner
    const known = new Set([...flags.values(), foreign].flat());
    // These tables list the flags of other programs.
    const text = read(document).replace(/^#+ (?:Well-known controllers|Watched namespaces)\n[^|#]*(\|.*\n)+/m, "");
    // The first column of the upgrade steps names old flags.
    const current = document === "CHANGELOG.md" ? text.replaceAll(/^\|[^|]*/gm, "") : text;
    const named = codeSpans(current).filter((code) => /^--\S/.test(code));
    expect(named.filter((flag) => !known.has(flag.replace(/[= ].*/, "")))).toEqual([]);
  });

  it("finds the commands of the README", () => {
    const lines = commandLines(read("README.md"));
    expect(lines).toContain("npm run demo");
    expect(lines.filter((line) => line.startsWith("stalewatch run "))).toHaveLength(1);
  });

  it.each([
    ["npx stalewatch run --namespace shop", []],
    ["npx stalewatch run --namespaces shop", ["--namespaces"]],
    ["stalewatch rum --namespace shop", ["rum"]],
    ["npm run demo -- --for 40s", []],
    ["npm run demo -- --four 40s", ["--four"]],
    ["npm run demos", ["npm run demos"]],
  ])("checks a command: %s", (line, unknown) => {
    expect(commandLines(`\`\`\`sh\n${line}\n\`\`\`\n`).flatMap(unknownIn)).toEqual(unknown);
  });
});
