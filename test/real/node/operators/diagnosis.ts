// Causes a fault, expects its cause from Stalewatch, and runs the steps that it prints.
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { ControllersReport, ControllerView } from "../../../../src/controllers/index.ts";
import { eventually, pause, stalewatch } from "../../harness/index.ts";
import { runAsPrinted } from "../faults/printed.ts";
import { PATIENCE } from "../node-namespace.ts";
import type { Installation, Operator } from "./operator.ts";
import type { Scenario } from "./scenarios.ts";

/** A healthy operator responds much sooner. */
export const THRESHOLD_SECONDS = 15;

const THRESHOLDS = [{ check: "no-answer", warning: `${THRESHOLD_SECONDS}s` }];
/** The API server applies new roles and webhooks a moment after it has stored them. */
const SETTLE_MS = 2_000;
/** Without a profile, a reconcile may take up to eight minutes. */
const UNTIL_FINDING = { timeoutMs: 10 * 60_000, everyMs: 10_000 };

/** Returns the rows of `stalewatch controllers --logs` that raise an alert for this operator. */
export async function problemsOf(operator: Operator, { workload: { node } }: Installation): Promise<ControllerView[]> {
  const flag = (name: string, content: object): string => {
    const path = join(node.directory, `${randomUUID()}.yaml`);
    writeFileSync(path, JSON.stringify(content));
    return `--${name}=${path}`;
  };
  const { profiles, namespace, deployment, types } = operator;
  const flags = [flag("thresholds", THRESHOLDS), ...(profiles ? [flag("controllers", profiles)] : [])];
  const { stdout, stderr } = await stalewatch(
    "controllers",
    "--logs",
    "--request-timeout=30s",
    "-o=json",
    `--kubeconfig=${node.kubeconfig()}`,
    ...flags,
  );
  if (stdout === "") throw new Error(stderr);
  return (JSON.parse(stdout) as ControllersReport).controllers
    .filter(({ status }) => status === "warning" || status === "critical")
    .filter(
      ({ workload, resources }) =>
        (workload?.namespace === namespace && workload.name === deployment) ||
        resources.some((type) => types.includes(type)),
    );
}

export async function expectReconciles({ name }: Operator, installation: Installation): Promise<void> {
  await installation.change();
  await eventually(`${name} answers`, () => installation.reconciled(), { ...PATIENCE, everyMs: 1_000 });
}

export async function expectCauseAndFix(
  scenario: Scenario,
  operator: Operator,
  installation: Installation,
): Promise<void> {
  const fault = scenario.faultOf(operator, installation);
  const cause = scenario.cause(operator);
  const ask = (): Promise<ControllerView[]> => problemsOf(operator, installation);
  await expectReconciles(operator, installation);
  try {
    await fault.cause();
    await pause(SETTLE_MS);
    if (!fault.deletesObjects) await installation.change();
    await pause(THRESHOLD_SECONDS * 1_000);
    const problems = await eventually(
      `${operator.name} has a finding with the cause ${cause}`,
      async () => {
        const found = await ask();
        if (found.some(({ finding }) => finding?.cause === cause)) return found;
        throw new Error(`its rows with an alert are ${JSON.stringify(found)}`);
      },
      UNTIL_FINDING,
    );
    expect(problems).toMatchObject([
      {
        workload: { namespace: operator.namespace, name: operator.deployment, isGuess: false },
        finding: {
          cause,
          message: expect.stringMatching(scenario.message(operator)),
        },
      },
    ]);
    const commands = problems[0]?.finding?.next.flatMap(({ command }) => command ?? []) ?? [];
    const checks = commands.filter((command) => command.includes(" can-i "));
    for (const command of checks)
      expect((await runAsPrinted(installation.workload.node, command)).output).toMatch(/^no$/m);
    await fault.fixByHand?.();
    for (const command of commands.filter((other) => !checks.includes(other))) {
      const { code, output } = await runAsPrinted(installation.workload.node, command);
      expect({ command, code, output }).toMatchObject({ code: 0 });
    }
    await installation.workload.whenRolledOut();
    await eventually(`${operator.name} answers`, () => installation.reconciled(), { ...PATIENCE, everyMs: 1_000 });
    await eventually(`the finding of ${operator.name} ends`, async () => (await ask()).length === 0, {
      ...PATIENCE,
      everyMs: 5_000,
    });
  } finally {
    await fault.repair();
  }
}
