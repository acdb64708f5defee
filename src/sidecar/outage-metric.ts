import type { Env, MetricDefinition } from "../library/base/index.ts";
import type { Outage } from "../library/kube/index.ts";

export const apiServerUnreachable: MetricDefinition<never> = {
  name: "stalewatch_api_server_unreachable_seconds",
  type: "gauge",
  help: "How long the sidecar's API requests have all gone unanswered or failed with server errors. 0 while the API server is available.",
  labels: {},
  stability: "ALPHA",
};

/** Sets the gauge at each scrape. Returns a function that stops this. */
export function publishOutage({ clock, meter }: Env, current: () => Outage | undefined): () => void {
  const gauge = meter.gauge(apiServerUnreachable).labels({});
  return meter.onCollect(() => {
    const outage = current();
    gauge.set(outage?.until === null ? Math.max(0, clock.now() - Date.parse(outage.since)) / 1_000 : 0);
  }, "api_server");
}
