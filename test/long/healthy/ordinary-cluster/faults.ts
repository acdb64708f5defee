import type { ControllersReport } from "../../../../src/controllers/index.ts";
import { eventually, FreezingProxy, kubernetesMinor, pause } from "../../../real/harness/index.ts";
import { createJob, jobSpec } from "../../../real/jobs.ts";
import { TARGET } from "../../delays/lag-proof/proof.ts";
import type { Reading } from "../../delays/lag-proof/true-lag.ts";
import type { Report } from "../../../real/stuck-jobs/findings.ts";
import { cachesOf, progress } from "./health.ts";
import { failingLives } from "./lives.ts";
import { live } from "./load.ts";
import { DEPLOYMENT_NAMES, DEPLOYMENTS, type Scene } from "./scene.ts";

/** No fault touches a type that another one needs, so they can all happen at once. */
export interface Fault {
  readonly name: string;
  /** Labels of its alert. The sidecar repairs its own watch before an alert fires. */
  readonly alert?: string;
  /** The watches that it freezes. */
  readonly freezes?: { readonly userAgent: RegExp; readonly resource: string };
  /** The first minor version of Kubernetes in which it can be found. */
  readonly since?: number;
  /** Returns the test of whether the sidecar has found it. */
  inject(scene: Scene): Promise<() => Promise<boolean>>;
}

const FAULTS: readonly Fault[] = [
  {
    name: "a stuck Job",
    alert: 'alertname="StalewatchJobsBlocked", cause="serviceaccount shop/missing"',
    async inject({ cluster, sidecar }) {
      const { spec } = (jobSpec as { template: { spec: object } }).template;
      await createJob(cluster, "shop", "export", { template: { spec: { ...spec, serviceAccountName: "missing" } } });
      return async () => {
        const { findings } = await sidecar.api<Report>("jobs");
        return findings.some(
          ({ check, object, state }) =>
            check === "service-account-missing" && object.name === "export" && state === "stuck",
        );
      };
    },
  },
  {
    name: "a stopped controller",
    alert: 'alertname="StalewatchControllerNotAnswering", severity="critical"',
    async inject({ cluster, sidecar, programs }) {
      await programs.deploymentController.kill();
      for (const name of DEPLOYMENT_NAMES) await cluster.raw.patch(`${DEPLOYMENTS}/${name}`, { spec: { replicas: 4 } });
      return async () => {
        const { controllers } = await sidecar.api<ControllersReport>("controllers");
        return controllers.some(({ name, status }) => name === "deployment" && status === "critical");
      };
    },
  },
  {
    name: "a frozen watch of the sidecar",
    freezes: { userAgent: /^stalewatch/, resource: "cronjobs" },
    async inject(scene) {
      const missed = await scene.cluster.raw.post("/apis/batch/v1/namespaces/shop/cronjobs", {
        metadata: { name: "missed" },
        spec: { suspend: true, schedule: "0 0 1 1 *", jobTemplate: { spec: jobSpec } },
      });
      // The sidecar relists a stalled cache at once, so a poll may not see that state.
      return async () => {
        const cache = await cacheOf(scene, "self", "cronjobs");
        return (
          cache?.state === "stalled" || Number(cache?.storeResourceVersion) >= Number(missed.metadata.resourceVersion)
        );
      };
    },
  },
  {
    name: "a frozen watch of the target",
    alert: `alertname="StalewatchCacheStalled", target="${TARGET}"`,
    freezes: { userAgent: /^kube-controller-manager/, resource: "services" },
    since: 36, // older versions of kube-controller-manager do not export the versions of their caches
    async inject(scene) {
      const spec = { type: "ExternalName", externalName: "example.test" };
      await scene.cluster.raw.post("/api/v1/namespaces/shop/services", { metadata: { name: "missed" }, spec });
      return async () => (await cacheOf(scene, TARGET, "services"))?.state === "stalled";
    },
  },
];

