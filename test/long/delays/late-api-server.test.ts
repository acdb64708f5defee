import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ControllersReport } from "../../../src/controllers/index.ts";
import { headOf, scrapeJobs, startMonitoring, textOf } from "../../real/alerts/monitoring.ts";
import { clusterTools, describeReal, eventually, pause, stalewatch } from "../../real/harness/index.ts";
import { TARGET } from "./lag-proof/proof.ts";
import { contains, type Reading, truthOf } from "./lag-proof/true-lag.ts";
import { type Scene, startScene } from "./late-api-server/scene.ts";

const FALLS_BACK = { name: "reads from etcd", featureGates: [] };
const REFUSES = { name: "answers with 429", featureGates: ["ConsistentListFromCacheSkipTimeoutFallback"] };
/** They differ in what they do with a consistent list that their watch cache cannot serve. */
const SERVERS = [FALLS_BACK, REFUSES];

const TOOLS = [...clusterTools, "prometheus", "prometheus-alertmanager"] as const;
const DELAY_MS = 60_000;
/** Long enough for a cache to be `stalled`, and for the late reactions to the first changes to arrive. */
const FAULT_MS = 140_000;
/** Alerts wait a third of their time. The sidecar keeps its probe interval and its budget. */
const SPEED = 3;
const WAIT = { timeoutMs: 120_000, everyMs: 1_000 };
const START = { ...WAIT, timeoutMs: 240_000 };
const NAMED = "API server's watch cache";

const isServer = ({ name }: Reading): boolean => name === "watch-cache";
const isStale = ({ state }: Reading): boolean => state === "lagging" || state === "stalled";

describeReal("an API server whose watch cache is 60 s behind", TOOLS, () => {
  const scenes = new AsyncDisposableStack();
  let faults: readonly Fault[];
  const faultOf = (server: (typeof SERVERS)[number]): Fault => faults[SERVERS.indexOf(server)]!;

  beforeAll(async () => {
    const running = SERVERS.map(async ({ featureGates }) => observeFault(scenes.use(await startScene(featureGates))));
    await Promise.allSettled(running);
    faults = await Promise.all(running);
  }, 900_000);
  afterAll(() => scenes.disposeAsync());

  describe.each(SERVERS)("and that $name", (server) => {
    test("the API server is lagging, and every range contains the true lag", () => {
      const { scene, readings } = faultOf(server);
      const judged = readings
        .filter(({ resource }) => resource !== "secrets")
        .map((reading) => ({ reading, truth: truthOf(reading, scene.events, scene.commits) }));
      const ofServer = judged.filter(({ reading }) => isServer(reading));
      const ofJobs = ofServer.filter(({ reading }) => reading.resource === "jobs");
      const rows = ofJobs.map(
        ({ reading, truth }) =>
          `${reading.state} ${reading.lagLowerBoundSeconds} to ${reading.lagUpperBoundSeconds} s, true ${truth.least} s`,
      );
      console.log(
        `${server.name}: ${ofServer.length} of ${judged.length} measurements are of the API server. Jobs:\n${rows.join("\n")}`,
      );
      expect(judged.filter(({ reading, truth }) => !contains(reading, truth))).toEqual([]);
      const lagging = ofServer.filter(({ reading }) => reading.state === "lagging");
      expect(new Set(lagging.map(({ reading }) => reading.resource)).size).toBeGreaterThan(50);
      // Jobs change all the time, so the version that Stalewatch reports for them must become about as old as the delay.
      const highest = Math.max(...ofJobs.map(({ truth }) => truth.least));
      expect(highest).toBeGreaterThan(DELAY_MS / 1_000 - 1);
      expect(highest).toBeLessThan((1.5 * DELAY_MS) / 1_000);
    });

    test("no other cache is ever lagging or stalled", () => {
      const others = faultOf(server).readings.filter((reading) => !isServer(reading));
      expect(new Set(others.map(({ target }) => target))).toEqual(new Set([TARGET, "self"]));
      expect(others.filter(isStale)).toEqual([]);
    });

    test("no controller and no lease is ever blamed", () => {
      expect([...faultOf(server).blamed]).toEqual([]);
    });

    test("every report names the API server, and none gives an all-clear", () => {
      const { lag, jobs, controllers, readyz, page } = faultOf(server).reports;
      console.log([lag, jobs, controllers].map(({ stdout, stderr }) => stderr + stdout).join("\n"), readyz);
      expect(lag.code).toBe(10);
      expect(lag.stdout.split("\n")[1]).toMatch(/^apiserver +watch-cache +\d+ types +lagging/);
      expect(lag.stdout.split("\n").length).toBeLessThan(30);
      expect(controllers.code).toBe(1);
      expect(jobs.code).not.toBe(0);
      for (const text of [jobs.stderr, controllers.stdout, readyz]) expect(text).toContain(NAMED);
      expect(/<h1[^>]*>(.*?)<\/h1>/.exec(page)?.[1]?.replace("&#39;", "'")).toBe(`The ${NAMED} is stale`);
    });

    test("one alert is sent", () => {
      const { notifications } = faultOf(server);
      console.log(notifications.map(({ text }) => text).join("\n"));
      expect(notifications.map(({ head }) => head)).toEqual(["firing on-call StalewatchApiServerStale"]);
    });
  });

  test("if the controller's own watches are late instead, only the controller is named", async () => {
    const { scene } = faultOf(FALLS_BACK);
    const from = Date.now();
    scene.proxy.delayMs = DELAY_MS;
    const stale = (): readonly string[] => {
      const seen = scene.readings.between(from, Date.now()).filter((one) => isStale(one) || isServer(one));
      return [...new Set(seen.map(({ target, resource }) => `${target} ${resource}`))].toSorted();
    };
    await eventually(
      "the controller is named",
      async () => stale().length > 1 && (await blamedIn(scene)).includes("controller deployment: no-answer"),
      WAIT,
    );
    expect(stale()).toEqual([`${TARGET} deployments`, `${TARGET} jobs`]);
    const { lag, controllers, readyz } = await reportsOf(scene);
    expect([lag.code, controllers.code]).toEqual([10, 10]);
    expect(lag.stdout + controllers.stdout + readyz).not.toMatch(/apiserver +watch-cache|watch cache/);
  });
});

