import { beforeAll, expect, test } from "vitest";
import {
  clusterTools,
  ControllerManager,
  DelayingProxy,
  describeReal,
  kubernetesMinor,
  pause,
  Sidecar,
  startOrdinaryCluster,
  useKubernetes,
} from "../../../real/harness/index.ts";
import {
  type CheckedReading,
  contained,
  JobLoad,
  markdownTable,
  most,
  states,
  TARGET,
  targetFlags,
} from "../../delays/lag-proof/proof.ts";
import {
  CommitTimes,
  contains,
  EventRecord,
  Readings,
  truthOf,
  watchableTypes,
} from "../../delays/lag-proof/true-lag.ts";
import { progress } from "./health.ts";

/** Above the default of --lag-budget. */
const DELAY_SECONDS = 40;

interface Step {
  readonly name: string;
  readonly seconds: number;
  /** The target's watch of Jobs is late. */
  readonly lateTarget?: true;
  /** Index of the API server whose watch of etcd is late. */
  readonly lateServer?: number;
}

const HEALTHY: Step = { name: "nothing is late", seconds: 40 };
const LATE_TARGET: Step = { name: "the target is late", seconds: 65, lateTarget: true };
/** Each has its turn, because the test does not choose to which one a client connects. */
const LATE_SERVERS = [0, 1, 2].map((index): Step => ({
  name: `API server ${index + 1} is late`,
  seconds: 55,
  lateServer: index,
}));
const STEPS = [HEALTHY, LATE_TARGET, ...LATE_SERVERS];

/** The lag of a quiet cache is known after its next bookmark, within about a minute. */
const WARM_UP_MS = 90_000;

/** Compares each reading of two sidecars with the order of events: one has default flags, and one an explicit --probe-interval. */
async function prove(): Promise<Record<"byDefault" | "precise", Map<Step, CheckedReading[]>> & { startedAt: number }> {
  await using ordinary = await startOrdinaryCluster({ proxiesEtcd: true });
  const { cluster } = ordinary;
  const startedAt = Number(await cluster.version("/api/v1/namespaces"));
  // No process reports a cache of a custom type, and an API server rejects the first watches of one.
  const types = (await watchableTypes(cluster)).filter(({ group }) => !group.endsWith(".example.com"));
  await using events = await EventRecord.start(cluster, types);
  await using commits = await CommitTimes.start(cluster, { resource: "configmaps", pauseMs: 100 });
  await using proxy = await DelayingProxy.start(cluster, { resource: "jobs", delayMs: 0 });
  // The garbage collector makes it cache every type. The controllers of the cluster's own version do the work.
  const controllers = ["garbage-collector-controller", "ttl-after-finished-controller"];
  await using target = await ControllerManager.start(cluster, { server: proxy.server, controllers, newest: true });
  const start = (...args: string[]): Promise<Sidecar> =>
    Sidecar.start({ kubeconfig: cluster.kubeconfig(), args: [...targetFlags(cluster, target), ...args] });
  await using defaultSidecar = await start();
  await using preciseSidecar = await start("--probe-interval=15s", "--target-interval=5s");
  await using byDefault = new Readings(defaultSidecar, 1_000);
  await using precise = new Readings(preciseSidecar, 1_000);
  await using load = new JobLoad(cluster, 2_000);
  await pause(WARM_UP_MS);

  const times = new Map<Step, readonly [from: number, to: number]>();
  const apply = ({ lateTarget, lateServer }: Step): void => {
    proxy.delayMs = lateTarget ? DELAY_SECONDS * 1_000 : 0;
    for (const [index, server] of cluster.apiServers.entries())
      server.delayWatchCache(index === lateServer ? DELAY_SECONDS * 1_000 : 0);
  };
  for (const step of STEPS) {
    progress(step.name);
    const from = Date.now();
    apply(step);
    await pause(step.seconds * 1_000);
    times.set(step, [from, Date.now()]);
  }
  apply(HEALTHY);
  for (const running of [byDefault, precise, load]) await running.stop();
  await pause(5_000); // until the events and the write after the last reading have arrived
  for (const record of [commits, events]) await record.stop();

  const judge = (readings: Readings): Map<Step, CheckedReading[]> => {
    const during = (span: readonly [number, number]): CheckedReading[] =>
      readings
        .between(...span)
        .filter(({ resource }) => resource !== "secrets")
        .map((reading) => {
          const truth = truthOf(reading, events, commits);
          return { reading, truth, contained: contains(reading, truth) };
        });
    return new Map(Array.from(times, ([step, span]) => [step, during(span)]));
  };
  return { byDefault: judge(byDefault), precise: judge(precise), startedAt };
}

