import { type MetricDefinition, Supervisor } from "../../../runtime/base/index.ts";
import type { Informer } from "../../../runtime/cache/index.ts";
import type { ControllerStatus } from "../../../runtime/controller/index.ts";
import {
  type DeepReadonly,
  describeDiscoveryError,
  discoveryErrorOf,
  type Job,
  resources,
} from "../../../runtime/kube/index.ts";
import type { Routes, Undated } from "../../../runtime/status/index.ts";
import {
  asCacheOf,
  FindingLog,
  Findings,
  isNarrow,
  jobsMetrics,
  LookupReader,
  type OwnerDiscovery,
  pluralOf,
  requiredTypes,
  SavedStates,
  selectedAnswer,
  type Selection,
  UnreadParts,
} from "../index.ts";
import { countJobs, type Finding, groupsOf, ObjectCounts, withoutTerminationMessage } from "../../findings/index.ts";
import { type JobsAnswer, jobsSections, type JobsState, pageFindings, type RankedSection } from "../../status/index.ts";
import type { Monitor, MonitorPart, Task } from "../../parts/definition.ts";
import {
  hasEvaluatedFirstLists,
  informersOf,
  type JobsEvaluator,
  jobsEvaluators,
  readOnlyMeter,
} from "./groups.ts";
import { scopeOf } from "../../sidecar/options.ts";
import { blamesController, explainByServer, serverLagOf } from "../../sources/watched/server-lag.ts";
import { addUnread, listProblem } from "../../sources/watched/cache-health.ts";

/** Finds the Jobs that are stuck or have failed. */
export class JobsPart implements MonitorPart {
  static readonly metrics: readonly MetricDefinition[] = jobsMetrics;
  static readonly sections: readonly RankedSection[] = jobsSections;

  readonly routes: Routes = { jobs: (query) => this.answer(query) };
  readonly tasks: readonly Task[];
  readonly #monitor: Monitor;
  readonly #findings: Findings;
  readonly #lookups: LookupReader;
  /** One per namespace, or one for all. */
  readonly #evaluators: readonly JobsEvaluator[];

  #explained: () => ReadonlyMap<string, NonNullable<Finding["causedBy"]>> = () => new Map();

