import { describe, expect, it } from "vitest";
import { SameWork } from "../../../../src/cluster/objects/index.ts";
import { type Job, JsonObjects, resources } from "../../../../src/library/kube/index.ts";
import { meta } from "../../builders.ts";

interface Draft {
  readonly args?: readonly string[];
  readonly image?: string;
  readonly pod?: object;
  readonly labels?: object;
  readonly owner?: string;
}

let count = 0;

function jobOf(name: string, { args = ["work"], image = "app:v1", pod, labels, owner }: Draft = {}): Job {
  const ownerReferences = owner && [
    { apiVersion: "a.example/v1", kind: "Plan", name: owner, uid: owner, controller: true },
  ];
  const metadata = { ...meta(name), uid: `${count++}`, labels, ownerReferences };
  const spec = { template: { spec: { containers: [{ name: "main", image, args }], ...pod } } };
  return (new JsonObjects().read(resources.jobs, { metadata, spec }) as { object: Job }).object;
}

/** Returns the work of each Job, without its namespace. */
function worksOf(jobs: readonly Job[], troubled = "", known = ""): string[] {
  const sameWork = new SameWork({
    hasTrouble: (key) => key === `shop/${troubled}`,
    hasRun: (key) => key === `shop/${known}`,
    failuresOf: () => [],
    onRenamed() {},
  });
  return jobs.map((job) => sameWork.workloadOf(job).key.replace("shop/", ""));
}

describe("a Job with a new name", () => {
  const none = { args: [] };

  // prettier-ignore
  it.each<[string, Job, Job, string]>([
    ["a random end", jobOf("sync-x7k2"), jobOf("sync-b4n9"), "Job/sync-*"],
    ["a random end, and no input", jobOf("sync-x7k2", none), jobOf("sync-b4n9", none), "Job/sync-*"],
    ["a random end, and a new version", jobOf("sync-x7k2"), jobOf("sync-b4n9", { image: "app:v2" }), "Job/sync-*"],
    ["letters, and another date", jobOf("sync-gonezoqy", { args: ["2026-01-02"] }), jobOf("sync-ht48dzd7", { args: ["2026-01-03"] }), "Job/sync-*"],
    ["letters, with a label", jobOf("sync-ht48dzd7", { labels: { app: "etl" } }), jobOf("sync-gonezoqy", { labels: { app: "etl" } }), "Job/sync-*/app=etl"],
    ["a time without a dash", jobOf("sync202601020304"), jobOf("sync202601020404"), "Job/sync*"],
    ["an owner with a random end", jobOf("daily-kqeua", { owner: "daily-kqeua" }), jobOf("daily-zoilw", { owner: "daily-zoilw" }), "Plan/daily-*"],
  ])("continues the work of one that only differs in %s", (_, first, second, expected) => {
    expect(worksOf([first, second])[1]).toBe(expected);
  });

  // prettier-ignore
  it.each<[string, Job, Job]>([
    ["a short number", jobOf("shard-1"), jobOf("shard-2")],
    ["a numbered word", jobOf("sync-db1-x7k2p"), jobOf("sync-es2-b4n9q")],
    ["one label", jobOf("sync-x7k2p", { labels: { tenant: "42" } }), jobOf("sync-b4n9q", { labels: { tenant: "43" } })],
    ["its arguments", jobOf("sync-1", { args: ["1"] }), jobOf("sync-2", { args: ["2"] })],
    ["an ID in its arguments", jobOf("sync-1", { args: ["1000"] }), jobOf("sync-2", { args: ["2000"] })],
    ["an ID before its generated part", jobOf("sync-1001-x7k2p"), jobOf("sync-1002-b4n9q")],
    ["its image", jobOf("sync-x7k2"), jobOf("sync-b4n9", { image: "other:v1" })],
    ["its node", jobOf("sync-x7k2"), jobOf("sync-b4n9", { pod: { nodeSelector: { host: "a" } } })],
    ["its volume", jobOf("sync-x7k2"), jobOf("sync-b4n9", { pod: { volumes: [{ secret: { secretName: "a" } }] } })],
    ["two labels", jobOf("sync-x7k2p", { labels: { team: "red", task: "load" } }), jobOf("sync-b4n9q", { labels: { team: "blue", task: "dump" } })],
    ["the length of its end", jobOf("sync-users"), jobOf("sync-orders")],
    ["a word, without any input", jobOf("sync-users", none), jobOf("sync-roles", none)],
    ["a number, without any input", jobOf("sync-1", none), jobOf("sync-2", none)],
    ["an owner that outlasts its Jobs", jobOf("md-x7k2p-3fa9c0", { owner: "md-x7k2p" }), jobOf("md-b4n9q-8be41d", { owner: "md-b4n9q" })],
  ])("is other work if it differs in %s", (_, first, second) => {
    expect(worksOf([first, second])[1]).toBe(worksOf([second])[0]);
  });

  it("takes the key of an open problem, and keeps it for a retry", () => {
    const jobs = ["sync-x7k2", "sync-b4n9", "sync-b4n9"].map((name) => jobOf(name));
    expect(new Set(worksOf(jobs, "Job/sync-x7k2"))).toEqual(new Set(["Job/sync-x7k2"]));
  });
});

it("a neighbor joins an open problem, but leaves it for its next run unless it has failed", () => {
  const jobs = ["shard-1", "shard-2", "shard-2"].map((name) => jobOf(name));
  expect(worksOf(jobs, "Job/shard-1")).toEqual(["Job/shard-1", "Job/shard-1", "Job/shard-2"]);
});

it.each(["sync-1", "sync-east"])("%s is work of its own once it comes back", (name) => {
  const other = name.replace("1", "2").replace("east", "west");
  expect(worksOf([name, other, name, other].map((one) => jobOf(one))).slice(2)).toEqual([
    `Job/${name}`,
    `Job/${other}`,
  ]);
});

it.each(["sync-2", "sync-west"])("%s isn't new if an earlier process has seen it", (name) => {
  const jobs = [name.replace("2", "1").replace("west", "east"), name].map((one) => jobOf(one));
  expect(worksOf(jobs, "", `Job/${name}`)[1]).toBe(`Job/${name}`);
});

it("a name with a generated part that comes back doesn't join a neighbor's problem", () => {
  const jobs = ["sync-x7k2p", "sync-users", "sync-users", "sync-x7k2p"].map((name) => jobOf(name));
  expect(worksOf(jobs, "Job/sync-users")).toEqual(["Job/sync-*", "Job/sync-users", "Job/sync-users", "Job/sync-*"]);
});
