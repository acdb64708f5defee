import { describe, expect, it } from "vitest";
import { ClusterSnapshot, findLaterSuccess } from "../../../../src/cluster/objects/index.ts";
import { type Job, resources } from "../../../../src/library/kube/index.ts";
import { at, job, evaluateJob, meta } from "../../builders.ts";
import { TestCluster } from "../../test-cluster.ts";

const MANY = 60;

function names(jobs: readonly { readonly metadata: { readonly name: string } }[] | undefined): readonly string[] {
  return (jobs ?? []).map(({ metadata }) => metadata.name);
}

function labelled(name: string, value: string): Job {
  return job({ metadata: { ...meta(name), labels: { app: value } } });
}

/** Calls `seen` whenever the field is read. */
function watched<T extends object>(object: T, field: keyof T, seen: () => void): T {
  const get = (): unknown => {
    seen();
    return object[field];
  };
  return Object.defineProperty({ ...object }, field, { enumerable: true, get });
}

describe("a snapshot", () => {
  it("finds objects by label as they are added, updated and deleted", () => {
    const cluster = new ClusterSnapshot();
    const find = (value: string): readonly string[] =>
      names(cluster.byLabel(resources.jobs, { namespace: "shop", label: "app", value }));
    expect(cluster.byLabel(resources.jobs, { namespace: "shop", label: "app", value: "x" })).toBeUndefined();
    cluster.set(resources.jobs, labelled("a", "x"));
    expect(find("x")).toEqual(["a"]);
    cluster.set(resources.jobs, labelled("b", "x"));
    cluster.set(resources.jobs, labelled("a", "y"));
    expect([find("x"), find("y")]).toEqual([["b"], ["a"]]);
    cluster.delete(resources.jobs, { namespace: "shop", name: "b" });
    expect([find("x"), find("y")]).toEqual([[], ["a"]]);
    expect(cluster.byLabel(resources.jobs, { namespace: "other", label: "app", value: "y" })).toEqual([]);
  });

  it("reads the labels of each object once, not once per search", () => {
    const cluster = new ClusterSnapshot();
    let looks = 0;
    for (let each = 0; each < MANY; each += 1) {
      const metadata = { ...meta(`a-${each}`), labels: { app: String(each) } };
      cluster.set(resources.jobs, { ...job(), metadata: watched(metadata, "labels", () => (looks += 1)) });
    }
    looks = 0;
    for (let each = 0; each < MANY; each += 1) {
      expect(names(cluster.byLabel(resources.jobs, { namespace: "shop", label: "app", value: String(each) }))).toEqual([
        `a-${each}`,
      ]);
    }
    expect(looks).toBeLessThanOrEqual(2 * MANY);
  });
});

describe("the runs of a CronJob", () => {
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "CronJob", name: "c", uid: "uid-of-c", controller: true },
  ] as const;

  it("are read once, not once per stuck run", () => {
    const cluster = new TestCluster();
    cluster.declare(resources.pods);
    let looks = 0;
    const conditions = [{ type: "Complete", status: "True", lastTransitionTime: "2026-01-02T03:10:00Z" }];
    const runs = Array.from({ length: MANY }, (_, each) => {
      return job({ metadata: { ...meta(`c-1${each}`), ownerReferences: [...ownerReferences] }, status: {} });
    });
    const done = Array.from({ length: MANY }, (_, each) => {
      const creationTimestamp = "2026-01-02T03:09:00Z";
      const metadata = { ...meta(`c-2${each}`), ownerReferences: [...ownerReferences], creationTimestamp };
      return watched(job({ metadata, status: { conditions } }), "status", () => (looks += 1));
    });
    for (const run of [...runs, ...done]) cluster.set(resources.jobs, run);
    looks = 0;
    const looksAfterEach = runs.map((run) => {
      const { finding } = evaluateJob(run, cluster, at(3_600));
      expect(finding).toMatchObject({ state: "stuck", severity: "info" });
      return looks;
    });
    expect(looksAfterEach[0]).toBeGreaterThanOrEqual(MANY);
    expect(looksAfterEach.at(-1)).toBe(looksAfterEach[0]);
  });

  it.each([
    [3, "c-2"],
    [4, undefined],
  ])("that hang %i times are made up for by %s", (count, expected) => {
    const cluster = new TestCluster();
    const owned = { ownerReferences: [...ownerReferences] };
    const runs = Array.from({ length: count }, (_, each) => job({ metadata: meta(`c-1${each}`, owned) }));
    const metadata = meta("c-2", { ...owned, creationTimestamp: "2026-01-02T03:09:00Z" });
    const done = job({ metadata, status: { conditions: [{ type: "Complete", status: "True" }] } });
    for (const run of [...runs, done]) cluster.set(resources.jobs, run);
    expect(runs.map((run) => findLaterSuccess(run, cluster)?.job)).toEqual(runs.map(() => expected));
  });
});
