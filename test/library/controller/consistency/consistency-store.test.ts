import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ConsistencyError, ConsistencyStore } from "../../../../src/library/controller/index.ts";
import { trials } from "../../../trials.ts";

const OWNER = "shop/run-1";
const JOBS = "batch/jobs";
const PODS = "/pods";

/** Caches at the given versions. `at` can change them. */
function setUp(versions: Record<string, string> = {}) {
  const at: Record<string, string> = { [JOBS]: "100", [PODS]: "100", ...versions };
  const stores = new Map(Object.keys(at).map((name) => [name, { lastStoreSyncResourceVersion: () => at[name] ?? "" }]));
  return { at, stores, store: new ConsistencyStore({ stores }) };
}

describe("an owner", () => {
  test("without writes is ready", () => {
    const { store } = setUp();
    expect(store.ensureReady(OWNER)).toBeUndefined();
    expect(store.unready(OWNER)).toEqual([]);
  });

  test("is not ready until the cache contains the write", () => {
    const { at, store } = setUp();
    store.wroteAt(OWNER, "u1", JOBS, "101");
    expect(store.unready(OWNER)).toEqual([{ groupResource: JOBS, readVersion: "100", wroteVersion: "101" }]);
    at[JOBS] = "101";
    expect(store.unready(OWNER)).toEqual([]);
  });

  test("is ready if the cache already contains the write", () => {
    const { store } = setUp();
    store.wroteAt(OWNER, "u1", JOBS, "100");
    expect(store.ensureReady(OWNER)).toBeUndefined();
  });

  test("compares versions of any length as numbers", () => {
    const { at, store } = setUp({ [JOBS]: "99" });
    store.wroteAt(OWNER, "u1", JOBS, "340282366920938463463374607431768211455");
    expect(store.unready(OWNER)).toHaveLength(1);
    at[JOBS] = "340282366920938463463374607431768211454";
    expect(store.unready(OWNER)).toHaveLength(1);
    at[JOBS] = "340282366920938463463374607431768211455";
    expect(store.unready(OWNER)).toEqual([]);
  });

  test("does not wait for writes for another owner", () => {
    const { store } = setUp();
    store.wroteAt("shop/run-2", "u2", JOBS, "200");
    expect(store.unready(OWNER)).toEqual([]);
    expect(store.unready("shop/run-2")).toHaveLength(1);
  });

  test("waits for every cache; they are sorted by name", () => {
    const { at, store } = setUp({ "apps/deployments": "100" });
    for (const name of [PODS, JOBS, "apps/deployments"]) store.wroteAt(OWNER, "u1", name, "150");
    at[JOBS] = "150";
    expect(store.unready(OWNER).map(({ groupResource }) => groupResource)).toEqual([PODS, "apps/deployments"]);
    expect(store.ensureReady(OWNER)).toBeInstanceOf(ConsistencyError);
    expect(store.ensureReady(OWNER)).toMatchObject({
      code: "CACHE_STALE",
      groupResource: PODS,
      readVersion: "100",
      wroteVersion: "150",
      message: `the cache of ${PODS} is at version 100, but version 150 was written for ${OWNER}: wait until the cache has caught up`,
    });
  });
});

describe("of two writes to a resource type", () => {
  test.each([
    ["120", "110"],
    ["110", "120"],
  ])("%s, then %s, the higher version counts", (first, second) => {
    const { store } = setUp();
    store.wroteAt(OWNER, "u1", JOBS, first);
    store.wroteAt(OWNER, "u1", JOBS, second);
    expect(store.unready(OWNER)).toMatchObject([{ wroteVersion: "120" }]);
  });

  test.each([
    ["not-a-number", "120", [{ wroteVersion: "120" }]],
    ["120", "not-a-number", []],
    ["120", "", []],
    ["", "120", [{ wroteVersion: "120" }]],
  ])("%j, then %j, the later one counts because they cannot be compared", (first, second, unready) => {
    const { store } = setUp();
    store.wroteAt(OWNER, "u1", JOBS, first);
    store.wroteAt(OWNER, "u1", JOBS, second);
    expect(store.unready(OWNER)).toMatchObject(unready);
  });
});