function isOfTargetJobs({ reading }: CheckedReading): boolean {
  return reading.target === TARGET && reading.resource === "jobs";
}

const HEAD = ["step", "measurements", "with an upper bound", "true lag within range", "max. true lag (s)", "states"];

function tableOf(steps: ReadonlyMap<Step, readonly CheckedReading[]>): string {
  const rows = Array.from(steps, ([{ name }, all]) => [
    name,
    String(all.length),
    String(all.filter(({ reading }) => reading.lagUpperBoundSeconds !== null).length),
    contained(all),
    most(all, ({ truth }) => truth.least),
    states(all),
  ]);
  return markdownTable(HEAD, rows);
}

/** Without a version, it uses the one that the harness finds. */
export function describeOrdinaryProof(version?: string): void {
  describeReal(`lag on an ordinary cluster${version ? ` with Kubernetes ${version}` : ""}`, clusterTools, () => {
    let proof: Awaited<ReturnType<typeof prove>>;
    const during = (...steps: Step[]): CheckedReading[] =>
      [proof.byDefault, proof.precise].flatMap((all) => steps.flatMap((step) => all.get(step) ?? []));

    if (version) useKubernetes(version);
    beforeAll(async () => {
      proof = await prove();
      progress(`default flags:\n${tableOf(proof.byDefault)}\n\n--probe-interval=15s:\n${tableOf(proof.precise)}`);
    }, 1_200_000);

    test.each(STEPS)("$name: every reported range contains the true lag", (step) => {
      const targets = new Set(during(step).map(({ reading }) => reading.target));
      expect([...targets]).toEqual(expect.arrayContaining([TARGET, "self"]));
      expect(
        during(step)
          .filter((one) => !one.contained)
          .slice(0, 10),
      ).toEqual([]);
    });

    test("a late target is lagging", () => {
      for (const all of [proof.byDefault, proof.precise]) {
        const last = all.get(LATE_TARGET)?.findLast(isOfTargetJobs);
        expect(last?.truth.least).toBeGreaterThan(DELAY_SECONDS - 5);
        expect(last?.reading.state).toBe("lagging");
      }
    });

    test("a late API server made caches of the sidecar late", () => {
      const own = during(...LATE_SERVERS).filter(({ reading }) => reading.target === "self");
      expect(Math.max(...own.map(({ truth }) => truth.least))).toBeGreaterThan(DELAY_SECONDS / 2);
    });

    test("with --probe-interval, healthy caches are fresh since Kubernetes 1.31, and at least following before", () => {
      const isOld = kubernetesMinor() < 31;
      const healthy = isOld ? ["fresh", "following"] : ["fresh"];
      const all = proof.precise.get(HEALTHY) ?? [];
      expect(new Set(all.map(({ reading }) => `${reading.group}/${reading.resource}`)).size).toBeGreaterThan(40);
      // Before 1.31, a target can list a version from before the start of another API server, which has no history that far back.
      const lacksHistory = ({ reading }: CheckedReading): boolean =>
        isOld &&
        reading.target === TARGET &&
        reading.state === "unknown" &&
        Number(reading.storeResourceVersion) < proof.startedAt;
      const others = all.filter((one) => !lacksHistory(one));
      expect(others.length).toBeGreaterThan(all.length / 2);
      expect(others.filter(({ reading }) => !healthy.includes(reading.state)).slice(0, 10)).toEqual([]);
    });
  });
}
