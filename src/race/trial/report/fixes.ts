// Chooses the advice that the report gives on how to fix a race, by the program's framework and by the kind of race.
//
// We recognize the framework by the program's Go library if that's known, and otherwise by its request headers. A
// controller-runtime operator that creates a duplicate child, for example, is told to wait for its own writes, to give
// children fixed names, and to read live before an irreversible action.
import type { Deviation } from "../judge/baseline.ts";
import type { RunRecord } from "../play/run-record.ts";
import type { GoLibrary } from "../setup.ts";
import { writeBehind } from "../play/late-events.ts";
import type { Blame } from "./blame.ts";

const LIVE_READ =
  "Before an action that cannot be repeated or undone, read the objects from the API server instead of the cache.";
const LATE_RESPONSE =
  "Objects can change while the controller waits for a response. Record what you expect before you send the write, never let a response replace a newer object, and retry a write after a conflict.";
const MERGED_EVENTS =
  "A reconcile may never see an object that was created and deleted. Clear expectations in the event handler, including on deletion, and give them a timeout.";
const FIXED_NAME = "Give each child a fixed name, so that the API server rejects a duplicate.";

interface GoFix {
  readonly library: GoLibrary["name"];
  /** The first minor version with which it works. */
  readonly since: number;
  readonly text: string;
}

const GO_FIXES: readonly GoFix[] = [
  {
    library: "controller-runtime",
    since: 20,
    text: 'With controller-runtime 0.20 or later, use the go/stalewatch package to skip a reconcile until the cache has its writes (docs/go.md). Create the manager with stalewatch.NewManager("NAME", config, options), add gate := stalewatch.NewGate("CONTROLLER", r), and end the builder with .WithOptions(gate.Options(mgr)).Complete(gate)',
  },
  {
    library: "controller-runtime",
    since: 25,
    text: "With controller-runtime 0.25, an experimental option lets reads wait for the controller's own writes instead (see docs/race.md for its limits). Add to ctrl.Options: Client: client.Options{Cache: &client.CacheOptions{EnableReadYourWritesConsistency: new(true)}}",
  },
  {
    library: "client-go",
    since: 0,
    text: "With client-go alone, keep expectations, as the ReplicaSet controller does: record each create and delete before you send it, and skip the key until its event has arrived.",
  },
  {
    library: "client-go",
    since: 36,
    text: "With client-go 0.36 alone, keep a consistency store: remember the resourceVersion of each write, and requeue until LastStoreSyncResourceVersion() of that cache has reached it.",
  },
];

/** The advice for other frameworks, by their User-Agent. */
export const FRAMEWORK_FIXES: readonly (readonly [agent: RegExp, fix: string])[] = [
  [
    /^stalewatch(?:\/|$)/,
    "Keep the controller's consistency gate enabled (the default), and send every write through `write`: see docs/consistency.md.",
  ],
  [
    /^kopf\//,
    "With kopf, an index is a cache: it may not yet contain what a handler has just written, even to a status.",
  ],
  [
    /^fabric8-kubernetes-client\//,
    "With the Java Operator SDK, write through context.resourceOperations(), which puts the result into the cache in 5.3 and later. In older versions, manage the children as dependent resources.",
  ],
];

/**
 * Matches client-go's default User-Agent. That starts with the program's name, which could look like any framework's.
 */
const AGENT_OF_CLIENT_GO = / \(\w+\/\w+\) kubernetes\//;
/** Many Go programs set their own User-Agent, but keep client-go's Accept header. */
const ACCEPT_OF_CLIENT_GO = /^application\/(?:json|vnd\.kubernetes\.protobuf), \*\/\*$/;

/** Returns the advice for the program's framework, which `goLibrary` or else the `headers` of one of its requests reveal. */
export function frameworkFixes(headers: RunRecord["headers"], goLibrary: GoLibrary | undefined): readonly string[] {
  const { "user-agent": agent = "", accept = "" } = headers ?? {};
  const fits = ({ library, since }: GoFix): boolean =>
    !goLibrary || (library === goLibrary.name && since <= (goLibrary.minorVersion ?? Infinity));
  if (goLibrary || AGENT_OF_CLIENT_GO.test(agent) || ACCEPT_OF_CLIENT_GO.test(accept))
    return GO_FIXES.filter(fits).map(({ text }) => text);
  return FRAMEWORK_FIXES.filter(([pattern]) => pattern.test(agent)).map(([, fix]) => fix);
}

/**
 * Returns all the advice for a race. The framework's advice is about waiting for your own writes, so we leave it out if
 * the cache was only missing other clients' changes.
 */
export function fixesFor(
  deviations: readonly Deviation[],
  run: RunRecord,
  blame: Blame | undefined,
  goLibrary: GoLibrary | undefined,
): readonly string[] {
  const unseen = blame?.unseen ?? [];
  const isForeign = unseen.length > 0 && unseen.every((event) => writeBehind(event, run)?.actor !== "program");
  const isDuplicate = deviations.some(
    ({ fact, expected }) => fact.kind === "created" && expected > 0 && fact.name?.endsWith("*"),
  );
  const lateness = run.plan.delay?.lateness;
  if (lateness === "answers") return [LATE_RESPONSE];
  const frameworkAdvice = isForeign ? [] : frameworkFixes(run.headers, goLibrary);
  return [
    ...frameworkAdvice,
    ...(isDuplicate ? [FIXED_NAME] : []),
    ...(lateness === "together" ? [MERGED_EVENTS] : []),
    LIVE_READ,
  ];
}
