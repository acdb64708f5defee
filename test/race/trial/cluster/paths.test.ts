import { expect, it } from "vitest";
import { isAmbiguous, isWatch, parsePath, pathOf, typeName } from "../../../../src/race/trial/cluster/paths.ts";

const PODS = { group: "", version: "v1", resource: "pods" };
const JOBS = { group: "batch", version: "v1", resource: "jobs" };
const NAMESPACES = { ...PODS, resource: "namespaces" };

it.each([
  ["/api/v1/pods", PODS],
  ["/api/v1/pods/?limit=1", PODS],
  ["/api/v1/namespaces/shop/pods", { ...PODS, namespace: "shop" }],
  ["/api/v1/watch/namespaces/shop/pods/a", { ...PODS, namespace: "shop", name: "a" }],
  ["/apis/batch/v1/namespaces/shop/jobs/a/status", { ...JOBS, namespace: "shop", name: "a", subresource: "status" }],
  ["/api/v1/nodes/a/proxy", { ...PODS, resource: "nodes", name: "a", subresource: "proxy" }],
  ["/api/v1/namespaces", NAMESPACES],
  ["/api/v1/namespaces/shop", { ...NAMESPACES, name: "shop" }],
  ["/api/v1/namespaces/shop/status", { ...NAMESPACES, name: "shop", subresource: "status" }],
  ["/api/v1/namespaces/shop/finalize", { ...NAMESPACES, name: "shop", subresource: "finalize" }],
])("%s names %j", (path, expected) => {
  expect(parsePath(path)).toEqual({ ...expected, query: expect.any(URLSearchParams) });
});

it.each(["/api", "/api/v1/", "/apis/batch/v1", "/openapi/v3/apis/batch/v1", "/api/v1/pods/../secrets"])(
  "%s names no objects",
  (path) => expect(parsePath(path)).toBeUndefined(),
);

it("keeps a question mark inside the query", () => {
  expect(parsePath("/api/v1/pods?continue=a?b").query.get("continue")).toBe("a?b");
});

it.each(["a", "/a//b", "/a/./b", "/a/../b", "/a/.", "/a/..", "/a\\b", "/a#b", "/a%2Fb"])("%s is ambiguous", (path) => {
  expect(isAmbiguous(path)).toBe(true);
});

it.each(["/a", "/a/b/", "/a/.b", "/a/..b", "/a%3Ab", "/a%3ab", "/a%40b"])("%s is not ambiguous", (path) => {
  expect(isAmbiguous(path)).toBe(false);
});

it.each([
  ["/api/v1/pods?watch=true", true],
  ["/api/v1/pods?watch=True", true],
  ["/api/v1/pods?watch=1", true],
  ["/api/v1/watch/pods", true],
  ["/api/v1/pods?watch=false", false],
  ["/api/v1/pods", false],
])("%s is a watch: %s", (path, expected) => {
  expect(isWatch(parsePath(path))).toBe(expected);
});

it.each([
  [PODS, undefined, undefined, "/api/v1/pods"],
  [JOBS, "shop", undefined, "/apis/batch/v1/namespaces/shop/jobs"],
  [JOBS, "shop", "a:b", "/apis/batch/v1/namespaces/shop/jobs/a%3Ab"],
])("%j in %s with the name %s has the path %s", (type, namespace, name, path) => {
  expect(pathOf(type, namespace, name)).toBe(path);
});

it("names a type as kubectl does", () => {
  expect([typeName(PODS), typeName(JOBS)]).toEqual(["pods", "jobs.batch"]);
});
