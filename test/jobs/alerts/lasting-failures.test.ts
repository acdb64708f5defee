// Failures that a success, a deletion or a restart must not hide. failure-patterns.test.ts has the short stories.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { type Job, resources } from "../../../src/library/kube/index.ts";
import { MINUTE } from "../../sidecar/stories/workloads.ts";
import { addJob, addPod } from "../rig.ts";
import {
  cluster,
  exporter,
  hasAlert,
  inTurn,
  play,
  restart,
  run,
  type Run,
  stateDir,
  useExporter,
  wait,
} from "./runs.ts";

useExporter();

describe("frequent work", () => {
  it.each([
    ["remembers its results over restarts", "..xxx.xxx.|xxx.xxx|.x.", "--------------!!!!!!"],
    ["ends that alert when it has recovered", "..x.xx.xxx.xx.xx............", "---------------!!!!!!!!!!!!-"],
    ["ends the alert about an outage with its first success", "..xxxxxxxxxxxx..x..", "------!!!!!!!!-----"],
  ])("%s", async (_, results, expected) => {
    expect(await play(results)).toBe(expected);
  });

  it("says how often it fails, until it stops running", async () => {
    await play("..xxx.xxx.xxx.xxx.");
    const { message, keepsFailing } = exporter.problems()[0]?.finding ?? {};
    expect([message, keepsFailing]).toEqual([expect.stringMatching(/\. 12 of the last 16 runs failed$/), true]);
    await wait(60);
    expect(await hasAlert()).toBe(false);
  });

  it("stays quiet after a short outage with an uneven recovery", async () => {
    const results = "..xxxxxx.x............";
    expect(await play(results, () => ({ pause: 2 }))).toBe("-".repeat(results.length));
  });

  it("doesn't alert again when it succeeds after a long pause", async () => {
    expect(await play("..xxxxxxx.x.")).toMatch(/!$/);
    await wait(70);
    expect(await play("..x.")).toBe("----");
  });

  it("is not rare work, whose alert ends with each success", async () => {
    expect(await play("xxx.xxx.xxx.xxx.", () => ({ pause: 60 }))).toBe("!!!-!!!-!!!-!!!-");
  });
});

const byCreation = (a: Job, b: Job) =>
  Date.parse(a.metadata.creationTimestamp!) - Date.parse(b.metadata.creationTimestamp!);
const unique = () => `run-${cluster.clock.now()}`;
const uuid = (index: number) => `0f8fad5b-d9cb-469f-a165-7086772895${index % 3}e`;

describe("sites that are backed up in turn", () => {
  it.each([
    ["raise one alert if the second keeps failing", "....x..x..x.", "-------!!!!!"],
    ["remember that over a restart", "....x..x.|.x.", "-------!!!!!"],
  ])("%s", async (_, results, expected) => {
    expect(await play(results, inTurn)).toBe(expected);
  });

  it.each<[string, (index: number) => Partial<Run>]>([
    ["its hash is all zeros", (index) => ({ site: ["a", "b", "site-4321"][(index + 2) % 3]! })],
    ["only the setup names it", (index) => ({ init: `site-${index % 3}` })],
    [
      "the setup names it, and each run has its own environment",
      (index) => ({ init: `s${index % 3}`, site: unique() }),
    ],
    ["the environment names it, and each run has its own setup", (index) => ({ ...inTurn(index), init: unique() })],
    [
      "all runs have the same name",
      (index) => ({ ...inTurn(index), metadata: { generateName: "daily-", labels: { "run-name": "daily" } } }),
    ],
    [
      "only a UUID after the time names it",
      (index) => ({ metadata: { name: `export-${Math.floor(cluster.clock.now() / 1_000)}-${uuid(index)}` } }),
    ],
  ])("alert about the one that keeps failing, until it succeeds, if %s", async (_, settings) => {
    const results = "...x...x...x..x|..x....";
    expect(await play(results, (index) => ({ ...settings(index), pause: 10 }))).toBe("--------------!!!!!!--");
  });

  it("keep their alert after a restart, although the earlier runs are gone", async () => {
    await play("....x..x.", inTurn);
    await restart(() => {
      for (const { metadata } of cluster.objects.list(resources.jobs).toSorted(byCreation).slice(0, 7)) {
        cluster.objects.delete(resources.jobs, metadata.name);
      }
    });
    expect(await play(".x.", inTurn)).toBe("!!!");
  });

  it("end it when a new input succeeds, and raise it again if the old one still fails", async () => {
    await play("....x..x.", inTurn);
    expect(await run({ fails: false, site: "corrected" })).toBe(false);
    expect(await run({ fails: true, site: "site-1" })).toBe(true);
  });

  it("end it when the site has missed three runs", async () => {
    await play("....x..x", inTurn);
    expect(await play("..........", () => inTurn(0))).toBe("!!!!!!!!!-");
  });

  it("are one input if the annotation says so", async () => {
    const metadata = { generateName: "sync-", annotations: { "stalewatch.dev/workload": "sync" } };
    expect(await play("....x..x..x.", (index) => ({ ...inTurn(index), metadata }))).toBe("------------");
  });

  it("are not the versions of a hook, whose rollback ends the alert", async () => {
    const metadata = { generateName: "migrate-", annotations: { "helm.sh/hook": "pre-upgrade" } };
    expect(await play(".x.x.", (index) => ({ site: `v${index % 2}`, metadata }))).toBe("-!-!-");
  });

  it("leave only a short hash in the state file", async () => {
    await play("....x..x", inTurn);
    await restart();
    const saved = readFileSync(`${stateDir}/observed-states.json`, "utf8");
    expect(saved).toMatch(/"input":\d{1,4},/);
    expect(saved).not.toContain("site-1");
  });
});

