import { describe, expect, it } from "vitest";
import { wireJob } from "../files.ts";
import { after, end, event, type Line, replay } from "./recordings.ts";

const created = wireJob("a", { metadata: { ...wireJob("a").metadata, resourceVersion: "110" } });

function seen(minutes: number, value: number, labels: object = {}): Line {
  const jobs = { name: "kube-controller-manager", group: "batch", version: "v1", resource: "jobs", ...labels };
  const samples = [{ name: "informer_store_resource_version", labels: jobs, value }];
  return { at: after(minutes), sentAt: after(minutes), type: "TARGET", target: "kcm", samples };
}

function listedAt(minutes: number, resourceVersion: string, more: object = {}): Line {
  const object = { apiVersion: "batch/v1", kind: "JobList", metadata: { resourceVersion }, items: [] };
  return { at: after(minutes), sentAt: after(minutes), type: "LISTED", object, ...more };
}

async function cachesOf(...lines: readonly Line[]) {
  const { report } = await replay([...lines, end(10)]);
  return report.caches.map(({ target, resource, storeVersion, lag }) => {
    const { state, lowerBoundMs, upperBoundMs, eventsBehind, message } = lag;
    return { target, resource, storeVersion, state, lowerBoundMs, upperBoundMs, eventsBehind, message };
  });
}

describe("the caches of recorded targets", () => {
  it("have a lag between bounds", async () => {
    const lines = [listedAt(0, "100"), event(1, "ADDED", created), seen(3, 100)];
    expect(await cachesOf(...lines)).toEqual([
      {
        target: "kcm",
        resource: "jobs",
        storeVersion: "100",
        state: "lagging",
        lowerBoundMs: 120_000,
        upperBoundMs: 180_000,
        eventsBehind: 1,
        message: undefined,
      },
    ]);
    expect(await cachesOf(...lines, listedAt(3.1, "110"), seen(3.1, 110))).toMatchObject([
      { storeVersion: "110", state: "fresh", lowerBoundMs: 0, upperBoundMs: 0, eventsBehind: 0 },
    ]);
  });

  it("have no upper bound if a list has no sentAt", async () => {
    const { sentAt: _sentAt, ...list } = listedAt(0, "100");
    const lines = [list, event(1, "ADDED", created), seen(3, 100)];
    expect(await cachesOf(...lines)).toMatchObject([
      { state: "lagging", lowerBoundMs: 120_000, upperBoundMs: undefined },
    ]);
  });

  it.each([
    ["before any list", [seen(3, 100)], "the recording contains no list of this type"],
    [
      "of another kind",
      [listedAt(0, "100"), seen(3, 100, { resource: "pods" })],
      "the recording contains no list of this type",
    ],
    [
      "of some namespaces",
      [listedAt(0, "100", { namespace: "shop" }), seen(3, 100)],
      "the recording contains only some namespaces",
    ],
  ])("have an unknown lag %s", async (_, lines, message) => {
    expect(await cachesOf(...lines)).toMatchObject([
      { state: "unknown", lowerBoundMs: undefined, upperBoundMs: undefined, message },
    ]);
  });
});
