import { afterAll, beforeAll, describe, expect, test, type TestContext } from "vitest";
import { eventually, kubernetesMinor, type Rule, Sidecar } from "../../../real/harness/index.ts";
import { targetFlags } from "../../delays/lag-proof/proof.ts";
import {
  EventRecord,
  isHealthy,
  type Reading,
  type ResourceType,
  watchableTypes,
} from "../../delays/lag-proof/true-lag.ts";
import { expectAllClear, type Phase, SAMPLE_EVERY_MS } from "./health.ts";
import { WATCH_SECONDS } from "./plans.ts";
import { WAIT } from "./programs.ts";
import type { Scene } from "./scene.ts";

/** The kube-controller-manager has caches of these resource types, but the restricted sidecar is not allowed to watch them. */
const FORBIDDEN: readonly string[] = ["secrets", "limitranges"];

const WATCH = [
  "--watch-resource=batch/v1/cronjobs",
  "--watch-resource=coordination.k8s.io/v1/leases",
  "--watch-resource=v1/limitranges",
];

/** The operators run their timers, and write Events about them. */
const OF_OPERATORS = /(example\.com|external-secrets\.io)$/;

/** What the restricted sidecar says at one time. */
interface Look {
  readonly caches: readonly Reading[];
  /** Counters of watch restarts and relists that have risen since the last look. */
  readonly risen: readonly string[];
}

/** A second sidecar lacks some permissions. It cannot be the first, because it rightly gives no all-clear. */
export function describeIdle(sceneOf: () => Scene, seconds: number): void {
  describe(`idle for ${seconds} s`, () => {
    const stack = new AsyncDisposableStack();
    let restricted: Sidecar;
    let phase: Phase<Look>;
    let changed: string[];
    const readings = (areForbidden: boolean): Reading[] =>
      phase.looks
        .flatMap(({ caches }) => caches)
        .filter(({ resource }) => FORBIDDEN.includes(resource) === areForbidden);

    beforeAll(
      async () => {
        const { cluster, manager, health } = sceneOf();
        const kinds = (await watchableTypes(cluster)).filter(({ group }) => !OF_OPERATORS.test(group));
        const credentials = await cluster.user("stalewatch", rulesFor(kinds));
        const args = [...targetFlags(cluster, manager), ...WATCH];
        restricted = stack.use(await Sidecar.start({ kubeconfig: cluster.kubeconfig({ credentials }), args }));
        const look = looksAt(restricted);
        await Promise.all([health.settle(), whenHealthy(restricted)]);
        await using events = await EventRecord.start(cluster, kinds);
        phase = await health.observe("idle", seconds, { look });
        changed = events.changed();
      },
      3 * seconds * 1_000 + 2 * WAIT.timeoutMs,
    );
    afterAll(() => stack.disposeAsync());

    test("of the built-in types, only Leases and Events changed", () => {
      expect(changed.filter((type) => !type.endsWith("/events"))).toEqual(["coordination.k8s.io/v1/leases"]);
    });

    test("nothing is unknown", () => expectAllClear(phase));

    test("without some permissions, every other cache was fresh or following", (context) => {
      const unhealthy = readings(false).filter((reading) => !isHealthy(reading));
      expect(unhealthy.slice(0, 5)).toEqual([]);
      needsTarget(context);
      expect(new Set(readings(false).map(nameOf)).size).toBeGreaterThan(60);
    });

    test("every cache was measured all the time", () => {
      const judgedSeconds = (phase.judged * SAMPLE_EVERY_MS) / 1_000;
      const caches = Map.groupBy([...readings(false), ...readings(true)], nameOf);
      const counts = Array.from(caches, ([name, all]) => ({ name, count: new Set(all.map(measurementOf)).size }));
      expect(counts.filter(({ count }) => count < judgedSeconds / 20)).toEqual([]);
    });

    test("forbidden resource types have no lag, and the report says why", (context) => {
      needsTarget(context);
      const reports = readings(true).map(({ target, resource, state, message }) => {
        // A cache tries a watch with initial events, and then a list.
        const why = message
          ?.replace(/at least [\w.]+/, "at least AGE")
          .replaceAll(/watch (?=limitranges|resource)/g, "list ");
        return `${target} ${resource}: ${state}, ${why}`;
      });
      expect([...new Set(reports)].sort()).toEqual([
        expect.stringMatching(/^kcm limitranges: unknown, .*(forbidden|cannot list).*ClusterRole.*limitranges/),
        expect.stringMatching(/^kcm secrets: unknown, .*Secrets/),
        expect.stringMatching(/^self limitranges: never_synced, .*(forbidden|cannot list).*limitranges/),
      ]);
    });

    test("watches ended only on schedule, and no list was repeated", () => {
      const risen = phase.looks.flatMap((look) => look.risen);
      expect(risen.filter((line) => !line.includes('reason="ended"'))).toEqual([]);
    });

    test.runIf(seconds >= WATCH_SECONDS)("watches have timed out", async () => {
      expect(await restartsOf(restricted)).toContainEqual(expect.stringContaining('reason="ended"'));
    });

    test("the sidecar is ready without some permissions", async () => {
      // A cache that cannot be listed fails readiness for the first two minutes.
      await eventually("it is ready", async () => (await restricted.readyz()).status === 200, {
        timeoutMs: Math.max(0, 125 - seconds) * 1_000,
        everyMs: 2_000,
      });
    });
  });
}

