// Decides when a trial proves nothing, and tells the user what to fix.
//
// Suppose that the user forgot a CRD, so the API server rejects every child that the controller tries to create. All
// runs would look the same, and "no race found" would be misleading. The same goes for a program that crashes or acts
// randomly without any delay. A problem in a delayed run is different, because it may be the race itself.
import { formatDuration, StalewatchError } from "../../../library/base/index.ts";
import { Baseline } from "./baseline.ts";
import { MAX_CREATES, type RunProblem } from "../play/limits.ts";
import type { FailedRequest } from "../play/refusals.ts";
import { hasCreated, isFailedStart, type RunRecord } from "../play/run-record.ts";
import type { TypeSelection } from "./type-selection.ts";

/** The trial shows neither a race nor that there is none. */
export class InconclusiveError extends StalewatchError {
  override readonly name: string = "InconclusiveError";
  /** The last lines of the program, or of the scenario if that has failed. */
  readonly log: readonly string[];

  constructor(message: string, remedy: string, log: readonly string[]) {
    super("RACE_INCONCLUSIVE", message, remedy);
    this.log = log;
  }
}

/** The program needs a feature that the embedded API server lacks, and a real one has. */
export class MissingFeatureError extends InconclusiveError {}

interface SceneSoFar {
  readonly last: RunRecord | undefined;
  /** Whether the program has sent a request in any run. */
  readonly hasConnected: boolean;
  readonly undelayed: readonly RunRecord[];
  readonly mayStartAgain: boolean;
  /** Whether the baseline has all of its runs. */
  readonly isComplete: boolean;
}

const GET_ASSETS = "use a real API server: export KUBEBUILDER_ASSETS=$(setup-envtest use -p path)";
const USE_KUBECONFIG = "make it read the KUBECONFIG variable, or pass {kubeconfig} in an argument";
/** After this many requests for a missing path, we assume that the program needs it, and isn't just probing for it. */
const RETRIES = 3;

/** Returns why the runs of a scene cannot prove anything, or undefined while they can continue. */
export function noProofError(trial: SceneSoFar): InconclusiveError | undefined {
  const { last, hasConnected, undelayed, mayStartAgain, isComplete } = trial;
  if (!last) return undefined;
  if (last.lacks !== undefined && last.plan.purpose !== "delayed") return lackError(last.lacks, last);
  if (isFailedStart(last) && mayStartAgain) return undefined;
  if (last.problem && (isFailedStart(last) || last.plan.purpose !== "delayed"))
    return problemError(last.problem, last, hasConnected);
  const [first, second] = undelayed;
  const blocked = first && second && diagnoseBlock(first, second);
  const baseline = undelayed.filter(({ plan }) => plan.purpose === "baseline");
  return blocked ?? (isComplete ? diagnoseRandomness(baseline) : undefined);
}

function lackError(what: string, { log }: RunRecord): InconclusiveError {
  return new MissingFeatureError(`the controller needs ${what}, which the embedded API server lacks`, GET_ASSETS, log);
}

/** Returns an error if the same missing path or rejected create blocked the program in both runs. */
function diagnoseBlock(first: RunRecord, second: RunRecord): InconclusiveError | undefined {
  const inBoth = (find: (run: RunRecord) => readonly FailedRequest[]): FailedRequest | undefined =>
    find(second).find(({ subject }) => find(first).some((other) => other.subject === subject));
  const path = inBoth(missingPaths);
  if (path) return lackError(path.request, second);
  const create = inBoth(blockedCreates);
  if (!create) return undefined;
  const message = `the API server rejected every attempt to create ${create.subject}: ${create.message}`;
  const remedy = create.isUnserved
    ? "pass that type's CustomResourceDefinition with --crd"
    : "fix the sample. Defaulting webhooks only run if they are in --install";
  return new InconclusiveError(message, remedy, second.log);
}

function missingPaths(run: RunRecord): readonly FailedRequest[] {
  const missing = run.refusals.filter(({ isUnserved, isForType }) => run.isEmbedded && isUnserved && !isForType);
  return missing.filter(({ count }) => count >= RETRIES || !hasCreated(run));
}

/**
 * Returns the creates that never succeeded. We treat a create of an unserved type as a harmless probe, unless the
 * program created nothing at all.
 */
