import { expect, it } from "vitest";
import { findChange } from "../../../../src/cluster/objects/index.ts";
import { type Job, JsonObjects, resources } from "../../../../src/library/kube/index.ts";
import { clusterOf, condition, time } from "../../../checks/scene.ts";
import { meta } from "../../builders.ts";

type Draft = readonly [container?: object, pod?: object];

/** Returns what is said about the last of these runs, which fails. All others succeed. */
function changeAfter(drafts: readonly Draft[], annotations: object = {}): string | undefined {
  const jobs = drafts.map(([container, pod], index) => {
    const metadata = {
      ...meta(`sync-${index}`),
      uid: `${index}`,
      generateName: "sync-",
      annotations,
      creationTimestamp: time(index * 60),
    };
    const spec = { template: { spec: { containers: [{ name: "main", image: "app:v1", ...container }], ...pod } } };
    const status = { conditions: [condition(index === drafts.length - 1 ? "Failed" : "Complete", index * 60 + 1)] };
    return (new JsonObjects().read(resources.jobs, { metadata, spec, status }) as { object: Job }).object;
  });
  const job = jobs.at(-1)!;
  return findChange(job, clusterOf({ job, jobs: jobs.slice(0, -1) }))?.replace("Changed since the last success: ", "");
}

const env = (name: string, value: string): Draft => [{ env: [{ name, value }] }];
const SAME = expect.stringContaining("are the same");

it.each<[Draft, unknown]>([
  [[], SAME],
  [[{ image: "app:v2" }], "the image (now app:v2)"],
  [[{}, { initContainers: [{ name: "first", image: "dump:v1" }] }], "the image (now dump:v1)"],
  [[{ args: ["--all"] }], "the command"],
  [env("MODE", "fast"), "the environment"],
  [[{ envFrom: [{ secretRef: { name: "db" } }] }], "the Secrets or volumes"],
  [[{ resources: { limits: { memory: "1Gi" } } }], "the resources"],
  [[{ resources: {} }], SAME],
  [[{}, { nodeSelector: { pool: "spot" } }], "the node selector"],
  [[{ image: "app:v2", args: ["--all"] }], "the image (now app:v2), the command"],
])("a run with %j differs in %s", (draft, expected) => {
  expect(changeAfter([[], draft])).toEqual(expected);
});

it.each([
  ["DB_PASSWORD", "first", "second"],
  ["URL", "postgres://app:first@db", "postgres://app:second@db"],
  ["LIMIT", "1000", "2000"],
])("a change of %s only shows in the hash of the whole input", (name, before, after) => {
  expect(changeAfter([env(name, before), env(name, after)])).toBe("a value in the command or the environment");
});

it("nothing is said without a success", () => {
  expect(changeAfter([[]])).toBeUndefined();
});

it.each<[string, string, object, unknown]>([
  ["is like its own earlier run", "red", {}, SAME],
  ["is new, and only differs as the others do", "green", {}, undefined],
  ["is a hook", "red", { "helm.sh/hook": "pre-upgrade" }, "the environment"],
])("among several subjects, a Job that %s", (_, site, annotations, expected) => {
  expect(
    changeAfter(
      ["red", "blue", site].map((name) => env("SITE", name)),
      annotations,
    ),
  ).toEqual(expected);
});

it("a new image is named even if each run has its own", () => {
  expect(changeAfter([1, 2, 3].map((version) => [{ image: `app:v${version}` }]))).toBe("the image (now app:v3)");
});