describe("an owner is not blocked", () => {
  test.each([
    ["by a cache that has not synced", { [JOBS]: "" }, "101"],
    ["by a cache whose version is not a number", { [JOBS]: "v100" }, "101"],
    ["by a written version that is not a number", {}, "v101"],
    ["by an empty written version", {}, ""],
  ])("%s", (_, versions, written) => {
    const { store } = setUp(versions);
    store.wroteAt(OWNER, "u1", JOBS, written);
    expect(store.ensureReady(OWNER)).toBeUndefined();
  });

  test("by a resource type without a cache", () => {
    const { store } = setUp();
    store.wroteAt(OWNER, "u1", "/secrets", "500");
    expect(store.ensureReady(OWNER)).toBeUndefined();
  });
});

describe("memory", () => {
  test("keeps an owner until the caches contain all its writes", () => {
    const { at, store } = setUp();
    store.wroteAt(OWNER, "u1", JOBS, "101");
    store.wroteAt(OWNER, "u1", PODS, "102");
    at[JOBS] = "101";
    store.unready(OWNER);
    expect(store.size).toBe(1);
    at[PODS] = "102";
    store.unready(OWNER);
    expect(store.size).toBe(0);
    // An older cache does not block it again.
    at[PODS] = "100";
    expect(store.unready(OWNER)).toEqual([]);
  });

  test("forgets a deleted owner, whatever UID it had", () => {
    const { store } = setUp();
    store.wroteAt(OWNER, "u1", JOBS, "101");
    store.clear(OWNER, "");
    expect(store.size).toBe(0);
    expect(store.unready(OWNER)).toEqual([]);
  });

  test("forgets an owner only by its UID", () => {
    const { store } = setUp();
    store.wroteAt(OWNER, "u1", JOBS, "101");
    store.clear(OWNER, "u0");
    store.clear("shop/unknown", "u1");
    store.clear("shop/unknown", "");
    expect(store.unready(OWNER)).toHaveLength(1);
    store.clear(OWNER, "u1");
    expect(store.size).toBe(0);
  });

  test("can be cleared after a resourceVersion regression", () => {
    const { store } = setUp();
    store.wroteAt(OWNER, "u1", JOBS, "101");
    store.wroteAt("shop/run-2", "u2", PODS, "102");
    store.clearAll();
    expect(store.size).toBe(0);
    expect(store.unready(OWNER)).toEqual([]);
  });
});

describe("a recreated owner", () => {
  test("does not wait for writes for the deleted one", () => {
    const { at, store } = setUp();
    store.wroteAt(OWNER, "old", JOBS, "500");
    store.wroteAt(OWNER, "new", JOBS, "150");
    expect(store.unready(OWNER)).toMatchObject([{ wroteVersion: "150" }]);
    at[JOBS] = "150";
    expect(store.unready(OWNER)).toEqual([]);
    expect(store.size).toBe(0);
  });

  test("keeps its writes after a late write for the deleted one, if the UID is known", () => {
    const { at, store } = setUp();
    store.wroteAt(OWNER, "new", JOBS, "150");
    store.wroteAt(OWNER, "old", PODS, "90");
    expect(store.unready(OWNER, "new")).toMatchObject([{ groupResource: JOBS, wroteVersion: "150" }]);
    at[JOBS] = "150";
    expect(store.unready(OWNER, "new")).toEqual([]);
    expect(store.size).toBe(0);
  });

  test("is identified by the last write if the UID is unknown, as upstream does", () => {
    const { store } = setUp();
    store.wroteAt(OWNER, "new", JOBS, "150");
    store.wroteAt(OWNER, "old", PODS, "90");
    expect(store.unready(OWNER)).toEqual([]);
  });

  test("keeps its writes when the deletion of the old one is seen late", () => {
    const { store } = setUp();
    store.wroteAt(OWNER, "old", JOBS, "120");
    store.wroteAt(OWNER, "new", JOBS, "150");
    store.clear(OWNER, "old");
    expect(store.unready(OWNER)).toMatchObject([{ wroteVersion: "150" }]);
  });

  test("keeps all its writes if they alternate with writes for the deleted one", () => {
    const { store } = setUp();
    store.wroteAt(OWNER, "new", JOBS, "150");
    store.wroteAt(OWNER, "old", JOBS, "120");
    store.wroteAt(OWNER, "new", PODS, "160");
    expect(store.unready(OWNER)).toMatchObject([{ wroteVersion: "160" }, { wroteVersion: "150" }]);
  });
});

