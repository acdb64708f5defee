// Turns the deviations of a run into words: what differs, how it came about, and what helps.
import { formatDuration } from "../../runtime/base/index.ts";
import type { Race, RaceDifference, RaceMoment } from "./answer.ts";
import type { Deviation } from "./compare.ts";
import type { Fact, FactKind } from "./facts.ts";
import { MAX_CREATES } from "./limits.ts";
import type { Delay, HeldEvent, Write } from "./recorder.ts";
import type { RunRecord } from "./run.ts";

/** Causes before their consequences. */
const ORDER: readonly FactKind[] = ["created", "deleted", "owner-first", "crashed", "status", "remains", "endless"];
const MAX_HELD_EVENTS = 3;

export function raceOf(deviations: readonly Deviation[], run: RunRecord, delay: Delay): Race {
  const sorted = deviations.toSorted((a, b) => ORDER.indexOf(a.fact.kind) - ORDER.indexOf(b.fact.kind));
  const blamed = sorted.find(({ fact }) => fact.write)?.fact.write ?? lastWriteDuringDelay(run);
  return {
    delayed: delay.resource,
    differences: sorted.map((deviation) => differenceOf(deviation, run)),
    timeline: blamed ? timelineOf(blamed, run) : [],
    cures: curesFor(sorted, run, blamed),
    log: run.problem?.kind === "ended" ? run.log : [],
  };
}

export function differenceOf({ fact, expected, actual }: Deviation, run: RunRecord): RaceDifference {
  const { kind, resource = null, name = null } = fact;
  return { kind, message: messageOf(fact, expected, actual, run), resource, name, expected, actual };
}

function messageOf(fact: Fact, expected: number, actual: number, { problem }: RunRecord): string {
  const object = `${fact.resource}/${fact.name}`;
  const counts = `${actual} instead of ${expected}`;
  const after = `after ${fact.step?.name}`;
  switch (fact.kind) {
    case "created":
    case "deleted":
      return `${fact.kind} ${object}: ${counts}`;
    case "owner-first":
      return `let ${fact.resource}/${fact.write?.name} go while one of its children was still there`;
    case "crashed":
    case "endless":
      return endOf(problem);
    case "status":
      if (Math.max(expected, actual) > 1) return `${after}, ${object} with ${fact.status}: ${counts}`;
      return `${after}, ${object} ${actual > expected ? "has" : "lacks"} ${fact.status}`;
    default:
      return `${after}, remaining ${object}: ${counts}`;
  }
}

function endOf(problem: RunRecord["problem"]): string {
  if (problem?.kind === "ended") return `the program ${problem.text}`;
  if (problem?.kind === "scenario") return `the scenario ${problem.text}`;
  return problem?.kind === "prolific" ? `was stopped at the limit of ${MAX_CREATES} created objects` : "never settled";
}

/** Such as `created pods/a-*`. */
export function titleOf({ kind, resource, name, status }: Fact): string {
  return [kind === "remains" ? "remaining" : kind, status, `${resource}/${name}`].filter(Boolean).join(" ");
}

/** The changes that had happened before the write, and that its cache lacked. Several watches may send the same one. */
function unseenBy(write: Write, { held }: RunRecord): readonly HeldEvent[] {
  const isOwnResult = ({ uid, version, arrivedAt }: HeldEvent): boolean =>
    uid === write.uid && (version === write.version || arrivedAt >= write.sentAt);
  const unseen = held.filter(
    (event) => event.arrivedAt <= write.answeredAt && event.deliveredAt > write.sentAt && !isOwnResult(event),
  );
  return [...new Map(unseen.map((event) => [event.version, event])).values()];
}

function lastWriteDuringDelay(run: RunRecord): Write | undefined {
  return run.writes.findLast((write) => write.actor === "program" && unseenBy(write, run).length > 0);
}

function causeOf(event: HeldEvent, { writes }: RunRecord): Write | undefined {
  const isSame = ({ verb, version }: Write): boolean =>
    version === event.version || (verb === "deleted" && event.verb === "deleted");
  return writes.find((write) => write.uid === event.uid && isSame(write));
}

