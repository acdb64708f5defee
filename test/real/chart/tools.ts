import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { parseAllDocuments } from "yaml";
import { buildCache, type ClusterAccess, type Json, requireTool } from "../harness/index.ts";

export const CHART = "charts/stalewatch";
export const MONITORING = "/apis/monitoring.coreos.com/v1";
export const RBAC = "/apis/rbac.authorization.k8s.io/v1";

/** A release as JSON contains the dashboards twice, which exceeds the default of 1 MiB. */
const MAX_OUTPUT_BYTES = 16 * 1_024 * 1_024;

export function valuesOf(mode: string): string {
  return `${CHART}/ci/${mode}-values.yaml`;
}

/** Returns the output. Rejects if the program fails, or if the API server warns about Pod Security or an unknown field. */
export async function run(program: string, ...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(program, args, { maxBuffer: MAX_OUTPUT_BYTES });
  if (/PodSecurity|unknown field/.test(stderr)) throw new Error(stderr);
  return stdout;
}

export function helm(...args: readonly string[]): Promise<string> {
  return run(requireTool("helm"), ...args);
}

export function kubectl(cluster: ClusterAccess, ...args: readonly string[]): Promise<string> {
  return run(
    requireTool("kubectl"),
    `--kubeconfig=${cluster.kubeconfig()}`,
    `--cache-dir=${join(cluster.directory, "kubectl")}`,
    ...args,
  );
}

export function objectsOf(manifests: string): Json[] {
  return parseAllDocuments(manifests).flatMap((document) => (document.toJS() as Json | null) ?? []);
}

export async function installOperatorCrds(cluster: ClusterAccess): Promise<void> {
  await kubectl(cluster, "create", "--validate=false", "-f", join(buildCache, "bin/operator-crds"));
  await kubectl(cluster, "wait", "--for=condition=Established", "crd", "--all", "--timeout=90s");
}

/** The parsed files of each ConfigMap for Grafana, by its name. Helm sorts their keys. */
export function dashboardsOf(objects: readonly Json[]): object {
  const found = objects.filter(({ metadata }) => metadata.labels?.["grafana_dashboard"]);
  if (found.length === 0) throw new Error("no ConfigMap has the label grafana_dashboard");
  return Object.fromEntries(
    found.map(({ metadata, data }) => {
      const files = Object.entries(data as Record<string, string>);
      return [metadata.name, Object.fromEntries(files.map(([name, text]) => [name, JSON.parse(text)]))];
    }),
  );
}
