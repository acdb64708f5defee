// Checks that a Job's `namespace` label survives the scrape.
//
// Without honorLabels, Prometheus replaces it with the sidecar's own namespace, and moves the original to
// `exported_namespace`. Unless the rules read that label, shop/backup and data/backup would share one alert.
import type { SelectedObject } from "../../../sidecar/index.ts";
import type { DoctorResult } from "../diagnosis.ts";

type LabelResult = Pick<DoctorResult, "message" | "remedy">;

const EXPORTED = "exported_namespace";
const SETTING = `set monitoring.config.namespace-label=${EXPORTED} in the chart, or pass --namespace-label=${EXPORTED} to stalewatch rules and stalewatch dashboards`;

/** Reports each Prometheus that overwrites the label. That's harmless if we watch only our own namespace. */
export function* examineNamespaceLabel(
  monitors: readonly SelectedObject[],
  rules: readonly SelectedObject[],
  watched: readonly string[],
): Generator<LabelResult> {
  const matters = ({ object }: SelectedObject): boolean =>
    watched.length === 0 || watched.some((namespace) => namespace !== object.metadata.namespace);
  yield* monitors.filter(matters).flatMap((monitor) => examineMonitor(monitor, rules) ?? []);
  for (const { title, reader } of rules.filter((each) => matters(each) && isEnforced(each))) {
    yield {
      message: `${reader?.title} overwrites the namespace in the alerts of ${title} (enforcedNamespaceLabel)`,
      remedy:
        "add the PrometheusRule to its excludedFromEnforcement (on OpenShift, add the namespace to namespacesWithoutLabelEnforcement)",
    };
  }
}

function examineMonitor(monitor: SelectedObject, rules: readonly SelectedObject[]): LabelResult | undefined {
  const { title, reader, object } = monitor;
  if (!reader) return undefined;
  const endpoints = object.spec?.endpoints ?? object.spec?.podMetricsEndpoints ?? [];
  const overrides = reader.spec?.overrideHonorLabels === true;
  const honors = !overrides && endpoints.every(({ honorLabels }) => honorLabels);
  const overwrites = `${reader.title} overwrites the namespace of each Job from ${title}`;
  if (isEnforced(monitor)) {
    // With honorLabels, there's no label conflict to create exported_namespace, so the original value is lost.
    const remedy = `${SETTING}; without the chart, also remove honorLabels from the monitor`;
    if (honors) return { message: `${overwrites} (enforcedNamespaceLabel)`, remedy };
  } else {
    const relabelings = endpoints.flatMap(({ metricRelabelings = [] }) => metricRelabelings);
    if (honors || relabelings.some(({ targetLabel }) => targetLabel === "namespace")) return undefined;
  }
  const message = `${overwrites} (${overrides ? "overrideHonorLabels" : "no honorLabels"})`;
  const unadapted = rules.find((each) => !readsExported(each));
  if (unadapted) return { message: `${message}, but ${unadapted.title} does not read ${EXPORTED}`, remedy: SETTING };
  if (rules.length > 0) return { message: `${message}, and the rules read ${EXPORTED}` };
  return { message: `${message}, so check that your rules were generated with --namespace-label=${EXPORTED}` };
}

function isEnforced({ reader, resource, object: { metadata } }: SelectedObject): boolean {
  if (reader?.spec?.enforcedNamespaceLabel !== "namespace") return false;
  return !reader.spec.excludedFromEnforcement?.some(
    (excluded) =>
      excluded.resource === resource &&
      excluded.namespace === metadata.namespace &&
      (!excluded.name || excluded.name === metadata.name),
  );
}

function readsExported({ object }: SelectedObject): boolean {
  const rules = object.spec?.groups?.flatMap((group) => group.rules ?? []) ?? [];
  return rules.some(({ expr }) => String(expr).includes(EXPORTED));
}
