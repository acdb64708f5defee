// Finds etcd and kube-apiserver where envtest and setup-envtest do. Downloads nothing.
import { existsSync, globSync } from "node:fs";
import { join, resolve } from "node:path";
import type { EnvVars } from "./variables.ts";

/** The paths of both programs. */
export type Binaries = Readonly<Record<"etcd" | "kube-apiserver", string>>;

export const ASSET_VARIABLES: readonly string[] = [
  "KUBEBUILDER_ASSETS",
  "TEST_ASSET_ETCD",
  "TEST_ASSET_KUBE_APISERVER",
];

/** Returns the paths that the variables name, or undefined unless both have one. `TEST_ASSET_*` wins over the folder. */
export function namedBinaries(
  variables: EnvVars,
  folder: string | undefined = variables["KUBEBUILDER_ASSETS"],
): Binaries | undefined {
  const etcd = variables["TEST_ASSET_ETCD"] || (folder && resolve(folder, "etcd"));
  const apiServer = variables["TEST_ASSET_KUBE_APISERVER"] || (folder && resolve(folder, "kube-apiserver"));
  return etcd && apiServer ? { etcd, "kube-apiserver": apiServer } : undefined;
}

/** Returns the newest version in a Kubebuilder project, or else in the store of setup-envtest. */
export function downloadedBinaries(variables: EnvVars): Binaries | undefined {
  const { HOME: home = "/", XDG_DATA_HOME: data } = variables;
  const store =
    process.platform === "darwin"
      ? join(home, "Library/Application Support/io.kubebuilder.envtest")
      : join(data || join(home, ".local/share"), "kubebuilder-envtest");
  const pattern = `k8s/*-${process.platform}-${process.arch.replace("x64", "amd64")}`;
  const byVersion = new Intl.Collator("en", { numeric: true }).compare;
  return ["bin", store]
    .map((cwd) => globSync(pattern, { cwd }).map((folder) => join(cwd, folder)))
    .flatMap((folders) => folders.toSorted(byVersion).toReversed())
    .map((folder) => namedBinaries(variables, folder))
    .find((binaries) => binaries && Object.values(binaries).every((path) => existsSync(path)));
}
