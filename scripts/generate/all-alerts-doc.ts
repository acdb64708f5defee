import { readFileSync } from "node:fs";
import { alerts } from "../../src/monitor/mixin/index.ts";

const INTRODUCTION = `# All alerts

Each name links to the runbook of the alert. \`stalewatch explain ALERT\` prints the same runbook.
In the commands, replace each word in capitals, such as NAMESPACE, with the value of that label in the alert.
The severity "as the finding" is warning or critical, whichever the sidecar (\`stalewatch run\`) has given the problem of
[the Job](../jobs.md) or [the controller](../controllers.md#when-it-is-critical).

Another page has [the conditions and thresholds](alerts.md#thresholds).
\`npm run generate\` writes this page from the rules and their runbooks.

| alert | severity | what it means | what to do first |
|---|---|---|---|
`;

/** Returns docs/reference/all-alerts.md. Its texts are the first sentences of the sections Meaning and Confirm of each runbook. */
export function allAlertsDoc(): string {
  const rows = alerts.map(({ name, severity = "as the finding" }) => {
    const runbook = readFileSync(`docs/runbooks/${name}.md`, "utf8");
    const meaning = `${firstSentence(runbook, "Meaning")}.`;
    return `| [${name}](../runbooks/${name}.md) | ${severity} | ${meaning} | ${firstStep(runbook)} |\n`;
  });
  return INTRODUCTION + rows.join("");
}

/** Adds the first command, unless that only prepares the next one. Queries are too long for a table. */
function firstStep(runbook: string): string {
  const sentence = firstSentence(runbook, "Confirm");
  const [, command] = /^## Confirm\n\n.*\n\n```sh\n(?!.*port-forward)(.*)/m.exec(runbook) ?? [];
  return command === undefined ? `${sentence}.` : `${sentence}: \`${command}\``;
}

function firstSentence(runbook: string, heading: string): string {
  const [, sentence] = new RegExp(`^## ${heading}\\n\\n([A-Z].*?)[.:](?: |$)`, "m").exec(runbook) ?? [];
  if (sentence !== undefined) return sentence;
  throw new Error(`${runbook.split("\n", 1).join()}: begin the section ${heading} with a sentence on one line`);
}
