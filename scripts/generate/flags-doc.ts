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

The **sidecar** is the long-running monitor that \`stalewatch run\` starts. A **target** is another process, such as
your controller, whose metrics Stalewatch scrapes to measure the lag of its caches.

You can also set most flags with an environment variable, which the tables name. A command that has \`--config\` also
reads these flags from that YAML file. The keys in the file are the flags without the leading dashes, such as
\`lag-budget: 1m\`. The command line overrides variables, and variables override the file.

To give a flag several values, separate them with commas, as in \`-n shop,billing\`, or use a list in the file.
The flags of \`race\` that take a path or a pattern, and \`--as-group\`, do not split at commas:
repeat the flag instead. Neither does \`--prometheus-header\` in the form \`Name: value\`.
As in kubectl, a flag may come before the command, and \`-n=shop\`, \`-nshop\` and \`-Aw\` work.

| value | format | examples |
|---|---|---|
| a duration | Units range from \`ms\` to \`w\`, and may be words or capitals. \`5M\` is rejected, because it could mean minutes or months. | \`90s\`, \`2d3h\`, \`24H\`, \`1 day\` |
| a time | The time zone is required. | \`2026-06-01T11:00Z\`, \`2026-06-01 11:00:00 UTC\`, \`2026-06-01 13:00:00+0200\` |

Settings files and annotations accept these formats too. The annotation \`stalewatch.dev/silence\` also accepts a date
such as \`2026-06-01\`, which means 00:00 UTC on that day.

${entries.map((entry) => commandSection(entry, rows, topics)).join("\n")}
${[...topics].map(([topic, inTopic]) => `## ${topic}\n\n${sharedTable(inTopic)}`).join("\n")}
## Settings files

These rules apply to the files of \`--config\`, \`--thresholds\`, \`--owners\` and \`--controllers\`.

- A file may be in UTF-8, or in UTF-16 with a byte order mark, and may have any line endings.
- Curly quotes and no-break spaces count as plain ones. An error names the line of a shell prompt, a code fence, or a
  tab that indents.
- The file of \`--config\` must have a single YAML document. The other files may have several documents, whose lists are
  joined. Empty documents are ignored.
- Stalewatch warns about a name that probably matches nothing, and prints where the name is. Examples are the namespace
  \`shop-*\`, because namespaces take no wildcards, and \`kind: run\` instead of \`kind: Run\` in the file
  of \`--owners\`.
- A path may contain a comma. \`a,b.yaml\` names one file if that file exists, unless both \`a\` and \`b.yaml\` exist
  too. This rule also applies to \`--filename\`.
- A file may have up to 131,072 characters, and may refer to each YAML anchor up to 99 times. A file larger than
  512 KiB is rejected before it is read.
`;
}

function rowsOf(entries: readonly Entry[]): readonly Row[] {
  const rows = new Map<string, Row>();
  for (const { name, flags } of entries) {
    for (const flag of Object.values(flags)) {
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
    `\`${usage}\``,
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
    shared.length > 0 ? `It also takes these groups of flags and common flags: ${shared.join(", ")}.` : "",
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
