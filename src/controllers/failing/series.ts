// Exports the failing objects, and the alerts that they raise.
//
// An operator may have 10,000 failing objects, so their own series are limited. The alerts don't depend on those: each
// type, namespace and team has its own series, and the rule only selects it and waits.
import type { Meter } from "../../library/base/index.ts";
import {
  causeLabel,
  exportedLabelName,
  messageLabel,
  ownerLabelValue,
  ReplacedSeries,
  type SeriesLabels,
} from "../../cluster/findings/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import { needsRepair } from "../report.ts";
import type { JudgedObject } from "./judge.ts";
import {
  failingAlertInfo,
  failingAlertSince,
  failingSince,
  omittedFailingObjects,
  withOwnerLabels,
} from "./metrics.ts";

/** How many objects an alert names. */
const NAMED = 3;

export interface FailingSeriesOptions {
  readonly meter: Meter;
  readonly maxSeries: number;
  /** The keys of `--owner-labels`. */
  readonly ownerLabels: readonly string[];
  /** Returns the labels of each namespace, by its name. */
  readonly namespaceLabels: () => ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** Returns where this sidecar runs, for an alert's next step. */
  readonly location: (() => string) | undefined;
}

export class FailingSeries {
  readonly #options: FailingSeriesOptions;
  readonly #objects: ReplacedSeries;
  readonly #since: ReplacedSeries;
  readonly #info: ReplacedSeries;

  constructor(options: FailingSeriesOptions) {
    const { meter, ownerLabels } = options;
    this.#options = options;
    this.#objects = new ReplacedSeries(meter.gauge(withOwnerLabels(failingSince, ownerLabels)));
    this.#since = new ReplacedSeries(meter.gauge(withOwnerLabels(failingAlertSince, ownerLabels)));
    this.#info = new ReplacedSeries(meter.gauge(failingAlertInfo));
  }

  /** `judged` has the most urgent objects first. */
  publish(judged: readonly JudgedObject[]): void {
    const { meter, maxSeries, location } = this.#options;
    const dated = judged.filter(({ sinceMs, silencedUntil }) => sinceMs !== undefined && silencedUntil === undefined);
    const scopeOf = this.#scopeReader(dated.length > 0);
    this.#objects.replace(
      dated.slice(0, maxSeries).map((one) => {
        const { object, reason, state, controller, sinceMs = 0 } = one;
        const own = { name: causeLabel(object.metadata.name), reason, state, controller: causeLabel(controller) };
        return [{ ...scopeOf(one), ...own }, sinceMs / 1_000];
      }),
    );
    meter
      .gauge(omittedFailingObjects)
      .labels({})
      .set(Math.max(0, dated.length - maxSeries));
    const alerting = dated.filter((one) => needsRepair(one) && !one.isOperatorProblem);
    const sidecar = location?.() ?? "";
    const alerts = Array.from(Map.groupBy(alerting, (one) => JSON.stringify(scopeOf(one))).values(), (group) => {
      const first = group[0] as JudgedObject;
      const { resource = "", object_kind: kind = "", namespace = "", ...teams } = scopeOf(first);
      // The alert's text is looked up by labels whose names don't depend on the user's settings.
      const identity = {
        resource,
        object_kind: kind,
        namespace,
        owners: Object.values(teams).filter(Boolean).join(","),
      };
      const newest = group.toSorted((a, b) => (b.sinceMs ?? 0) - (a.sinceMs ?? 0));
      return {
        since: [{ ...identity, ...teams, severity: first.state, sidecar }, (newest[0]?.sinceMs ?? 0) / 1_000] as const,
        info: [{ ...identity, objects: describe(newest) }, 1] as const,
      };
    });
    this.#since.replace(alerts.map(({ since }) => since));
    this.#info.replace(alerts.map(({ info }) => info));
  }

  /** Returns a function for the labels that route an object's alert. A team's label comes from the object, or else its namespace. */
  #scopeReader(isNeeded: boolean): (one: JudgedObject) => SeriesLabels {
    const { ownerLabels: keys, namespaceLabels } = this.#options;
    const namespaces = isNeeded && keys.length > 0 ? namespaceLabels() : undefined;
    return ({ type, object: { metadata } }) => {
      const { namespace = "", labels } = metadata;
      const teams = keys.map((key) => {
        const value = [labels, namespaces?.get(namespace)]
          .map((own) => own && Object.hasOwn(own, key) && own[key])
          .find(Boolean);
        return [exportedLabelName(key), ownerLabelValue(value || "")] as const;
      });
      return { resource: pluralOf(type), object_kind: type.kind, namespace, ...Object.fromEntries(teams) };
    };
  }
}

/** Names the objects that began to fail last, with their reasons. Their messages stay out of metrics. */
function describe(newest: readonly JudgedObject[]): string {
  const named = newest.slice(0, NAMED).map(({ object, reason }) => `${object.metadata.name} (${reason})`);
  const more = newest.length > NAMED ? ` and ${newest.length - NAMED} more` : "";
  return messageLabel(named.join(", ") + more);
}
