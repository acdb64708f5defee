// Held events without a watch, for what an API server rarely sends.
import { expect, test } from "vitest";
import { VirtualClock } from "../../../src/library/base/index.ts";
import { HeldEvents } from "../../../src/library/cache/held-events.ts";
import { Store } from "../../../src/library/cache/store.ts";
import type { KubeObject, Span, WatchEvent } from "../../../src/library/kube/index.ts";

const PAGE_BYTES = 32 * 1024;

function metadataOf(name: string, resourceVersion = "1") {
  return { name, namespace: "shop", uid: `uid-${name}`, resourceVersion };
}

/** The bytes of an event are the name of its object. With "!", they cannot be decoded. */
function decode(type: string, { bytes, start, end }: Span): WatchEvent<KubeObject> {
  const name = bytes.toString("utf8", start, end).trim();
  if (name === "!") return { type: "UNDECODABLE", change: "MODIFIED", object: undefined, why: "damaged" };
  return { type: type as "MODIFIED", object: { metadata: metadataOf(name, "2") } };
}

/** The store has the objects a, b and c, and the policy accepts every event. */
function start() {
  const clock = new VirtualClock();
  const store = new Store<KubeObject>([]);
  for (const name of ["a", "b", "c"]) store.put({ metadata: metadataOf(name) });
  const applied: string[] = [];
  const held = new HeldEvents<KubeObject>({
    store,
    policy: { scan: () => undefined, mayHold: () => true },
    validate: (event) => event,
    apply: (event) => applied.push(`${event.type} ${"object" in event ? event.object?.metadata.uid : ""}`),
    clock,
  });
  const update = (name: string, text = name): void => {
    const scanned = metadataOf(name, "2");
    const bytes = { bytes: Buffer.from(text), start: 0, end: text.length };
    held.take({ type: "MODIFIED", object: { metadata: scanned }, undecoded: { scanned, bytes, decode } });
  };
  return { clock, held, applied, update };
}

test.for([
  ["fills a page", "a", PAGE_BYTES, []],
  ["is larger than a page", "a", PAGE_BYTES + 1, ["MODIFIED uid-a"]],
  ["is about an unknown object", "z", PAGE_BYTES, ["MODIFIED uid-z"]],
] as const)("an update that %s is applied immediately only if it cannot wait", ([, name, size, immediately]) => {
  const { held, applied, update } = start();
  update(name, name.padEnd(size));
  expect(applied).toEqual(immediately);
  held.releaseAll();
  expect(applied).toEqual([`MODIFIED uid-${name}`]);
});

test("small events share pages, so that more of them wait than there are pages", () => {
  const { applied, update } = start();
  for (let count = 0; count < 1_024; count += 1) update("a", "a".padEnd(PAGE_BYTES / 2));
  expect(applied).toEqual([]);
  update("a");
  expect(applied).toEqual(["MODIFIED uid-a", "MODIFIED uid-a"]);
});

test("the bytes of an event that waits survive the release of an older one", async () => {
  const { clock, held, applied, update } = start();
  update("a");
  await clock.advance(6_000);
  update("b");
  await clock.advance(4_000);
  expect(applied).toEqual(["MODIFIED uid-a"]);
  update("c", "c".padEnd(100));
  held.releaseAll();
  expect(applied).toEqual(["MODIFIED uid-a", "MODIFIED uid-b", "MODIFIED uid-c"]);
});

test("an event that turns out to be undecodable still names its object", () => {
  const { held, applied, update } = start();
  update("a", "!");
  held.releaseAll();
  expect(applied).toEqual(["UNDECODABLE uid-a"]);
});

test("a cache that has stopped delivers nothing that has waited", () => {
  const { held, applied, update } = start();
  update("a");
  held.close();
  held.releaseAll();
  expect(applied).toEqual([]);
});
