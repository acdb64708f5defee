import { defaultOf, type FlagTable, nameOf } from "../../src/cli/flags/definition.ts";
import { runFlags } from "../../src/cli/flags/run.ts";
import { variableOf } from "../../src/cli/flags/settings.ts";

/** Generates docs/flags.md. */
export function renderFlagsPage(): string {
  const rows = Object.values(runFlags as FlagTable).map((flag) => {
    const usage = flag.only === "file" ? `${nameOf(flag)}:` : flag.usage.replaceAll("|", String.raw`\|`);
    const variable = variableOf(flag);
    const cells = [
      `\`${usage}\``,
      variable === undefined ? "only in the file" : `\`${variable}\``,
      flag.defaultHelp === undefined && defaultOf(flag) !== "" ? `\`${defaultOf(flag)}\`` : defaultOf(flag),
      flag.repeatable ? `${flag.help}; repeatable` : flag.help,
    ];
    return `| ${cells.join(" | ")} |`;
  });
  return `# Flags of \`stalewatch run\`

You can set each flag on the command line, with an environment variable, or in the YAML file of \`--config\`, whose keys are the flags without
dashes. The command line overrides variables, and variables override the file. Separate several values with commas, or use a list in the file.

| flag | variable | default | description |
|---|---|---|---|
${rows.join("\n")}

## Settings files

These rules apply to the files of \`--config\`, \`--thresholds\`, \`--owners\` and \`--controllers\`.

- A file may be in UTF-8 or UTF-16, with or without a byte order mark, and with any line ends. A prompt, a fence or indentation around a paste is ignored.
- Empty documents are ignored, and the lists of several documents are joined. The file of \`--config\` has one document.
- A name that no namespace or resource type would have, such as \`shop-*\` or \`kind: run\`, gives a warning that says where it is.
- A path with a comma names one file if that file exists, unless each part exists too. This also applies to \`--filename\`.
- A file may have 131,072 characters, and an anchor may be used 99 times. A file above 512 KiB is refused before it is read.
`;
}