function timelineOf(blamed: Write, run: RunRecord): readonly RaceMoment[] {
  const all = unseenBy(blamed, run);
  const own = all.filter((event) => causeOf(event, run)?.actor === "program");
  const unseen = (own.length > 0 ? own : all).slice(0, MAX_HELD_EVENTS);
  const [first] = unseen;
  const before = unseen.map((event) => {
    const cause = causeOf(event, run);
    const text = cause ? `the ${cause.actor} ${deedOf(cause)}` : `the cluster ${deedOf(event)}`;
    return { at: Math.min(cause?.sentAt ?? event.arrivedAt, blamed.sentAt), text };
  });
  const lacking = first ? `with ${unseen.length > 1 ? "those" : "that"} not yet delivered, ` : "";
  const after = first ? [{ at: first.deliveredAt, text: `the watch delivered ${first.resource}/${first.name}` }] : [];
  const moments = [...before, { at: blamed.sentAt, text: `${lacking}the program ${deedOf(blamed)}` }, ...after];
  const startAt = Math.min(...moments.map(({ at }) => at));
  return moments.map(({ at, text }) => ({ seconds: Math.round(at - startAt) / 1_000, text }));
}

function deedOf({ verb, resource, name }: Pick<Write, "verb" | "resource" | "name">): string {
  return `${verb} ${resource}/${name}`;
}

const LIVE_READ =
  "Before an action that cannot be repeated or undone, read the objects from the API server instead of the cache.";

const GO_CURES: readonly string[] = [
  "With controller-runtime 0.25, let reads wait for the program's own writes. Add to ctrl.Options: Client: client.Options{Cache: &client.CacheOptions{EnableReadYourWritesConsistency: new(true)}}",
  "That option is experimental. It does not help if the cache has a list of several namespaces, or if a type is written and read in different forms: typed, unstructured or metadata only.",
  "With client-go 0.36 alone, keep a consistency store: remember the resourceVersion of each write, and requeue until LastStoreSyncResourceVersion() of that cache has reached it.",
];

/** By the User-Agent. The first match counts. */
const FRAMEWORK_CURES: readonly (readonly [agent: RegExp, cures: readonly string[]])[] = [
  // The default of client-go begins with the name of the program, which may be that of any other framework.
  [/ \(\w+\/\w+\) kubernetes\//, GO_CURES],
  [
    /^stalewatch(?:\/|$)/,
    [
      "Turn the gate of the controller on, which is its default, and send each write through `write`: see docs/consistency.md.",
    ],
  ],
  [/^kopf\//, ["With kopf, an index is a cache: it may lack what a handler has just written, even to a status."]],
  [
    /^fabric8-kubernetes-client\//,
    [
      "With the Java Operator SDK, manage the children as dependent resources, whose cache includes what the program has created or changed.",
    ],
  ],
  // kube-rs sends none.
  [/^(?:kubernetes-client-\w+|Kubernetes Java Client|OpenAPI-Generator|python[\w-]*|node|undici|)(?:\/|$)/i, []],
  // Many programs in Go choose their own.
  [/./, GO_CURES],
];

export function curesOfFramework(userAgent: string): readonly string[] {
  return FRAMEWORK_CURES.find(([agent]) => agent.test(userAgent))?.[1] ?? [];
}

/** Waiting for its own writes does not help a program that lacks the change of another. */
function curesFor(deviations: readonly Deviation[], run: RunRecord, blamed: Write | undefined): readonly string[] {
  const unseen = blamed ? unseenBy(blamed, run) : [];
  const isForeign = unseen.length > 0 && unseen.every((event) => causeOf(event, run)?.actor !== "program");
  const ofFramework = isForeign ? [] : curesOfFramework(run.userAgent ?? "");
  const isDuplicate = deviations.some(
    ({ fact, expected }) => fact.kind === "created" && expected > 0 && fact.name?.endsWith("*"),
  );
  const fixedName = "Give each child a fixed name, so that the API server refuses a second one.";
  return [...ofFramework, ...(isDuplicate ? [fixedName] : []), LIVE_READ];
}

export function describeDelay({ resource, ms }: Delay): string {
  return `${resource} delayed by ${formatDuration(ms)}`;
}
