import { collectGauges, type Env, pauseUntilTick, Supervisor } from "../../library/base/index.ts";
import type { ControllerStatus } from "../../library/controller/index.ts";
import { type DeepReadonly, type Job, keyOf, type KubeObject, resources } from "../../library/kube/index.ts";
import type { OwnerDiscovery, SourceTask, Unread, UnreadParts, WatchedSource } from "../../cluster/sources/index.ts";
import { jobFailed, silenceOf } from "../../checks/index.ts";
import { isDeleting } from "../../cluster/objects/index.ts";
import { Coverage, ProblemTable } from "../../problems/index.ts";
import type { WorkloadAlert } from "../alerts/workload-alert.ts";
import { publishAlerts } from "../alerts/publish.ts";
import { stateLoaded } from "../metrics.ts";
import { SavedStates } from "../state/saved-states.ts";
import { StateConfigMap } from "../state/state-config-map.ts";
import { StateFile } from "../state/state-file.ts";
import type { JobsEvaluation } from "./evaluation.ts";
import type { Evaluator } from "./evaluator.ts";
import { FindingAudit } from "./finding-audit.ts";
import { FindingLog } from "./finding-log.ts";
import {
  hasEvaluatedFirstLists,
  isEvaluatingFirstLists,
  type NamespaceEvaluator,
  namespaceEvaluators,
  type LiveOptions,
  readOnlyMeter,
} from "./namespace-evaluators.ts";
import { LookupReader } from "./lookups.ts";
import { NamespaceReader } from "./namespace-reader.ts";
import { Findings } from "./open-findings.ts";
import { OwnerLabels, type OwnerLabelsOptions } from "./owner-labels.ts";
import type { JobFinder } from "./workloads.ts";

/** How often to check whether the namespace of a deleted, failed Job has itself been deleted or silenced. */
const NAMESPACE_CHECK_MS = 30_000;

const UNREAD_STATE: Unread = {
  what: "saved state",
  namespace: null,
  required: true,
  message: "the sidecar has not read its ConfigMap yet, which may have the failures of deleted Jobs",
};

/**
 * Keeps the findings for a watched cluster up to date. The caller runs its `tasks`.
 *
 * It uses the library's own controllers, whose reconcile runs the checks. When a pod starts crashing, for example, its
 * Job is evaluated again, and it's also evaluated when a threshold is due. This class only wires those controllers to
 * the lookups, the alerts and the saved state.
 */
export class LiveEvaluation implements JobsEvaluation {
  readonly findings: Findings;
  readonly tasks: readonly SourceTask[];
  /** Brings the Jobs' problems in the table up to date, and returns their open alerts. */
  readonly alerts: () => readonly WorkloadAlert[];
  readonly #source: WatchedSource;
  readonly #lookups: LookupReader;
  readonly #stores: readonly (StateFile | StateConfigMap)[];
  /** One per namespace, or one for all. */
  readonly #evaluators: readonly NamespaceEvaluator[];
  /** Those that have evaluated their first lists. */
  readonly #evaluated: Set<NamespaceEvaluator> = new Set();