/** Older versions of kube-controller-manager do not export the versions of their caches. */
function needsTarget(context: TestContext): void {
  context.skip(kubernetesMinor() < 37);
}

async function cachesOf(sidecar: Sidecar): Promise<Reading[]> {
  return (await sidecar.api<{ caches: Reading[] }>("caches")).caches;
}

async function whenHealthy(sidecar: Sidecar): Promise<void> {
  const areHealthy = async (): Promise<boolean> => {
    const caches = await cachesOf(sidecar);
    const other = caches.find((cache) => !isHealthy(cache) && !FORBIDDEN.includes(cache.resource));
    if (other) throw new Error(JSON.stringify(other));
    return caches.some(({ target }) => target !== "self" || kubernetesMinor() < 37);
  };
  await eventually("every cache is healthy, except forbidden ones", areHealthy, { ...WAIT, timeoutMs: 240_000 });
}

function looksAt(sidecar: Sidecar): () => Promise<Look> {
  let earlier: readonly string[] = [];
  return async () => {
    const counters = await restartsOf(sidecar);
    const risen = counters.filter((line) => !earlier.includes(line));
    earlier = counters;
    return { caches: await cachesOf(sidecar), risen };
  };
}

/** Allows watches of all resource types except the forbidden ones. */
function rulesFor(kinds: readonly ResourceType[]): Rule[] {
  return kinds
    .filter(({ resource }) => !FORBIDDEN.includes(resource))
    .map(({ group, resource }) => ({ apiGroups: [group], resources: [resource], verbs: ["list", "watch"] }));
}

/** Returns the counters that are not 0, except those of forbidden resource types. */
async function restartsOf(sidecar: Sidecar): Promise<string[]> {
  const lines = (await sidecar.metrics()).split("\n");
  const counters = lines.filter((line) => /^stalewatch_(watch_restarts|relists)_total\{/.test(line));
  if (counters.length === 0) throw new Error("the sidecar exports no counters of watch restarts and relists");
  return counters.filter(
    (line) => !line.endsWith(" 0") && !FORBIDDEN.some((resource) => line.includes(`resource="${resource}"`)),
  );
}

function nameOf({ target, name, group, version, resource }: Reading): string {
  return [target, name, group, version, resource].join(" ");
}

function measurementOf({ state, observedAt, lagLowerBoundSeconds, lagUpperBoundSeconds }: Reading): string {
  return [state, observedAt, lagLowerBoundSeconds, lagUpperBoundSeconds].join(" ");
}
