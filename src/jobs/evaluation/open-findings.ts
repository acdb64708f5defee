import { compareText, type Env, type Family, type Gauge, type LabelValues } from "../../library/base/index.ts";
import { keyOf, type Resource, resourceName } from "../../library/kube/index.ts";
import { checks } from "../../checks/index.ts";
import {
  aged,
  alertedCause,
  byAge,
  bySeverity,
  defaultThresholds,
  type Finding,
  messageLabel,
  raisesAlert,
  RootCauses,
  SharedCauses,
  type ThresholdRules,
} from "../../cluster/findings/index.ts";
import {
  checkStart,
  checkThreshold,
  failedDeleted,
  failedSince,
  findingInfo,
  findingUndated,
  silencedObjects,
  stuckObjects,
  stuckSince,
} from "../metrics.ts";
import { StartupProblems } from "./startup-problems.ts";
import { WorkloadRecords } from "./workloads.ts";

type FindingType = Pick<Resource, "group" | "version" | "resource">;

/**
 * Holds each object's current finding, and publishes the metrics about stuck objects.
 *
 * When a Job is evaluated as stuck, its finding is stored here and its series appear. The next evaluation replaces the
 * finding, or removes it along with its series if the Job is healthy or gone. So healthy objects cost no memory and no
 * series.
 */
export class Findings {
  /** Undefined except in a sidecar. */
  readonly startupProblems: StartupProblems | undefined;
  readonly workloads: WorkloadRecords = new WorkloadRecords();
  /** What is wrong with the annotations of Jobs, by the Job's key. A healthy Job has no finding that could say so. */
  readonly annotationWarnings: Map<string, string> = new Map();
  readonly #byType: Map<string, TypeFindings> = new Map();
  readonly #since: Readonly<Record<"stuck" | "failed", Family<keyof typeof stuckSince.labels, Gauge>>>;
  readonly #info: Family<keyof typeof findingInfo.labels, Gauge>;
  readonly #deleted: Family<keyof typeof failedDeleted.labels, Gauge>;
  readonly #undated: Family<keyof typeof findingUndated.labels, Gauge>;
  readonly #stuck: Tally<keyof typeof stuckObjects.labels>;
  readonly #silenced: Tally<keyof typeof silencedObjects.labels>;
  /** All findings, in the order of the last `list`, which makes the next sort fast. */
  readonly #all: Set<Finding> = new Set();
  #areCausesLinked = true;

