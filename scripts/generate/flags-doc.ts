import type { Command } from "../../src/cli/commands/definition.ts";
import { defaultOf, type Flag, FLAG_GROUPS, type FlagTable, nameOf } from "../../src/cli/flags/definition.ts";
import { variableOf } from "../../src/cli/flags/settings.ts";
import { commands } from "../../src/cli/main.ts";

/** A flag, and the commands in which it has the same meaning and default. */
interface Row {
  readonly name: string;
  readonly topic: string;
  readonly cells: string;
  readonly commands: string[];
}

type Entry = Pick<Command<unknown>, "argument"> & {
  readonly name: string;
  readonly summary: string;
  readonly flags: FlagTable;
};

const OTHER = "Other shared flags";
const TOPICS: readonly string[] = [...FLAG_GROUPS, OTHER];

/** Generates docs/reference/flags.md. A flag that several commands share has one row. */
export async function renderFlagsPage(): Promise<string> {
  const entries = await Promise.all(
    commands.map(async ({ name, summary, load }) => ({ ...((await load()).command as Entry), name, summary })),
  );
  const rows = rowsOf(entries);
  const shared = rows.filter((row) => row.commands.length > 1);
  const topics = Map.groupBy(shared.toSorted(byTopic), ({ topic }) => topic);
  return `# Commands and flags

| command | purpose |
|---|---|
${entries.map(({ name, summary }) => `| [\`${name}\`](#${name}) | ${summary} |`).join("\n")}

You can also set most flags with the variable in their row. A command with \`--config\` reads those flags from that YAML file too, whose keys are the flags
without the leading dashes. The command line overrides variables, and variables override the file. Separate several values with commas, or use a list
in the file. As in kubectl, a flag may come before the command, and \`-n=shop\`, \`-nshop\` and \`-Aw\` work.

A duration has units from \`ms\` to \`w\`, also as words or capitals, such as \`90s\`, \`2d3h\`, \`24H\` or \`1 day\`. \`5M\` is refused, because it may mean months.
A time needs a zone, such as \`2026-06-01T11:00Z\`, \`2026-06-01 11:00:00 UTC\` or
\`2026-06-01 13:00:00+0200\`. Settings files and annotations accept the same forms. A silence may also end on a date, which means the start of that day in UTC.

Curly quotes around a value count as quotes, and a no-break space next to it as a space. A settings file cannot be indented with tabs.

${entries.map((entry) => commandSection(entry, rows, topics)).join("\n")}
${[...topics].map(([topic, inTopic]) => `## ${topic}\n\n${sharedTable(inTopic)}`).join("\n")}
## Settings files

These rules apply to the files of \`--config\`, \`--thresholds\`, \`--owners\` and \`--controllers\`.

- A file may be in UTF-8 or UTF-16, with or without a byte order mark, and with any line ends. A prompt, a fence or indentation around a paste is ignored.
- Empty documents are ignored, and the lists of several documents are joined. The file of \`--config\` has one document.
- A name that no namespace or resource type would have, such as \`shop-*\` or \`kind: run\`, gives a warning that says where it is.
- A path with a comma names one file if that file exists, unless each part exists too. This also applies to \`--filename\`.
- A file may have 131,072 characters, and an anchor may be used 99 times. A file above 512 KiB is refused before it is read.
`;
}

function rowsOf(entries: readonly Entry[]): readonly Row[] {
  const rows = new Map<string, Row>();
  for (const { name, flags } of entries) {
    for (const flag of Object.values(flags).filter(({ hidden }) => !hidden)) {
      const cells = cellsOf(flag);
      const row = rows.get(cells) ?? { name: nameOf(flag), topic: flag.group ?? OTHER, cells, commands: [] };
      row.commands.push(name);
      rows.set(cells, row);
    }
  }
  return [...rows.values()];
}

function cellsOf(flag: Flag<unknown>): string {
  const usage = flag.only === "file" ? `${nameOf(flag)}:` : flag.usage.replaceAll("|", String.raw`\|`);
  const variable = variableOf(flag);
  const withoutVariable = flag.only === "file" ? "only in the file" : "";
  const isRepeatable = flag.repeatable === true && !flag.help.endsWith("repeatable");
  return [
    flag.withoutFlag ? "only as a variable" : `\`${usage}\``,
    variable === undefined ? withoutVariable : `\`${variable}\``,
    flag.defaultHelp === undefined && defaultOf(flag) !== "" ? `\`${defaultOf(flag)}\`` : defaultOf(flag),
    isRepeatable ? `${flag.help}; repeatable` : flag.help,
  ].join(" | ");
}

/** Puts the flags without a topic last, in the order of their names. */
function byTopic(a: Row, b: Row): number {
  if (a.topic === OTHER && b.topic === OTHER) return a.name.localeCompare(b.name, "en");
  return TOPICS.indexOf(a.topic) - TOPICS.indexOf(b.topic);
}

function commandSection(
  { name, summary, argument }: Entry,
  rows: readonly Row[],
  topics: ReadonlyMap<string, readonly Row[]>,
): string {
  const own = rows.filter((row) => row.commands.length === 1 && row.commands[0] === name);
  const shared = [...topics].flatMap(([topic, inTopic]) => {
    const taken = inTopic.filter((row) => row.commands.includes(name));
    const anchor = topic.toLowerCase().replaceAll(" ", "-");
    if (topic === OTHER) return taken.map((row) => `[\`--${row.name}\`](#${anchor})`);
    return taken.length > 0 ? [`[${topic}](#${anchor})`] : [];
  });
  const paragraphs = [
    `## ${name}`,
    `${summary}.`,
    argument ? `Argument \`${argument[0]}\`: ${argument[1]}.` : "",
    own.length > 0
      ? table(
          [],
          own.map(({ cells }) => cells),
        )
      : "",
    shared.length > 0 ? `Shared flags: ${shared.join(", ")}.` : "",
  ];
  return `${paragraphs.filter(Boolean).join("\n\n")}\n`;
}

function sharedTable(rows: readonly Row[]): string {
  return `${table(
    ["commands"],
    rows.map((row) => `${row.cells} | ${row.commands.join(", ")}`),
  )}\n`;
}

function table(moreColumns: readonly string[], rows: readonly string[]): string {
  const header = ["flag", "variable", "default", "description", ...moreColumns];
  return [`| ${header.join(" | ")} |`, `|${"---|".repeat(header.length)}`, ...rows.map((row) => `| ${row} |`)].join(
    "\n",
  );
}