export function faultsOfThisVersion(): Fault[] {
  const minor = kubernetesMinor();
  return FAULTS.filter(({ since = 0 }) => since <= minor);
}

async function cacheOf({ sidecar }: Scene, target: string, resource: string): Promise<Reading | undefined> {
  return (await cachesOf(sidecar)).find((cache) => cache.target === target && cache.resource === resource);
}

/** Seconds after the fault began. Infinity if it did not happen in time. */
export interface Outcome {
  readonly found: number;
  readonly alerted: number;
}

/** How long to wait for each finding and alert. */
export const PATIENCE_SECONDS = 360;

/** Runs Jobs that fail. Returns all that the sidecar has reported in their namespace, as "CHECK NAME". */
export async function failJobs({ place, sidecar }: Scene, jobsPerLife: number): Promise<Set<string>> {
  const reported = new Set<string>();
  const living = live(place, failingLives, jobsPerLife).then(() => true);
  const look = async (): Promise<boolean> => {
    for (const { check, object } of (await sidecar.api<Report>("jobs")).findings)
      if (object.namespace === place.namespace) reported.add(`${check} ${object.name}`);
    return reported.size >= failingLives.length * jobsPerLife;
  };
  while (!(await Promise.race([living, pause(2_000)]))) await look();
  await eventually("each Job that has failed is reported", look, { timeoutMs: 120_000, everyMs: 2_000 });
  return reported;
}

/** Injects all faults at once. A TCP balancer cannot freeze a single watch, so each API server first gets a proxy. */
export async function findFaults(
  scene: Scene,
  faults: readonly Fault[],
  meanwhile: () => Promise<void>,
): Promise<Map<Fault, Outcome>> {
  const { cluster, monitoring } = scene;
  await using stack = new AsyncDisposableStack();
  const proxies: FreezingProxy[] = [];
  for (const { raw } of cluster.apiServers) proxies.push(stack.use(await FreezingProxy.start(cluster, raw.server)));
  cluster.balancer.switchTo(proxies);
  stack.defer(() => cluster.balancer.switchTo(cluster.apiServers));
  await scene.health.settle(); // the clients reconnect through the proxies

  const follow = async (fault: Fault): Promise<Outcome> => {
    const { name, alert, freezes } = fault;
    if (freezes) {
      const watches = () => proxies.flatMap((proxy) => proxy.watchesOf(freezes.userAgent, freezes.resource));
      await eventually(
        `${name}: the watch of the cache is open`,
        () => watches().some(({ isOfObjects }) => isOfObjects),
        { timeoutMs: 120_000 },
      );
      for (const watch of watches()) watch.freeze();
    }
    const from = Date.now();
    const isFound = await fault.inject(scene);
    const secondsUntil = async (what: string, holds: () => Promise<boolean>): Promise<number> => {
      const wait = { timeoutMs: PATIENCE_SECONDS * 1_000, everyMs: 1_000 };
      const seconds = await eventually(what, holds, wait).then(
        () => (Date.now() - from) / 1_000,
        () => Infinity,
      );
      progress(`${name}: ${what} after ${seconds.toFixed(0)} s`);
      return seconds;
    };
    const fires = async (): Promise<boolean> =>
      (await monitoring.prometheus.query(`ALERTS{alertstate="firing", ${alert}}`)).length > 0;
    const [found, alerted] = await Promise.all([
      secondsUntil("found", isFound),
      alert ? secondsUntil("alert", fires) : Infinity,
    ]);
    return { found, alerted };
  };
  const outcomes = faults.map(async (fault): Promise<[Fault, Outcome]> => {
    try {
      return [fault, await follow(fault)];
    } catch (thrown) {
      progress(`${fault.name} could not be injected: ${String(thrown)}`);
      return [fault, { found: Infinity, alerted: Infinity }];
    }
  });
  const [all] = await Promise.all([Promise.all(outcomes), meanwhile()]);
  return new Map(all);
}
