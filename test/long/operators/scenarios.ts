import {
  badImage,
  type FaultOf,
  frozenWatches,
  lostCrd,
  lostPermission,
  outOfMemory,
  wrongWebhookCa,
} from "./faults.ts";
import type { Operator } from "./operator.ts";
import type { Workload } from "./workload.ts";

/** A fault, and how it shows without Stalewatch. */
export interface Scenario {
  readonly name: string;
  readonly faultOf: FaultOf;
  /** Some operators show a fault only when they have work, so a change comes first. */
  readonly hasSymptom: (operator: Operator, workload: Workload) => Promise<boolean>;
}

export const COMMON_SCENARIOS: readonly Scenario[] = [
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

export const WRONG_WEBHOOK_CA: Scenario = {
  name: "wrong-webhook-ca",
  faultOf: wrongWebhookCa,
  hasSymptom: async (_, workload) => /failed calling webhook.*unknown authority/.test(await workload.log()),
};
