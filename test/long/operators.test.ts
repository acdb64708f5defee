// Three real operators run as pods on one node, and go through their faults side by side.
import { afterAll, beforeAll, describe, test } from "vitest";
import { kubectl } from "../real/chart/tools.ts";
import { eventually, pause } from "../real/harness/index.ts";
import { useNode } from "../real/harness/node/index.ts";
import { PATIENCE } from "../real/node/node-namespace.ts";
import { clusterApi } from "./operators/cluster-api.ts";
import { askControllers, THRESHOLD_SECONDS } from "./operators/diagnosis.ts";
import type { Installation, Operator } from "./operators/operator.ts";
import { COMMON_SCENARIOS, WRONG_WEBHOOK_CA } from "./operators/scenarios.ts";
import { sealedSecrets } from "./operators/sealed-secrets.ts";
import { traefik } from "./operators/traefik.ts";

/** The API server applies new roles and webhooks a moment after it has stored them. */
const SETTLE_MS = 2000;
/** The times in objects have whole seconds. */
const PAST_THRESHOLD_MS = (THRESHOLD_SECONDS + 2) * 1000;
const POLLING = { ...PATIENCE, everyMs: 1000 };

const PLANS = [
  { operator: sealedSecrets, scenarios: COMMON_SCENARIOS },
  { operator: traefik, scenarios: COMMON_SCENARIOS },
  { operator: clusterApi, scenarios: [WRONG_WEBHOOK_CA, ...COMMON_SCENARIOS] },
];
const OPERATORS = PLANS.map(({ operator }) => operator);

const node = useNode();
const installations = new Map<Operator, Installation>();

function installationOf(operator: Operator): Installation {
  const installation = installations.get(operator);
  if (!installation) throw new Error(`${operator.name} is not installed`);
  return installation;
}

async function expectAnswers(operator: Operator): Promise<void> {
  const installation = installationOf(operator);
  await installation.change();
  await eventually(`${operator.name} answers`, () => installation.answered(), POLLING);
}

beforeAll(async () => {
  await Promise.all(OPERATORS.map(async (operator) => installations.set(operator, await operator.install(node()))));
});

afterAll(async () => {
  for (const { workload } of installations.values()) await workload[Symbol.asyncDispose]();
});

test("healthy operators answer next to their bad objects", async ({ expect }) => {
  await Promise.all(OPERATORS.map(expectAnswers));
  for (const { objectNamespace, badObjects } of OPERATORS) {
    await kubectl(node(), "get", "-n", objectNamespace, ...badObjects);
  }
  await pause(PAST_THRESHOLD_MS);

  const { checked } = await askControllers(node());
  expect(checked).not.toEqual([]);
});

describe.concurrent.for(PLANS)("$operator.name", ({ operator, scenarios }) => {
  test.for(scenarios)("answers again after $name", { concurrent: false }, async (scenario, { expect }) => {
    const installation = installationOf(operator);
    const fault = scenario.faultOf(operator, installation);
    await expectAnswers(operator);
    try {
      await fault.cause();
      await pause(SETTLE_MS);
      if (!fault.deletesObjects) await installation.change();
      await pause(PAST_THRESHOLD_MS);
      const hasSymptom = (): Promise<boolean> => scenario.hasSymptom(operator, installation.workload);
      await eventually(`${operator.name} shows ${scenario.name}`, hasSymptom, POLLING);
      if (!fault.deletesObjects) expect(await installation.answered()).toBe(false);

      // The diagnosis. It also has the rows of the other two operators, which are in faults of their own.
      const { checked } = await askControllers(node());
      expect(checked).not.toEqual([]);
    } finally {
      await fault.repair();
    }
    await expectAnswers(operator);
  });
});
