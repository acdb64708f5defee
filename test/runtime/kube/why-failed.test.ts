import { expect, it } from "vitest";
import { resources, statusError, whyFailed } from "../../../src/runtime/kube/index.ts";

it("says why a request has failed without naming the request", () => {
  const subject = { verb: "list", name: "pods.v1", resource: resources.pods };
  const error = statusError({ code: 401, message: "who are you" }, subject);
  const why = "who are you (401 Unauthorized): renew the token or client certificate of this user";
  expect([error.message, whyFailed(error)]).toEqual([`list pods.v1: ${why}`, why]);
});

it("gives the whole message of any other error", () => {
  expect(whyFailed(new Error("the plugin has failed"))).toBe("the plugin has failed");
});
