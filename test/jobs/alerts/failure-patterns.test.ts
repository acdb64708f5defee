// Which runs count as the same work, and which of their failures alert. lasting-failures.test.ts has the stories that take hours.
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { addJob, addPod } from "../rig.ts";
import { cluster, exporter, inTurn, play, restart, run, stateDir, useExporter, wait } from "./runs.ts";

useExporter();

it.each([
  ["stays quiet if it fails now and then", "..x...xx....x..x...x.x..", "------------------------"],
  ["alerts once if most runs fail", "..xxx.xxx.xxx.xxx.x.", "--------------!!!!!!"],
  ["alerts at once if the outage goes on after a success", "..xxxxxxx.x.x", "------!!!-!!!"],
])("frequent work %s", async (_, results, expected) => {
  expect(await play(results)).toBe(expected);
});

it.each([
  ["alert about the one that keeps failing, until it succeeds", "....x..x....", "-------!!!--"],
  ["stay quiet if each fails once", "....x...x...x..", "---------------"],
])("sites that are backed up in turn %s", async (_, results, expected) => {
  expect(await play(results, inTurn)).toBe(expected);
});

describe("Jobs whose last word may be random", () => {
  const labels = { "app.kubernetes.io/managed-by": "Helm" };

  it.each<[string, [string, string], [string, string], boolean]>([
    ["are different work if their specs differ", ["app-users", "a"], ["app-roles", "b"], true],
    ["are the same work if they only have an image", ["app-kqeua", ""], ["app-zoilw", ""], false],
    ["are different from a Job with a revision", ["app-users", "a"], ["app-12", "b"], true],
    ["are the same work if their specs are equal", ["app-zoilw", "a"], ["app-users", "a"], false],
    ["are the same work as a Job with a clearly random suffix", ["app-users", "a"], ["app-x7k2p", "b"], false],
  ])("%s", async (_, [failed, input], [succeeded, otherInput], alerts) => {
    expect(await run({ fails: true, site: input, metadata: { name: failed, labels } })).toBe(true);
    expect(await run({ fails: false, site: otherInput, metadata: { name: succeeded, labels } })).toBe(alerts);
  });

  it("are different work if only their setups differ", async () => {
    await run({ fails: true, site: "a", init: "users", metadata: { name: "app-users", labels } });
    expect(await run({ fails: false, site: "a", init: "roles", metadata: { name: "app-roles", labels } })).toBe(true);
  });

  it.each([
    ["keep an alert from the state of 0.10.0 if their specs differ", "b", true],
    ["end an alert from the state of 0.10.0 if their specs are equal", "a", false],
  ])("%s", async (_, site, alerts) => {
    await run({ fails: true, site: "a", metadata: { name: "app-users", labels } });
    await restart(() => {
      const file = `${stateDir}/observed-states.json`;
      const saved = JSON.parse(readFileSync(file, "utf8"), (_key, value) =>
        value?.likeness ? { ...value, likeness: undefined, subject: undefined, wordInput: value.inputs.input } : value,
      );
      writeFileSync(file, JSON.stringify(saved));
    });
    expect(await run({ fails: false, site, metadata: { name: "app-roles", labels } })).toBe(alerts);
  });

  const hook = (name: string, phase: string) => ({ name, labels, annotations: { "helm.sh/hook": phase } });

  it.each([
    ["are one hook with corrected arguments if their phases are equal", "pre-upgrade", false],
    ["are different hooks if their phases and arguments differ", "post-upgrade", true],
  ])("%s", async (_, phase, alerts) => {
    await run({ fails: true, site: "a", metadata: hook("app-zoilw", "pre-upgrade") });
    expect(await run({ fails: false, site: "b", metadata: hook("app-kqeua", phase) })).toBe(alerts);
  });

  const hookOf = (name: string, instance: string) => ({
    ...hook(name, "pre-upgrade"),
    labels: { ...labels, "app.kubernetes.io/instance": instance },
  });

  it.each([
    ["are one hook if they belong to one release", "migrate-zoilw", "migrate-kqeua", "users", false],
    ["are different hooks if they belong to two releases", "migrate-users", "migrate-carts", "carts", true],
  ])("%s", async (_, failed, succeeded, release, alerts) => {
    await run({ fails: true, site: "a", metadata: hookOf(failed, "users") });
    expect(await run({ fails: false, site: "b", metadata: hookOf(succeeded, release) })).toBe(alerts);
  });

  it("don't wait because other Jobs of the chart have succeeded", async () => {
    for (const site of ["first", "other"]) await run({ fails: false, site, metadata: { name: `app-${site}`, labels } });
    expect(await run({ fails: true, site: "third", metadata: { name: "app-third", labels } })).toBe(true);
  });
});

it.each([
  ["one label", { target: "checkout" }],
  [
    "four long labels",
    {
      "scanner.resource.kind": "ReplicaSet",
      "scanner.resource.name": "checkout-7d9c8b6f5d",
      "scanner.resource.namespace": "production-shop",
      "vulnerabilityReport.scanner": "Scanner",
    },
  ],
])("the alert about a Job with %s names the Job and its subject", async (_, labels) => {
  await run({ fails: true, metadata: { name: "scan-report-5947f76cc4", labels } });
  expect(await exporter.scrape()).toMatch(/subject="Job default\/scan-report-5947f76cc4 [^"]*=checkout/);
});

const worksOfAlerts = async () =>
  Array.from(
    (await exporter.scrape()).matchAll(/^stalewatch_finding_alert_since.*/gm),
    ([line]) => /work_name="(.*?)"/.exec(line)?.[1] ?? "",
  );

describe("eight subjects of one tool", () => {
  it.each([
    ["share an alert after the first, if all run out of memory", "OOMKilled", ["target=app-0", ""]],
    [
      "alert separately if only their exit code is the same",
      "Error",
      [0, 1, 2, 3, 4, 5, 6, 7].map((n) => `target=app-${n}`),
    ],
  ])("%s", async (_, reason, works) => {
    for (let index = 0; index < 8; index++) {
      const metadata = { name: `scan-${index}3fa9c01d`, labels: { target: `app-${index}` } };
      const conditions = [{ type: "Failed", status: "True", lastTransitionTime: rfc3339(cluster.clock.now()) }];
      const { uid } = addJob(cluster, metadata.name, { metadata, status: { conditions } });
      const containerStatuses = [{ name: `image-${index}`, state: { terminated: { exitCode: 137, reason } } }];
      addPod(cluster, metadata.name, uid, { status: { phase: "Failed", containerStatuses } });
      await wait(3);
      await exporter.scrape();
    }
    expect((await worksOfAlerts()).toSorted()).toEqual(works.toSorted());
    const text = /subject="Job default\/scan-73fa9c01d.*Other Jobs with the same problem: 6/;
    expect(text.test(await exporter.scrape())).toBe(works.length === 2);
    await restart();
    expect((await worksOfAlerts()).toSorted()).toEqual(works.toSorted());
  });
});

describe("Jobs that are deleted a minute after they fail", () => {
  const hook = { name: "migrate", annotations: { "helm.sh/hook": "pre-upgrade" } };

  it.each([
    ["alert if every run fails", { generateName: "sync-" }, "..xxxx|x.", "----!!!-"],
    ["alert if they are a hook", hook, "x|x.", "!!-"],
    ["end the alert about a one-off Job, unless it fails a third time", { name: "migrate" }, "xxx", "--!"],
  ])("%s", async (_, metadata, results, expected) => {
    expect(await play(results, () => ({ metadata, deletedAfter: 1, pause: 10 }))).toBe(expected);
  });
});
