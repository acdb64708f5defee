import { MetricsServer } from "../../../lag/targets/metrics-server.ts";
import { type ControllerManager, samplesOf } from "../../../real/harness/index.ts";

export interface RelayedScrape {
  /** Wall time at which the metrics had been read. */
  readonly at: number;
  readonly resource: string;
  readonly version: string;
}

/** Serves the metrics of the manager, and records when its caches had which version, without Prometheus or the sidecar. */
export function startRelay(manager: ControllerManager, scrapes: RelayedScrape[]): Promise<MetricsServer> {
  return MetricsServer.start((_, response) => {
    manager.metrics().then(
      (page) => {
        const at = Date.now();
        for (const resource of ["jobs", "pods"]) {
          const [version] = samplesOf(page, "informer_store_resource_version", { resource });
          scrapes.push({ at, resource, version: String(version) });
        }
        return response.writeHead(200, { "content-type": "text/plain; version=0.0.4" }).end(page);
      },
      () => response.destroy(),
    );
  });
}
