import { expect, it } from "vitest";
import { serviceRangeFor } from "../../../src/race/local/service-range.ts";

it.each([
  [[{ spec: { clusterIP: "10.0.0.10" } }], "10.0.0.0/24"],
  [[{ spec: { clusterIPs: ["10.0.0.10"] } }], "10.0.0.0/24"],
  [[{ spec: { dns: [{ serviceClusterIP: "10.0.0.10" }] } }], "10.0.0.0/24"],
  [[{ spec: { host: "10.0.0.10" } }], "192.0.2.0/24"],
  [[{ spec: { clusterIP: "110.0.0.10" } }], "192.0.2.0/24"],
  [[{ spec: { clusterIP: "None" } }], "192.0.2.0/24"],
  [[{ spec: { clusterIP: "10.0.0.10" } }, { spec: { clusterIP: "192.0.2.10" } }], "192.0.2.0/24"],
])("gives the Services of a trial with %j addresses in %s", (objects, range) => {
  expect(serviceRangeFor(objects)).toBe(range);
});
