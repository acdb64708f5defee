// Which refusals of the API server in conditions and Events are a fault of the program.
import { describe, expect, it } from "vitest";
import type { CauseEvidence } from "../../../src/controllers/causes/evidence.ts";
import { evidenceInObjects, isOwnRefusal } from "../../../src/controllers/causes/refusals.ts";
import type { Digest, Wait } from "../../../src/cluster/profiles/index.ts";
import {
  ago,
  contextOf,
  denial,
  detailsOf,
  digest,
  type EventShape,
  forbidden,
  NOW,
  objectsOf,
  processOf,
  UNSERVED,
  wait,
  warning,
  WEBHOOK,
  WIDGETS,
  workload,
} from "./facts.ts";

interface Scene {
  readonly waits?: readonly Wait[];
  readonly events?: readonly EventShape[];
  readonly startedAt?: number;
  readonly process?: object;
  readonly context?: object;
  readonly type?: object;
}

function evidenceOf(objects: readonly Digest[], scene: Scene = {}): readonly CauseEvidence[] {
  const { waits = [], events = [], startedAt, process, type = WIDGETS } = scene;
  const context = contextOf({ details: detailsOf({ events: events.map(warning) }), ...scene.context });
  return evidenceInObjects(objectsOf(objects, { type }), waits, { process: processOf(process), startedAt }, context);
}

const written = (age: string): object => ({ at: ago(age) });
const failing = (fields: object = {}, key = "shop/a"): Digest =>
  digest(key, { state: "failing", statusWrite: written("5m"), ...fields });

const refused = (key: string, age: string, refusal: object = denial()): Digest =>
  digest(key, { refusal: { ...refusal, ...written(age) } });

describe("a refusal in a condition", () => {
  it("raises a finding about its object", () => {
    const object = refused("shop/a", "5m");
    const next = [{ text: "Read the full error.", command: "kubectl -n shop describe widgets.example.com a" }];
    expect(evidenceOf([object])).toEqual([
      {
        kind: "quoted-refusal",
        about: ["shop/a"],
        firstAt: ago("5m"),
        lastAt: NOW,
        alone: {
          reason: "RequestRefused",
          message: "It cannot reconcile Widget shop/a",
          since: ago("5m"),
          object,
          next,
        },
        report: { refusal: object.refusal, source: "condition", namespace: "shop" },
      },
    ]);
  });

  it("comes after older ones, and mentions them", () => {
    const found = evidenceOf([refused("shop/a", "5m"), refused("shop/b", "9m")]);
    expect(found.map(({ alone }) => alone?.message)).toEqual([
      "It cannot reconcile Widget shop/b and others",
      "It cannot reconcile Widget shop/a and others",
    ]);
  });

  it("is ignored if the query does not select its object", () => {
    expect(evidenceOf([refused("shop/a", "5m")], { context: { isSelected: () => false } })).toEqual([]);
  });

  it("is ignored if it is about another account", () => {
    expect(evidenceOf([refused("shop/a", "5m", denial({ account: "shop/tenant" }))])).toEqual([]);
  });

  it.each([
    [1, 0, false],
    [2, 1, true],
    [2, 2, false],
  ])("about a missing type counts in %i objects, next to %i with another refusal: %s", (lacking, others, expected) => {
    const refusals = [
      ...Array.from({ length: lacking }, () => UNSERVED),
      ...Array.from({ length: others }, () => WEBHOOK),
    ];
    const found = evidenceOf(refusals.map((refusal, index) => refused(`shop/${index}`, "5m", refusal)));
    expect(found).toHaveLength(expected ? lacking + others : others);
  });
});

describe("a refusal in an Event", () => {
  const message = forbidden();
  const busy = (age: string): Digest => failing({ state: "active", work: written(age) });
  const longAgo = failing({ statusWrite: written("50m") });

  it.each<[string, boolean, Digest, EventShape?, Scene?]>([
    ["about a failing object", true, failing()],
    ["about a healthy object", false, failing({ state: "active" })],
    ["about an object that waits", true, digest("shop/a"), {}, { waits: [wait("shop/a", "5m")] }],
    ["about work that has lasted a minute", true, busy("60s")],
    ["about work that has lasted 59s", false, busy("59s")],
    ["about an object that was changed 59m ago", true, failing({ specWrite: written("59m") })],
    ["about an object that was changed an hour ago", false, failing({ specWrite: written("1h") })],
    ["about an object that is not selected", false, failing(), {}, { context: { isSelected: () => false } }],
    ["about a type of Kubernetes", false, failing(), {}, { type: { ...WIDGETS, group: "apps" } }],
    ["about another object", false, failing(), { about: "shop/b" }],
    ["about a cluster-scoped object", true, failing({}, "a"), { about: "a" }],
    ["in another namespace than its object", false, failing(), { namespace: "web" }],
    ["of the type Normal", false, failing(), { type: "Normal" }],
    ["with another message", false, failing(), { message: "invalid URL" }],
    ["from 5s before the status", true, failing(), { last: "5m5s" }],
    ["from 6s before the status", false, failing(), { last: "5m6s" }],
    ["from before the process started", false, failing(), { last: "61s" }, { startedAt: ago("60s") }],
    ["from 20m ago", true, longAgo, { last: "20m" }],
    ["from more than 20m ago", false, longAgo, { last: "20m1s" }],
  ])("%s counts: %s", (_, expected, object, shape, scene) => {
    const found = evidenceOf([object], { events: [{ message, ...shape }], ...scene });
    expect(found.map(({ report }) => report?.source)).toEqual(expected ? ["event"] : []);
  });

  it.each([
    ["30m", "9m"],
    ["6m", "6m"],
  ])("that began 9m ago, about a spec from %s ago, counts from %s ago", (changed, since) => {
    const found = evidenceOf([failing({ specWrite: written(changed) })], { events: [{ message, first: "9m" }] });
    expect(found.map(({ firstAt }) => firstAt)).toEqual([ago(since)]);
  });

  it("is not looked for while all objects are healthy", () => {
    const details = detailsOf({});
    evidenceOf([failing({ state: "active" })], { context: { details } });
    expect(details.lists).toEqual([]);
  });

  it("does not make its object one of several if a condition has the refusal too", () => {
    const found = evidenceOf([failing({ refusal: denial() })], { events: [{ message }] });
    expect(found.map(({ alone }) => alone?.message)).toEqual(Array(2).fill("It cannot reconcile Widget shop/a"));
  });
});

