// Interleaves this process's writes with other writers, late and lost events, late responses and relists.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ApiError, type DeepReadonly, type KubeObject } from "../../../src/library/kube/index.ts";
import { trials } from "../../trials.ts";
import { type Run, runs } from "../controller/objects.ts";
import { startWriting } from "./writing-scene.ts";

const NAMES = ["a", "b"];
const CHANGES = {
  light: { metadata: { labels: { lit: "yes" } } },
  darken: { metadata: { labels: { lit: "no" } } },
  hold: { metadata: { finalizers: ["example.com/hold"] } },
  release: { metadata: { finalizers: null } },
};

const write = fc.record({
  type: fc.constantFrom("own", "own", "other"),
  verb: fc.constantFrom("create", "create", "delete", "delete", "deleteAll", "light", "darken", "hold", "release"),
  name: fc.constantFrom(...NAMES),
  responseMs: fc.constantFrom(0, 0, 700),
  listMs: fc.constantFrom(0, 300),
  isLost: fc.constantFrom(false, false, false, false, true),
});
const disturbance = fc.oneof(
  fc.record({ type: fc.constant("delay"), ms: fc.constantFrom(0, 300, 1_500, 30_000) }),
  fc.record({ type: fc.constant("wait"), ms: fc.constantFrom(100, 500, 2_000, 20_000) }),
  fc.record({ type: fc.constantFrom("lose", "relist", "break"), ms: fc.constantFrom(0, 1_000) }),
);
const histories = fc.record({
  isSelected: fc.boolean(),
  delayMs: fc.constantFrom(0, 1_500, 30_000),
  steps: fc.array(fc.oneof({ arbitrary: write, weight: 2 }, { arbitrary: disturbance, weight: 1 }), {
    minLength: 10,
    maxLength: 50,
    size: "max",
  }),
});

type Value<A> = A extends fc.Arbitrary<infer V> ? V : never;
type Verb = Value<typeof write>["verb"];

const draftOf = (name: string) => ({
  metadata: { namespace: "shop", name, labels: { lit: "yes" } },
  spec: { approved: true },
});

/** Every state that one name has had, and the oldest that a read may still return. */
class Timeline {
  /** Undefined while there's no object, or the cache's selector excludes it. */
  readonly states: (string | undefined)[] = [undefined];
  readonly removedUids: Set<string> = new Set();
  #oldest = 0;

  completed(index: number): void {
    this.#oldest = Math.max(this.#oldest, index);
  }

