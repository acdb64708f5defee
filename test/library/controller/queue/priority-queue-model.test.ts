import * as fc from "fast-check";
import { expect, test } from "vitest";
import { PriorityQueue, type TriggerType } from "../../../../src/library/controller/index.ts";
import { ManualClock } from "../../telemetry/manual-clock.ts";
import { trials } from "../../../trials.ts";

interface Entry {
  key: string;
  priority: number;
  triggers: string[];
  requeue: number | undefined;
  /** Set while the add is delayed. */
  due: number | undefined;
  /** Position among the available keys. */
  order: number;
}

/** A naive model of the queue without aging: one list, searched from start to end. */
class NaivePriorityQueue {
  entries: Entry[] = [];
  running: string[] = [];
  superseded: number[] = [];
  now = 0;
  #orders = 0;

  add(key: string, trigger: string, priority: number): void {
    const entry = this.#entry(key, priority);
    if (entry.due !== undefined) {
      this.superseded.push(entry.requeue as number);
      entry.due = undefined;
      entry.requeue = undefined;
      entry.order = this.#orders++;
    }
    if (!entry.triggers.includes(trigger)) entry.triggers.push(trigger);
  }

  addAfter(key: string, delay: number, id: number, priority: number): void {
    const due = this.now + Math.max(delay, 0);
    const known = this.entries.some((entry) => entry.key === key);
    const entry = this.#entry(key, priority);
    if (known && (entry.due === undefined || entry.due <= due)) return void this.superseded.push(id);
    if (known) this.superseded.push(entry.requeue as number);
    entry.requeue = id;
    entry.due = due;
    if (due <= this.now) this.#ready(entry);
  }

  take(): Entry | undefined {
    const best = this.entries
      .filter((entry) => entry.due === undefined && !this.running.includes(entry.key))
      .toSorted((a, b) => b.priority - a.priority || a.order - b.order)[0];
    if (!best) return undefined;
    this.entries = this.entries.filter((entry) => entry !== best);
    this.running.push(best.key);
    return best;
  }

  done(key: string): void {
    this.running = this.running.filter((other) => other !== key);
    const entry = this.entries.find((other) => other.key === key && other.due === undefined);
    if (entry) entry.order = this.#orders++;
  }

  advance(ms: number): void {
    this.now += ms;
    const due = this.entries.filter((entry) => entry.due !== undefined && entry.due <= this.now);
    for (const entry of due.toSorted((a, b) => (a.due as number) - (b.due as number) || a.order - b.order)) {
      this.#ready(entry);
    }
  }

  #entry(key: string, priority: number): Entry {
    let entry = this.entries.find((other) => other.key === key);
    if (!entry) {
      entry = { key, priority, triggers: [], requeue: undefined, due: undefined, order: this.#orders++ };
      this.entries.push(entry);
    }
    entry.priority = Math.max(entry.priority, priority);
    return entry;
  }

  #ready(entry: Entry): void {
    entry.due = undefined;
    entry.order = this.#orders++;
    if (!entry.triggers.includes("requeue")) entry.triggers.push("requeue");
  }
}

const key = fc.constantFrom("a", "b", "c", "d", "e", "f");
const priority = fc.constantFrom(0, 0, -100, 3);
const type = fc.constantFrom("add" as const, "update" as const, "resync" as const);
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ do: fc.constant("add" as const), key, type, priority }) },
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constant("addAfter" as const),
      key,
      ms: fc.integer({ min: -5, max: 60 }),
      priority,
    }),
  },
  { weight: 5, arbitrary: fc.record({ do: fc.constant("take" as const) }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constant("done" as const), nth: fc.nat(5) }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constant("advance" as const), ms: fc.integer({ min: 1, max: 40 }) }) },
);

type Step = typeof step extends fc.Arbitrary<infer S> ? S : never;

/** Runs the same steps on the queue and on the model. The `at` of a trigger serves as the ID of a delayed add. */
class Comparison {
  readonly #clock = new ManualClock();
  readonly #model = new NaivePriorityQueue();
  readonly #ended: Record<"fired" | "superseded" | "dropped", number[]> = { fired: [], superseded: [], dropped: [] };
  readonly #queue = new PriorityQueue({
    name: "model",
    agingMs: Number.MAX_VALUE,
    onSuperseded: (_, { trigger }) => this.#ended.superseded.push(trigger.at),
    onDropped: (_, { trigger }) => this.#ended.dropped.push(trigger.at),
    env: { clock: this.#clock },
  });
  readonly #running: string[] = [];
  #lastId = 0;

  play(step: Step): void {
    if (step.do === "add") this.#add(step.key, step.type, step.priority);
    else if (step.do === "addAfter") this.#addAfter(step.key, step.ms, step.priority);
    else if (step.do === "take") this.#take();
    else if (step.do === "done") this.#done(step.nth);
    else {
      this.#clock.advance(step.ms);
      this.#model.advance(step.ms);
    }
    expect(this.#ended.superseded).toEqual(this.#model.superseded);
    expect(this.#queue.status().waiting).toBe(this.#model.entries.filter(({ due }) => due !== undefined).length);
  }

  end(): void {
    this.#queue.shutDown();
    expect(
      Object.values(this.#ended)
        .flat()
        .toSorted((a, b) => a - b),
    ).toEqual(Array.from({ length: this.#lastId }, (_, index) => index + 1));
    for (const key of this.#running) this.#queue.done(key);
    expect(this.#queue.status()).toMatchObject({ depth: 0, waiting: 0, running: 0 });
  }

  #add(key: string, type: TriggerType, priority: number): void {
    this.#queue.add(key, { trigger: { type, at: -1 }, priority });
    this.#model.add(key, type, priority);
  }

  #addAfter(key: string, ms: number, priority: number): void {
    this.#lastId += 1;
    this.#queue.addAfter(key, ms, { trigger: { type: "requeue", at: this.#lastId }, priority });
    this.#model.addAfter(key, ms, this.#lastId, priority);
  }

  #take(): void {
    const real = this.#queue.tryGet();
    const expected = this.#model.take();
    expect(
      real && [real.key, real.priority, real.requeue?.trigger.at, ...real.triggers.map(({ type }) => type)],
    ).toEqual(expected && [expected.key, expected.priority, expected.requeue, ...expected.triggers]);
    if (!real) return;
    if (real.requeue) this.#ended.fired.push(real.requeue.trigger.at);
    expect(this.#running).not.toContain(real.key);
    this.#running.push(real.key);
  }

  #done(nth: number): void {
    const [key] = this.#running.splice(nth % Math.max(this.#running.length, 1), 1);
    if (key === undefined) return;
    this.#queue.done(key);
    this.#model.done(key);
  }
}

test("behaves like a naive model, and every delayed add ends exactly once", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 120 }), (steps) => {
      const comparison = new Comparison();
      for (const step of steps) comparison.play(step);
      comparison.end();
    }),
    { numRuns: trials({ quick: 200, full: 10_000 }) },
  );
});
