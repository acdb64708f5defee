import { beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal } from "../../real/harness/index.ts";
import { isHealthy, type Reading } from "../delays/lag-proof/true-lag.ts";
import { FORBIDDEN, type Idle, watchIdle } from "./no-false-alarm/idle.ts";

/** An hour: each watch times out and restarts several times. */
const SECONDS = 3_600;
/** The control plane starts, and the first confirmation of all caches may take 100 s more. */
const SETUP_SECONDS = 300;

/** While only Leases change, the sidecar must not report a problem. */
describeReal(`a healthy kube-controller-manager, idle for ${SECONDS} s`, clusterTools, () => {
  let idle: Idle;
  beforeAll(
    async () => {
      idle = await watchIdle(SECONDS);
    },
    (SECONDS + SETUP_SECONDS) * 1_000,
  );

  test("only Leases changed", () => {
    expect(idle.changed).toEqual(["coordination.k8s.io/v1/leases"]);
  });

  test("every known cache was fresh or following all the time", () => {
    const evaluated = idle.readings.filter(({ resource }) => !FORBIDDEN.includes(resource));
    expect(new Set(evaluated.map(nameOf)).size).toBeGreaterThan(60);
    expect(evaluated.filter((reading) => !isHealthy(reading)).slice(0, 5)).toEqual([]);
  });

  test("every cache was measured all the time", () => {
    const counts = Map.groupBy(idle.readings, nameOf);
    const rare = [...counts].filter(([, { length }]) => length < SECONDS / 20);
    expect(rare.map(([name, { length }]) => `${name}: ${length}`)).toEqual([]);
  });

  test("forbidden resource types have no lag, and the answer says why", () => {
    const forbidden = idle.readings.filter(({ resource }) => FORBIDDEN.includes(resource));
    const answers = new Set(
      forbidden.map(({ target, resource, state, message }) => {
        // A cache tries a watch with initial events, and then a list.
        const why = message
          ?.replace(/at least [\w.]+/, "at least AGE")
          .replaceAll(/watch (?=limitranges|resource)/g, "list ");
        return `${target} ${resource}: ${state}, ${why}`;
      }),
    );
    expect([...answers].sort()).toEqual([
      expect.stringMatching(
        /^kcm limitranges: unknown, .*(forbidden|cannot list).* add to a ClusterRole: .*limitranges/,
      ),
      expect.stringMatching(/^kcm secrets: unknown, Stalewatch never reads Secrets$/),
      expect.stringMatching(/^self limitranges: never_synced, .*(forbidden|cannot list).*limitranges/),
    ]);
  });

  test("no watch was restarted, and no list was repeated", () => {
    expect(idle.restarts).toEqual([]);
  });

  test("the sidecar is ready", () => {
    expect(idle.ready).toBe(true);
  });
});

function nameOf({ target, name, group, version, resource }: Reading): string {
  return [target, name, group, version, resource].join(" ");
}
