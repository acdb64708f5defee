import { posix } from "node:path";
import { allChecks, type CheckInfo, renamedCheck, renderCheckInfo } from "../../checks/index.ts";
import { alerts as alertRules, ruleFile, TEST_ALERT } from "../../alerting/index.ts";
import type { Command } from "./definition.ts";
import { locationOf, readPackaged } from "./installation.ts";
import { EXIT, unknownName } from "../errors.ts";
import { outputFlags, type OutputSettings, print, renderTable } from "../output.ts";
import { note } from "../terminal.ts";

export const command: Command<OutputSettings> = {
  argument: [
    "[CHECK|REASON|ALERT]",
    "a check such as image-pull, a reason such as CrashLoopBackOff, or an alert such as StalewatchJobStuck. " +
      "Without an argument, the command lists all checks and alerts",
  ],
  flags: outputFlags,
  examples: [
    "stalewatch explain image-pull",
    "stalewatch explain CrashLoopBackOff",
    "stalewatch explain StalewatchJobStuck",
  ],
  async run(settings, { terminal, argument: name }) {
    // Old ids still appear in thresholds files and silence annotations.
    const renamed = name === undefined ? undefined : renamedCheck(name);
    if (renamed !== undefined) note(terminal, `${name} is now called ${renamed}`);
    const { result, text } = name === undefined ? listAll() : explain(renamed ?? name);
    await print(terminal, settings, result, () => text);
    return EXIT.success;
  },
};

interface Explanation {
  readonly result: object;
  readonly text: string;
}

const alerts: readonly string[] = alertRules.map(({ name }) => name);

function listAll(): Explanation {
  const text = `${checkTable(allChecks)}\n${renderTable(
    ["ALERT"],
    alerts.map((alert) => [alert]),
  )}`;
  return { result: { checks: allChecks.map(({ id }) => id), alerts }, text };
}

function checkTable(listed: readonly CheckInfo[]): string {
  return renderTable(
    ["CHECK", "PROBLEM"],
    listed.map(({ id, title }) => [id, title]),
  );
}

function explain(typed: string): Explanation {
  const isTyped = (name: string): boolean => name.toLowerCase() === typed.toLowerCase();
  const check = allChecks.find(({ id }) => isTyped(id));
  if (check) return { result: checkView(check), text: renderCheckInfo(check) };
  const withReason = allChecks.filter((other) => reasonsOf(other).some(isTyped));
  const [first, ...others] = withReason;
  if (first) {
    const text = `${checkTable(withReason)}\nRun stalewatch explain CHECK for details.\n`;
    return { result: withReason.map(checkView), text: others.length === 0 ? renderCheckInfo(first) : text };
  }
  const alert = alerts.find(isTyped);
  if (alert !== undefined) return explainAlert(alert);
  if (isTyped(TEST_ALERT.name)) return explainTestAlert();
  const names = [...new Set([...allChecks.flatMap((other) => [other.id, ...reasonsOf(other)]), ...alerts])];
  throw unknownName("unknown check, reason or alert", typed, names, "run stalewatch explain to list them all");
}

function reasonsOf({ reasons, kubectlReasons = [] }: CheckInfo): readonly string[] {
  return [...Object.keys(reasons), ...kubectlReasons];
}

function checkView(check: CheckInfo): object {
  const { id, title, description, explanation, detects, healthyCase, severity, reasons, remedy, sources } = check;
  const { infoMs, warningMs, criticalMs } = check.thresholds;
  const ageSeconds = { info: seconds(infoMs), warning: seconds(warningMs), critical: seconds(criticalMs) };
  return { id, title, description, explanation, detects, healthyCase, ageSeconds, severity, reasons, remedy, sources };
}

/** Returns null if the check never has this severity. */
function seconds(ms: number = Number.POSITIVE_INFINITY): number | null {
  return Number.isFinite(ms) ? ms / 1_000 : null;
}

const RELATIVE_LINK = /\]\((?!https?:)([^)\s]+)\)/g;

const RUNBOOKS = "docs/runbooks";

function explainAlert(alert: string): Explanation {
  const runbook = readPackaged(`${RUNBOOKS}/${alert}.md`);
  const text = runbook.replace(RELATIVE_LINK, (_, path: string) => `](${locationOf(posix.join(RUNBOOKS, path))})`);
  const rules = ruleFile().groups.flatMap((group) => group.rules.filter((rule) => rule.alert === alert));
  return { result: { alert, rules, runbook: text }, text };
}

function explainTestAlert(): Explanation {
  const text = `# ${TEST_ALERT.name}\n\n${TEST_ALERT.description}\n`;
  return { result: { alert: TEST_ALERT.name, rules: [], runbook: text }, text };
}