  /** `startMs` is the wall time at which the sidecar started. */
  constructor(env: Pick<Env, "meter">, rules: ThresholdRules = [], startMs?: number) {
    this.startupProblems = startMs === undefined ? undefined : new StartupProblems(startMs);
    if (this.startupProblems) env.meter.gauge(checkStart).labels({}).set(this.startupProblems.startSeconds);
    this.#since = { stuck: env.meter.gauge(stuckSince), failed: env.meter.gauge(failedSince) };
    this.#info = env.meter.gauge(findingInfo);
    this.#deleted = env.meter.gauge(failedDeleted);
    env.meter.onCollect(() => this.#linkCauses(), "findings");
    this.#undated = env.meter.gauge(findingUndated);
    this.#stuck = new Tally(env.meter.gauge(stuckObjects));
    this.#silenced = new Tally(env.meter.gauge(silencedObjects));
    const threshold = env.meter.gauge(checkThreshold);
    for (const check of checks) {
      const { warningMs, criticalMs } = defaultThresholds(check, rules);
      for (const [severity, ms] of [
        ["warning", warningMs],
        ["critical", criticalMs],
      ] as const) {
        if (Number.isFinite(ms)) threshold.labels({ check: check.id, severity }).set(ms / 1_000);
      }
    }
  }

  /** Returns the findings of one resource type. */
  of(type: FindingType): TypeFindings {
    const create = (): TypeFindings => new TypeFindings((before, after) => this.#publish(type, before, after));
    return this.#byType.getOrInsertComputed(resourceName(type), create);
  }

  /**
   * Lists the most severe first, then the oldest. Omits pending findings unless `all` is set. Without `now`, their ages are those at their
   * last evaluation.
   */
  list(now: number | undefined, options: { all?: boolean } = {}): readonly Finding[] {
    this.#linkCauses();
    const listed = [...this.#all].filter(({ state }) => options.all === true || state !== "pending");
    listed.sort((a, b) => bySeverity(a.severity, b.severity) || byAge(a, b) || byKey(a.object, b.object));
    for (const finding of listed) {
      this.#all.delete(finding);
      this.#all.add(finding);
    }
    return listed.map((finding) => (now === undefined ? finding : aged(finding, now)));
  }

  /** Lists those that match in any order, including pending ones. */
  filter(matches: (finding: Finding) => boolean, now: number | undefined): readonly Finding[] {
    this.#linkCauses();
    return [...this.#all].filter(matches).map((finding) => (now === undefined ? finding : aged(finding, now)));
  }

  /** Returns when a finding began according to the metrics, wall time in milliseconds. NaN if that is not known. */
  sinceMsOf(finding: Finding): number {
    const seconds = this.startupProblems?.sinceSecondsOf(finding);
    return seconds === undefined ? Date.parse(finding.since ?? "") : seconds * 1_000;
  }

  /**
   * Links findings to their root causes and shared causes. Objects are evaluated in any order, so this waits until
   * someone reads the findings.
   */
  #linkCauses(): void {
    if (this.#areCausesLinked) return;
    const causes = new RootCauses(this.#all);
    const shared = new SharedCauses(this.#all);
    for (const findings of this.#byType.values()) {
      for (const finding of findings.all()) {
        const linked = causes.link(shared.link(finding));
        if (linked !== finding) findings.set(keyOf(finding.object), linked);
      }
    }
    this.#areCausesLinked = true;
  }

  #publish(type: FindingType, before: Finding | undefined, after: Finding | undefined): void {
    if (before !== after) this.#areCausesLinked = false;
    if (before) this.#all.delete(before);
    if (after) this.#all.add(after);
    if (before && after && haveSameSeries(before, after)) return;
    if (before) this.#count(type, before, -1);
    if (after) this.#count(type, after, 1);
  }

  #count({ resource }: FindingType, finding: Finding, by: 1 | -1): void {
    const { check, reason, state } = finding;
    const { namespace } = finding.object;
    const labels = metricLabels(resource, finding);
    const publish = <L extends string>(family: Family<L, Gauge>, series: NoInfer<LabelValues<L>>, value = 1): void => {
      if (by === -1) family.remove(series);
      else if (!Number.isNaN(value)) family.labels(series).set(value);
    };
    if (this.startupProblems?.hasLostAge(finding)) publish(this.#undated, labels);
    if (state !== "stuck" && state !== "failed") return;
    if (finding.silencedUntil !== undefined) return this.#silenced.add({ check, namespace }, by);
    if (state === "stuck") this.#stuck.add({ check, reason, namespace }, by);
    publish(this.#since[state], labels, this.sinceMsOf(finding) / 1_000);
    if (!raisesAlert(finding)) return;
    publish(this.#info, { ...labels, message: messageLabel(finding.message) });
    if (finding.deleted) publish(this.#deleted, labels);
  }
}

function byKey(a: Finding["object"], b: Finding["object"]): number {
  return compareText(a.namespace, b.namespace) || compareText(a.name, b.name) || compareText(a.kind, b.kind);
}

function metricLabels(resource: string, finding: Finding): LabelValues<keyof typeof stuckSince.labels> {
  const { check, reason, severity, owner, object } = finding;
  return {
    check,
    reason,
    severity: finding.endsSoon ? "info" : severity,
    namespace: object.namespace,
    owner_kind: owner.kind,
    owner_name: owner.name,
    resource,
    name: object.name,
    cause: alertedCause(finding),
    caused_by: finding.causedBy?.check ?? "",
  };
}

/** Fields that the metrics depend on. */
const PUBLISHED = ["state", "check", "reason", "severity", "since", "cause", "causedBy", "message", "deleted"] as const;

/** Whether two findings about the same object yield the same metrics. */
function haveSameSeries(a: Finding, b: Finding): boolean {
  const isSameSilence = (a.silencedUntil !== undefined) === (b.silencedUntil !== undefined);
  const isSame = isSameSilence && a.endsSoon === b.endsSoon && PUBLISHED.every((field) => a[field] === b[field]);
  return isSame && a.owner.kind === b.owner.kind && a.owner.name === b.owner.name;
}

type ChangeHandler = (before: Finding | undefined, after: Finding | undefined) => void;

/** The current findings of one resource type, by object key. */
export class TypeFindings {
  readonly #onChange: ChangeHandler;
  readonly #byKey: Map<string, Finding> = new Map();

  constructor(onChange: ChangeHandler) {
    this.#onChange = onChange;
  }

  get(key: string): Finding | undefined {
    return this.#byKey.get(key);
  }

  all(): Iterable<Finding> {
    return this.#byKey.values();
  }

  /** Stores the result of an evaluation, and returns the previous one. Undefined means that the object is healthy or deleted. */
  set(key: string, finding: Finding | undefined): Finding | undefined {
    const before = this.#byKey.get(key);
    if (finding) this.#byKey.set(key, finding);
    else this.#byKey.delete(key);
    this.#onChange(before, finding);
    return before;
  }
}

/** A gauge that counts objects by their labels. Removes the series if the count is zero, because namespaces come and go. */
class Tally<L extends string> {
  readonly #family: Family<L, Gauge>;
  readonly #counts: Map<string, number> = new Map();

  constructor(family: Family<L, Gauge>) {
    this.#family = family;
  }

  add(labels: LabelValues<L>, by: 1 | -1): void {
    const key = Object.values(labels).join(" ");
    const count = (this.#counts.get(key) ?? 0) + by;
    if (count > 0) {
      this.#counts.set(key, count);
      this.#family.labels(labels).set(count);
    } else {
      this.#counts.delete(key);
      this.#family.remove(labels);
    }
  }
}
