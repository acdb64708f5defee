import type { ThresholdRules } from "../../../src/cluster/findings/index.ts";
import type { PageProblem } from "../../../src/cluster/findings/page/index.ts";
import { publishLocation } from "../../../src/sidecar/location-metric.ts";
import { ClusterMonitor } from "../../../src/sidecar/monitor.ts";
import type { MonitorOptions } from "../../../src/sidecar/options.ts";
import { resolveEnv } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";
import type { EmbeddedCluster } from "../../../src/testing/index.ts";
import { optionsFor } from "../rig.ts";

export interface Exporter {
  scrape(): Promise<string>;
  /** The rows of the status page. */
  problems(): readonly PageProblem[];
  notes(): readonly string[];
  stop(): Promise<void>;
}

/** Starts the part of a sidecar that checks Jobs. Its probes and other watches would take most of the time of a virtual day. */
export function startExporter(
  cluster: EmbeddedCluster,
  thresholds: ThresholdRules,
  stateDir?: string,
  more: Partial<MonitorOptions> = {},
): Exporter {
  const deployment = { namespace: "ops", name: "watcher" };
  if (!cluster.objects.get(resources.deployments, deployment))
    cluster.objects.create(resources.deployments, { metadata: deployment });
  const saved = stateDir === undefined ? {} : { stateDir };
  const { options } = optionsFor(cluster, {
    thresholds,
    probeIntervalMs: 0,
    holdsRoutine: true,
    deployment,
    ...saved,
    ...more,
  });
  const meter = new PrometheusMeter({ processMetrics: false, ...options.env });
  const location = publishLocation(
    meter,
    { namespace: "ops", name: "watcher-5d8f7c9b46-x7k2p" },
    "http://127.0.0.1:8083",
  );
  const stopping = new AbortController();
  const monitor = new ClusterMonitor(
    { ...options, location: () => location },
    resolveEnv({ ...options.env, meter }),
    "jobs",
  );
  const running = monitor.run(stopping);
  return {
    scrape: async () => (await meter.scrape()).body.toString(),
    problems() {
      const features = monitor.current();
      const alerts = monitor.alerts();
      return features.useJobs().pageState(features.findings({ areAged: false }, alerts), alerts).findings.problems;
    },
    notes: () => monitor.current().useJobs().report({}, []).notes,
    async stop() {
      stopping.abort();
      await cluster.settle({ advance: 1_000 });
      await running;
    },
  };
}
