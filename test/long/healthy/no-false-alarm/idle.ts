import { ControllerManager, eventually, pause, RealCluster, type Rule, Sidecar } from "../../../real/harness/index.ts";
import { targetFlags } from "../../delays/lag-proof/proof.ts";
import {
  EventRecord,
  isHealthy,
  type ResourceType,
  type Reading,
  Readings,
  watchableTypes,
} from "../../delays/lag-proof/true-lag.ts";

/** The kube-controller-manager has caches of these resource types, but the sidecar is not allowed to watch them. */
export const FORBIDDEN: readonly string[] = ["secrets", "limitranges"];

const WATCH = [
  "--watch-resource=batch/v1/cronjobs",
  "--watch-resource=coordination.k8s.io/v1/leases",
  "--watch-resource=v1/limitranges",
];

export interface Idle {
  /** All readings after the first time at which every cache was healthy. */
  readonly readings: readonly Reading[];
  /** Counters of watch restarts and relists that are not 0. */
  readonly restarts: readonly string[];
  /** Resource types that had events, as group/version/resource. */
  readonly changed: readonly string[];
  /** Readiness at the end. */
  readonly ready: boolean;
}

/** Runs an idle kube-controller-manager and a sidecar for this time. */
export async function watchIdle(seconds: number): Promise<Idle> {
  await using cluster = await RealCluster.start({ controllerManager: false });
  await using manager = await ControllerManager.start(cluster, { leaderElect: true });
  const kinds = await watchableTypes(cluster);
  const credentials = await cluster.user("stalewatch", rulesFor(kinds));
  await using sidecar = await Sidecar.start({
    kubeconfig: cluster.kubeconfig({ credentials }),
    args: [...targetFlags(cluster, manager), ...WATCH],
  });
  await using readings = new Readings(sidecar, 1_000);
  await eventually(
    "every cache is healthy, except forbidden ones",
    () => {
      const { latest } = readings;
      return latest.some(({ target }) => target !== "self") && latest.every(isHealthyOrForbidden);
    },
    { timeoutMs: 100_000 },
  );
  await using events = await EventRecord.start(cluster, kinds);
  const from = Date.now();
  await pause(seconds * 1_000);
  const restarts = restartsOf(await sidecar.metrics());
  const ready = (await sidecar.readyz()).status === 200;
  await readings.stop();
  const changed = events.changed();
  await events.stop();
  return { readings: readings.between(from, Date.now()), restarts, changed, ready };
}

function isHealthyOrForbidden(reading: Reading): boolean {
  return isHealthy(reading) || FORBIDDEN.includes(reading.resource);
}

/** Allows watches of all resource types except the forbidden ones. */
function rulesFor(kinds: readonly ResourceType[]): Rule[] {
  return kinds
    .filter(({ resource }) => !FORBIDDEN.includes(resource))
    .map(({ group, resource }) => ({ apiGroups: [group], resources: [resource], verbs: ["list", "watch"] }));
}

const RESTARTS = /^stalewatch_(watch_restarts|relists)_total\{/;

/** Excludes watches that the API server ended on schedule, and retries of forbidden resource types. */
function restartsOf(page: string): string[] {
  const counters = page.split("\n").filter((line) => RESTARTS.test(line));
  if (counters.length === 0) throw new Error("the sidecar exports no counters of watch restarts and relists");
  return counters.filter(
    (line) =>
      !line.endsWith(" 0") &&
      !line.includes('reason="ended"') &&
      !FORBIDDEN.some((resource) => line.includes(`resource="${resource}"`)),
  );
}