const named = (name: string): Partial<Run> => ({
  metadata: { generateName: `${name}-`, labels: { "example.com/flow-run-name": name, flow: "refresh" } },
  site: `run-${cluster.clock.now()}`,
  pause: 60,
});

describe("Jobs that are named after their run", () => {
  it("are one workload if each name is new", async () => {
    const names = ["brave-otter", "calm-heron", "icy-eel", "keen-newt"];
    expect(await play(".xx.", (index) => named(names[index]!))).toBe("-!!-");
  });

  it("alert about a name that keeps failing", async () => {
    expect(await play("....x..x..x.", (index) => ({ ...named(`site-${"abc"[index % 3]}`), pause: 10 }))).toBe(
      "-------!!!!!",
    );
  });
});

describe("Jobs whose last word may be random", () => {
  const labels = { "app.kubernetes.io/managed-by": "Helm" };
  const hook = (name: string, phase: string) => ({ name, labels, annotations: { "helm.sh/hook": phase } });

  it.each([
    ["hook", hook("app-users", "pre-upgrade"), hook("app-roles", "pre-upgrade")],
    ["Job whose name looks random", { name: "app-s3cfg", labels }, { name: "app-setup", labels }],
  ])("keep their alert when a %s succeeds as it did before", async (_, neighbor, failing) => {
    const settings = (index: number) => ({
      site: `site-${index % 2}`,
      metadata: index % 2 ? failing : neighbor,
      deletedAfter: 0.1,
      pause: 60,
    });
    expect(await play(".x..", settings)).toBe("-!!-");
  });

  it("are different hooks of one phase once the same name has failed again", async () => {
    const names = ["app-users", "app-roles"];
    const settings = (index: number) => ({
      site: names[index % 2]!,
      metadata: hook(names[index % 2]!, "pre-upgrade"),
      deletedAfter: 1,
      pause: 60,
    });
    expect(await play("x.x.x..", (index) => settings(index + 1))).toBe("!-!!!!-");
  });
});

describe("a CronJob that replaces its runs", () => {
  it.each([
    ["alerts once if every second run hangs", `..${"x.".repeat(13)}`, /^-{20,22}!+$/],
    ["stays quiet if a run hangs now and then", `..${"x....".repeat(5)}`, /^-+$/],
  ])("%s", async (_, results, expected) => {
    const spec = { schedule: "*/5 * * * *", concurrencyPolicy: "Replace", successfulJobsHistoryLimit: 50 };
    const { name, uid } = cluster.objects.create(resources.cronJobs, { metadata: { name: "probe" }, spec }).metadata;
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
    await wait(4);
    let alerts = "";
    for (const result of results) {
      const now = rfc3339(cluster.clock.now());
      const metadata = { name: `probe-${cluster.clock.now() / MINUTE}`, ownerReferences };
      const conditions = [{ type: "Complete", status: "True", lastTransitionTime: now }];
      const hangs = result === "x";
      const job = cluster.objects.create(resources.jobs, {
        metadata,
        status: hangs ? { startTime: now, active: 1 } : { conditions },
      });
      if (hangs) addPod(cluster, metadata.name, job.metadata.uid);
      const status = hangs
        ? { active: [{ name: metadata.name, uid: job.metadata.uid }] }
        : { active: null, lastSuccessfulTime: now };
      cluster.objects.patch(resources.cronJobs, name, { status: { lastScheduleTime: now, ...status } });
      await wait(4);
      alerts += /^stalewatch_finding_alert_since.*JobFailed/m.test(await exporter.scrape()) ? "!" : "-";
      await wait(1);
      if (hangs) cluster.objects.delete(resources.jobs, metadata.name, { propagationPolicy: "Background" });
    }
    expect(alerts).toMatch(expected);
  });
});

it.each([
  ["warns after two hours if its pods keep being evicted", 12, true],
  ["stays quiet if they're only evicted for an hour", 4, false],
])("a Job that ignores disruptions %s", async (_, evictions, alerts) => {
  const status = { startTime: rfc3339(cluster.clock.now()), active: 1, ready: 1 };
  const { uid } = addJob(cluster, "train", { spec: { podFailurePolicy: { rules: [] } }, status });
  addPod(cluster, "train", uid, { metadata: { name: "train-bbbbb" } });
  for (let index = 0; index < 12; index++) {
    const [name, next] = [index, index + 1].map((number) => `train-bbbb${"bcdfghjklmnpq"[number]}`) as [string, string];
    await wait(15);
    if (index >= evictions) continue;
    const involvedObject = { kind: "Pod", namespace: "default", name };
    const event = { involvedObject, type: "Normal", reason: "Evicted", message: "Evicted pod: Underutilized" };
    cluster.objects.create(resources.events, {
      metadata: { name },
      ...event,
      lastTimestamp: rfc3339(cluster.clock.now()),
    });
    addPod(cluster, "train", uid, { metadata: { name: next } });
    cluster.objects.delete(resources.pods, name, { gracePeriodSeconds: 0 });
  }
  await wait(2);
  expect(/^stalewatch_finding_alert_since.*eviction-loop/m.test(await exporter.scrape())).toBe(alerts);
});
