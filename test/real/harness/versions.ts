import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, vi } from "vitest";
import { CI_KUBERNETES, missingTools, requireTool } from "./suites.ts";

/** Tested besides the version that `scripts/ci/build-tools.sh --all` builds. docs/evidence.md names them. */
export const OLDER_VERSIONS: readonly [string, ...string[]] = ["1.29.4", CI_KUBERNETES];

const INSTALL_MS = 600_000;

/** Makes the tests of the current suite, and the processes that they start, use this version of Kubernetes. */
export function useKubernetes(version: string): void {
  beforeAll(() => {
    const script = join(import.meta.dirname, "../../../scripts/install-kubernetes.sh");
    vi.stubEnv("KUBEBUILDER_ASSETS", execFileSync(script, [version], { encoding: "utf8" }).trim());
    // If a program were missing, the harness would use the newest version instead.
    for (const program of ["kube-apiserver", "kube-controller-manager"] as const) {
      if (versionOf(program) !== version) throw new Error(`${requireTool(program)} is not version ${version}`);
    }
  }, INSTALL_MS);
  afterAll(() => void vi.unstubAllEnvs());
}

/** Such as 29 for Kubernetes 1.29. Infinity without an API server, so that a suite that will be skipped can be defined. */
export function kubernetesMinor(): number {
  if (missingTools(["kube-apiserver"]).length > 0) return Infinity;
  return Number(versionOf("kube-apiserver").split(".")[1]);
}

function versionOf(program: "kube-apiserver" | "kube-controller-manager"): string {
  return execFileSync(requireTool(program), ["--version"], { encoding: "utf8" }).trim().replace("Kubernetes v", "");
}
