// Asks a Prometheus whether it does what its objects say.
import { isRecord, type Json, recordsIn } from "../../../runtime/base/index.ts";
import { quoted } from "../../findings/index.ts";
import type { SelectedObject } from "../../sidecar/index.ts";
import { type Diagnosis, skipped } from "../diagnosis.ts";
import type { PodApis } from "./pod-apis.ts";

type Reader = NonNullable<SelectedObject["reader"]>;

export const TAKES_A_WHILE = "a change can take three minutes to arrive";

const REMEDIES: readonly (readonly [error: RegExp, remedy: string])[] = [
  [/status 40[13]/, "set prometheus.namespace and prometheus.serviceAccount in the chart to those of this Prometheus"],
  [
    /deadline|timeout/,
    "set prometheus.namespace in the chart to that of this Prometheus, because the NetworkPolicy blocks others",
  ],
  [/x509|tls/, "correct monitoring.tlsConfig in the chart"],
];

export async function examineTarget(
  { title, resource, object: { metadata } }: SelectedObject,
  reader: Reader,
  apis: PodApis,
): Promise<Diagnosis> {
  const check = "scrape";
  const pool = `${resource === "podmonitors" ? "podMonitor" : "serviceMonitor"}/${metadata.namespace}/${metadata.name}/0`;
  const answer = await apis.get(
    "prometheus",
    reader,
    `api/v1/targets?state=active&scrapePool=${encodeURIComponent(pool)}`,
  );
  if (typeof answer === "string")
    return skipped(check, `cannot check whether ${reader.title} scrapes the sidecar: ${answer}`);
  const targets = listIn(answer, "activeTargets").filter(({ scrapePool }) => scrapePool === pool);
  if (targets.some(({ health }) => health === "up"))
    return { check, ok: true, message: `${reader.title} scrapes the sidecar` };
  const down = targets.find(({ health }) => health === "down");
  if (!down && targets.length > 0) return skipped(check, `${reader.title} has not scraped the sidecar yet`);
  if (!down) {
    const remedy = `check that the pod of the sidecar and Prometheus Operator run, and that this Prometheus may list pods, services and endpoints in namespace ${metadata.namespace}; ${TAKES_A_WHILE}`;
    return { check, ok: false, message: `${reader.title} has no target from ${title}`, remedy };
  }
  const error = String(down["lastError"]);
  const remedy = REMEDIES.find(([pattern]) => pattern.test(error))?.[1] ?? "check that the pod of the sidecar is ready";
  return { check, ok: false, message: `${reader.title} cannot scrape the sidecar (${quoted(error)})`, remedy };
}

export async function examineAlerting(reader: Reader, apis: PodApis): Promise<Diagnosis> {
  const check = "alerting";
  const answer = await apis.get("prometheus", reader, "api/v1/alertmanagers");
  if (typeof answer === "string")
    return skipped(check, `cannot check whether ${reader.title} sends its alerts: ${answer}`);
  if (listIn(answer, "activeAlertmanagers").length > 0)
    return { check, ok: true, message: `${reader.title} sends its alerts to an Alertmanager` };
  const remedy = reader.spec?.alerting?.alertmanagers?.length
    ? `check that the Alertmanager in its spec.alerting runs; ${TAKES_A_WHILE}`
    : "set its spec.alerting.alertmanagers (alertmanager.enabled in kube-prometheus-stack)";
  return { check, ok: false, message: `${reader.title} sends its alerts to no Alertmanager`, remedy };
}

function listIn({ data }: Json, key: string): readonly Json[] {
  return isRecord(data) ? recordsIn(data[key]) : [];
}
