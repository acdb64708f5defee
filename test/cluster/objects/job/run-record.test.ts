import { describe, expect, it } from "vitest";
import { rfc3339 } from "../../../../src/cluster/findings/index.ts";
import { RecordOfRuns } from "../../../../src/cluster/objects/index.ts";
import type { Job } from "../../../../src/library/kube/index.ts";
import { at, job, meta } from "../../builders.ts";

/** A Helm Job whose suffix may be random or a word. */
function finished(name: string, hour: number, type: string, inputHash: number): Job {
  const time = rfc3339(at(0) + hour * 3_600_000);
  const labels = { "app.kubernetes.io/managed-by": "Helm" };
  const base = job({ metadata: meta(name, { labels, creationTimestamp: time }) });
  const status = { conditions: [{ type, status: "True", lastTransitionTime: time }] };
  return { ...base, spec: { ...base.spec, inputHash }, status };
}

describe("a failure that is added after later successes", () => {
  it.each([
    ["is over if any of them has its input", 1, 0],
    ["stays if none of them has its input", 3, 1],
  ])("%s", (_, input, open) => {
    const record = new RecordOfRuns("shop/Job/app-*");
    record.add(finished("app-aqzeu", 3, "Complete", 2));
    record.add(finished("app-kqeua", 2, "Complete", input));
    record.add(finished("app-zoilw", 1, "Failed", 1));
    expect(record.failures).toHaveLength(open);
  });
});

describe("a saved success, which has no Job name", () => {
  it.each([
    ["is the same run as its Job", 1, 1],
    ["isn't a Job from another time", 2, 2],
  ])("%s", (_, hour, runs) => {
    const [saved, record] = [new RecordOfRuns("shop/Job/app-*"), new RecordOfRuns("shop/Job/app-*")];
    saved.add(finished("app-aqzeu", hour, "Complete", 1));
    record.add(finished("app-aqzeu", 1, "Complete", 1));
    record.addMissing(saved.recent.map((run) => ({ ...run, job: "" })));
    expect(record.recent).toHaveLength(runs);
  });
});