function blockedCreates(run: RunRecord): readonly FailedRequest[] {
  // A server-side apply only turns out to be a create or an update once it succeeds.
  const hasSucceeded = ({ subject, request }: FailedRequest): boolean =>
    run.writes
      .filter(({ actor, resource }) => actor === "program" && resource === subject)
      .some(({ verb }) => verb === "created" || (verb === "changed" && request.startsWith("PATCH")));
  // Skip Leases, because their writes aren't recorded. A program that never gets its Lease does nothing else anyway.
  const creates = run.refusals.filter(
    ({ isCreate, isOfProxy, subject }) => isCreate && !isOfProxy && !subject.startsWith("leases."),
  );
  return creates.filter((refusal) => !hasSucceeded(refusal) && !(refusal.isUnserved && hasCreated(run)));
}

function diagnoseRandomness(baseline: readonly RunRecord[]): InconclusiveError | undefined {
  if (new Baseline(baseline).provesSomething) return undefined;
  const remedy = "use a scenario whose result does not depend on chance or timing";
  const log = baseline.at(-1)?.log ?? [];
  return new InconclusiveError(
    "the controller's results have nothing in common across the runs without a delay",
    remedy,
    log,
  );
}

/** Returns the error for a trial that has found no type to delay. */
export function nothingToDelayError({ wanted, changed, unchanged, unwanted }: TypeSelection): InconclusiveError {
  if (changed.length > 0)
    return new InconclusiveError(
      `the controller does not write any ${changed.join(" or ")}, so there are no responses to delay`,
      "choose another kind of delay with --try",
      [],
    );
  const message =
    unchanged.length > 0
      ? `the scenario does not change any ${unchanged.join(" or ")}`
      : `the controller does not watch ${wanted}`;
  const watched = [...unchanged, ...unwanted].toSorted().join(", ");
  return new InconclusiveError(`${message}, so there is nothing to delay`, `it watches ${watched}`, []);
}

function problemError(problem: RunProblem, run: RunRecord, hasConnected: boolean): InconclusiveError {
  if (problem.kind === "scenario")
    return new InconclusiveError(`the scenario ${problem.text}`, "fix it so that it exits with code 0", problem.log);
  const [message, remedy] = describeProblem(problem, run, hasConnected);
  // A program that's waiting for its webhook is already watching, so an earlier 404, as for its Lease, isn't the cause.
  const refusal = run.refusals.findLast(({ status }) => problem.kind !== "webhook" || status !== 404);
  const mayExplain = refusal && problem.kind !== "prolific" && problem.kind !== "restless";
  const refused = mayExplain ? `. Its last rejected request was ${refusal.request} (${refusal.message})` : "";
  return new InconclusiveError(`the controller ${message}${refused}`, remedy, run.log);
}

function describeProblem(
  problem: Exclude<RunProblem, { kind: "scenario" }>,
  run: RunRecord,
  hasConnected: boolean,
): readonly [message: string, remedy: string] {
  switch (problem.kind) {
    case "ended":
      if (!isFailedStart(run)) return [`${problem.text} in a run without a delay`, "read its log"];
      if (hasConnected) return [`${problem.text} before its first watch`, "read its log"];
      return [`${problem.text} before its first request`, `read its log. If it finds no cluster, ${USE_KUBECONFIG}`];
    case "silent": {
      const message = `sent no requests in ${formatDuration(problem.limitMs)}`;
      if (hasConnected) return [`${message}, although it did in another run`, "read its log, and check the load"];
      return [`${message}, so it seems to ignore KUBECONFIG`, USE_KUBECONFIG];
    }
    case "unwatched":
      return [`is not watching anything after ${formatDuration(problem.limitMs)}`, "read its log"];
    case "webhook":
      return [
        `did not respond for ${formatDuration(problem.limitMs)} as ${problem.text}`,
        "read its log. If you have turned its webhooks off, remove them from the installation",
      ];
    case "idle":
      return ["did not write anything", run.namespaceAdvice ?? "read its log, and apply a sample that it acts on"];
    case "prolific":
      return [
        `was stopped at the limit of ${MAX_CREATES} created objects, in a run without a delay`,
        "use a smaller sample, or find out why it does not stop",
      ];
    default: {
      const last = run.writes.findLast(({ actor }) => actor === "program");
      return [
        `never settles: it is still writing after more than ${formatDuration(problem.limitMs)}, in a run without a delay`,
        `find out why it keeps changing ${last ? `${last.resource}/${last.name}` : "objects"}. Changes to timestamps alone do not count`,
      ];
    }
  }
}
