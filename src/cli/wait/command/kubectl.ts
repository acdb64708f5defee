// What `kubectl create` and `kubectl apply` say about their Jobs.
import type { Arguments } from "./arguments.ts";

export interface KubectlCall {
  readonly subcommand: "create" | "apply";
}

/** `created`: the Job is newer than the command. `exists`: it may be older. */
export type JobReport = "created" | "exists";

/** With `-o name`, a line has no verb. That of a dry run ends with `(dry run)` or `(server dry run)`, so it does not match. */
const JOB_LINE = /^job\.batch\/(\S+)(?: (created|configured|unchanged|serverside-applied))?$/gm;

/** Returns undefined unless kubectl writes objects and prints a line for each. An editor needs the terminal. */
export function reportingCall({ operands: [subcommand, operand], flags }: Arguments): KubectlCall | undefined {
  if (subcommand !== "create" && subcommand !== "apply") return undefined;
  const last = (flag: string): string | undefined => flags.get(flag)?.at(-1);
  const isDryRun = !["none", "false"].includes(last("dry-run") ?? "none");
  const printsLines = (last("output") ?? "name") === "name";
  // The operand of apply is a subcommand, such as edit-last-applied.
  const mayEdit = flags.has("edit") || (subcommand === "apply" && operand?.endsWith("-last-applied") === true);
  return printsLines && !isDryRun && !mayEdit ? { subcommand } : undefined;
}

/** Returns undefined if the output does not name the Job. It names no namespace, so a name can have several lines. */
export function reportAboutJob(name: string, output: string, { subcommand }: KubectlCall): JobReport | undefined {
  const lines = [...output.matchAll(JOB_LINE)].filter(([, reported]) => reported === name);
  if (lines.length === 0) return undefined;
  return subcommand === "create" || lines.every(([, , verb]) => verb === "created") ? "created" : "exists";
}
