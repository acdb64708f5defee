import { describe, expect, it } from "vitest";
import { asUndecodable, isUndecodable, JsonObjects, resources } from "../../../src/library/kube/index.ts";

const metadata = { name: "a", namespace: "shop", uid: "uid-of-a", resourceVersion: "10" };

describe("the mark of an undecodable object", () => {
  it.each([
    [60, false],
    ["soon", true],
  ])("depends on the decoder, not on the fields of the type (%s)", (leaseDurationSeconds, expected) => {
    const { object } = new JsonObjects().read(resources.leases, { metadata, spec: { leaseDurationSeconds } });
    expect(object && isUndecodable(object)).toBe(expected);
  });

  it("does not show, and leaves the given object alone", () => {
    const given = Object.freeze({ metadata });
    const object = asUndecodable(given);
    expect([isUndecodable(object), isUndecodable(given)]).toEqual([true, false]);
    expect(object).toStrictEqual(given);
    expect(Reflect.ownKeys(object)).toEqual(["metadata"]);
  });
});
