// Three real operators run as pods on one node, without `--controllers`, and go through their faults side by side.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { kubectl } from "../../real/chart/tools.ts";
import { pause } from "../../real/harness/index.ts";
import {
  expectReconciles,
  expectCauseAndFix,
  problemsOf,
  THRESHOLD_SECONDS,
} from "../../real/node/operators/diagnosis.ts";
import type { Installation, Operator } from "../../real/node/operators/operator.ts";
import {
  BAD_IMAGE,
  FROZEN_WATCHES,
  LOST_CRD,
  LOST_PERMISSION,
  OUT_OF_MEMORY,
  WRONG_WEBHOOK_CA,
} from "../../real/node/operators/scenarios.ts";
import { clusterApi } from "./operators/cluster-api.ts";
import { sealedSecrets } from "./operators/sealed-secrets.ts";
import { traefik } from "./operators/traefik.ts";
import { useSharedNode } from "./shared-node.ts";

const COMMON = [FROZEN_WATCHES, LOST_PERMISSION, LOST_CRD, OUT_OF_MEMORY, BAD_IMAGE];
const PLANS = [
  { operator: sealedSecrets, scenarios: COMMON },
  { operator: traefik, scenarios: COMMON },
  { operator: clusterApi, scenarios: [WRONG_WEBHOOK_CA, ...COMMON] },
];
const OPERATORS = PLANS.map(({ operator }) => operator);

const node = useSharedNode();
const installations = new Map<Operator, Installation>();

function installationOf(operator: Operator): Installation {
  const installation = installations.get(operator);
  if (!installation) throw new Error(`${operator.name} is not installed`);
  return installation;
}

beforeAll(async () => {
  await Promise.all(OPERATORS.map(async (operator) => installations.set(operator, await operator.install(node()))));
});

afterAll(async () => {
  for (const { workload } of installations.values()) await workload[Symbol.asyncDispose]();
});

describe.concurrent.for(PLANS)("$operator.name", { timeout: 20 * 60_000 }, ({ operator, scenarios }) => {
  test("is quiet with its bad objects", { concurrent: false }, async () => {
    await expectReconciles(operator, installationOf(operator));
    await kubectl(node(), "get", "-n", operator.objectNamespace, ...operator.badObjects);
    await pause((THRESHOLD_SECONDS + 2) * 1_000);
    expect(await problemsOf(operator, installationOf(operator))).toEqual([]);
  });

  test.for(scenarios)("gets the cause and the fix of $name", { concurrent: false }, async (scenario) => {
    await expectCauseAndFix(scenario, operator, installationOf(operator));
  });
});