const webhook = (host: string): EventShape => ({
  message: `failed calling webhook "check.example.com": Post "https://${host}.svc:443/"`,
});
const child = (fields: object = {}, kind = "StatefulSet"): Scene => ({
  context: { workloads: { ownedBy: (uid: string) => (uid === "shop/a" ? [workload(fields, "shop/db", kind)] : []) } },
});

describe("a refusal in an Event about the workload of a failing object", () => {
  const evidenceWith = (shape: EventShape, scene?: Scene): readonly CauseEvidence[] => {
    const events = [{ kind: "StatefulSet", about: "shop/db", message: forbidden(), first: "3m", last: "1m", ...shape }];
    return evidenceOf([failing()], { ...child(), events, ...scene });
  };

  it("is evidence about that object", () => {
    const report = { refusal: denial(), source: "child", namespace: "shop" };
    expect(evidenceWith({})).toMatchObject([{ about: ["shop/a"], firstAt: ago("3m"), report }]);
  });

  it.each<[string, boolean, EventShape, Scene?]>([
    [
      "about the ReplicaSet of a Deployment",
      true,
      { kind: "ReplicaSet", about: "shop/db-6f8d9c7b5" },
      child({}, "Deployment"),
    ],
    ["about another workload", false, { about: "shop/db-2" }],
    ["in another namespace", false, { namespace: "web" }],
    ["of the type Normal", false, { type: "Normal" }],
    ["that has repeated for a minute", true, { first: "2m" }],
    ["that has repeated for 59s", false, { first: "119s" }],
    ["that has paused for twice its span", true, { first: "6m", last: "4m" }],
    ["that has paused for longer", false, { first: "6m1s", last: "4m1s" }],
    ["that has paused for more than 20m", false, { first: "2h", last: "20m1s" }],
    ["with a status of the workload 1s later", true, {}, child({ statusWrite: written("59s") })],
    ["with a status of the workload 2s later", false, {}, child({ statusWrite: written("58s") })],
    ["with another message", false, { message: "exceeded quota" }],
    ["about another account", false, { message: forbidden("ops:other") }, { process: { link: { isGuess: true } } }],
    ["about an owner reference", false, { message: "is forbidden: cannot set blockOwnerDeletion" }],
    ["while the program is not known", false, {}, { process: { workload: undefined } }],
    [
      "about a webhook, while the program is not known",
      false,
      webhook("widget-webhook.ops"),
      { process: { workload: undefined } },
    ],
    ["about a webhook that is named like the program", true, webhook("acme-widget-webhook.ops")],
    ["about a webhook with a generic name", true, webhook("admission-webhook-service.ops")],
    ["about the webhook of another program", false, webhook("gadget-webhook.ops")],
    ["about a webhook in another namespace", false, webhook("widget-webhook.web")],
    [
      "about a webhook next to a program with a generic name",
      true,
      webhook("gadget-webhook.ops"),
      { process: { workload: workload({}, "ops/controller-manager") } },
    ],
  ])("%s counts: %s", (_, expected, shape, scene) => {
    expect(evidenceWith(shape, scene)).toHaveLength(Number(expected));
  });
});

describe("whether a refused account is that of the program", () => {
  const guessed = { link: { isGuess: true } };

  it.each([
    ["that of its workload", true, "ops/widget-operator", {}, "ops/a"],
    ["another one", false, "ops/other", {}, "shop/a"],
    ["another one, if the workload is a guess", true, "ops/other", guessed, "shop/a"],
    ["another one, if the workload is not known", true, "ops/other", { workload: undefined }, "shop/a"],
    ["one in the namespace of the object, if the workload is a guess", false, "shop/other", guessed, "shop/a"],
    ["one in a namespace that only begins alike", true, "shop-system/other", guessed, "shop/a"],
    ["any, for a cluster-scoped object, if the workload is a guess", true, "shop/other", guessed, "a"],
  ])("%s: %s", (_, expected, account, process, key) => {
    expect(isOwnRefusal(denial({ account }), processOf(process), digest(key))).toBe(expected);
  });
});
