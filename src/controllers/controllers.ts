import { compareText, type Env } from "../library/base/index.ts";
import { isOfKubernetes, parseLabelSelector, type Resource, resources } from "../library/kube/index.ts";
import { type Finding, RootCauses, type ThresholdRules } from "../cluster/findings/index.ts";
import type { ControllerLogs, WantedLog } from "../cluster/logs/index.ts";
import {
  reportFrom,
  isInNamespaces,
  type KnownLeases,
  linkKey,
  pluralOf,
  type ObjectFilter,
  type ObjectSource,
  type Unread,
  unreadIn,
  unreadOfCronJobs,
} from "../cluster/sources/index.ts";
import { CONTROLLER_STATUSES, type ControllersReport, type ControllerView } from "./report.ts";
import type { CommandInputs } from "./causes/command-inputs.ts";
import { KeptCauses } from "./causes/kept-causes.ts";
import { controllerViews } from "./controller-view.ts";
import { checkedTypes, whyUnselected } from "./coverage.ts";
import { Delays } from "./delays/delays.ts";
import { failingFields } from "./failing/groups.ts";
import { type JudgedObject, judgeFailingObjects } from "./failing/judge.ts";
import { jobControllerViews } from "./job-controllers.ts";
import { failedWebhookOf } from "./problems/unreadable-type.ts";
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
  readonly env: Env;
}

/** With a selector, the report lacks the controllers without a matching object, and those of Jobs and CronJobs. */
export interface ControllersQuery extends ObjectFilter {
  /** The maximum length of each list of objects. */
  readonly limit: number;
}

/**
 * Finds the controllers that have stopped reconciling, and measures how long the others take.
 *
 * As objects change, `followed` tracks which of them are waiting. The rest happens when someone asks: rows.ts groups
 * the types by controller and finds their processes, and investigate.ts picks each row's worst problem and its cause.
 * So findings aren't stored, and end as soon as their evidence does. Only a cause from a log outlives a query (see
 * causes/kept-causes.ts).
 */
export class Controllers {
  readonly followed: FollowedObjects;
  readonly delays: Delays;
  readonly #source: ObjectSource;
  readonly #settings: Pick<QueryContext, "inspection" | "logs" | "thresholds">;
  readonly #keptCauses: KeptCauses = new KeptCauses();
  /**
   * The last time that a query saw an API server outage. Errors that controllers logged around then aren't their fault.
   */
  #lastOutageAt: number = Number.NEGATIVE_INFINITY;

  constructor(source: ObjectSource, { thresholds, delayHistoryMs = 0, inspection, logs, env }: ControllersOptions) {
    this.#source = source;
    this.#settings = { inspection, logs, thresholds: thresholds ?? [] };
    this.delays = new Delays(source, { since: source.startedAt - delayHistoryMs, env });
    this.followed = new FollowedObjects({
      thresholds,
      isOnce: source.isOnce,
      headOf: (type, object) => source.digests.headOf?.(type, object),
      onGeneration: (type, object, measured) => this.delays.addGeneration(type, object, measured),
      env,
    });
    source.digests.follow(this.followed);
  }

  /** Returns all controllers but those of Jobs and CronJobs. `findings` are those of objects that blame a controller or a Lease. */
  views(query: ControllersQuery, findings: readonly Finding[]): readonly ControllerView[] {
    return this.#views(this.#buildContext(query, findings));
  }

  /** Returns the logs that `views` would use, so that the caller can read them first. */
  wantedLogs(query: ControllersQuery, findings: readonly Finding[]): readonly WantedLog[] {
    const wanted: WantedLog[] = [];
    this.#views({ ...this.#buildContext(query, findings), onWantedLog: (log) => void wanted.push(log) });
    return wanted;
  }

