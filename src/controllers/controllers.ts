import { compareText, type Env } from "../library/base/index.ts";
import { isOfKubernetes, parseLabelSelector, type Resource, resources } from "../library/kube/index.ts";
import { type Finding, RootCauses, type ThresholdRules } from "../cluster/findings/index.ts";
import type { ControllerLogs, WantedLog } from "../cluster/logs/index.ts";
import {
  coverageOf,
  reportFrom,
  isInNamespaces,
  pluralOf,
  type ObjectFilter,
  type ObjectSource,
  unreadIn,
  unreadOfCronJobs,
} from "../cluster/sources/index.ts";
import { type Problems, ProblemTable, type ProblemSubject } from "../problems/index.ts";
import { CONTROLLER_STATUSES, type ControllersReport, type ControllerView } from "./report.ts";
import type { CommandInputs } from "./causes/command-inputs.ts";
import { KeptCauses } from "./causes/kept-causes.ts";
import { controllerViews } from "./controller-view.ts";
import { checkedTypes, whyUnselected } from "./coverage.ts";
import { Delays } from "./delays/delays.ts";
import { type FailingObject, savedObject } from "./failing/failing-object.ts";
import { judgeObjects, operatorProblems } from "./failing/judge.ts";
import type { LastSuccess } from "./failing/judge-schedules.ts";
import type { OverdueObject } from "./failing/overdue.ts";
import { failingFields, type ListedFailure, listObjects, objectView } from "./failing/views.ts";
import { type FailingController, judgeControllers, savedController } from "./judge.ts";
import { LEASES, unreadEvidence } from "./unread.ts";
import { jobControllerViews } from "./job-controllers.ts";
import { failedWebhookOf } from "./diagnoses/unreadable-type.ts";
import { mayHaveStopped, Processes, UNINSTALLED_AFTER_MS } from "./process/processes.ts";
import { programStates, type ProgramStates } from "./process/program-ids.ts";
import { splitType } from "./type-coverage.ts";
import { buildRows } from "./rows.ts";
import type { QueryContext } from "./row.ts";
import { FollowedObjects } from "./followed/followed-objects.ts";

export interface ControllersOptions {
  readonly thresholds?: ThresholdRules | undefined;
  /** Also measures the delays of objects that existed before the start, if they are younger than this. Defaults to 0. */
  readonly delayHistoryMs?: number;
  /** Extra inputs of a command. The sidecar has none. */
  readonly inspection?: CommandInputs | undefined;
  readonly logs?: ControllerLogs | undefined;
  /** The keys of the labels that name a failing object's team. */
  readonly ownerLabels?: readonly string[];
  /** Defaults to a new one. */
  readonly table?: ProblemTable;
  readonly env: Env;
}

/** With a selector, the report lacks the controllers without a matching object, and those of Jobs and CronJobs. */
export interface ControllersQuery extends ObjectFilter {
  /** The maximum length of each list of objects. */
  readonly limit: number;
}

export interface JudgedControllers extends Pick<ControllersReport, "controllers"> {
  readonly failing: readonly ListedFailure[];
  readonly successes: readonly LastSuccess[];
}

/**
 * Finds the controllers that have stopped reconciling, and measures how long the others take.
 *
 * As objects change, `followed` tracks which of them are waiting. The rest happens when someone asks: rows.ts groups
 * the types by controller and finds their processes, and investigate.ts picks each row's worst problem and its cause.
 * The two judges (judge.ts and failing/judge.ts) pass the result to the table of problems, which the report then shows.
 */
export class Controllers {
  readonly followed: FollowedObjects;
  readonly delays: Delays;
  readonly #source: ObjectSource;
  readonly #settings: Pick<QueryContext, "inspection" | "logs" | "thresholds">;
  readonly #ownerLabels: readonly string[];
  readonly #controllerProblems: Problems<FailingController>;
  readonly #objectProblems: Problems<FailingObject>;
  readonly #keptCauses: KeptCauses = new KeptCauses();
  /**
   * The last time that a query saw an API server outage. Errors that controllers logged around then aren't their fault.
   */
  #lastOutageAt: number = Number.NEGATIVE_INFINITY;

