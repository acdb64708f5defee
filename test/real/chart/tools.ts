import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { parseAllDocuments } from "yaml";
import { buildCache, type ClusterAccess, type Json, requireTool } from "../harness/index.ts";

export const CHART = "charts/stalewatch";
export const MONITORING = "/apis/monitoring.coreos.com/v1";

/** Returns the output. Rejects if the program fails, or if the API server warns about Pod Security or an unknown field. */
export async function run(program: string, ...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(program, args);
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
