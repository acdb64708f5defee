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

/** A fault, and what Stalewatch must say about it. */
export interface Scenario {
  readonly name: string;
  readonly faultOf: FaultOf;
  readonly cause: (operator: Operator) => string;
  readonly message: (operator: Operator) => RegExp;
}

const DOWN: Scenario["cause"] = ({ electsLeader }) => (electsLeader ? "no-leader" : "not-running");

export const FROZEN_WATCHES: Scenario = {
  name: "frozen watches",
  faultOf: frozenWatches,
  cause: () => "frozen-watch",
  message: ({ types }) => new RegExp(`watch.* (?:${types.join("|")})`),
};

export const LOST_PERMISSION: Scenario = {
  name: "a lost permission",
  faultOf: lostPermission,
  cause: () => "forbidden",
  message: ({ neededPermission: { verbs, resource } }) => new RegExp(` (?:${verbs.join("|")}) ${resource}`),
};

export const LOST_CRD: Scenario = {
  name: "a lost CRD",
  faultOf: lostCrd,
  cause: () => "type-not-served",
  // A client names the kind or the plural.
  message: ({ watchedCrd }) => new RegExp(watchedCrd.replace("s.", "s?."), "i"),
};

export const OUT_OF_MEMORY: Scenario = {
  name: "too little memory",
  faultOf: outOfMemory,
  cause: DOWN,
  message: ({ tooLittleMemory }) => new RegExp(`memory.* ${tooLittleMemory}`),
};

export const BAD_IMAGE: Scenario = {
  name: "a bad image",
  faultOf: badImage,
  cause: DOWN,
  message: ({ name }) => new RegExp(`/${name}:test-missing`),
};

export const WRONG_WEBHOOK_CA: Scenario = {
  name: "a wrong CA of a webhook",
  faultOf: wrongWebhookCa,
  cause: () => "webhook-failed",
  message: ({ namespace }) => new RegExp(`Service ${namespace}/.*trust`),
};
