import { readFileSync } from "node:fs";
import { builtInProfiles, rules } from "../../src/cluster/profiles/index.ts";
import { withBlock } from "./blocks.ts";

const PROFILE_SOURCE = "src/cluster/profiles/profile.ts";

/** Returns docs/reference/controllers.md with its table of the rules. */
export function controllersDoc(text: string): string {
  return withBlock(text, "rules", rulesTable());
}

/** Returns docs/reference/profiles.md with its tables of the built-in profiles and of the keys of a profile. */
export function profilesDoc(text: string): string {
  return withBlock(withBlock(text, "profiles", profilesTable()), "keys", keysTable());
}

function rulesTable(): string {
  const rows = rules.map(({ evidence, healthyCase, deadline }) => `| ${evidence} | ${healthyCase} | ${deadline} |`);
  return `| an object waits for its controller if | exception | the threshold of \`no-answer\` starts |\n|---|---|---|\n${rows.join("\n")}`;
}

function profilesTable(): string {
  const byController = Map.groupBy(builtInProfiles, ({ controller, kind }) => controller ?? kind?.toLowerCase());
  const rows = [...byController].map(([controller, profiles]) => {
    const types = profiles.map(({ kind, fieldSelector }) =>
      fieldSelector ? `${kind} with \`${fieldSelector}\`` : kind,
    );
    return `| \`${controller}\` | ${types.join(", ")} | ${profiles.every(({ tested }) => tested) ? "yes" : "no"} |`;
  });
  return `| controller | resource types | tested against the real controller |\n|---|---|---|\n${rows.join("\n")}`;
}

function keysTable(): string {
  const source = readFileSync(PROFILE_SOURCE, "utf8");
  const rows = [...keyRows(source, "Profile", ""), ...keyRows(source, "ProfileSchedule", "schedule.")];
  return `| key | value |\n|---|---|\n${rows.join("\n")}`;
}

/** Returns a row for each property of an interface, with its doc comment. */
function keyRows(source: string, name: string, prefix: string): readonly string[] {
  const [, body] = new RegExp(`^export interface ${name} \\{\\n(.*?)^\\}`, "ms").exec(source) ?? [];
  if (body === undefined) throw new Error(`${PROFILE_SOURCE} lacks the interface ${name}`);
  return [...body.matchAll(/^(?: {2}\/\*\* (.*) \*\/\n)? {2}readonly (\w+)/gm)].map(([, comment, key]) => {
    if (comment === undefined) throw new Error(`${name}.${key} in ${PROFILE_SOURCE} needs a doc comment of one line`);
    return `| \`${prefix}${key}\` | ${comment} |`;
  });
}
