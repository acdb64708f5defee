// Failures that a success, a deletion or a restart must not hide, each beside its healthy twin.
import { readFileSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { type Exporter, startExporter } from "../../sidecar/stories/exporter.ts";
import { addJob, addPod } from "../rig.ts";
import { MINUTE } from "../../sidecar/stories/workloads.ts";

let cluster: EmbeddedCluster;
let exporter: Exporter;
let stateDir: string;

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  stateDir = folderOf({});
  exporter = startExporter(cluster, [], stateDir);
  await wait(1);
});
afterEach(async () => {
  await exporter.stop();
  await cluster[Symbol.asyncDispose]();
});

async function wait(minutes: number): Promise<void> {
  await cluster.settle({ advance: minutes * MINUTE });
}

async function restart(): Promise<void> {
  await exporter.stop();
  exporter = startExporter(cluster, [], stateDir);
  await wait(0.1);
}

interface Run {
  readonly fails: boolean;
  readonly site?: string;
  /** The argument of an init container. */
  readonly init?: string;
  readonly metadata?: Partial<ObjectMeta>;
  /** Minutes from its end to its deletion, and to the next run. */
  readonly deletedAfter?: number;
  readonly pause?: number;
}

/** Adds a Job that has just finished, and returns whether there's an alert when the next one is due. */
async function run({ fails, site, init, metadata = { generateName: "sync-" }, deletedAfter, pause = 5 }: Run) {
  const containers = [{ name: "main", image: "work", env: site ? [{ name: "SITE", value: site }] : [] }];
  const initContainers = init ? [{ name: "first", image: "work", args: [init] }] : [];
  const lastTransitionTime = rfc3339(cluster.clock.now());
  const job = cluster.objects.create(resources.jobs, {
    metadata,
    spec: { template: { spec: { restartPolicy: "Never", containers, initContainers } } },
    status: { conditions: [{ type: fails ? "Failed" : "Complete", status: "True", lastTransitionTime }] },
  });
  await wait(deletedAfter ?? 0);
  if (deletedAfter !== undefined) cluster.objects.delete(resources.jobs, job.metadata.name);
  await wait(pause - (deletedAfter ?? 0));
  return hasAlert();
}

async function hasAlert(): Promise<boolean> {
  return /^stalewatch_finding_alert_since/m.test(await exporter.scrape());
}

/** Plays `x` as a failure, `.` as a success and `|` as a restart. Returns `!` for each run that an alert follows, or else `-`. */
async function play(results: string, settings: (index: number) => Partial<Run> = () => ({})): Promise<string> {
  let alerts = "";
  let index = 0;
  for (const result of results) {
    if (result === "|") await restart();
    else alerts += (await run({ fails: result === "x", ...settings(index++) })) ? "!" : "-";
  }
  return alerts;
}

describe("frequent work", () => {
  it.each([
    ["stays quiet if it fails now and then", "..x...xx....x..x...x.x..", "------------------------"],
    ["alerts once if most runs fail", "..xxx.xxx.xxx.xxx.x.", "--------------!!!!!!"],
    ["remembers its results over restarts", "..xxx.xxx.|xxx.xxx|.x.", "--------------!!!!!!"],
    ["ends that alert when it has recovered", "..x.xx.xxx.xx.xx............", "---------------!!!!!!!!!!!!-"],
    ["ends the alert about an outage with its first success", "..xxxxxxxxxxxx..x..", "------!!!!!!!!-----"],
    ["alerts at once if the outage goes on after a success", "..xxxxxxx.x.x", "------!!!-!!!"],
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

const byCreation = (a, b) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp);
const unique = () => `run-${cluster.clock.now()}`;
const uuid = (index: number) => `0f8fad5b-d9cb-469f-a165-7086772895${index % 3}e`;
const inTurn = (index: number): Partial<Run> => ({ site: `site-${index % 3}`, pause: 10 });

describe("sites that are backed up in turn", () => {
  it.each([
    ["raise one alert if the second keeps failing", "....x..x..x.", "-------!!!!!"],
    ["remember that over a restart", "....x..x.|.x.", "-------!!!!!"],
    ["end it with that site's success", "....x..x....", "-------!!!--"],
    ["stay quiet if each fails once", "....x...x...x..", "---------------"],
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
    await exporter.stop();
    for (const { metadata } of cluster.objects.list(resources.jobs).toSorted(byCreation).slice(0, 7)) {
      cluster.objects.delete(resources.jobs, metadata.name);
    }
    exporter = startExporter(cluster, [], stateDir);
    await wait(0.1);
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

  it.each([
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
    await exporter.stop();
    const file = `${stateDir}/observed-states.json`;
    const saved = JSON.parse(readFileSync(file, "utf8"), (_key, value) =>
      value?.likeness ? { ...value, likeness: undefined, subject: undefined, wordInput: value.inputs.input } : value,
    );
    writeFileSync(file, JSON.stringify(saved));
    exporter = startExporter(cluster, [], stateDir);
    await wait(0.1);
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
      site: names[index % 2],
      metadata: hook(names[index % 2]!, "pre-upgrade"),
      deletedAfter: 1,
      pause: 60,
    });
    expect(await play("x.x.x..", (index) => settings(index + 1))).toBe("!-!!!!-");
  });

  it("don't wait because other Jobs of the chart have succeeded", async () => {
    for (const site of ["first", "other"]) await run({ fails: false, site, metadata: { name: `app-${site}`, labels } });
    expect(await run({ fails: true, site: "third", metadata: { name: "app-third", labels } })).toBe(true);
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

describe("eight subjects of one tool", () => {
  it.each([
    ["share an alert after the first, if all run out of memory", "OOMKilled", ["target=app-0", ""]],
    [
      "alert separately if only their exit code is the same",
      "Error",
      [0, 1, 2, 3, 4, 5, 6, 7].map((n) => `target=app-${n}`),
    ],
  ])("%s", async (_, reason, works) => {
    const worksOfAlerts = async () =>
      Array.from(
        (await exporter.scrape()).matchAll(/^stalewatch_finding_alert_since.*/gm),
        ([line]) => /work_name="(.*?)"/.exec(line)?.[1] ?? "",
      );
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
