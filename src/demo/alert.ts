import { alertInfo } from "../jobs/index.ts";
import { targetOf } from "./stage.ts";

/** Returns the name and the summary of the first Job alert that the sidecar exports, as the shipped rules would word it. */
export async function firstAlert(metricsUrl: string, signal: AbortSignal): Promise<string | undefined> {
  const { source } = targetOf("sidecar", metricsUrl);
  await using _connection = { [Symbol.asyncDispose]: (): Promise<void> => source.close() };
  const { samples } = await source.read({ wanted: (name) => name === alertInfo.name, signal });
  const [first] = samples;
  if (!first) return undefined;
  const labels = Object.fromEntries(first.labels);
  const workload = `${labels["owner_kind"]} ${labels["namespace"]}/${labels["owner_name"]}`;
  return `${labels["alert"]}: ${workload} ${labels["state"]}: ${labels["message"]}`;
}
