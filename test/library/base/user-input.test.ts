import { expect, test } from "vitest";
import { callHandler, requireKnownOptions } from "../../../src/library/base/index.ts";

test.each([
  [
    "an exception",
    () => {
      throw new Error("bug");
    },
    ["bug"],
  ],
  ["a rejection", () => Promise.reject(new Error("bug")), ["bug"]],
  ["no error", () => Promise.resolve(), []],
])("callHandler reports %s", async (_, call, expected) => {
  const errors: unknown[] = [];
  callHandler(call, (thrown) => void errors.push((thrown as Error).message));
  await new Promise(setImmediate);
  expect(errors).toEqual(expected);
});

test.each([
  [{ owns: "x" }, undefined],
  [{ own: "x" }, "controller a has an unknown option own: did you mean owns?"],
  [{ client: "x" }, "controller a has an unknown option client: remove it"],
])("requireKnownOptions checks %o", (options: object, message) => {
  const check = (): void =>
    requireKnownOptions(options, { owns: true }, { code: "BAD_CONTROLLER", owner: "controller a" });
  if (message) expect(check).toThrow(message);
  else expect(check).not.toThrow();
});
