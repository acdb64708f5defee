import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Random, seededRandom, sleep, type Transport } from "../../../src/library/base/index.ts";
import {
  Controller,
  defineInterval,
  ControllerGroup,
  type ReconcileContext,
} from "../../../src/library/controller/index.ts";
import { type ConfigMap, keyOf, KubeClient, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";
import { HistoryPlayer, histories, type History, REPLICAS } from "../cache/histories.ts";
import { UnreliableTransport } from "../cache/unreliable-transport.ts";
import { RecordingMeter } from "./recording.ts";

const { configMaps, leases } = resources;
const Again = defineInterval({ name: "Again", type: "wait", duration: "20s" });

interface Story extends History {
  /** Delay of the children's cache. */
  readonly childDelayMs: number;
  /** Number of create requests without a response. */
  readonly lostResponses: number;
  readonly seed: number;
}

/** Without resourceVersion regressions: a controller that writes immediately can hide them. */
const stories: fc.Arbitrary<Story> = fc
  .record({
    history: histories,
    childDelayMs: fc.constantFrom(0, 0, 300, 4_000),
    lostResponses: fc.nat({ max: 3 }),
    seed: fc.nat(),
  })
  .map(({ history, ...more }) => ({
    ...history,
    steps: history.steps.filter((step) => step.do !== "rollback"),
    ...more,
  }));

/**
 * Copies `data.n` to `data.copy` and keeps one child per ConfigMap. Sometimes it is slow, fails, or requeues. Records violated promises.
 */
class Copier {
  readonly running: Set<string> = new Set();
  readonly overlaps: string[] = [];
  /** resourceVersion at the last reconcile of each key; "deleted" without an object. */
  readonly last: Map<string, string> = new Map();
  readonly #random: Random;
  readonly #clock: VirtualClock;

  constructor(random: Random, clock: VirtualClock) {
    this.#random = random;
    this.#clock = clock;
  }

  controller(selected: boolean): Controller<ConfigMap, "Again"> {
    return new Controller("copier", {
      for: { resource: configMaps, scope: selected ? { labelSelector: "lit=yes" } : {} },
      owns: [leases],
      intervals: [Again],
      concurrency: 3,
      reconcile: async (context) => {
        const { key, object } = context;
        if (this.running.has(key)) this.overlaps.push(key);
        this.running.add(key);
        this.last.set(key, object.metadata.resourceVersion);
        try {
          await this.#copy(context);
        } finally {
          this.running.delete(key);
        }
        return this.#random() < 0.2 ? context.requeue.after(Again) : undefined;
      },
      onDeleted: (ref) => void this.last.set(keyOf(ref), "deleted"),
    });
  }

  async #copy({ object, cached, write, signal }: ReconcileContext<ConfigMap>): Promise<void> {
    if (this.#random() < 0.3) await sleep(this.#clock, this.#random() * 900, signal);
    if (this.#random() < 0.15) throw new Error("not now");
    if (cached(leases).ownedBy(object).length === 0) {
      await write.create(leases, { metadata: { generateName: `${object.metadata.name}-` } });
    }
    const { n = "", copy } = object.data ?? {};
    if (copy === n) return;
    await write.patch(configMaps, object.metadata, { type: "merge", body: { data: { copy: n } } });
  }
}

/** Only requests for ConfigMaps are unreliable: an unreadable child would look like a missing one. */
function routed(unreliable: UnreliableTransport, cluster: EmbeddedCluster): Transport {
  const reliable = cluster.transport();
  return {
    exchange: (request) => (request.path.includes("/leases") ? reliable : unreliable).exchange(request),
    close: () => reliable.close(),
  };
}

async function follow(story: Story): Promise<void> {
  const clock = new VirtualClock();
  const cluster = await EmbeddedCluster.start({
    clock,
    replicas: REPLICAS,
    ...(story.largeVersions ? { baseVersion: 9_007_199_254_740_990n } : {}),
  });
  const transport = new UnreliableTransport(cluster.transport({ replica: () => player.replica }));
  transport.rejectsWatchList = story.paged;
  const player = new HistoryPlayer({ cluster, transport, resource: configMaps, selected: story.selected });
  const random = seededRandom(story.seed);
  const meter = new RecordingMeter();
  const env = { clock, random, meter };
  const copier = new Copier(random, clock);
  const children = new Map<string, number>();
  const duplicates: string[] = [];
  cluster.objects.onChange(leases, ({ type, object }) => {
    if (type === "MODIFIED") return;
    const owner = object.metadata.ownerReferences?.[0]?.uid ?? "";
    const count = (children.get(owner) ?? 0) + (type === "ADDED" ? 1 : -1);
    children.set(owner, count);
    if (count > 1) duplicates.push(object.metadata.name);
  });
  cluster.faults.delay(leases, story.childDelayMs);
  if (story.lostResponses > 0) {
    cluster.faults.loseAnswers({ match: { verb: "create", resource: "leases" }, times: story.lostResponses });
  }
  const stop = new AbortController();
  const client = new KubeClient({ transport: routed(transport, cluster), env });
  const manager = new ControllerGroup({
    controllers: [copier.controller(story.selected)],
    cacheSyncTimeoutMs: 1e9,
  });
  const running = manager.run({ signal: stop.signal, client, env });
  await player.play(story.steps);
  // Otherwise the controller's last write might be the lost event, which only a relist would find.
  for (const step of story.steps) {
    if (step.do === "drop")
      cluster.objects.create(configMaps, { metadata: { generateName: "lost-" }, data: { n: "0" } });
  }
  await player.heal();
  // The last writes may have failed because of the last faults.
  await clock.advance(1_300_000);

  const objects = cluster.objects.list(configMaps);
  const inScope = objects.filter(({ metadata }) => !story.selected || metadata.labels?.["lit"] === "yes");
  expect(copier.overlaps, "no key is reconciled twice at the same time").toEqual([]);
  const there = new Map(inScope.map(({ metadata }) => [keyOf(metadata), metadata.resourceVersion]));
  const expected = [...copier.last.keys(), ...there.keys()].map((key): [string, string] => [
    key,
    there.get(key) ?? "deleted",
  ]);
  expect(copier.last, "the last reconcile of each key saw the latest version").toEqual(new Map(expected));
  for (const { data } of inScope) expect(data?.["copy"], "every copy is up to date").toBe(data?.["n"]);
  for (const { metadata } of inScope) expect(children.get(metadata.uid), "each owner has one child").toBe(1);
  expect(duplicates, "no owner ever had two children").toEqual([]);

  const skipped = manager.status().controllers[0]?.reconciles.skipped;
  const ended = meter.total("requeues_total", { interval: "LagRequeue" });
  expect(ended, "every LagRequeue has ended").toBe(skipped);
  stop.abort();
  // A reconcile may still be in progress.
  await clock.advance(1_000);
  await running;
  expect(transport.openWatches).toBe(0);
  await cluster[Symbol.asyncDispose]();
  expect(clock.waitingTimers).toBe(0);
}

test("random faults never lead to overlapping reconciles, duplicates or missed changes", async () => {
  await fc.assert(fc.property(stories, follow), {
    numRuns: trials({ quick: 50, full: 10_000 }),
  });
});