type Fault = Awaited<ReturnType<typeof observeFault>>;

/** Delays the API server's watch of etcd until an alert is sent, and lets it catch up. */
async function observeFault(scene: Scene) {
  const { cluster, sidecar } = scene;
  // Before Prometheus starts, because on a busy machine the controllers begin so late that they are rightly named.
  await eventually("kube-controller-manager has listed all types", () => hasListedAll(scene), START);
  await eventually("both controllers reconcile", () => isResponding(scene), START);
  await using monitoring = await startMonitoring(
    { config: scrapeJobs({ stalewatch: sidecar.metricsAddress }, { scrape_interval: "5s", scrape_timeout: "5s" }) },
    SPEED,
  );
  await eventually("the caches of Jobs and Deployments are fresh", () => isHealthy(scene), WAIT);
  const from = Date.now();
  const blamed = new Set<string>();
  const watchUntil = async (what: string, isOver: () => boolean): Promise<void> => {
    const check = async (): Promise<boolean> => {
      for (const blame of await blamedIn(scene)) blamed.add(blame);
      return isOver();
    };
    await eventually(what, check, { timeoutMs: FAULT_MS + WAIT.timeoutMs, everyMs: 2_000 });
  };
  cluster.delayWatchCache(DELAY_MS);
  await watchUntil("an alert is sent", () => Date.now() - from > FAULT_MS && monitoring.notifications.length > 0);
  const reports = await reportsOf(scene);
  cluster.delayWatchCache(0);
  await watchUntil("the API server has caught up", () => isHealthy(scene));
  const readings = scene.readings.between(from, Date.now());
  const notifications = monitoring.notifications.map((one) => ({ head: headOf(one), text: textOf(one) }));
  await pause(1_000); // until the events and the write after the last reading have arrived
  return { scene, readings, notifications, reports, blamed };
}

function isHealthy({ readings: { latest } }: Scene): boolean {
  const busy = latest.filter(({ resource }) => resource === "jobs" || resource === "deployments");
  return !latest.some(isServer) && busy.length >= 3 && busy.every(({ state }) => state === "fresh");
}

/** A first list that begins during the fault does not end. */
function hasListedAll({ readings: { latest } }: Scene): boolean {
  const caches = latest.filter(({ target, resource }) => target === TARGET && resource !== "secrets");
  return caches.length > 50 && caches.every(({ storeResourceVersion }) => Number(storeResourceVersion) > 0);
}

async function isResponding(scene: Scene): Promise<boolean> {
  const { raw } = scene.cluster;
  const deployment = await raw.get("/apis/apps/v1/namespaces/default/deployments/shop");
  const job = await raw.get("/apis/batch/v1/namespaces/default/jobs/work-1");
  const hasReconciled = deployment["status"]?.observedGeneration > 0 && job["status"]?.startTime !== undefined;
  return hasReconciled && (await blamedIn(scene)).length === 0;
}

/** Returns the controllers with a finding, and the causes of other findings except the API server. */
async function blamedIn({ sidecar }: Scene): Promise<readonly string[]> {
  const { controllers } = await sidecar.api<ControllersReport>("controllers");
  const { findings } = await sidecar.api<{ findings: { check: string; cause?: string }[] }>("jobs");
  return [
    ...controllers.flatMap(({ name, finding }) => (finding ? `controller ${name}: ${finding.check}` : [])),
    ...findings.filter(({ cause }) => cause !== "the API server").map(({ check, cause }) => `${check}: ${cause}`),
  ];
}

async function reportsOf({ sidecar }: Scene) {
  const run = (command: string) => stalewatch(command, `--sidecar=${sidecar.urls.status}`, "--exit-code");
  const [lag, jobs, controllers] = [await run("lag"), await run("jobs"), await run("controllers")];
  const page = await (await fetch(sidecar.urls.status)).text();
  return { lag, jobs, controllers, page, readyz: (await sidecar.readyz()).body };
}
