import { expect, it } from "vitest";
import { requestError } from "../../../src/library/kube/errors.ts";
import { resources, statusError, whyFailed } from "../../../src/library/kube/index.ts";
import { Availability } from "../../../src/library/kube/outage.ts";
import { describeFailure } from "../../../src/library/kube/transport/failure.ts";

it("says why a request has failed without naming the request", () => {
  const subject = { verb: "list", name: "pods.v1", resource: resources.pods };
  const error = statusError({ code: 401, message: "who are you" }, subject);
  const why = "who are you (401 Unauthorized): renew the token or client certificate of this user";
  expect([error.message, whyFailed(error)]).toEqual([`list pods.v1: ${why}`, why]);
});

it("gives the whole message of any other error", () => {
  expect(whyFailed(new Error("the plugin has failed"))).toBe("the plugin has failed");
});

it("names the server of an outage only once", () => {
  const server = "https://cluster.example:6443";
  const refused = describeFailure(Object.assign(new Error("connect ECONNREFUSED"), { code: "ECONNREFUSED" }), server);
  const availability = new Availability();
  for (const resource of [resources.pods, resources.jobs]) {
    const subject = { verb: "list", name: resource.resource, resource };
    availability.failed(subject, requestError(refused, subject, undefined), 0, "request");
  }
  expect(whyFailed(refused)).toContain(server);
  expect(availability.outage(server, 0)?.error).toMatch(/^connection refused/);
  expect(availability.outage(server, 0)?.error).not.toContain(server);
});
