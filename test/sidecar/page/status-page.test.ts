import { once } from "node:events";
import { get, type IncomingMessage, type ServerResponse } from "node:http";
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { main } from "../../../src/cli/index.ts";
import { noopLog, sleep } from "../../../src/library/base/index.ts";
import { Controller, defineInterval } from "../../../src/library/controller/index.ts";
import type { CachesReport, RequeuesReport } from "../../../src/library/status/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { EventStream } from "../../../src/library/status/page/event-stream.ts";
import { renderMain } from "../../../src/library/status/page/render.ts";
import { parseView } from "../../../src/library/status/page/view.ts";
import type { JobsPage } from "../../../src/jobs/page/state.ts";
import { monitorLayout } from "../../../src/sidecar/page/layout.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { Manager } from "../../../src/library/manager/index.ts";
import { ruleFile } from "../../../src/alerting/index.ts";
import { dashboardFiles } from "../../../src/dashboards/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";
import { addJob, addPod } from "../../jobs/rig.ts";
import { FakeTarget } from "../fake-target.ts";
import { type Rig, startSidecar } from "../rig.ts";

const MINUTE = 60_000;

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

const time = (): string => `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
const headlineOf = (page: string): string | undefined => /<h1[^>]*>(.*?)<\/h1>/.exec(page)?.[1];
const statusOf = (page: string): string | undefined =>
  /<b>deployment<\/b> <span class="status (\w+)">.*?<\/svg> (\w+)/.exec(page)?.slice(1).join(" ");
const countOf = (page: string, id: string): number =>
  Number(new RegExp(`id="count-${id}".*?<b[^>]*>(\\d+)`, "s").exec(page)?.[1]);
const pageOf = async (sidecar: Rig, path = "/"): Promise<string> => (await sidecar.get("status", path)).body;

function addFailedJob(message = ""): void {
  const conditions = [{ type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: time() }];
  const { uid } = addJob(cluster, "import", { status: { startTime: time(), failed: 1, conditions } });
  const containerStatuses = [{ name: "main", state: { terminated: { exitCode: 3, message } } }];
  addPod(cluster, "import", uid, { status: { phase: "Failed", containerStatuses } });
}

/** Adds a Job whose pods a quota rejects, and returns a reference to it. */
function addRejectedJob(name: string, { quota = "compute", metadata = {} } = {}): object {
  const { uid } = addJob(cluster, name, { metadata, status: { startTime: time() } });
  const involvedObject = { kind: "Job", namespace: "default", name, uid };
  cluster.objects.create(resources.events, {
    metadata: { name: `${name}.1` },
    involvedObject,
    type: "Warning",
    reason: "FailedCreate",
    message: `Error creating: pods "x" is forbidden: exceeded quota: ${quota}, requested: pods=1, used: pods=2, limited: pods=2`,
    count: 5,
    firstTimestamp: time(),
    lastTimestamp: time(),
  });
  return involvedObject;
}

async function request({ urls }: Rig, path: string, headers: Record<string, string> = {}): Promise<IncomingMessage> {
  const [response] = (await once(get(`${urls.status}${path}`, { headers, agent: false }), "response")) as [
    IncomingMessage,
  ];
  onTestFinished(() => void response.destroy());
  return response;
}

async function* eventsOf(sidecar: Rig, query = ""): AsyncGenerator<Partial<JobsPage["state"]>, undefined> {
  for await (const line of createInterface(await request(sidecar, `/api/v1/events${query}`))) {
    if (line.startsWith("data: ")) yield JSON.parse(line.slice("data: ".length)) as Partial<JobsPage["state"]>;
  }
}

describe("the status page", () => {
  it("allows only its own script and styles", async () => {
    addFailedJob("<script>alert(1)</script>");
    await using sidecar = await startSidecar(cluster);
    expect((await request(sidecar, "/")).headers["content-security-policy"]).toBe(
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    );
    for (const path of ["/", "/?q=<script>alert(1)", "/?finding=default/Job/import/job-failed"]) {
      const page = await pageOf(sidecar, path);
      expect(page).toContain("&#60;script&#62;alert(1)");
      expect(page.match(/<script.*?>|<style| style=/g)).toEqual(['<script type="module" src="page.js">']);
    }
  });

  it.each([
    ["cross-site", "empty", "/api/v1/events", 403],
    ["same-site", "empty", "/api/v1/jobs", 403],
    ["cross-site", "iframe", "/", 403],
    ["cross-site", "document", "/", 200],
    ["same-origin", "empty", "/api/v1/events", 200],
  ])("answers a %s request with destination %s for %s with %i", async (site, dest, path, status) => {
    await using sidecar = await startSidecar(cluster);
    expect((await request(sidecar, path, { "sec-fetch-site": site, "sec-fetch-dest": dest })).statusCode).toBe(status);
  });

  it("shows the timeline of a finding", async () => {
    const timeline = [{ step: "created", at: time() }];
    const { uid } = addJob(cluster, "export");
    await cluster.settle({ advance: 3_000 });
    timeline.push({ step: "started", at: time() });
    cluster.objects.patch(resources.jobs, "export", { status: { startTime: time(), active: 1 } });
    await cluster.settle({ advance: 7_000 });
    timeline.push({ step: "pods", at: time() });
    const containerStatuses = [{ name: "main", state: { waiting: { reason: "ImagePullBackOff" } } }];
    addPod(cluster, "export", uid, { spec: { nodeName: "worker" }, status: { phase: "Pending", containerStatuses } });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 11 * MINUTE });
    expect((await sidecar.json<JobsReport>("/api/v1/jobs")).findings).toMatchObject([{ timeline }]);
    expect(await pageOf(sidecar, "/?finding=default/Job/export/image-pull")).toMatch(
      />3\ss<.*Created.*>7\ss<.*Started.*stuck for .*>11\smin<.*First pod/,
    );
  });

  it("keeps the last 60 samples of each cache's lag", async () => {
    await cluster.settle({ advance: 30_000 - (cluster.clock.monotonic() % 30_000) }); // samples are taken at such ticks
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 35 * MINUTE });
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    expect(new Set(caches.map(({ history }) => history.length))).toEqual(new Set([60]));
    expect(caches[0]?.history.map(({ at }) => cluster.clock.now() - Date.parse(at))).toEqual(
      Array.from({ length: 60 }, (_, index) => (59 - index) * 30_000),
    );
  });

  it("has a note only while nothing scrapes the sidecar", async () => {
    await using sidecar = await startSidecar(cluster);
    const hasNoteAfter = async (advance: number): Promise<boolean> => {
      await cluster.settle({ advance });
      return (await pageOf(sidecar)).includes("raise alerts, because nothing has scraped");
    };
    expect([await hasNoteAfter(2 * MINUTE), await hasNoteAfter(MINUTE)]).toEqual([false, true]);
    await sidecar.get("metrics", "/metrics");
    expect([await hasNoteAfter(2 * MINUTE), await hasNoteAfter(MINUTE)]).toEqual([false, true]);
  });

  it("does not warn about missing scrapes if it knows no monitor", async () => {
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 3 * MINUTE });
    expect(await pageOf(sidecar)).toMatch(/id="notes"><li><svg class="icon calm".*If you use Prometheus/);
  });

  it("groups a blocked CronJob under the cause of its run", async () => {
    const { name, uid } = cluster.objects.create(resources.cronJobs, {
      metadata: { name: "export" },
      spec: { schedule: "@every 1m", concurrencyPolicy: "Forbid" },
    }).metadata;
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
    const active = [addRejectedJob("run", { metadata: { ownerReferences } })];
    cluster.objects.patch(resources.cronJobs, name, { status: { lastScheduleTime: time(), active } });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5 * MINUTE });
    for (const path of ["/", "/?finding=default/CronJob/export/run-blocked"]) {
      const page = await pageOf(sidecar, path);
      expect(headlineOf(page)).toBe("2 objects are stuck because of quota default/compute");
      expect(page).not.toMatch(/Other problems|is not listed/);
    }
  });

  it("lists stuck and failed workloads together, in the order of the CLI, and says which raise an alert", async () => {
    addFailedJob();
    await cluster.settle({ advance: MINUTE });
    await using sidecar = await startSidecar(cluster);
    for (const name of ["first", "second", "third"]) {
      addRejectedJob(name, { quota: name });
      await cluster.settle({ advance: MINUTE });
    }
    await cluster.settle({ advance: 5 * MINUTE });
    const page = await pageOf(sidecar);
    const rows = Array.from(
      page.matchAll(/class="row".*?<a class="open.*?>(.*?)<.*?class="where">(.*?)</gs),
      ([, name, where]) => `${name}: ${where}`,
    );
    expect(headlineOf(page)).toContain("import");
    expect(rows).toEqual([
      "first: Job in default, raises an alert",
      "second: Job in default, raises an alert",
      "third: Job in default, raises an alert",
    ]);
    expect(["stuck", "failed", "queued"].map((id) => countOf(page, id))).toEqual([3, 1, Number.NaN]);
  });

  it("writes commands the way the user starts Stalewatch", async () => {
    addFailedJob();
    await using sidecar = await startSidecar(cluster);
    const { value: fields = {} } = await eventsOf(sidecar, "?once").next();
    const state = monitorLayout.findings?.unpack(fields);
    const process = { ...state?.process, program: "npx stalewatch" };
    const view = parseView("finding=default/Job/import/job-failed");
    const { text } = renderMain(monitorLayout, { state: { ...state, process } as JobsPage["state"], view, now: 0 });
    expect(text).toContain('data-copy="npx stalewatch explain job-failed"');
    expect(text).not.toContain('data-copy="stalewatch');
  });

  it.each([true, false])("shows termination messages: %s", async (terminationMessages) => {
    addFailedJob("wrong password hunter2");
    await using sidecar = await startSidecar(cluster, { terminationMessages });
    for (const path of ["/", "/?finding=default/Job/import/job-failed", "/api/v1/events?once"]) {
      const page = await pageOf(sidecar, path);
      expect(page).toContain("exited with code 3");
      expect(page.includes("hunter2")).toBe(terminationMessages);
    }
  });
});

describe("the controllers on the status page", () => {
  const deployments = { group: "apps", version: "v1", kind: "Deployment", resource: "deployments", namespaced: true };
  const NAMES = ["cart", "checkout"];

  /** Creates Deployments that their controller reconciles, and changes them. */
  async function changeDeployments({ isReconciled = false, annotations = {} } = {}): Promise<void> {
    const patchAll = async (patch: object): Promise<void> => {
      for (const name of NAMES) cluster.objects.patch(deployments, name, patch);
      await cluster.settle({ advance: 2_000 });
    };
    for (const name of NAMES)
      cluster.objects.create(deployments, { metadata: { name, annotations }, spec: { replicas: 1 } });
    await patchAll({ status: { observedGeneration: 1 } });
    await patchAll({ spec: { replicas: 2 } });
    if (isReconciled) await patchAll({ status: { observedGeneration: 2 } });
    await cluster.settle({ advance: 5 * MINUTE });
  }

  it("answers with a silent controller, and leads to its objects and the next command", async () => {
    await using sidecar = await startSidecar(cluster);
    await changeDeployments();
    const page = await pageOf(sidecar);
    expect([headlineOf(page), statusOf(page)]).toEqual([
      "Controller deployment of kube-controller-manager leaves objects waiting",
      "critical critical",
    ]);
    expect(page).not.toContain("All clear");
    expect(countOf(page, "controllers")).toBe(1);
    expect(page).toContain("<small>of 7, 1 critical</small>");
    expect(page).not.toContain("0 critical");
    expect(page).toMatch(/<b>deployment<\/b>.*<summary>1 controller known to respond/s);
    expect(page).toContain('href="?show=controllers"');
    for (const path of ["/?show=controllers", "/?show=controllers&q=default/cart"]) {
      const list = await pageOf(sidecar, path);
      expect(headlineOf(list)).toBe("Controllers");
      expect(list).toMatch(
        /Deployment default\/cart: its change has been waiting for .*>5\smin<.* \(seen by Stalewatch\)/,
      );
      expect(list).toContain('data-copy="kubectl -n default describe deployments.apps cart"');
      expect(list).not.toContain('<details class="also" id="controller-deployment"');
    }
  });

  it.each([
    [false, /^Controller deployment /],
    [true, /^Job import /],
  ])("with a failed Job, and a controller that reconciles: %s, has the headline %s", async (isReconciled, headline) => {
    await using sidecar = await startSidecar(cluster);
    addFailedJob();
    await changeDeployments({ isReconciled });
    expect(headlineOf(await pageOf(sidecar))).toMatch(headline);
  });

  it("shows a controller as idle until it has reconciled", async () => {
    await using sidecar = await startSidecar(cluster);
    expect(statusOf(await pageOf(sidecar))).toBe("calm idle");
    await changeDeployments({ isReconciled: true });
    const page = await pageOf(sidecar);
    expect([statusOf(page), countOf(page, "controllers")]).toEqual(["ok ok", 0]);
    expect(page).not.toContain('id="ok-controllers"');
    expect(page).toMatch(/All clear.*2 of 7 controllers are known to respond\./s);
  });

  it("says which types the all-clear covers, and finds one by its name", async () => {
    await using sidecar = await startSidecar(cluster);
    expect(await pageOf(sidecar)).toMatch(
      /All clear.*known to respond\. \d+ types checked[,.].*<summary>\d+ types checked/s,
    );
    const filtered = await pageOf(sidecar, "/?q=statefulsets.apps");
    expect(filtered).toMatch(/<li><b>apps<\/b>: [^<]*statefulsets/);
    expect(filtered).not.toContain("<b>batch</b>");
  });

  it("shows a program without a leader in one row, with its evidence", async () => {
    const spec = {
      holderIdentity: "a",
      leaseDurationSeconds: 15,
      renewTime: new Date(cluster.clock.now()).toISOString(),
    };
    cluster.objects.create(resources.leases, {
      metadata: { name: "kube-controller-manager", namespace: "kube-system" },
      spec,
    });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5 * MINUTE });
    const list = await pageOf(sidecar, "/?show=controllers");
    expect(list.match(/(?<=<b>)[^<]*(?=<\/b> <span class="status critical")/g)).toEqual(["kube-controller-manager"]);
    expect(list).toContain("<li>Lease kube-system/kube-controller-manager was last renewed");
  });

  it.each([
    ["kube-controller-manager", "no-answer", 0],
    ["backup", "stale-lock", 1],
  ])("reports the expired Lease of %s once, with the check %s", async (name, check, stuck) => {
    const holder = { metadata: { name: "a", namespace: "kube-system" }, status: { phase: "Running" } };
    cluster.objects.create(resources.pods, holder);
    const renewTime = new Date(cluster.clock.now()).toISOString();
    const spec = { holderIdentity: "a_1", leaseDurationSeconds: 15, renewTime };
    cluster.objects.create(resources.leases, { metadata: { name, namespace: "kube-system" }, spec });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5 * MINUTE });
    const page = await pageOf(sidecar);
    expect([headlineOf(page), countOf(page, "stuck")]).toEqual([expect.stringContaining(name), stuck]);
    expect(page).toContain(`check ${check}<`);
    expect(page).not.toContain('id="problems-section"');
    expect(page).toContain("<title>1 problem ");
    // The link of the alert still leads to the Lease.
    expect(await pageOf(sidecar, `/?finding=kube-system/Lease/${name}/stale-lock`)).toContain("Read the lease.");
  });

  it("lists a silenced controller, but does not make it the headline", async () => {
    await using sidecar = await startSidecar(cluster);
    await changeDeployments({ annotations: { "stalewatch.dev/silence": "no-answer=2999-12-31" } });
    const page = await pageOf(sidecar);
    expect([headlineOf(page), statusOf(page)]).toEqual(["Nothing is stuck", "calm silenced"]);
    expect(countOf(page, "controllers")).toBe(0);
  });

  it("names the controllers that it cannot read, and profiles without a type", async () => {
    cluster.forbid({ resource: "deployments" });
    await using sidecar = await startSidecar(cluster, { profiles: [{ group: "example.com", resource: "runs" }] });
    const page = await pageOf(sidecar);
    expect(statusOf(page)).toBe("warning unknown");
    // The role doesn't cover Deployments, but the user has asked for the other type.
    expect(page).toContain('data-conclusion="unknown"');
    expect((await sidecar.json("/api/v1/controllers")).unknowns).toEqual([expect.stringContaining("runs.v1")]);
    expect(page).toContain("Stalewatch cannot check 1 controller: deployment.");
    expect(page.match(/cannot list deployments/gi)).toHaveLength(1);
    expect(page).toContain("does not serve runs.v1.example.com");
  });

  it("finds a controller by a waiting object that doesn't fit on the page", async () => {
    await using sidecar = await startSidecar(cluster);
    const names = [...Array.from({ length: 11 }, (_, index) => `web-${index}`), "the-last"];
    for (const name of names) {
      cluster.objects.create(deployments, { metadata: { name }, spec: { replicas: 1 } });
      cluster.objects.patch(deployments, name, { status: { observedGeneration: 1 } });
    }
    for (const name of names) {
      await cluster.settle({ advance: 1_000 });
      cluster.objects.patch(deployments, name, { spec: { replicas: 2 } });
    }
    await cluster.settle({ advance: 10 * MINUTE });
    expect(await pageOf(sidecar, "/?show=controllers")).not.toContain("default/the-last");
    expect(await pageOf(sidecar, "/?q=the-last")).toMatch(/1 of 1 problem.*Deployment default\/the-last/s);
    expect(await pageOf(sidecar, "/?namespace=default")).toContain("1 of 1 problem");
    expect(await pageOf(sidecar, "/?namespace=kube-public")).toContain("0 of 1 problem");
  });

  it("does not send waiting objects again while they only grow older", async () => {
    await using sidecar = await startSidecar(cluster);
    await changeDeployments();
    const events = eventsOf(sidecar);
    expect((await events.next()).value).toHaveProperty("controllers.listed.0.waiting", 2);
    await cluster.settle({ advance: 2_000 });
    expect((await events.next()).value).not.toHaveProperty("controllers");
  });
});

const sectionsOf = (page: string): readonly string[] => page.match(/(?<=<section id=")[\w-]+(?=-section)/g) ?? [];
const rowOf = (page: string): string | undefined =>
  /<li><svg class="icon (\w+)"[^\n]*?<b>kcm<\/b><span[^>]*>([^<]*)/.exec(page)?.slice(1).join(": ");

async function pageWith(prepare: (target: FakeTarget) => void): Promise<string> {
  const target = new FakeTarget(cluster.clock);
  prepare(target);
  await using sidecar = await startSidecar(cluster, { targets: [{ ...target.as("kcm"), scope: "all" }] });
  await cluster.settle({ advance: 20_000 });
  addJob(cluster, "export", { spec: { suspend: true } });
  await cluster.settle({ advance: 2 * MINUTE });
  return await pageOf(sidecar);
}

describe("the targets on the status page", () => {
  it("ticks a target whose caches are measured", async () => {
    const page = await pageWith((target) =>
      target.store({ group: "", resource: "pods", value: cluster.currentVersion() }),
    );
    expect([rowOf(page), countOf(page, "targets")]).toEqual(["ok: up", 0]);
    expect(page).toMatch(/All clear.*1 of 1 target caches are keeping up with the API server/s);
    expect(sectionsOf(page).slice(0, 2)).toEqual(["controllers", "caches"]);
  });

  it("gives no tick and no all-clear for a target that exports no cache version, and lists it first", async () => {
    const page = await pageWith(() => {});
    expect(headlineOf(page)).toBe("Stalewatch cannot determine whether the caches of kcm are stale");
    expect([rowOf(page), countOf(page, "targets")]).toEqual(["warning: not measured", 1]);
    expect(page).not.toContain("All clear");
    expect(sectionsOf(page).slice(0, 2)).toEqual(["targets", "controllers"]);
  });

  it("gives no tick and no all-clear if the lag of all caches of a target is unknown", async () => {
    const page = await pageWith((target) => target.store({ group: "example.com", resource: "runs", value: "1" }));
    expect(rowOf(page)).toBe("warning: not measured");
    expect(page).toMatch(/<p class="why">[^<]*runs/);
    expect(page).not.toContain("All clear");
  });

  it.each([
    ["pods and Secrets", ["pods", "secrets"], "ok: up", true],
    ["pods and a type that is not served", ["pods", "runs"], "warning: partly measured", false],
    ["only Secrets", ["secrets"], "warning: not measured", false],
    ["nothing", [], "warning: not measured", false],
  ])("agrees with lag and the metric on a target that caches %s", async (_, types, row, isMeasured) => {
    const target = new FakeTarget(cluster.clock);
    for (const resource of types) target.store({ group: "", resource, value: cluster.currentVersion() });
    await using sidecar = await startSidecar(cluster, { targets: [{ ...target.as("kcm"), scope: "all" }] });
    await cluster.settle({ advance: 2 * MINUTE });
    const page = await pageOf(sidecar);
    expect([rowOf(page), page.includes("All clear")]).toEqual([row, isMeasured]);
    const argv = ["lag", "--sidecar", `${sidecar.urls.status}`, "--exit-code"];
    expect(await main(argv, { terminal: memoryTerminal() })).toBe(isMeasured ? 0 : 1);
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body).toContain(`stalewatch_target_measurement_status{target="kcm"} ${Number(isMeasured)}`);
  });

  it("names the cache whose lag is unknown", async () => {
    const page = await pageWith((target) => {
      target.store({ group: "", resource: "pods", value: cluster.currentVersion() });
      target.store({ group: "example.com", resource: "runs", value: "1" });
    });
    expect(headlineOf(page)).toBe("Stalewatch cannot determine whether some caches of kcm are stale");
    expect(page).toMatch(/<p class="why">[^<]*The lag of runs\.example\.com is unknown: /);
  });

  it.each([
    ["kcm", "calm: standby", true],
    ["scheduler", "warning: not measured", false],
  ])("shows a standby of kcm next to a leader of %s as %s", async (lease, row, isAllClear) => {
    const standby = new FakeTarget(cluster.clock);
    standby.more = 'leader_election_master_status{name="kcm"} 0\n';
    const leader = new FakeTarget(cluster.clock);
    leader.more = `leader_election_master_status{name="${lease}"} 1\n`;
    leader.store({ resource: "pods", value: cluster.currentVersion() });
    await using sidecar = await startSidecar(cluster, { targets: [standby.as("kcm"), leader.as("other")] });
    await cluster.settle({ advance: 20_000 });
    const page = await pageOf(sidecar);
    expect([rowOf(page), page.includes("All clear")]).toEqual([row, isAllClear]);
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body).toContain(`stalewatch_target_measurement_status{target="kcm"} ${Number(isAllClear)}`);
  });

  it("lists a stale cache before the healthy controllers, and gives its target no tick", async () => {
    const page = await pageWith((target) =>
      target.store({ group: "batch", resource: "jobs", value: cluster.currentVersion() }),
    );
    expect(headlineOf(page)).toBe("The cache of jobs.batch in kcm has stalled");
    expect([rowOf(page), countOf(page, "targets")]).toEqual(["warning: stale", 0]);
    expect(sectionsOf(page).slice(0, 2)).toEqual(["caches", "controllers"]);
  });
});

describe("a link to a finding", () => {
  it.each(["compute", "long".repeat(40)])("opens it from alerts and dashboards (%#)", async (quota) => {
    for (const name of ["a", "b"]) addRejectedJob(name, { quota });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5 * MINUTE });
    const { body } = await sidecar.get("metrics", "/metrics");
    const series = /^stalewatch_stuck_since.*owner_name="b".*/m.exec(body)?.[0] ?? "";
    const labelOf = (_: string, name: string): string =>
      encodeURIComponent(new RegExp(`[{,]${name}="(.*?)"`).exec(series)?.[1] ?? "");
    const settings = { statusUrl: sidecar.urls.status ?? "" };
    const files = [JSON.stringify(ruleFile(settings)), ...Object.values(dashboardFiles(settings))].join("\n");
    const templates = [...new Set(files.match(/http[^"]*\?finding=[^"]*/g))].filter((url) => !url.includes("/Lease/"));
    expect(templates).toHaveLength(3); // alerts per owner, alerts per cause, and tables
    for (const template of templates) {
      const url = template
        .replace(/\{\{ with \$labels\.work_name \}\}.*?\{\{ end \}\}/, "")
        .replaceAll(/\{\{ \$labels\.(\w+) \| urlquery \}\}/g, labelOf)
        .replaceAll(/\$\{__data\.fields\.(\w+):percentencode\}/g, labelOf);
      expect(await (await fetch(url)).text()).toContain("<h2>Objects with this cause</h2>");
    }
  });

  it.each([
    [2, true],
    [52, false],
  ])("to job-9 among %i objects says that it has resolved: %s", async (count, hasResolved) => {
    for (let index = 0; index < count; index += 1) addRejectedJob(`job-${index}`);
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5 * MINUTE });
    const page = await pageOf(sidecar, "/?finding=default/Job/job-9/quota-exceeded");
    expect([page.includes("It has probably resolved"), page.includes("<span>job-9 ")]).toEqual([
      hasResolved,
      !hasResolved,
    ]);
  });

  it("says so if it shows another problem of the workload instead", async () => {
    addFailedJob();
    await using sidecar = await startSidecar(cluster);
    expect(await pageOf(sidecar, "/?finding=default/Job/import/image-pull")).toContain("The same workload has");
    expect(await pageOf(sidecar, "/?finding=default/Job/import/job-failed")).not.toContain("is not listed");
  });

  it("opens a failure that doesn't fit on the page, which the total and the filter include", async () => {
    const conditions = [{ type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: time() }];
    const names = [...Array.from({ length: 101 }, (_, index) => `export-shard-${index}`), "last"];
    for (const name of names) addJob(cluster, name, { status: { startTime: time(), failed: 1, conditions } });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: MINUTE });
    const all = await pageOf(sidecar, "/?show=problems");
    expect([countOf(all, "problems"), all.includes("Job/last/")]).toEqual([102, false]);
    expect(await pageOf(sidecar, "/?q=default/last")).toContain("1 of 102 problems");
    expect(await pageOf(sidecar, "/?q=shard")).toContain("101 of 102 problems");
    expect(headlineOf(await pageOf(sidecar, "/?finding=default/Job/last/job-failed"))).toContain("Job last");
  });
});

describe("the event stream", () => {
  it("sends the full state, and then changes", async () => {
    await using sidecar = await startSidecar(cluster);
    const events = eventsOf(sidecar);
    expect((await events.next()).value).toMatchObject({
      process: { scope: "All namespaces" },
      findings: { problems: [] },
    });
    addFailedJob();
    await cluster.settle({ advance: 2_000 });
    const { value: change } = await events.next();
    expect(change?.findings?.totals.failed).toBe(1);
    expect(change).not.toHaveProperty("process");
    await cluster.settle({ advance: 2_000 });
    const { value: heartbeat } = await events.next();
    expect(heartbeat?.at).toBe(new Date(cluster.clock.now()).toISOString());
    expect(heartbeat).not.toHaveProperty("findings");
  });

  it("packs the problems, and the page restores each whole", async () => {
    // The last two names also occur in the keys and the texts of a problem.
    const names = ["job-0", "n", "name"];
    for (const name of names) addRejectedJob(name, { quota: `for-${name}` });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 20 * MINUTE });
    const { value: fields = {} } = await eventsOf(sidecar, "?once").next();
    expect(fields.findings?.problems).toEqual([]);
    const problems = monitorLayout.findings?.unpack(fields).findings?.problems ?? [];
    expect(problems.map(({ finding }) => finding.object.name).toSorted()).toEqual(names.toSorted());
    const withoutName = problems.map((problem) => {
      return JSON.stringify(problem).replaceAll(/\b(job-0|n|name)\b/g, "NAME");
    });
    expect(new Set(withoutName).size).toBe(1);
  });

  // Without a socket, because the size of its buffers depends on the machine.
  it("skips events for a slow reader, and then sends the full state", async () => {
    const { clock } = cluster;
    const stop = new AbortController();
    const read = () => (): object => ({ fixed: true, changing: `${clock.now()}`.repeat(20_000) });
    const response = Object.assign(new PassThrough(), { writeHead: () => {} });
    new EventStream(read, stop.signal, { clock, log: noopLog }).add(response as unknown as ServerResponse, {
      encoding: false,
      once: false,
      search: "",
    });
    await cluster.settle({ advance: 40_000 });
    const chunks = response.toArray();
    await cluster.settle({ advance: 2_000 });
    stop.abort();
    const events = (await chunks).join("").match(/^data: \{"\w+"/gm);
    expect(events).toEqual(['data: {"fixed"', 'data: {"changing"', 'data: {"fixed"']);
  });

  it("ends after 50 seconds", async () => {
    await using sidecar = await startSidecar(cluster);
    const start = cluster.clock.now();
    let lastMs = 0;
    for await (const { at = "" } of eventsOf(sidecar)) {
      lastMs = Date.parse(at) - start;
      await cluster.settle({ advance: 2_000 });
    }
    expect(lastMs).toBe(50_000);
  });

  it("accepts 100 readers, and another one after a connection was cut", async () => {
    await using sidecar = await startSidecar(cluster);
    const open = (): Promise<IncomingMessage> => request(sidecar, "/api/v1/events");
    const readers = await Promise.all(Array.from({ length: 100 }, open));
    expect(new Set(readers.map(({ statusCode }) => statusCode))).toEqual(new Set([200]));
    expect((await open()).statusCode).toBe(503);
    readers[0]?.destroy();
    await expect.poll(async () => (await open()).statusCode).toBe(200);
    expect((await open()).statusCode).toBe(503);
  });

  it("ends at shutdown without being cut", async () => {
    const sidecar = await startSidecar(cluster);
    const response = await request(sidecar, "/api/v1/events");
    await Promise.all([once(response.resume(), "end"), sidecar.stop()]);
    expect(response.complete).toBe(true);
  });
});

it("a Manager's page shows late requeues and advice on the sync period", async () => {
  const { clock, objects } = cluster;
  for (let index = 0; index < 100; index += 1)
    objects.create(resources.configMaps, { metadata: { name: `order-${index}` } });
  const Poll = defineInterval({ name: "Poll", type: "wait", duration: "30s" });
  const orders = new Controller("orders", { for: resources.configMaps, reconcile: () => sleep(clock, 1_000) });
  const payments = new Controller("payments", {
    for: resources.configMaps,
    intervals: [Poll],
    reconcile: async ({ requeue }) => {
      await sleep(clock, 1_000);
      return requeue.after(Poll);
    },
  });
  const manager = new Manager({
    controllers: [orders, payments],
    cluster: cluster.connect(),
    syncPeriod: "1m",
    metricsBindAddress: "0",
    healthProbeBindAddress: "0",
    statusBindAddress: "127.0.0.1:0",
    env: { clock, random: () => 0.5 },
  });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal });
  const { status } = await manager.whenListening();
  const read = async (path: string): Promise<string> => (await fetch(`${status}${path}`)).text();
  try {
    await cluster.settle({ advance: 10_000 });
    for (const path of ["/", "/?show=stuck", "/?q=orders"])
      expect(headlineOf(await read(path))).toBe("No cache is known to be stale, and no requeue is late");
    expect(await read("/")).toContain("No advice yet");

    await cluster.settle({ advance: 2 * MINUTE });
    const { lateRequeues } = JSON.parse(await read("/api/v1/requeues")) as RequeuesReport;
    expect(lateRequeues).toMatchObject([{ controller: "payments", interval: "Poll" }]);
    expect(JSON.parse(await read("/api/v1/caches"))).toMatchObject({ lateRequeues });
    const page = await read("/");
    expect(headlineOf(page)).toBe("Requeues of controller payments are late");
    expect(page).toContain(`Poll of ${lateRequeues[0]?.key} was due`);
    expect(page).toMatch(/<h3>orders<\/h3>.*should be<\/span> <b>10m<\/b>/);
  } finally {
    stop.abort();
    await cluster.settle({ advance: 2_000 });
    await running;
  }
});
