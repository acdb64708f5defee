import { describe, expect, it } from "vitest";
import { FailedRequests } from "../../../../src/race/trial/play/refusals.ts";

const CORE = "/api/v1/namespaces/shop";
const PODS = `${CORE}/pods`;
const JOBS = "/apis/batch/v1/namespaces/shop/jobs";

function collect(...failures) {
  const failed = new FailedRequests();
  for (const [request, status = 403, response = {}, headers = {}] of failures) {
    const [method, path] = request.split(" ");
    failed.add({ method, path, headers }, status, response);
  }
  return failed.all;
}

describe("a failed request", () => {
  it.each([
    [`POST ${PODS}`, 403, 1],
    [`POST ${PODS}`, 409, 0],
    [`GET ${PODS}`, 410, 0],
    [`POST ${PODS}`, 429, 0],
    [`POST ${CORE}/events`, 403, 0],
    [`POST ${PODS}?dryRun=All`, 403, 0],
  ])("%s with %i is recorded %i times", (request, status, length) => {
    expect(collect([request, status])).toHaveLength(length);
  });

  it("is counted by method, subject and status, with the most recent one last", () => {
    const all = collect(
      [`PUT ${PODS}/a`],
      [`PUT ${PODS}/a`, 422],
      [`GET ${PODS}/a`],
      [`PUT ${JOBS}/a/status`],
      ["GET /version?timeout=1s"],
      [`PUT ${PODS}/b?fieldManager=x`],
    );
    expect(all.map(({ request, subject, status, count }) => [request, subject, status, count])).toEqual([
      [`PUT ${PODS}/a`, "pods", 422, 1],
      [`GET ${PODS}/a`, "pods", 403, 1],
      [`PUT ${JOBS}/a/status`, "jobs.batch/status", 403, 1],
      ["GET /version", "/version", 403, 1],
      [`PUT ${PODS}/b`, "pods", 403, 2],
    ]);
  });

  it.each([
    [`POST ${PODS}`, undefined, true],
    [`PATCH ${PODS}/a`, "application/apply-patch+yaml", true],
    [`PATCH ${PODS}/a`, "application/merge-patch+json", false],
    [`POST ${PODS}/a/eviction`, undefined, false],
    ["POST /apis/authentication.k8s.io/v1/tokenreviews", undefined, false],
    ["POST /other", undefined, false],
  ])("%s as %s is a create: %s", (request, type, isCreate) => {
    expect(collect([request, 403, {}, { "content-type": type }])).toMatchObject([{ isCreate }]);
  });

  it.each([
    [`PUT ${PODS}/a`, 404, {}, true],
    [`PUT ${PODS}/a`, 403, {}, false],
    [`PUT ${PODS}/a`, 404, { details: { name: "a" } }, false],
    [`GET ${PODS}/a`, 404, {}, false],
    [`GET ${PODS}/a/log`, 404, {}, true],
  ])("%s with %i and %j is for a path that is not served: %s", (request, status, response, isUnserved) => {
    expect(collect([request, status, response])).toMatchObject([{ isUnserved }]);
  });

  it.each([
    [PODS, true],
    ["/api", true],
    ["/apis/batch/v1", true],
    [`${PODS}/a/log`, false],
    ["/apiserver", false],
  ])("for %s is for a type: %s", (path, isForType) => {
    expect(collect([`GET ${path}`])).toMatchObject([{ isForType }]);
  });

  it.each([
    ["stalewatch race does not pass this on", true],
    ["denied for stalewatch race", false],
  ])("with the message %j comes from the proxy: %s", (message, isOfProxy) => {
    expect(collect([`GET ${PODS}`, 403, { message }])).toMatchObject([{ message, isOfProxy }]);
  });
});
