import { KubeConfig, type User } from "@kubernetes/client-node";
import { readFile } from "node:fs/promises";
import { delimiter, dirname, resolve } from "node:path";
import { fileProblem, messageOf, oneLine, StalewatchError, yamlProblem } from "../base/index.ts";
import type { Cluster, KubeConfigLike } from "./api.ts";
import type { PluginOptions } from "./credential-plugin.ts";
import type { CredentialSource } from "./credentials.ts";
import { looksLikeContent } from "./kubeconfig-input.ts";

/** The context that `loadFromCluster` of client-node creates. */
const POD_CONTEXT = "inClusterContext";

export interface SelectedCluster extends Pick<Cluster, "server" | "contextName" | "namespace" | "source"> {
  /** Contains only this cluster and its user, without `plugin`. */
  readonly config: CredentialSource;
  readonly plugin?: PluginOptions | undefined;
  readonly proxy?: string | undefined;
}

export async function kubeconfigCluster(
  files: readonly string[],
  context: string | undefined,
): Promise<SelectedCluster> {
  const config = merge(await Promise.all(files.map((file) => loadFile(file))));
  return selectContext(config, `kubeconfig ${files.join(delimiter)}`, context);
}

/** Takes only the entries of the application's `KubeConfig`, so that the limits for credential plugins apply to it too. */
export function loadedCluster(loaded: KubeConfigLike, context: string | undefined): SelectedCluster {
  const config = merge([loaded]);
  if (!(context ?? config.getCurrentContext())) {
    const remedy = "call one of its load methods, or setCurrentContext";
    throw new StalewatchError("KUBECONFIG_NO_CONTEXT", "the KubeConfig has no current context", remedy);
  }
  const selected = selectContext(config, "the KubeConfig", context);
  return selected.contextName === POD_CONTEXT ? { ...selected, contextName: undefined, source: "pod" } : selected;
}

async function loadFile(file: string): Promise<KubeConfig> {
  const config = new KubeConfig();
  let text: string;
  try {
    text = await readFile(file, "utf8");
  } catch (thrown) {
    if (looksLikeContent(file)) {
      const message = "cannot read the kubeconfig, whose path looks like the content of a file";
      const remedy = "pass the path of the file. In a program, you can also pass a KubeConfig after its loadFromString";
      throw new StalewatchError("KUBECONFIG_UNREADABLE", message, remedy);
    }
    const message = `cannot read kubeconfig ${file}: ${fileProblem(thrown)}`;
    throw new StalewatchError("KUBECONFIG_UNREADABLE", message, "check its path and permissions");
  }
  try {
    config.loadFromString(text);
  } catch (thrown) {
    throw new StalewatchError("KUBECONFIG_INVALID", `invalid kubeconfig ${file}: ${problemOf(thrown)}`);
  }
  config.makePathsAbsolute(dirname(file));
  // As in kubectl, a command without a slash is searched in PATH.
  config.users = config.users.map((user) => {
    const command: unknown = user.exec?.command;
    if (typeof command !== "string" || !command.includes("/")) return user;
    return { ...user, exec: { ...user.exec, command: resolve(dirname(file), command) } };
  });
  if (text.includes("tokenFile")) config.users = await addTokenFiles(config.users, text, dirname(file));
  return config;
}

/** client-node ignores `tokenFile`, but its auth provider for service accounts can read such a file. */
async function addTokenFiles(users: readonly User[], text: string, directory: string): Promise<User[]> {
  const { parse } = await import("yaml");
  const parsed = parse(text) as { users?: { name?: string; user?: { tokenFile?: string } }[] };
  return users.map((user) => {
    const tokenFile = parsed.users?.find(({ name }) => name === user.name)?.user?.tokenFile;
    if (!tokenFile) return user;
    const config = { tokenFile: resolve(directory, tokenFile) };
    return { name: user.name, authProvider: { name: "tokenFile", config } };
  });
}

