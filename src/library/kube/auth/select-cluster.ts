import { existsSync } from "node:fs";
import { isIPv6 } from "node:net";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { resolveEnv, StalewatchError } from "../../base/index.ts";
import type { KubeConfigLike, LoadClusterOptions } from "../api.ts";
import { isKubeConfig, looksLikeContent, requireClusterOptions } from "./kubeconfig-input.ts";
import { entriesOfLoaded, merge, selectContext, type SelectedCluster, withOverrides } from "./kubeconfig.ts";
import { podNamespace, SERVICE_ACCOUNT } from "./service-account.ts";

/** The context that `loadFromCluster` of client-node creates. */
const POD_CONTEXT = "inClusterContext";

/** Loads the YAML parser only for a file. */
export async function selectCluster(
  options: LoadClusterOptions,
  serviceAccount: string = SERVICE_ACCOUNT,
): Promise<SelectedCluster> {
  requireClusterOptions(options);
  const { kubeconfig, context, overrides = {} } = options;
  if (isKubeConfig(kubeconfig)) return loadedCluster(kubeconfig, options);
  const files = kubeconfig ? [kubeconfig] : defaultFiles(options, serviceAccount);
  const config = merge(
    await Promise.all(files.map(async (file) => (await import("./kubeconfig-file.ts")).loadKubeconfig(file))),
  );
  if (!mayUsePod(options, serviceAccount) || config.currentContext || (context && files.length > 0))
    return selectContext(config, `kubeconfig ${files.join(delimiter)}`.trim(), options);
  const warning = "Ignoring the context, because there is no kubeconfig";
  if (context) resolveEnv(options.env).log.warn(warning, { using: "the pod's service account" });
  return withOverrides(podCluster(serviceAccount), overrides);
}

/** As in kubectl, the pod's service account is the last resort: the user has named no file, entry or address. */
function mayUsePod({ kubeconfig, overrides = {} }: LoadClusterOptions, serviceAccount: string): boolean {
  const isNamed =
    kubeconfig || listedFiles().length > 0 || overrides.server || overrides.clusterName || overrides.userName;
  return !isNamed && Boolean(process.env["KUBERNETES_SERVICE_HOST"]) && existsSync(join(serviceAccount, "token"));
}

function listedFiles(): readonly string[] {
  return (process.env["KUBECONFIG"] ?? "").split(delimiter).filter((file) => file !== "");
}

function loadedCluster(loaded: KubeConfigLike, options: LoadClusterOptions): SelectedCluster {
  const config = entriesOfLoaded(loaded);
  const { context, overrides } = options;
  if (!(context || config.currentContext || overrides?.server || overrides?.clusterName)) {
    const remedy = "call one of its load methods, or setCurrentContext";
    throw new StalewatchError("KUBECONFIG_NO_CONTEXT", "the KubeConfig has no current context", remedy);
  }
  const selected = selectContext(config, "the KubeConfig", options);
  return selected.contextName === POD_CONTEXT ? { ...selected, contextName: undefined, source: "pod" } : selected;
}

function defaultFiles(options: LoadClusterOptions, serviceAccount: string): readonly string[] {
  // Like kubectl, ignores missing files in KUBECONFIG.
  const listed = listedFiles();
  const defaultFile = join(homeFolder(), ".kube", "config");
  const existing = (listed.length > 0 ? listed : [defaultFile]).filter((file) => existsSync(file));
  // An address needs no file, and neither does a pod.
  if (existing.length > 0 || options.overrides?.server || mayUsePod(options, serviceAccount)) return existing;
  if (looksLikeContent(process.env["KUBECONFIG"] ?? "")) {
    const message = "KUBECONFIG looks like file contents rather than a path";
    throw new StalewatchError(
      "KUBECONFIG_NOT_FOUND",
      message,
      "write the content to a file, and set KUBECONFIG to its path",
    );
  }
  if (listed.length > 0) throw notFound(`KUBECONFIG is ${listed.join(", ")}, which does not exist`);
  throw notFound(`no kubeconfig found: KUBECONFIG is not set and ${defaultFile} does not exist`);
}

/** A container may run as a user who has neither HOME nor an entry in /etc/passwd. Its home is then the root. */
export function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return "/";
  }
}

function notFound(message: string): StalewatchError {
  return new StalewatchError("KUBECONFIG_NOT_FOUND", message, "set --kubeconfig");
}

/** Uses the service account in `folder`. Like client-node, uses plain HTTP for the ports of a proxy. */
export function podCluster(folder: string): SelectedCluster {
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT: port } = process.env;
  const scheme = port === "80" || port === "8080" || port === "8001" ? "http" : "https";
  return {
    cluster: { caFile: join(folder, "ca.crt") },
    user: { tokenFile: join(folder, "token") },
    server: `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${port}`,
    contextName: undefined,
    namespace: podNamespace(folder) || "default",
    source: "pod",
  };
}
