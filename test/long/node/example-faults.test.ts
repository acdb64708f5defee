import { beforeAll, describe, test } from "vitest";
import {
  expectCopyToHeal,
  expectCopyToRecover,
  pushExample,
  UNTRUSTED_WEBHOOK,
} from "../../real/node/operators/example.ts";
import { BAD_IMAGE, LOST_CRD, LOST_PERMISSION, OUT_OF_MEMORY } from "../../real/node/operators/scenarios.ts";
import { useSharedNode } from "./shared-node.ts";

const node = useSharedNode();
beforeAll(() => pushExample(node()));

describe("a copy of the controller of the tutorial", { timeout: 900_000 }, () => {
  test.concurrent("heals frozen watches by itself", () => expectCopyToHeal(node(), "first"));

  test.concurrent.for([
    { prefix: "second", scenario: BAD_IMAGE },
    { prefix: "third", scenario: LOST_PERMISSION },
    { prefix: "fourth", scenario: OUT_OF_MEMORY },
    { prefix: "fifth", scenario: UNTRUSTED_WEBHOOK },
    { prefix: "sixth", scenario: LOST_CRD },
  ])("gets the cause and the fix of $scenario.name", ({ prefix, scenario }) =>
    expectCopyToRecover(node(), prefix, scenario),
  );
});