  constructor(source: ObjectSource, options: ControllersOptions) {
    const { thresholds, delayHistoryMs = 0, inspection, logs, table = new ProblemTable(), env } = options;
    this.#ownerLabels = options.ownerLabels ?? [];
    this.#controllerProblems = table.addKind("controller", savedController);
    this.#objectProblems = table.addKind("object", savedObject);
    this.#source = source;
    this.#settings = { inspection, logs, thresholds: thresholds ?? [] };
    this.delays = new Delays(source, { since: source.startedAt - delayHistoryMs, env });
    this.followed = new FollowedObjects({
      thresholds,
      isOnce: source.isOnce,
      problems: this.#objectProblems,
      headOf: (type, object) => source.digests.headOf?.(type, object),
      onGeneration: (type, object, measured) => this.delays.addGeneration(type, object, measured),
      env,
    });
    source.digests.follow(this.followed);
  }

  /** Returns all controllers but those of Jobs and CronJobs. `findings` are those of objects that blame a controller or a Lease. */
  views(query: ControllersQuery, findings: readonly Finding[]): readonly ControllerView[] {
    return this.#views(this.#buildContext(query, findings)).views;
  }

  /** Like `views`, but also returns all failing objects. */
  viewsWithObjects(
    query: ControllersQuery,
    findings: readonly Finding[],
  ): Pick<ControllersReport, "controllers" | "failingObjects"> {
    const context = this.#buildContext(query, findings);
    const { views, overdue } = this.#views(context);
    const { failing } = this.#judgeObjects(views, overdue, this.#isWhole(query), context);
    return { controllers: views, failingObjects: failing.map((one) => objectView(one, context.now)) };
  }

  /** Returns the logs that `views` would use, so that the caller can read them first. */
  wantedLogs(query: ControllersQuery, findings: readonly Finding[]): readonly WantedLog[] {
    const wanted: WantedLog[] = [];
    this.#views({ ...this.#buildContext(query, findings), onWantedLog: (log) => void wanted.push(log) });
    return wanted;
  }

