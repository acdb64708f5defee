// What users pass in place of a path or a name may contain credentials, so errors must not quote it.
import { isRecord, StalewatchError } from "../../base/index.ts";
import type { KubeConfigLike, LoadClusterOptions } from "../api.ts";

const METHODS: readonly (keyof KubeConfigLike)[] = ["getClusters", "getUsers", "getContexts", "getCurrentContext"];

/** Several lines, JSON, YAML or PEM on one line, or base64, which includes tokens. */
const CONTENT = /[\n{]|: |-----|[\w+/=]{100}/;

/** The application may have another copy of client-node, so `instanceof` does not work. */
export function isKubeConfig(value: unknown): value is KubeConfigLike {
  return isRecord(value) && METHODS.every((name) => typeof value[name] === "function");
}

/** Whether a path or a name looks like the content of a kubeconfig, a key or a token. Use it only to word an error. */
export function looksLikeContent(text: string): boolean {
  return CONTENT.test(text);
}

/** For users without a type checker. A misplaced kubeconfig would otherwise be ignored, and another cluster would be used. */
export function requireClusterOptions(options: LoadClusterOptions): void {
  const { kubeconfig, context, ...others }: Record<string, unknown> = { ...options };
  if (typeof options !== "object" || [options, ...Object.values(others)].some(isKubeConfig)) {
    throw badArguments("invalid arguments to loadCluster", "call loadCluster({ kubeconfig })");
  }
  if (kubeconfig && typeof kubeconfig !== "string" && !isKubeConfig(kubeconfig)) {
    const remedy = "pass the path of the file, or a KubeConfig from @kubernetes/client-node";
    throw badArguments("the kubeconfig option is neither a path nor a KubeConfig", remedy);
  }
  if (context && typeof context === "object") {
    throw badArguments("the context option is not a name", "pass a KubeConfig as the kubeconfig option");
  }
}

function badArguments(message: string, remedy: string): StalewatchError {
  return new StalewatchError("BAD_ARGUMENTS", message, remedy);
}