/** A naive model: a list of all writes. */
class NaiveStore {
  writes: { owner: string; uid: string; resource: string; version: number }[] = [];

  unready(owner: string, uid: string | undefined, at: Record<string, number>): string[] {
    const current = uid ?? this.writes.findLast((write) => write.owner === owner)?.uid;
    this.forget((write) => write.owner === owner && write.uid !== current);
    const own = this.writes.filter((write) => write.owner === owner);
    const unready = own.filter(({ resource, version }) => (at[resource] ?? 0) < version);
    if (unready.length === 0) this.forget((write) => write.owner === owner);
    return [...new Set(unready.map(({ resource }) => resource))].toSorted();
  }

  forget(matches: (write: NaiveStore["writes"][number]) => boolean): void {
    this.writes = this.writes.filter((write) => !matches(write));
  }
}

const owner = fc.constantFrom("shop/a", "shop/b", "c");
const step = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant("write" as const),
      owner,
      resource: fc.constantFrom(JOBS, PODS),
      ago: fc.constantFrom(0, 0, 0, 1),
    }),
  },
  { weight: 4, arbitrary: fc.record({ type: fc.constant("reconcile" as const), owner, knowsUid: fc.boolean() }) },
  {
    weight: 3,
    arbitrary: fc.record({ type: fc.constant("see" as const), resource: fc.constantFrom(JOBS, PODS), by: fc.nat(4) }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("recreate" as const), owner }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("delete" as const), owner, ago: fc.nat(1) }) },
);

test("behaves like a naive model", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80 }), (steps) => {
      const at: Record<string, number> = { [JOBS]: 95, [PODS]: 95 };
      const stores = new Map(
        [JOBS, PODS].map((name) => [name, { lastStoreSyncResourceVersion: () => String(at[name]) }]),
      );
      const store = new ConsistencyStore({ stores });
      const model = new NaiveStore();
      const lives: Record<string, number> = {};
      const uidOf = (owner: string, ago: number): string => `${owner}#${(lives[owner] ?? 0) - ago}`;
      let version = 95;
      for (const step of steps) {
        if (step.type === "write") {
          version += 1;
          const { owner, resource } = step;
          const uid = uidOf(owner, step.ago);
          store.wroteAt(owner, uid, resource, String(version));
          model.writes.push({ owner, uid, resource, version });
        } else if (step.type === "see") {
          at[step.resource] = Math.min((at[step.resource] ?? 0) + step.by, version);
        } else if (step.type === "recreate") {
          lives[step.owner] = (lives[step.owner] ?? 0) + 1;
        } else if (step.type === "delete") {
          const deletedUid = uidOf(step.owner, step.ago);
          store.clear(step.owner, deletedUid);
          model.forget(({ owner, uid }) => owner === step.owner && uid === deletedUid);
        } else {
          const uid = step.knowsUid ? uidOf(step.owner, 0) : undefined;
          const unready = store.unready(step.owner, uid);
          expect(unready.map(({ groupResource }) => groupResource)).toEqual(model.unready(step.owner, uid, at));
        }
        expect(store.size).toBe(new Set(model.writes.map(({ owner }) => owner)).size);
      }
    }),
    { numRuns: trials({ quick: 200, full: 10_000 }) },
  );
});