  /** Throws `BAD_FEATURE_GATE`. */
  constructor(source: WatchedSource, options: LiveOptions, env: Env) {
    const { client, namespaces } = source;
    const { stateDir, stateConfigMap, ownerLabels: keys = [], table = new ProblemTable() } = options;
    this.#source = source;
    const findings = (this.findings = new Findings(env, options.thresholds, env.clock.now()));
    const lookups = (this.#lookups = new LookupReader({ client, env, namespaces }));
    const findingLog = new FindingLog(env);
    const savedStates = stateDir !== undefined || stateConfigMap ? new SavedStates(table, env.clock) : undefined;
    const lineages: OwnerLabelsOptions["lineages"] = (matches) =>
      this.#evaluators.flatMap(({ evaluation }) => [...evaluation.lineages(matches)]);
    const namespaceReader = new NamespaceReader({ client, namespaces, env });
    const ownerLabels =
      keys.length > 0 ? new OwnerLabels({ keys, lineages, namespaces: namespaceReader, env }) : undefined;
    const parts = { findings, findingLog, lookups, ownerLabels, savedStates, env };
    this.#evaluators = namespaceEvaluators(source, options, parts);
    const readOnly = { ...env, meter: readOnlyMeter(env.meter) };
    const evaluate: SourceTask["run"] = async ({ signal }) => {
      for (const store of this.#stores) if (store instanceof StateConfigMap) await store.open(signal);
      const groups = new Supervisor(signal);
      for (const { group } of this.#evaluators)
        groups.start((stop) => group.run({ signal: stop, client, env: readOnly }));
      await groups.ended().finally(() => {
        for (const { evaluation } of this.#evaluators) evaluation.stop();
        findingLog.end();
      });
    };
    const findJob: JobFinder = (ref) => this.#evaluators.flatMap(({ evaluation }) => evaluation.findJob(ref) ?? [])[0];
    const { logLineOf, location } = options;
    const coverage = (): Coverage => this.#coverage();
    this.alerts = publishAlerts({
      table,
      coverage,
      findings,
      findJob,
      ownerLabels,
      savedStates,
      logLineOf,
      location,
      env,
    });
    this.#stores = savedStates ? this.#openStores(savedStates, options, env) : [];
    collectGauges(env.meter, "state", (set) => set(stateLoaded, {}, Number(this.isStateLoaded)));
    const followNamespaces: SourceTask["run"] = async ({ signal }) => {
      while (await pauseUntilTick(env.clock, NAMESPACE_CHECK_MS, signal))
        this.#forgetDeleted(namespaceReader, env.clock.now());
    };
    const audit = new FindingAudit({ findings, caches: () => source.caches.started(), client: client.quiet(), env });
    const readers = [...this.#discoveries(), lookups, namespaceReader, audit];
    this.tasks = [{ run: evaluate }, ...readers, { run: followNamespaces }, ...this.#stores];
  }

  /** Whether the problems of an earlier process are in the table. The file has them whenever it has anything. */
  get isStateLoaded(): boolean {
    const hasFile = this.#stores.some((store) => store instanceof StateFile && store.hasRestored);
    return hasFile || this.#stores.every((store) => store instanceof StateFile || store.isLoaded);
  }

  /** A Job has only been seen once it has been evaluated, which takes its pods and its lookups too. */
  #coverage(): Coverage {
    const { gaps } = this.#source.unread();
    const seen = new Coverage(gaps);
    const unevaluated = this.#evaluators.flatMap((evaluator) => {
      const { namespace, group, evaluation } = evaluator;
      if (this.#evaluated.has(evaluator)) return [];
      const caches = [...group.informers()].filter(
        ({ resource }) => resource === resources.jobs || resource === resources.pods,
      );
      const isWaiting = (evaluation.jobs?.withoutResult().length ?? 0) > 0 || evaluator.owners?.isBusy === true;
      if (!caches.every((cache) => cache.hasSynced()) || !hasEvaluatedFirstLists(evaluator) || isWaiting)
        return { namespace, isRefused: seen.isRefused("pods", namespace ?? "") };
      this.#evaluated.add(evaluator);
      return [];
    });
    return new Coverage([...gaps, ...unevaluated]);
  }

  /** The file comes first, because it has more of each text than the ConfigMap. */
  #openStores(states: SavedStates, options: LiveOptions, env: Env): readonly (StateFile | StateConfigMap)[] {
    const { stateDir, stateConfigMap: ref, ownerLabels = [], thresholds = [] } = options;
    const texts = {
      labelKeys: [...ownerLabels, ...thresholds.flatMap(({ labels }) => labels?.keys ?? [])],
      messageOf: ({ metadata }: DeepReadonly<Job>) => this.findings.of(resources.jobs).get(keyOf(metadata))?.message,
    };
    return [
      ...(stateDir === undefined ? [] : [new StateFile(stateDir, states, env)]),
      ...(ref ? [new StateConfigMap({ ref, client: this.#source.client, states, texts, env })] : []),
    ];
  }

  /**
   * Forgets the failures of deleted Jobs whose namespace is gone or silenced. There's no Job left to delete or
   * annotate, so this is how a user can dismiss them.
   */
  #forgetDeleted(reader: NamespaceReader, now: number): void {
    const deleted = this.findings.filter((finding) => finding.deleted === true, undefined);
    for (const name of new Set(deleted.map(({ object }) => object.namespace))) {
      const found = reader.read(name);
      if (typeof found === "string") continue;
      if (found && !isDeleting(found) && silenceOf(found, jobFailed.id, now).untilMs === undefined) continue;
      for (const { evaluation } of this.#evaluators) evaluation.forgetNamespace(name);
    }
  }

  /** Returns the status of the controllers that run the evaluation. */
  controllers(): readonly ControllerStatus[] {
    return this.#evaluators.flatMap(({ group }) => group.status().controllers);
  }

  /** See `EvaluationControllers.catchUp`. */
  catchUp(maxHeld: number): void {
    for (const { evaluation } of this.#evaluators) evaluation.catchUp(maxHeld);
  }

  keptJobs(): readonly DeepReadonly<Job>[] {
    return this.#jobEvaluators().flatMap(({ runs }) => Array.from(runs.kept(), ({ job }) => job));
  }

  addUnread(unread: UnreadParts): void {
    if (!this.isStateLoaded) unread.add(UNREAD_STATE);
    this.#lookups.addUnread(unread);
    for (const note of this.#discoveries().flatMap((discovery) => discovery.notes())) unread.addOwners(note);
    for (const job of this.#jobEvaluators().flatMap((evaluator) => evaluator.withoutResult()))
      unread.addHeldBack(job.metadata);
  }

  heldBack(): readonly DeepReadonly<KubeObject>[] {
    return this.#jobEvaluators().flatMap((evaluator) => evaluator.heldBack());
  }

  notes(): readonly string[] {
    const ownerNotes = this.#discoveries().flatMap((discovery) => discovery.notes());
    return [...this.#lookups.notes(), ...ownerNotes, ...this.#stores.flatMap(({ report }) => report.notes())];
  }

  get isStarting(): boolean {
    return this.#evaluators.some(isEvaluatingFirstLists);
  }

  /** Each cache has its first list or has failed, and the listed objects are evaluated. */
  get isSettled(): boolean {
    const isDiscovering = !this.#source.discovery.latest || this.#discoveries().some(({ isBusy }) => isBusy);
    return this.#lookups.isIdle && !isDiscovering && this.#evaluators.every(hasEvaluatedFirstLists);
  }

  #jobEvaluators(): readonly Pick<Evaluator, "heldBack" | "withoutResult" | "runs">[] {
    return this.#evaluators.flatMap(({ evaluation }) => evaluation.jobs ?? []);
  }

  #discoveries(): readonly OwnerDiscovery[] {
    return this.#evaluators.flatMap(({ owners }) => owners ?? []);
  }
}