/** Returns only the reason of a YAML error, because its message quotes lines that may contain a token. */
function problemOf(thrown: unknown): string {
  if (thrown instanceof Error && thrown.name === "YAMLException") {
    const { reason, mark } = thrown as Error & { reason?: string; mark?: { line?: number } };
    return `not YAML: ${yamlProblem(reason ?? "syntax error")} in line ${(mark?.line ?? 0) + 1}`;
  }
  return thrown instanceof TypeError ? "it is empty or has the wrong structure" : messageOf(thrown);
}

/** Like kubectl, uses the first of several entries with the same name, and the first current context. */
function merge(configs: readonly KubeConfigLike[]): KubeConfig {
  const merged = new KubeConfig();
  // `loadFromOptions` checks nothing, so a list may be missing.
  merged.loadFromOptions({
    clusters: configs.flatMap((config) => config.getClusters() ?? []),
    users: configs.flatMap((config) => config.getUsers() ?? []),
    contexts: configs.flatMap((config) => config.getContexts() ?? []),
    currentContext: configs.map((config) => config.getCurrentContext()).find(Boolean),
  });
  return merged;
}

function selectContext(config: KubeConfig, source: string, wanted: string | undefined): SelectedCluster {
  const contextName = wanted ?? config.getCurrentContext();
  const names = config.getContexts().map(({ name }) => name);
  const available = names.length > 0 ? `available: ${names.join(", ")}` : "there are none";
  if (!contextName) {
    const remedy = `set --context, or run kubectl config use-context (${available})`;
    throw new StalewatchError("KUBECONFIG_NO_CONTEXT", `${source} has no current context`, remedy);
  }
  const context = config.getContextObject(contextName);
  if (!context) {
    const name = looksLikeContent(contextName)
      ? "with this name, which looks like the content of a file"
      : `"${contextName}"`;
    const message = `${source} has no context ${name}`;
    throw new StalewatchError("KUBECONFIG_UNKNOWN_CONTEXT", message, `choose another context (${available})`);
  }
  const cluster = config.getCluster(context.cluster);
  if (!cluster) {
    const message = `${source} has no cluster "${context.cluster}", but context "${contextName}" uses it`;
    throw new StalewatchError("KUBECONFIG_INVALID", message);
  }
  if (typeof cluster.server !== "string") {
    throw new StalewatchError("KUBECONFIG_INVALID", `cluster "${context.cluster}" in ${source} has no server`);
  }
  const { exec, ...user } = config.getUser(context.user) ?? { name: "anonymous" };
  requireSupported(user, exec);
  const selected = new KubeConfig();
  // client-node rejects plain HTTP, for example of `kubectl proxy`, unless skipTLSVerify is set.
  const isPlain = cluster.server.startsWith("http:");
  selected.loadFromClusterAndUser({ ...cluster, skipTLSVerify: isPlain || cluster.skipTLSVerify }, user);
  return {
    config: selected,
    plugin: exec ? { exec, cluster } : undefined,
    server: cluster.server,
    proxy: cluster.proxyUrl,
    contextName,
    namespace: context.namespace || "default",
    source: "kubeconfig",
  };
}

/** client-node still has the providers that Kubernetes 1.26 removed. Some block the process while they run a command. */
function requireSupported({ name, authProvider }: User, exec: { command?: unknown } | undefined): void {
  const who = `user "${oneLine(name)}" in the kubeconfig`;
  if (exec && (typeof exec.command !== "string" || exec.command === "")) {
    throw new StalewatchError(
      "KUBECONFIG_INVALID",
      `${who} has a credential plugin without a command`,
      "set exec.command",
    );
  }
  if (!authProvider || authProvider.name === "oidc" || authProvider.name === "tokenFile") return;
  const message = `${who} has the auth provider "${oneLine(authProvider.name)}", which Kubernetes no longer supports`;
  throw new StalewatchError("KUBECONFIG_INVALID", message, "use a credential plugin (exec)");
}
