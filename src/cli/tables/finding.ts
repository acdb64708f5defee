// The words and colors that a finding has in every view.
import { type Finding, withOutput } from "../../cluster/findings/index.ts";
import { colored, type Paint } from "../output.ts";
import type { Style, Terminal } from "../terminal.ts";

const COLORS: Readonly<Record<string, Style>> = { critical: "red", warning: "yellow" };

export function paintFindings(terminal: Pick<Terminal, "color">): Paint {
  return colored(terminal, "STATUS", COLORS);
}

export function whyOf(finding: Finding): string {
  return [causeOf(finding), ...(finding.silenceMistakes ?? [])].join("; ");
}

function causeOf(finding: Finding): string {
  const { message, causedBy } = finding;
  if (causedBy) return `${message} (caused by ${causedBy.check} of ${causedBy.kind}/${causedBy.name})`;
  return withOutput(finding);
}

/** The same for two objects that have the same problem, whatever their containers have said. */
export function problemKeyOf(finding: Finding): string {
  const { object, check, reason, node, suspect, causedBy, message, sharedText = message } = finding;
  return JSON.stringify([object.kind, check, reason, node, suspect, causedBy, sharedText]);
}
