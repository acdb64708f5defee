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
`;
}