  /** Throws `BAD_FEATURE_GATE`. */
  constructor(monitor: Monitor) {
    const { options, client, discovery, env } = monitor;
    const { namespaces = [], stateDir: dir } = options;
    this.#monitor = monitor;
    const findings = (this.#findings = new Findings(env, options.thresholds, env.clock.now()));
    const lookups = (this.#lookups = new LookupReader({ client, env, namespaces }));
    const findingLog = new FindingLog(env);
    const savedStates = dir === undefined ? undefined : new SavedStates({ dir, env });
    this.#evaluators = jobsEvaluators(options, { client, discovery, findings, findingLog, lookups, savedStates, env });
    const readOnly = { ...env, meter: readOnlyMeter(env.meter) };
    const evaluate: Task["run"] = async ({ signal }) => {
      const groups = new Supervisor(signal);
      for (const { group } of this.#evaluators)
        groups.start((stop) => group.run({ signal: stop, client, env: readOnly }));
      await groups.ended().finally(() => findingLog.end());
    };
    this.tasks = [{ run: evaluate }, ...this.#discoveries(), lookups, ...(savedStates ? [savedStates] : [])];
  }

  /** Caches that the checks read. */
  informers(): readonly Informer[] {
    return this.#evaluators.flatMap(({ group }) => informersOf(group));
  }

  controllers(): readonly ControllerStatus[] {
    return this.#evaluators.flatMap(({ group }) => group.status().controllers);
  }

  /** The findings that blame a controller or a lease, unless the lag of the API server explains them. */
  findingsOfControllers(now: number): readonly Finding[] {
    const findings = this.#findings.filter(blamesController, now);
    const lag = serverLagOf(this.#monitor.heads.watchCaches(), now);
    return findings.filter((finding) => explainByServer(finding, lag, now) === finding);
  }

  /**
   * Lets findings with these causes follow from a finding of another part. Their metrics do not change, because rules from an earlier
   * release would then raise no alert at all.
   */
  explainBy(causes: () => ReadonlyMap<string, NonNullable<Finding["causedBy"]>>): void {
    this.#explained = causes;
  }

  /** Unlike the route, it visits no healthy Job and updates no ages. */
  pageState(): JobsState {
    const { objects, notes } = this.#coverage();
    const unread = this.unread()
      .list()
      .filter(({ required }) => required);
    return {
      findings: pageFindings(this.#shown(this.#findings.list(undefined))),
      jobs: {
        objects,
        notes: this.#monitor.outage() ? [] : notes.slice(0, 10),
        isStarting: this.#isStarting(),
        unread: unread.slice(0, 1),
      },
    };
  }

  unread(): UnreadParts {
    const { ownerRules = [] } = this.#monitor.options;
    const unread = new UnreadParts(ownerRules);
    const served = this.#monitor.discovery.latest;
    const informers = this.#evaluators.flatMap(({ group }) => [...group.informers()]);
    if (informers.length === 0) unread.addType(resources.jobs, undefined, "the caches have not started yet");
    for (const informer of informers) {
      // The cache of an optional type starts when the API server serves it.
      const isExpected = requiredTypes.includes(informer.resource) || informer.status().state !== "starting";
      if (isExpected) addUnread(unread, informer, this.#monitor.healthOf(informer));
      const error = isExpected ? undefined : served && discoveryErrorOf(served, informer.resource.group);
      if (error !== undefined) unread.addType(informer.resource, undefined, describeDiscoveryError(error));
    }
    const outage = this.#monitor.outage();
    // An open watch does not show that the API server hangs, or has lost etcd.
    for (const type of [resources.jobs, resources.cronJobs]) {
      if (outage && unread.list().every(({ what }) => what !== pluralOf(type)))
        unread.addType(type, undefined, outage.message);
    }
    this.#lookups.addUnread(unread);
    for (const note of this.#discoveries().flatMap((discovery) => discovery.notes())) unread.addOwners(note);
    return unread;
  }

  /** Each cache has its first list or has failed, and the listed objects are evaluated. */
  get isSettled(): boolean {
    const isDiscovering = !this.#monitor.discovery.latest || this.#discoveries().some(({ isBusy }) => isBusy);
    return (
      this.#lookups.isIdle && !isDiscovering && this.#evaluators.every(({ group }) => hasEvaluatedFirstLists(group))
    );
  }

  /** With `all`, also findings below their thresholds. The namespaces count only together with a selector or a name. */
  answer({ all, ...selection }: Selection & { readonly all: boolean }): Undated<JobsAnswer> {
    const jobs = this.informers().map((informer) => asCacheOf(informer, resources.jobs)?.lister.list() ?? []);
    const findings = this.#linked(this.#shown(this.#findings.list(this.#monitor.env.clock.now(), { all })));
    const { objects, notes } = this.#coverage();
    const unread = this.unread();
    if (this.#isStarting() && unread.list().every(({ required }) => !required))
      unread.addType(resources.jobs, undefined, "the sidecar has not evaluated all objects yet");
    const evaluators = this.#evaluators.flatMap(({ evaluation }) => evaluation.jobs ?? []);
    for (const job of evaluators.flatMap((evaluator) => evaluator.heldBack())) unread.addHeldBack(job);
    const isUnread = (job: DeepReadonly<Job>): boolean => unread.hides(job);
    const coverage = {
      notes,
      unread: unread.list(),
      outage: this.#monitor.outage(),
      ...scopeOf(this.#monitor.options),
    };
    if (isNarrow(selection)) {
      const lists = this.informers().map(({ resource, lister }) => [resource, lister.list()] as const);
      const keptJobs = evaluators.flatMap(({ runs }) => Array.from(runs.kept(), ({ job }) => job));
      return { ...selectedAnswer({ lists, findings, isUnread, keptJobs }, selection), ...coverage };
    }
    return { objects, ...countJobs(jobs, findings, isUnread), findings, groups: groupsOf(findings), ...coverage };
  }

  #isStarting(): boolean {
    return this.controllers().some(({ queue, reconciles, load }) => {
      return queue.depth > 0 && Object.values(reconciles).reduce((sum, count) => sum + count) < load.objects;
    });
  }

  #linked(findings: readonly Finding[]): readonly Finding[] {
    if (findings.every(({ cause }) => cause === undefined)) return findings;
    const explained = this.#explained();
    return findings.map((finding) => {
      const causedBy = finding.causedBy ? undefined : explained.get(finding.cause ?? "");
      return causedBy ? { ...finding, causedBy } : finding;
    });
  }

  #shown(findings: readonly Finding[]): readonly Finding[] {
    const { heads, options, env } = this.#monitor;
    const now = env.clock.now();
    const lag = serverLagOf(heads.watchCaches(), now);
    const explained = lag.atMostMs > 0 ? findings.map((finding) => explainByServer(finding, lag, now)) : findings;
    return options.terminationMessages === false ? explained.map(withoutTerminationMessage) : explained;
  }

  /** Returns what the checks can and cannot read. */
  #coverage(): Pick<JobsAnswer, "objects" | "notes"> {
    const informers = this.informers();
    const counts = new ObjectCounts();
    for (const informer of informers) counts.add(informer.resource, informer.status().objects);
    return {
      objects: counts.byPlural(),
      notes: [
        ...informers.flatMap((informer) => listProblem(informer) ?? []),
        ...this.#lookups.notes(),
        ...this.#discoveries().flatMap((discovery) => discovery.notes()),
      ],
    };
  }

  #discoveries(): readonly OwnerDiscovery[] {
    return this.#evaluators.flatMap(({ owners }) => owners ?? []);
  }
}
