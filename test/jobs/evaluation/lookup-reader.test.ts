import { describe, expect, it } from "vitest";
import { resolveEnv } from "../../../src/library/base/index.ts";
import { LookupReader } from "../../../src/jobs/evaluation/lookups.ts";
import { type DeepReadonly, type KubeObject, type Resource, resources } from "../../../src/library/kube/index.ts";
import { VirtualClock } from "../../../src/testing/index.ts";

const PAGE = 500;

interface List {
  readonly namespace: string | undefined;
  readonly fieldSelector: string | undefined;
}

/** A lookup reader whose lists come from the test. */
class Reading implements AsyncDisposable {
  readonly clock: VirtualClock = new VirtualClock();
  readonly lists: List[] = [];
  readonly warnings: string[] = [];
  /** Number of notifications. */
  changes = 0;
  /** Whether objects that look wrong depend on the results. */
  hasSuspects = false;
  readonly #reader: LookupReader;
  readonly #stop: AbortController = new AbortController();
  readonly #running: Promise<void>;

  constructor(respond: (list: List) => readonly KubeObject[]) {
    const { lists } = this;
    const client = {
      async *list<T extends KubeObject>(_: Resource<T>, { namespace, fieldSelector }: Partial<List> = {}) {
        const list = { namespace, fieldSelector };
        lists.push(list);
        const items = respond(list) as readonly DeepReadonly<T>[];
        for (let at = 0; at < items.length; at += PAGE) {
          yield { items: items.slice(at, at + PAGE), resourceVersion: "1", last: at + PAGE >= items.length };
        }
      },
    };
    const warn = (_: string, fields: object = {}): void => void this.warnings.push(JSON.stringify(fields));
    const env = resolveEnv({ clock: this.clock });
    this.#reader = new LookupReader({ client, env: { ...env, log: { ...env.log, warn } } });
    this.#reader.addUser({ hasSuspect: () => this.hasSuspects, changed: () => (this.changes += 1) });
    this.#running = this.#reader.run({ signal: this.#stop.signal });
  }

  /** Events about the object with this UID, or undefined if they are not known yet. */
  read(namespace: string, uid: string): readonly object[] | undefined {
    return this.#reader.read({ resource: resources.events, namespace, by: "about", value: uid }, []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.clock.advance(1_000);
    await this.#running;
  }
}

function eventAbout(uid: string, index: number): KubeObject {
  return {
    metadata: { name: `e-${index}`, uid: `event-${index}`, resourceVersion: "1" },
    involvedObject: { uid },
  } as never;
}

describe("the lookup reader", () => {
  it("reads each object of a list once, even if the list serves many lookups", async () => {
    let reads = 0;
    const events = Array.from({ length: 2_000 }, (_, index) => {
      const event = eventAbout("", index);
      Object.defineProperty(event, "involvedObject", {
        get: () => {
          reads += 1;
          return { uid: `job-${index % 1_000}` };
        },
      });
      return event;
    });
    await using reading = new Reading(() => events);
    for (let index = 0; index < 1_000; index += 1) reading.read("shop", `job-${index}`);
    await reading.clock.advance(1_000);
    expect(reading.lists).toHaveLength(1);
    expect(reading.read("shop", "job-7")).toEqual([events[7], events[1_007]]);
    expect(reads).toBe(events.length);
  });

  it("serves other namespaces while one has a long list", async () => {
    const many = Array.from({ length: 10_001 }, (_, index) => eventAbout("nobody", index));
    await using reading = new Reading(({ namespace, fieldSelector }) =>
      namespace === "crowd" && fieldSelector === undefined ? many : [],
    );
    for (let index = 0; index < 1_000; index += 1) reading.read("crowd", `job-${index}`);
    await reading.clock.advance(1_000);
    for (const name of ["a", "b"]) reading.read(name, "job");
    await reading.clock.advance(4_000);
    expect([reading.read("a", "job"), reading.read("b", "job")]).toEqual([[], []]);
    reading.hasSuspects = true;
    await reading.clock.advance(300_000);
    expect(reading.read("crowd", "job-999")).toEqual([]);
  });

  it("sends one request per lookup after a common list was too long", async () => {
    const many = Array.from({ length: 10_001 }, (_, index) => eventAbout("nobody", index));
    await using reading = new Reading(({ fieldSelector }) => (fieldSelector === undefined ? many : []));
    for (let round = 0; round < 5; round += 1) {
      for (let index = 0; index < 20; index += 1) reading.read("crowd", `job-${index}`);
      await reading.clock.advance(1_000);
    }
    await reading.clock.advance(20_000);
    expect(reading.lists.filter(({ fieldSelector }) => fieldSelector !== undefined)).toHaveLength(20);
    expect(reading.lists).toHaveLength(21);
  });

  it("logs a repeated failure once, and again if the error changes", async () => {
    let error = "the disk is full";
    await using reading = new Reading(() => {
      throw new Error(error);
    });
    reading.hasSuspects = true;
    for (const name of ["a", "b"]) reading.read(name, "job");
    await reading.clock.advance(300_000);
    expect(reading.lists.length).toBeGreaterThan(5);
    expect(reading.warnings).toHaveLength(1);
    error = "the disk is gone";
    await reading.clock.advance(61_000);
    expect(reading.warnings).toHaveLength(2);
  });

  it("keeps a result current while an object looks wrong, and reports only changes", async () => {
    let events = [eventAbout("job", 1)];
    await using reading = new Reading(() => events);
    reading.hasSuspects = true;
    reading.read("a", "job");
    await reading.clock.advance(180_000);
    expect({ lists: reading.lists.length, changes: reading.changes }).toEqual({ lists: 4, changes: 1 });
    events = [eventAbout("job", 1), eventAbout("job", 2)];
    await reading.clock.advance(61_000);
    expect(reading.changes).toBe(2);
    expect(reading.read("a", "job")).toHaveLength(2);
  });

  it("forgets results that are no longer needed", async () => {
    await using reading = new Reading(() => []);
    reading.read("a", "job");
    await reading.clock.advance(1_000);
    expect(reading.read("a", "job")).toEqual([]);
    await reading.clock.advance(60_000);
    expect(reading.read("a", "job")).toBeUndefined();
  });
});
