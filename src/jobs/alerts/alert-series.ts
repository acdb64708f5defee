import type { Env } from "../../library/base/index.ts";
import {
  DEFAULT_SCHEDULER,
  exportedLabelName,
  type Finding,
  JOB_ALERTS,
  messageLabel,
  parseWorkloadKey,
  ReplacedSeries,
  schedulerCause,
  type SeriesLabels,
} from "../../cluster/findings/index.ts";
import type { OwnerLabels } from "../evaluation/owner-labels.ts";
import { alertInfo, alertSinceWith } from "../metrics.ts";
import { alertedKeyOf, withOneTextEach } from "./shared-problems.ts";
import type { WorkloadAlert } from "./workload-alert.ts";

export interface AlertSeriesOptions {
  readonly ownerLabels: OwnerLabels | undefined;
  /** Returns the masked line of a finding's log that names the cause. Undefined unless the user wants it in alerts. */
  readonly logLineOf: ((finding: Finding) => string | undefined) | undefined;
  /** Returns where this sidecar runs, such as `ops/stalewatch:8083`, so that an alert's next step can ask it. */
  readonly location: (() => string) | undefined;
  readonly meter: Env["meter"];
}

/**
 * Exports the workloads' alerts as metrics, which the alert rules then select.
 *
 * Prometheus identifies an alert by its labels. If its message were among them, a Job whose message changes would
 * resolve one alert and fire another. So each alert has two series: one with the labels that identify and route it, and
 * one with its texts, which may change. `publish` replaces all series, so an alert that's no longer passed in
 * disappears.
 */
export class AlertSeries {
  readonly #options: AlertSeriesOptions;
  readonly #since: ReplacedSeries;
  readonly #info: ReplacedSeries;
  /**
   * The owner labels of each workload, kept for as long as it has an alert. While its Job is being replaced, there's
   * briefly no object to read them from.
   */
  #ownerLabels: ReadonlyMap<string, SeriesLabels> = new Map();

  constructor(options: AlertSeriesOptions) {
    const { meter, ownerLabels } = options;
    this.#options = options;
    this.#since = new ReplacedSeries(meter.gauge(alertSinceWith(ownerLabels?.keys.map(exportedLabelName) ?? [])));
    this.#info = new ReplacedSeries(meter.gauge(alertInfo));
  }

  publish(alerts: readonly WorkloadAlert[]): void {
    const current = this.#options.ownerLabels?.byWorkload();
    const known = alerts.flatMap(({ workload }): (readonly [string, SeriesLabels])[] => {
      const labels = current ? (current.get(workload) ?? this.#ownerLabels.get(workload)) : {};
      return labels ? [[workload, labels]] : [];
    });
    this.#ownerLabels = new Map(known);
    // An alert waits for its owner labels, because getting them later would make it a second alert.
    const ready = alerts.filter(({ workload }) => this.#ownerLabels.has(workload));
    const sidecar = this.#options.location?.() ?? "";
    const since = [...Map.groupBy(ready, notificationKey).values()].flatMap((group) => {
      const shared = keepSharedLabels(group.map(({ workload }) => this.#ownerLabels.get(workload) ?? {}));
      return group.map(
        (alert) => [{ ...identityOf(alert), ...routingOf(alert), sidecar, ...shared }, alert.sinceMs / 1_000] as const,
      );
    });
    this.#since.replace(since);
    this.#info.replace(withOneTextEach(ready).map((alert) => [{ ...identityOf(alert), ...this.#textsOf(alert) }, 1]));
  }

  #textsOf(alert: WorkloadAlert): SeriesLabels {
    const { state, message, firstMessage, finding } = alert;
    return {
      ...subjectOf(alert),
      state,
      message: messageLabel(message),
      first_message: messageLabel(firstMessage),
      log_line: messageLabel((finding && this.#options.logLineOf?.(finding)) ?? ""),
    };
  }
}

export function workloadLabels(key: string): SeriesLabels {
  const { namespace, kind, name, work } = parseWorkloadKey(key);
  return { namespace, owner_kind: kind, owner_name: name, ...(work && { work_name: messageLabel(work) }) };
}

/** Names real objects, which a person can look up. A pattern such as `sync-*` only serves to group them. */
function subjectOf({ workload, finding, retriedBy }: WorkloadAlert): SeriesLabels {
  const { namespace, ...key } = parseWorkloadKey(workload);
  const owner = finding?.owner ?? key;
  const job = finding?.object.kind === "Job" ? finding.object.name : (retriedBy ?? "");
  const name = owner.kind === "Job" && job ? job : owner.name;
  const labels = finding?.workLabels ? ` (${finding.workLabels.join(", ")})` : "";
  return {
    subject: messageLabel(`${owner.kind} ${namespace && `${namespace}/`}${name}${labels}`),
    job_name: job === name ? "" : messageLabel(job),
  };
}

function identityOf(alert: WorkloadAlert): SeriesLabels {
  const { name, check, cause } = alert;
  return { alert: name, check, ...workloadLabels(alertedKeyOf(alert)), cause };
}

function routingOf(alert: WorkloadAlert): SeriesLabels {
  return { severity: alert.severity, alert_namespace: namespaceOf(alert), covered_by: alert.coveredBy };
}

/**
 * Returns the alert's namespace. No single team can fix a critical shared cause or kube-scheduler, so those raise one
 * alert for the whole cluster, with an empty namespace.
 */
function namespaceOf({ name, severity, cause, workload }: WorkloadAlert): string {
  const isForCluster =
    name === JOB_ALERTS.blocked && (severity === "critical" || cause === schedulerCause(DEFAULT_SCHEDULER));
  return isForCluster ? "" : workload.slice(0, workload.indexOf("/"));
}

/**
 * Returns a key that's equal for the alerts that become one notification, such as the workloads that one cause blocks.
 */
function notificationKey(alert: WorkloadAlert): string {
  return alert.name === JOB_ALERTS.blocked ? `${namespaceOf(alert)} ${alert.severity} ${alert.cause}` : alert.workload;
}

/** Keeps the labels whose values are the same everywhere, and makes the others empty. */
function keepSharedLabels([first = {}, ...others]: readonly SeriesLabels[]): SeriesLabels {
  const entries = Object.entries(first).map(([name, value]) => {
    return [name, others.every((labels) => labels[name] === value) ? value : ""] as const;
  });
  return Object.fromEntries(entries);
}