  programStates(): ProgramStates {
    return programStates(this.#source.leases().items, this.followed.workloads);
  }

  /** Whether no problem is known, and no controller can have a finding. Much cheaper than a report. */
  isQuiet(): boolean {
    if (!this.#objectProblems.isEmpty || !this.#controllerProblems.isEmpty) return false;
    const now = this.#source.now();
    if (this.#source.digests.unreadable().some((one) => failedWebhookOf(one))) return false;
    const { items, knownUntil = now } = this.#source.leases();
    return this.followed.isQuiet(now) && !mayHaveStopped(items, this.followed.workloads, knownUntil);
  }

  #views(context: QueryContext): { views: readonly ControllerView[]; overdue: readonly OverdueObject[] } {
    const shown = this.followed.shown().filter((objects) => !whyUnselected(objects, context));
    const unreadable = this.#source.digests.unreadable();
    const { times, readyTimes } = this.followed;
    const history = { times, readyTimes, keptCauses: this.#keptCauses, overdue: [] };
    const views = controllerViews(buildRows(shown, unreadable, context), context, history);
    if (views.some(mayLackPermission)) this.#source.digests.relistRolesSoon?.();
    return { views, overdue: history.overdue };
  }

  /** Returns the rows, worst first, and the failing objects. Takes the same findings as `views`, and a `limit` of at least 1. Throws `BAD_SELECTOR`. */
  judge(query: ControllersQuery, findings: readonly Finding[]): JudgedControllers {
    return this.#judge(query, this.#buildContext(query, findings));
  }

  /** Returns the whole JSON. Takes the same findings as `views`. Throws `BAD_SELECTOR`. */
  report(query: ControllersQuery, findings: readonly Finding[]): ControllersReport {
    const { namespaces = [], selector } = query;
    const source = this.#source;
    const context = this.#buildContext(query, findings);
    const { controllers, failing } = this.#judge(query, context);
    const unread = [
      ...source.digests.unread(),
      ...unreadIn(unreadOfCronJobs(source.unread().list()), namespaces),
      ...unreadEvidence(source, controllers, context),
    ];
    const { checked, unchecked } = checkedTypes(
      this.followed.all(),
      context.unchecked,
      unreadIn(unread, namespaces),
      context,
    );
    const withOwnChecks = [resources.jobs, resources.cronJobs].filter(
      (type) => selector === undefined && typeof this.#count(type, namespaces) === "number",
    );
    return reportFrom(source, query, {
      controllers,
      ...failingFields(failing, query.limit, context.now),
      checked: [...checked, ...withOwnChecks.map(pluralOf)].toSorted(compareText),
      unchecked,
      notes: [...source.notes([]), ...this.followed.notes(context.isSelected), ...source.digests.notes()],
      unread,
    });
  }

  /** Returns the number of Jobs or CronJobs, or why it's unknown. */
  #count(type: Resource, namespaces: readonly string[]): number | string | undefined {
    const source = this.#source;
    const unread = unreadIn(source.unread().list(), namespaces).find(({ what }) => what === pluralOf(type));
    return unread?.message ?? source.serverLag().problem ?? source.count(type, namespaces);
  }

  #judge({ namespaces = [], selector }: ControllersQuery, context: QueryContext): JudgedControllers {
    const { now } = context;
    const source = this.#source;
    const count = (type: Resource): number | string | undefined => this.#count(type, namespaces);
    const { activity, accounts: delays } = this.delays;
    const objects = { job: count(resources.jobs), cronjob: count(resources.cronJobs) };
    const { views: profiled, overdue } = this.#views(context);
    const seen = [
      ...profiled,
      ...(selector === undefined ? jobControllerViews({ activity, delays, objects }, context) : []),
    ].filter(({ objects: { total }, status }) => selector === undefined || total > 0 || status === "unknown");
    const isWhole = this.#isWhole({ namespaces, selector });
    const partsOf = (view: ControllerView): readonly string[] => this.#partsOf(view, now);
    // A command asks again as it learns more about one moment, so its earlier findings were only drafts.
    const views = source.isOnce
      ? seen
      : judgeControllers(seen, { problems: this.#controllerProblems, isWhole, namespaces, partsOf, now });
    return {
      controllers: views.toSorted((a, b) => rank(a) - rank(b) || compareText(a.name, b.name)),
      ...this.#judgeObjects(views, overdue, isWhole, context),
    };
  }

  /** Whether the question covers all objects of the source. */
  #isWhole({ namespaces = [], selector }: ObjectFilter): boolean {
    const watched = this.#source.namespaces;
    const hasAll =
      namespaces.length === 0 || (watched.length > 0 && watched.every((name) => namespaces.includes(name)));
    return hasAll && selector === undefined;
  }

  /** A type whose conversion webhook fails doesn't hide that finding, because the failing list is its evidence. */
  #partsOf({ name, finding, workload, waiting, resources: types }: ControllerView, now: number): readonly string[] {
    if (finding?.reason === "NoLeader") return [LEASES];
    const ofProcess = workload ? [`${workload.kind.toLowerCase()}s.apps`] : ["processes"];
    if (finding?.reason === "NotRunning" || finding?.reason === "CrashLoop") return ofProcess;
    const failingLists = finding?.cause === "webhook-failed" ? this.#source.digests.unreadable() : [];
    const troubled = this.followed
      .troubledTypes(name, now)
      .filter((type) => !failingLists.some((one) => pluralOf(one.type) === type));
    if (troubled.length > 0) return troubled;
    return waiting > 0 && failingLists.length === 0 ? types : ofProcess;
  }

  #judgeObjects(
    views: readonly ControllerView[],
    overdue: readonly OverdueObject[],
    isWhole: boolean,
    context: QueryContext,
  ): Omit<JudgedControllers, "controllers"> {
    const [all, problems, ownerLabels] = [this.followed.all(), this.#objectProblems, this.#ownerLabels];
    if (problems.isEmpty) {
      const isCalm = all.every(({ failures, schedules }) => failures.isEmpty && schedules.isEmpty);
      if (isCalm && !overdue.some(({ severity }) => severity)) return { failing: [], successes: [] };
      problems.review(coverageOf(this.#source), context.now);
    }
    const ofOperators = operatorProblems(all, views, context);
    const { undated, successes } = judgeObjects(all, overdue, {
      ...context,
      problems,
      ownerLabels,
      namespaceLabels: ownerLabels.length > 0 ? this.followed.namespaceLabels() : new Map(),
      isOperatorProblem: (uid) =>
        isWhole ? ofOperators.has(uid) : problems.get(uid)?.detail?.isOperatorProblem === true,
    });
    const listed = listObjects(problems, undated).filter(context.isSelected);
    // The operator may have no finding among the selected objects.
    const asSelected = (one: ListedFailure): ListedFailure =>
      one.isOverdue ? one : { ...one, isOperatorProblem: ofOperators.has(one.uid ?? "") };
    return { failing: isWhole ? listed : listed.map(asSelected), successes };
  }

  /** Tells the table what can be seen now. */
  #review(now: number): void {
    if (this.#objectProblems.isEmpty && this.#controllerProblems.isEmpty) return;
    this.#endOutsideScope();
    const coverage = coverageOf(this.#source);
    this.#objectProblems.review(coverage, now);
    this.#controllerProblems.review(coverage, now);
    for (const { failures } of this.followed.all()) failures.endRetries(now);
  }

  /** Ends the restored problems of objects that the user no longer asks us to watch. */
  #endOutsideScope(): void {
    const { namespaces } = this.#source;
    if (namespaces.length === 0) return;
    const isOutside = ({ namespace }: ProblemSubject): boolean => namespace !== "" && !namespaces.includes(namespace);
    for (const { id } of this.#objectProblems.all().filter(isOutside)) this.#objectProblems.gone(id);
    for (const { id, detail } of this.#controllerProblems.all().filter(isOutside))
      if (detail?.hasObjects) this.#controllerProblems.gone(id);
  }

  #buildContext({ namespaces = [], selector = "", limit }: ControllersQuery, all: readonly Finding[]): QueryContext {
    const source = this.#source;
    const hasLabels = parseLabelSelector(selector);
    const lag = source.serverLag();
    const { outage } = source.describe();
    const serverProblem = outage?.until === null ? "the API server is unavailable" : lag.problem;
    const now = source.now();
    if (outage) this.#lastOutageAt = now;
    this.#review(now);
    const recentFrom = source.startedAt - UNINSTALLED_AFTER_MS;
    const links = source.digests.links();
    const types = this.followed.shown().map(({ waits }) => waits.type);
    const { items: leases, knownUntil: leasesKnownUntil = now } = source.leases();
    const evidence = {
      links,
      types,
      leases,
      leasesKnownUntil,
      workloads: this.followed.workloads,
      causes: new RootCauses(all),
    };
    return {
      now,
      limit,
      isOnce: source.isOnce,
      namespaces,
      isSelected: ({ metadata }) => isInNamespaces(namespaces, metadata.namespace) && hasLabels(metadata.labels),
      // A controller cannot reconcile a change before the API server has sent it, so that time does not count as waiting.
      coverageOf(type) {
        const { knownUntil, problem } = source.digests.coverageOf(type, namespaces);
        return { knownUntil: knownUntil - lag.atMostMs, problem: serverProblem ?? problem };
      },
      findings: all.filter(({ object }) => isInNamespaces(namespaces, object.namespace)),
      targets: source.processes(),
      processes: new Processes({ ...evidence, now, recentFrom }),
      workloads: this.followed.workloads,
      lastOutageAt: this.#lastOutageAt,
      links,
      details: source.digests.details,
      unchecked: source.digests.unchecked(),
      ...this.#settings,
      recentFrom,
    };
  }
}

/** Whether RBAC should be read again for this controller. Roles matter only for the workloads of custom types. */
function mayLackPermission({ workload, resources: types, status, findingAt }: ControllerView): boolean {
  const isTroubled = status === "critical" || status === "warning" || findingAt !== undefined;
  return isTroubled && workload !== null && types.some((type) => !isOfKubernetes(splitType(type).group));
}

function rank({ status }: ControllerView): number {
  return CONTROLLER_STATUSES.indexOf(status);
}
