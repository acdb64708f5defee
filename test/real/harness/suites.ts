import { accessSync, constants } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { describe } from "vitest";

/** Programs that suites in test/real and test/long start. install-packages.sh and build-tools.sh in scripts/ci provide them. */
export type Tool =
  | "etcd"
  | "kube-apiserver"
  | "kube-controller-manager"
  | "kube-scheduler"
  | "kube-proxy"
  | "kubelet"
  | "containerd"
  | "busybox"
  | "ip"
  | "iptables"
  | "nsenter"
  | "kubectl"
  | "helm"
  | "crane"
  | "client-go-bench"
  | "elector"
  | "informer-bench"
  | "cluster-api"
  | "sealed-secrets"
  | "prometheus-operator"
  | "prometheus-config-reloader"
  | "support-bundle"
  | "traefik"
  | "external-secrets"
  | "kopf"
  | "kueue"
  | "kustomize-controller"
  | "source-controller"
  | "grafana-data"
  | "jaeger"
  | "jaeger-query"
  | "kube-state-metrics"
  | "prometheus"
  | "prometheus-3"
  | "prometheus-alertmanager"
  | "victoria-metrics"
  | "vmalert"
  | "amtool"
  | "chromium"
  | "nginx"
  | "racer"
  | "resync-peer"
  | "job-operator"
  | "fleet-operator"
  | "gated-peer"
  | "read-peer"
  | "widget-operator"
  | "promtool"
  | "git"
  | "jq"
  | "time"
  | "unshare"
  | "openssl";

/** Programs for a cluster with the Job controller. */
export const clusterTools: readonly Tool[] = ["openssl", "etcd", "kube-apiserver", "kube-controller-manager"];

/** The folder that scripts/ci/build-tools.sh fills. */
export const buildCache: string = process.env["STALEWATCH_TOOLS"] ?? join(homedir(), ".cache/stalewatch");

/** The version of `npm run test:real`, and of each real kubelet. scripts/install-kubernetes.sh reads this line. */
export const CI_KUBERNETES = "1.34.3";
export const ciKubernetesFolder: string = join(buildCache, `kubernetes-${CI_KUBERNETES}/bin`);

/** Finds a program in KUBEBUILDER_ASSETS (as envtest does), in the build cache or in PATH. */
function findTool(tool: Tool): string | undefined {
  const { KUBEBUILDER_ASSETS: assets = "" } = process.env;
  const folders = [assets, join(buildCache, "bin"), ...(process.env["PATH"] ?? "").split(delimiter), "/usr/sbin"];
  return folders
    .filter((folder) => folder !== "")
    .map((folder) => join(folder, tool))
    .find(isExecutable);
}

export function requireTool(tool: Tool): string {
  const path = findTool(tool);
  if (path === undefined) throw new Error(missingLine([tool]));
  return path;
}

/** Defines a suite that needs these programs. If one is missing, the suite is skipped, or fails with STALEWATCH_REQUIRE_REAL=1. */
export function describeReal(name: string, needs: readonly Tool[], suite: () => void): void {
  const missing = missingTools(needs);
  if (missing.length > 0 && process.env["STALEWATCH_REQUIRE_REAL"] === "1") throw new Error(missingLine(missing));
  if (missing.length > 0) describe.skip(`${name}: ${missing.join(", ")} not found`, suite);
  else describe(name, suite);
}

export function missingTools(needs: readonly Tool[]): Tool[] {
  return needs.filter((tool) => findTool(tool) === undefined);
}

export function missingLine(missing: readonly Tool[]): string {
  return `${missing.join(", ")} not found in KUBEBUILDER_ASSETS, the build cache or PATH: run scripts/ci/install-packages.sh and scripts/ci/build-tools.sh, both with --all for test/long and the benchmarks`;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false; // missing or not executable
  }
}
