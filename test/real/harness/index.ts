// Real components for the suites in test/real: a control plane on loopback, a simulated kubelet, a proxy that delays watches, Jaeger and
// Prometheus. The proxy and the flags of the control plane come from src/race. The clients share no code with src/, so that a bug there
// cannot hide itself. Start with `describeReal` in suites.ts, then real-cluster.ts.
export { Alertmanager } from "./alertmanager.ts";
export { Authority, type Certificate } from "./authority.ts";
export { ClusterAccess, type Rule, sharedCluster } from "./cluster-access.ts";
export { TcpProxy } from "./proxies.ts";
export { ControllerManager } from "./controller-manager.ts";
export { Daemon, type DaemonOptions, eventually, freePort, pause } from "./daemon.ts";
export { DelayingProxy } from "./proxies.ts";
export { FreezingProxy } from "./freezing-proxy.ts";
export { Jaeger, type JaegerSpan } from "./jaeger.ts";
export { Kubelet, type PodStep } from "./kubelet.ts";
export { startOrdinaryCluster } from "./ordinary-cluster.ts";
export { WITH_PACKED_LIBRARY } from "./packed-library.ts";
export { packedProduct, stalewatch, stalewatchWith } from "./packed-product.ts";
export { usageOf } from "./process-usage.ts";
export { lintMetrics, Prometheus, type PrometheusOptions } from "./prometheus.ts";
export { type Json, persistently, RawClient } from "./raw-client.ts";
export { RealCluster } from "./real-cluster.ts";
export { sampleOf, samplesOf, Sidecar, type SidecarOptions } from "./sidecar.ts";
export { buildCache, clusterTools, describeReal, requireTool, type Tool } from "./suites.ts";
export { kubernetesMinor, OLDER_VERSIONS, useKubernetes } from "./versions.ts";
export { type Point, VictoriaMetrics } from "./victoria-metrics.ts";
export { reserveDefaultPorts, reserveDist } from "./locks.ts";
