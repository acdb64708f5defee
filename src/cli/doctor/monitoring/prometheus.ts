// Asks a running Prometheus whether it scrapes the sidecar, and whether it sends its alerts to an Alertmanager.
import type { DeepReadonly, KubeObject } from "../../../library/kube/index.ts";
import { isRecord, type Json, recordsIn } from "../../../library/base/index.ts";
import { quoted } from "../../../cluster/findings/index.ts";
import type { SelectedObject, TitledReader } from "../../../sidecar/index.ts";
import { type DoctorResult, skipped } from "../diagnosis.ts";
import { logsCommand, type PodApis } from "./pod-apis.ts";

export const TAKES_A_WHILE = "a change can take three minutes to take effect";
const PICKUP_MS = 3 * 60_000;

/** Whether an object is so new that Prometheus Operator may not have picked it up. */
export function isBeingPickedUp({ metadata }: DeepReadonly<KubeObject>, now: number): boolean {
  return now - Date.parse(metadata.creationTimestamp ?? "") < PICKUP_MS;
}

const REMEDIES: readonly (readonly [error: RegExp, remedy: string])[] = [
  [
    /status 40[13]/,
    "unset monitoring.tokenSecret in the chart, or bind its service account to the chart's metrics-reader ClusterRole",
  ],
  [
    /deadline|timeout/,
    "set prometheus.namespace in the chart to this Prometheus's namespace, because the NetworkPolicy blocks all others",
  ],
  [/x509|tls/, "correct monitoring.tlsConfig in the chart"],
];

export async function examineScrape(
  { title, resource, object }: SelectedObject,
  reader: TitledReader,
  apis: PodApis,
  now: number,
): Promise<DoctorResult> {
  const { metadata } = object;
  const check = "scrape";
  const pool = `${resource === "podmonitors" ? "podMonitor" : "serviceMonitor"}/${metadata.namespace}/${metadata.name}/0`;
  const replies = await apis.getFromShards(
    reader,
    `api/v1/targets?state=active&scrapePool=${encodeURIComponent(pool)}`,
  );
  const targets = replies
    .flatMap((reply) => (typeof reply === "string" ? [] : dataList(reply, "activeTargets")))
    .filter(({ scrapePool }) => scrapePool === pool);
  const gap = whyIncomplete(replies, reader);
  if (targets.length === 0 && gap !== undefined)
    return skipped(check, `cannot check whether ${reader.title} scrapes the sidecar: ${gap}`);
  if (targets.some(({ health }) => health === "up"))
    return { check, ok: true, message: `${reader.title} scrapes the sidecar` };
  const down = targets.find(({ health }) => health === "down");
  if (!down && (targets.length > 0 || isBeingPickedUp(object, now)))
    return skipped(check, `${reader.title} has not scraped the sidecar yet`);
  if (!down) {
    const remedy = `check that the sidecar and Prometheus Operator are running, and that this Prometheus is allowed to list pods, services and endpoints in namespace ${metadata.namespace}; ${refusalsInLog(reader)}`;
    return { check, ok: false, message: `${reader.title} has no target from ${title}`, remedy };
  }
  const error = String(down["lastError"]);
  const remedy = REMEDIES.find(([pattern]) => pattern.test(error))?.[1] ?? "check that the sidecar's pod is ready";
  return { check, ok: false, message: `${reader.title} cannot scrape the sidecar (${quoted(error)})`, remedy };
}

function refusalsInLog(reader: TitledReader): string {
  return `${TAKES_A_WHILE}, and its log shows any refusal: ${logsCommand("prometheus", reader)}`;
}

/** Returns why some shards have not responded. Each has only its own targets, so a target is missing only if all have. */
export function whyIncomplete(replies: readonly (Json | string)[], { spec }: TitledReader): string | undefined {
  const failure = replies.find((reply) => typeof reply === "string");
  if (failure !== undefined) return failure;
  const shards = spec?.shards ?? 1;
  return replies.length < shards ? `only ${replies.length} of its ${shards} shards have a running pod` : undefined;
}

interface Alerting {
  readonly diagnosis: DoctorResult;
  /** The hosts of the Alertmanagers that Prometheus has discovered. */
  readonly hosts: readonly string[];
}

export async function examineAlerting(reader: TitledReader, apis: PodApis): Promise<Alerting> {
  const check = "alerting";
  const reply = await apis.get("prometheus", reader, "api/v1/alertmanagers");
  if (typeof reply === "string")
    return { diagnosis: skipped(check, `cannot check whether ${reader.title} sends its alerts: ${reply}`), hosts: [] };
  const active = dataList(reply, "activeAlertmanagers");
  if (active.length > 0) {
    const message = `${reader.title} sends its alerts to an Alertmanager`;
    return { diagnosis: { check, ok: true, message }, hosts: active.flatMap(({ url }) => hostOf(String(url)) ?? []) };
  }
  const remedy = reader.spec?.alerting?.alertmanagers?.length
    ? `check that the Alertmanager in its spec.alerting is running, and that this Prometheus is allowed to list endpoints in that namespace; ${refusalsInLog(reader)}`
    : "set its spec.alerting.alertmanagers (alertmanager.enabled in kube-prometheus-stack)";
  const message = `${reader.title} does not send its alerts to any Alertmanager`;
  return { diagnosis: { check, ok: false, message, remedy }, hosts: [] };
}

/** Returns an IPv6 address without brackets, as the status of a pod has it. */
function hostOf(url: string): string | undefined {
  return URL.parse(url)?.hostname.replaceAll(/[[\]]/g, "");
}

/** Yields a skipped check for each kind of alert relabeling: it can change or drop an alert, and its rules may be in a Secret. */
export function* examineRelabeling({ title, spec }: TitledReader): Generator<DoctorResult> {
  const unchecked = (field: string): DoctorResult =>
    skipped("alerting", `cannot check whether the ${field} of ${title} change or drop the alerts`);
  if (spec?.additionalAlertRelabelConfigs) yield unchecked("additionalAlertRelabelConfigs");
  if (spec?.alerting?.alertmanagers?.some(({ alertRelabelings }) => alertRelabelings?.length))
    yield unchecked("alertRelabelings");
}

function dataList({ data }: Json, key: string): readonly Json[] {
  return isRecord(data) ? recordsIn(data[key]) : [];
}