  read(object: DeepReadonly<KubeObject> | undefined): void {
    const state = object && stateOf(object);
    expect(this.states, "the API server has held this state").toContain(state);
    expect(this.removedUids.has(object?.metadata.uid ?? ""), "we have deleted this object").toBe(false);
    this.#oldest = this.states.indexOf(state, this.#oldest);
    expect(this.#oldest, "the read is as new as our writes and earlier reads").not.toBe(-1);
  }
}

const isLit = ({ metadata }: DeepReadonly<KubeObject>): boolean => metadata.labels?.["lit"] === "yes";

function stateOf({ metadata }: DeepReadonly<KubeObject>): string {
  const { uid, resourceVersion, labels, finalizers, deletionTimestamp } = metadata;
  return JSON.stringify([uid, resourceVersion, labels, finalizers, deletionTimestamp]);
}

async function play({ isSelected, delayMs, steps }: Value<typeof histories>): Promise<void> {
  await using scene = await startWriting(runs, { scope: isSelected ? { labelSelector: "lit=yes" } : {} });
  const { cluster, faults, reads } = scene;
  const timelines = new Map(NAMES.map((name) => [name, new Timeline()]));
  cluster.objects.onChange(runs, ({ type, object }) => {
    const isCached = type !== "DELETED" && (!isSelected || isLit(object));
    timelines.get(object.metadata.name)?.states.push(isCached ? stateOf(object) : undefined);
  });
  const check = (): void => {
    for (const [name, timeline] of timelines) timeline.read(reads.get({ namespace: "shop", name }));
    const objects = NAMES.flatMap((name) => reads.get(`shop/${name}`) ?? []);
    expect(new Set(reads.list())).toEqual(new Set(objects));
    expect(new Set(reads.byLabel("lit", "yes"))).toEqual(new Set(objects.filter(isLit)));
  };
  const failures: unknown[] = [];
  scene.cache.addHandler(() => void Promise.try(check).catch((error: unknown) => failures.push(error)));

  function writeAsOther(verb: Verb, name: string): void {
    const ref = { namespace: "shop", name };
    const metadata = cluster.objects.get(runs, ref)?.metadata;
    if (verb === "create") return void (metadata ?? cluster.objects.create<Run>(runs, draftOf(name)));
    if (!metadata || (verb === "hold" && metadata.deletionTimestamp)) return;
    if (verb === "delete" || verb === "deleteAll") cluster.objects.delete(runs, ref);
    else cluster.objects.patch(runs, ref, CHANGES[verb]);
  }

  function writeAsOwn(verb: Verb, name: string): Promise<unknown> {
    const ref = { namespace: "shop", name };
    if (verb === "create") return scene.write.create(runs, draftOf(name));
    if (verb === "delete") return scene.write.delete(runs, ref);
    if (verb !== "deleteAll") return scene.write.patch(runs, ref, { type: "merge", body: CHANGES[verb] });
    return scene.write.deleteCollection(runs, { namespace: "shop", fieldSelector: `metadata.name=${name}` });
  }

  async function send({ type, verb, name, responseMs, listMs, isLost }: Value<typeof write>): Promise<void> {
    const ref = { namespace: "shop", name };
    const timeline = timelines.get(name) as Timeline;
    const uid = cluster.objects.get(runs, ref)?.metadata.uid;
    if (type === "other") return writeAsOther(verb, name);
    // The response to a delete has no version. If we never saw that object, we can't tell its predecessors from its successors.
    const isBlind = verb === "delete" && reads.get(ref)?.metadata.uid !== uid;
    scene.network.responseMs = ({ method }) => (method === "GET" ? listMs : responseMs);
    const loss = isLost ? faults.loseAnswers({ match: { verb: ["create", "deletecollection"] }, times: 1 }) : undefined;
    const sent = writeAsOwn(verb, name);
    const succeeded = sent.then(
      () => true,
      (error: unknown) => (error instanceof ApiError ? false : Promise.reject(error as Error)),
    );
    await scene.advance(0);
    loss?.stop();
    const index = timeline.states.length - 1;
    const hasRemoved = uid !== undefined && !cluster.objects.get(runs, ref);
    void succeeded.then((isDone) => {
      if (isDone && hasRemoved && verb === "delete") timeline.removedUids.add(uid);
      // A collection that was empty has changed nothing.
      if (isDone && !(isBlind && hasRemoved) && (uid || verb !== "deleteAll")) timeline.completed(index);
    });
  }

  faults.delay(runs, delayMs);
  for (const step of steps) {
    if ("verb" in step) await send(step);
    else if (step.type === "delay") faults.delay(runs, step.ms);
    else if (step.type === "wait") await scene.advance(step.ms / 1_000);
    else if (step.type === "lose") faults.dropNext(runs, 1);
    else if (step.type === "break") faults.breakWatches();
    else {
      // The list has the state from before the writes that follow.
      scene.network.responseMs = () => step.ms;
      scene.cache.relist("verification");
    }
    await scene.advance(0);
    check();
  }
  faults.delay(runs, 0);
  scene.network.responseMs = () => 0;
  await scene.advance(30);
  scene.cache.relist("verification");
  await scene.advance(200);
  check();
  expect(failures).toEqual([]);
  const expected = cluster.objects.list(runs).filter((run) => !isSelected || isLit(run));
  expect(reads.list().map(stateOf).toSorted()).toEqual(expected.map(stateOf).toSorted());
  const { pendingWrites } = scene.cache;
  expect([pendingWrites.results.isEmpty, pendingWrites.oldest]).toEqual([true, undefined]);
}

test("a read misses no completed write, never goes back in time, and shows only states that existed", async () => {
  await fc.assert(fc.asyncProperty(histories, play), { numRuns: trials({ quick: 60, full: 5_000 }) });
});
