import { existsSync, readFileSync } from "node:fs";
import { isIPv6 } from "node:net";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { StalewatchError } from "../base/index.ts";
import type { LoadClusterOptions } from "./api.ts";
import { isKubeConfig, looksLikeContent, requireClusterOptions } from "./kubeconfig-input.ts";
import type { SelectedCluster } from "./kubeconfig.ts";

const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Loads client-node only for a kubeconfig, because it takes more memory than the rest of a controller. */
export async function selectCluster(options: LoadClusterOptions): Promise<SelectedCluster> {
  requireClusterOptions(options);
  const { kubeconfig, context } = options;
  if (isKubeConfig(kubeconfig)) return (await import("./kubeconfig.ts")).loadedCluster(kubeconfig, context);
  const files = kubeconfigFiles(kubeconfig);
  if (files === "in-cluster") return podCluster(SERVICE_ACCOUNT);
  const { kubeconfigCluster } = await import("./kubeconfig.ts");
  return kubeconfigCluster(files, context);
}

function kubeconfigFiles(kubeconfig: string | undefined): readonly string[] | "in-cluster" {
  if (kubeconfig) return [kubeconfig];
  // Like kubectl, ignores missing files in KUBECONFIG.
  const variable = process.env["KUBECONFIG"] ?? "";
  const listed = variable.split(delimiter).filter((file) => file !== "");
  const existing = listed.filter((file) => existsSync(file));
  if (existing.length > 0) return existing;
  if (looksLikeContent(variable)) {
    const message = "KUBECONFIG names no file, and looks like the content of one";
    throw new StalewatchError(
      "KUBECONFIG_NOT_FOUND",
      message,
      "write the content to a file, and set KUBECONFIG to its path",
    );
  }
  if (listed.length > 0) throw notFound(`KUBECONFIG is ${listed.join(", ")}, which does not exist`);
  if (process.env["KUBERNETES_SERVICE_HOST"] && existsSync(join(SERVICE_ACCOUNT, "token"))) return "in-cluster";
  const defaultFile = join(homedir(), ".kube", "config");
  if (existsSync(defaultFile)) return [defaultFile];
  throw notFound(`no kubeconfig found: KUBECONFIG is not set and ${defaultFile} does not exist`);
}

function notFound(message: string): StalewatchError {
  return new StalewatchError("KUBECONFIG_NOT_FOUND", message, "set --kubeconfig");
}

/** Reads the service account in `folder`. Like client-node, uses plain HTTP for the ports of a proxy. */
export function podCluster(folder: string): SelectedCluster {
  const mounted = (file: string): string => readFileSync(join(folder, file), "utf8");
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT: port } = process.env;
  const scheme = port === "80" || port === "8080" || port === "8001" ? "http" : "https";
  return {
    config: {
      async applyToHTTPSOptions(options) {
        options.ca = mounted("ca.crt");
        const token = mounted("token");
        if (token) options.headers = { authorization: `Bearer ${token}` };
      },
    },
    server: `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${port}`,
    contextName: undefined,
    namespace: (existsSync(join(folder, "namespace")) && mounted("namespace")) || "default",
    source: "pod",
  };
}
