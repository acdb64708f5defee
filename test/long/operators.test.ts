import { afterAll, beforeAll, describe, test } from "vitest";
import { kubectl } from "../real/chart/tools.ts";
import { eventually, pause } from "../real/harness/index.ts";
import { useNode } from "../real/harness/node/index.ts";
import { PATIENCE } from "../real/node/node-namespace.ts";
import { clusterApi } from "./operators/cluster-api.ts";
import {
  badImage,
  type FaultOf,
  frozenWatches,
  lostCrd,
  lostPermission,
  outOfMemory,
  wrongWebhookCa,
} from "./operators/faults.ts";
import type { Installation, Operator } from "./operators/operator.ts";
import { sealedSecrets } from "./operators/sealed-secrets.ts";
import { traefik } from "./operators/traefik.ts";
import type { Workload } from "./operators/workload.ts";

/** The API server applies new roles and webhooks a moment after it has stored them. */
const SETTLE_MS = 2000;
/** A healthy operator answers much sooner. */
const SILENCE_MS = 15_000;
const POLLING = { ...PATIENCE, everyMs: 1000 };

interface Scenario {
  readonly name: string;
  readonly faultOf: FaultOf;
  /** Some operators show a fault only when they have work, so `change` comes first. */
  readonly hasSymptom: (operator: Operator, workload: Workload) => Promise<boolean>;
}

const COMMON: readonly Scenario[] = [
  {
    name: "frozen-watches",
    faultOf: frozenWatches,
    hasSymptom: async (_, workload) => (await workload.container())["ready"] === true,
  },
  {
    name: "lost-permission",
    faultOf: lostPermission,
    hasSymptom: async ({ neededPermission: { verbs, resource } }, workload) =>
      new RegExp(`cannot ${verbs[0]} resource \\W+${resource}`).test(await workload.log()),
  },
  {
    name: "lost-crd",
    faultOf: lostCrd,
    hasSymptom: async (_, workload) =>
      /could not find the requested resource|no matches for kind/.test(await workload.log()),
  },
  {
    name: "out-of-memory",
    faultOf: outOfMemory,
    hasSymptom: async (_, workload) => (await workload.container())["lastState"].terminated?.reason === "OOMKilled",
  },
  {
    name: "bad-image",
    faultOf: badImage,
    hasSymptom: async (_, workload) => (await workload.container())["state"].waiting?.reason === "ImagePullBackOff",
  },
];

const WRONG_CA: Scenario = {
  name: "wrong-webhook-ca",
  faultOf: wrongWebhookCa,
  hasSymptom: async (_, workload) => /failed calling webhook.*unknown authority/.test(await workload.log()),
};

const node = useNode();

describe.concurrent.for([
  { operator: sealedSecrets, scenarios: COMMON },
  { operator: traefik, scenarios: COMMON },
  { operator: clusterApi, scenarios: [WRONG_CA, ...COMMON] },
])("$operator.name", ({ operator, scenarios }) => {
  const stack = new AsyncDisposableStack();
  let installation: Installation;

  beforeAll(async () => {
    installation = await operator.install(node());
    stack.use(installation.workload);
  });
  afterAll(() => stack.disposeAsync());

  async function expectAnswers(): Promise<void> {
    await installation.change();
    await eventually(`${operator.name} answers`, () => installation.answered(), POLLING);
  }

  test("answers beside its bad objects", { concurrent: false }, async () => {
    await kubectl(node(), "get", "-n", operator.objectNamespace, ...operator.badObjects);
    await expectAnswers();
  });

  test.for(scenarios)("answers again after $name", { concurrent: false }, async (scenario, { expect }) => {
    const { workload } = installation;
    const fault = scenario.faultOf(operator, installation);
    const keepsObjects = scenario.faultOf !== lostCrd || !operator.types.includes(operator.watchedCrd);
    await expectAnswers();
    await fault.cause();
    try {
      await pause(SETTLE_MS);
      if (keepsObjects) await installation.change();
      await pause(SILENCE_MS);
      await eventually(
        `${operator.name} shows ${scenario.name}`,
        () => scenario.hasSymptom(operator, workload),
        POLLING,
      );
      expect(keepsObjects && (await installation.answered())).toBe(false);
    } finally {
      await fault.repair();
    }
    await expectAnswers();
  });
});
