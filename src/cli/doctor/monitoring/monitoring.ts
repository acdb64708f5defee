import type { Clock } from "../../../library/base/index.ts";
import type { KubeClient, ServedTypes } from "../../../library/kube/index.ts";
import { examineSelectors, type SelectedObject, type TitledReader } from "../../../sidecar/index.ts";
import { type DoctorResult, isFailedCheck, skipped } from "../diagnosis.ts";
import { examineAlertmanagers } from "./alertmanagers.ts";
import { examineNamespaceLabel } from "./namespace-label.ts";
import { examineOperators } from "./operators.ts";
import { PodApis, type PodApisOptions } from "./pod-apis.ts";
import { examineAlerting, examineRelabeling, examineScrape } from "./prometheus.ts";
import { sentLabels } from "./sent-labels.ts";

interface MonitoringOptions extends Omit<PodApisOptions, "client"> {
  readonly namespaces?: readonly string[] | undefined;
  /** The API server's. */
  readonly clock: Clock;
}

/** Checks each step of an alert, from the scrape of the sidecar to a receiver. Yields nothing without Prometheus Operator. */
export async function* examineMonitoring(
  client: KubeClient,
  served: ServedTypes,
  options: MonitoringOptions,
): AsyncGenerator<DoctorResult> {
  const { namespaces = [], clock, signal } = options;
  const apis = new PodApis({ ...options, client });
  const objects: Record<"scrape" | "rules", SelectedObject[]> = { scrape: [], rules: [] };
  for (const check of ["scrape", "rules"] as const) {
    for (const { found, ...selection } of await examineSelectors(client, served, check, signal)) {
      yield { ok: selection.remedy === undefined && !selection.skipped, ...selection };
      if (found) objects[check].push(found);
      if (found?.reader && check === "scrape") yield await examineScrape(found, found.reader, apis, clock.now());
    }
  }
  for (const result of examineNamespaceLabel(objects.scrape, objects.rules, namespaces)) {
    yield { check: "labels", ok: result.remedy === undefined, ...result };
  }
  for (const { reader } of objects.scrape.filter(hasPrometheus).slice(0, 1))
    yield* await examineOperators(reader, { client, served, apis, namespaces, clock, signal });
  const rules = objects.rules.find(hasPrometheus);
  if (!rules) return;
  const { reader } = rules;
  const scrapers = objects.scrape.flatMap((monitor) => monitor.reader?.title ?? []);
  if (scrapers.length > 0 && !scrapers.includes(reader.title))
    yield skipped("rules", `cannot check whether ${reader.title} receives the samples that ${scrapers[0]} scrapes`);
  const { diagnosis, hosts } = await examineAlerting(reader, apis);
  yield diagnosis;
  if (isFailedCheck(diagnosis)) return;
  yield* examineRelabeling(reader);
  const labels = await sentLabels(rules, reader, apis);
  yield* examineAlertmanagers({ reader, hosts }, labels, { client, served, apis, clock, signal });
}

/** An agent or a Thanos Ruler has no samples to query. */
function hasPrometheus(object: SelectedObject): object is SelectedObject & { readonly reader: TitledReader } {
  return object.reader?.title.startsWith("Prometheus ") === true;
}
