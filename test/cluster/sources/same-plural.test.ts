import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { readDump } from "../../../src/cluster/sources/index.ts";
import { genericOwner } from "../../../src/cluster/objects/index.ts";
import { CREATED } from "../builders.ts";
import { doneJob, jsonList, NOW, wireJob, type WireObject, wirePod } from "./files.ts";
import { end, listed, replay } from "./recording/recordings.ts";
import { jobsInDump } from "../../reports/reports.ts";

const ownerRules = [
  genericOwner({ group: "batch.volcano.sh", version: "v1alpha1", kind: "Job", resource: "jobs", namespaced: true }),
];

/** A custom resource with the kind and plural of Jobs. */
function volcanoJob(name: string, metadata: object = {}): WireObject {
  return {
    apiVersion: "batch.volcano.sh/v1alpha1",
    kind: "Job",
    metadata: { ...wireJob(name).metadata, uid: `uid-of-volcano-${name}`, ...metadata },
  };
}

describe("a custom resource with the plural of Jobs", () => {
  it("is not counted as a Job", async () => {
    const controller = { apiVersion: "batch.volcano.sh/v1alpha1", kind: "Job", name: "a", uid: "uid-of-volcano-a" };
    const run = doneJob("b");
    const owned = { ...run, metadata: { ...run.metadata, ownerReferences: [{ ...controller, controller: true }] } };
    const deleted = volcanoJob("a", { deletionTimestamp: CREATED, finalizers: ["example.com/destroy"] });
    const stdin = Readable.from([Buffer.from(jsonList([owned, deleted]))]);
    const dump = await readDump({ paths: ["-"], stdin, ownerRules, now: NOW });
    const report = jobsInDump(dump);
    expect(report).toMatchObject({
      objects: { jobs: 1, pods: 0, "jobs.batch.volcano.sh": 1 },
      healthy: 1,
      findings: [{ check: "owner-deletion-blocked", object: { apiVersion: "batch.volcano.sh/v1alpha1", name: "a" } }],
    });
  });

  it("does not affect the Job with its name in a replay", async () => {
    const job = wireJob("a");
    const list = listed(0, [job, wirePod("a-x", job, "ImagePullBackOff"), volcanoJob("a")]);
    const { report } = await replay([list, end(20)], { ownerRules });
    expect(report.final.map(({ check }) => check)).toEqual(["image-pull"]);
  });
});