  /** Returns all failing objects, given the `views` of all controllers. */
  failingObjects(views: readonly ControllerView[]): readonly JudgedObject[] {
    const all = this.followed.all();
    if (all.every(({ failures }) => failures.isEmpty)) return [];
    return judgeFailingObjects(all, views, this.#buildContext({ limit: 0 }, []));
  }

  programStates(): ProgramStates {
    return programStates(this.#source.leases().items, this.followed.workloads);
  }

  /** Whether no controller can have a finding. Much cheaper than a report. */
  isQuiet(): boolean {
    const now = this.#source.now();
    if (this.#source.digests.unreadable().some((one) => failedWebhookOf(one))) return false;
    const { items, knownUntil = now } = this.#source.leases();
    return this.followed.isQuiet(now) && !mayHaveStopped(items, this.followed.workloads, knownUntil);
  }

  #views(context: QueryContext): readonly ControllerView[] {
    const shown = this.followed.shown().filter((objects) => !whyUnselected(objects, context));
    const unreadable = this.#source.digests
      .unreadable()
      .map((one) => ({ ...one, former: this.followed.formerRows.get(linkKey(one.type)) }));
    const history = { times: this.followed.times, keptCauses: this.#keptCauses };
    const views = controllerViews(buildRows(shown, unreadable, context), context, history);
    if (views.some(mayLackPermission)) this.#source.digests.relistRolesSoon?.();
    return views;
  }

  /** Returns the whole JSON, worst controller first. Takes the same findings as `views`. Throws `BAD_SELECTOR`. */
  report(query: ControllersQuery, findings: readonly Finding[]): ControllersReport {
    const { namespaces = [], selector } = query;
    const source = this.#source;
    const context = this.#buildContext(query, findings);
    const unreadJobs = unreadIn(unreadOfCronJobs(source.unread().list()), namespaces);
    const count = (type: Resource): number | string | undefined =>
      unreadJobs.find(({ what }) => what === pluralOf(type))?.message ??
      source.serverLag().problem ??
      source.count(type, namespaces);
    const objects = { job: count(resources.jobs), cronjob: count(resources.cronJobs) };
    const { activity, accounts: delays } = this.delays;
    const views = [
      ...this.#views(context),
      ...(selector === undefined ? jobControllerViews({ activity, delays, objects }, context) : []),
    ].filter(({ objects: { total }, status }) => selector === undefined || total > 0 || status === "unknown");
    const unread = [
      ...source.digests.unread(),
      ...unreadJobs,
      ...unreadLeases(source.leases(), views),
      ...unreadMetrics(context),
    ];
    const { checked, unchecked } = checkedTypes(
      this.followed.all(),
      context.unchecked,
      unreadIn(unread, namespaces),
      context,
    );
    const withOwnChecks = [resources.jobs, resources.cronJobs].filter((type) => typeof count(type) === "number");
    return reportFrom(source, query, {
      controllers: views.toSorted((a, b) => rank(a) - rank(b) || compareText(a.name, b.name)),
      ...failingFields(judgeFailingObjects(this.followed.all(), views, context), query.limit, context.now),
      checked: [...checked, ...(selector === undefined ? withOwnChecks.map(pluralOf) : [])].toSorted(compareText),
      unchecked,
      notes: [
        ...source.notes([]),
        ...this.followed.notes(context.isSelected),
        ...source.digests.notes(),
        ...this.#lostRows(views, context),
      ],
      unread,
    });
  }

  /** Notes on the controllers that had a row until their type could no longer be read. */
  #lostRows(views: readonly ControllerView[], { unchecked }: QueryContext): readonly string[] {
    return [...this.followed.formerRows.values()].flatMap(({ name, type }) => {
      const why = unchecked.find((one) => one.type === type);
      const hasRow = views.some((view) => view.name === name);
      return why && !hasRow ? `controller ${name} is no longer checked: ${type}: ${why.message}` : [];
    });
  }

  #buildContext({ namespaces = [], selector = "", limit }: ControllersQuery, all: readonly Finding[]): QueryContext {
    const source = this.#source;
    const hasLabels = parseLabelSelector(selector);
    const lag = source.serverLag();
    const { outage } = source.describe();
    const serverProblem = outage?.until === null ? "the API server is unavailable" : lag.problem;
    const now = source.now();
    if (outage) this.#lastOutageAt = now;
    const recentFrom = source.startedAt - UNINSTALLED_AFTER_MS;
    const links = source.digests.links();
    const types = this.followed.shown().map(({ waits }) => waits.type);
    const { items, unconfirmed: unconfirmedLeases = [], knownUntil: leasesKnownUntil = now } = source.leases();
    const evidence = {
      links,
      types,
      leases: [...items, ...unconfirmedLeases],
      unconfirmedLeases,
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

/** Reports that Leases cannot be read. That is serious if a controller looks uninstalled, because it may have stopped instead. */
function unreadLeases({ problem }: KnownLeases, views: readonly ControllerView[]): readonly Unread[] {
  if (problem === undefined) return [];
  const required = views.some(({ finding }) => finding?.cause === "not-installed");
  const message = `cannot determine which controllers have a leader: ${problem}`;
  return [{ what: pluralOf(resources.leases), namespace: null, required, message }];
}

/** The user has asked for the metrics, and only they can show a stuck worker. */
function unreadMetrics({ inspection }: QueryContext): readonly Unread[] {
  if (typeof inspection?.metrics !== "string") return [];
  return [
    { what: "metrics", namespace: null, required: true, message: `metrics were not read: ${inspection.metrics}` },
  ];
}
