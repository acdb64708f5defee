import { isRecord, oneLine, StalewatchError } from "../../base/index.ts";
import type { Cluster, ConnectionOverrides, KubeConfigLike, LoadClusterOptions } from "../api.ts";
import type { ClusterEntry, Kubeconfig, UserEntry } from "./kubeconfig-entries.ts";
import { looksLikeContent } from "./kubeconfig-input.ts";

export interface SelectedCluster extends Pick<Cluster, "server" | "contextName" | "namespace" | "source"> {
  readonly cluster: ClusterEntry;
  readonly user: UserEntry;
}

/** Takes only the entries of the application's `KubeConfig`, so that the limits for credential plugins apply to it too. */
export function entriesOfLoaded(loaded: KubeConfigLike): Kubeconfig {
  // `loadFromOptions` checks nothing, so a list may be missing.
  return {
    clusters: unnested(loaded.getClusters(), "cluster"),
    users: unnested(loaded.getUsers(), "user"),
    contexts: unnested(loaded.getContexts(), "context"),
    currentContext: loaded.getCurrentContext(),
  };
}

/** client-node also accepts entries that are nested as in a file, such as `{ name, user: { token } }`. */
function unnested(entries: readonly object[] | undefined, key: string): readonly object[] {
  return (entries ?? []).map((entry) => {
    return isRecord(entry) && isRecord(entry[key]) ? { ...entry[key], name: entry["name"] } : entry;
  });
}

/** Like kubectl, uses the first of several entries with the same name, and the first current context. */
export function merge(configs: readonly Kubeconfig[]): Kubeconfig {
  return {
    clusters: configs.flatMap(({ clusters }) => clusters),
    users: configs.flatMap(({ users }) => users),
    contexts: configs.flatMap(({ contexts }) => contexts),
    currentContext: configs.map(({ currentContext }) => currentContext).find(Boolean),
  };
}

/** `source` names the kubeconfig in errors. */
export function selectContext(config: Kubeconfig, source: string, options: LoadClusterOptions): SelectedCluster {
  const { overrides = {} } = options;
  const contextName = options.context || config.currentContext || undefined;
  if (!contextName && !overrides.server && !overrides.clusterName) {
    const remedy = `set --context, or run kubectl config use-context (${available(config.contexts)})`;
    throw new StalewatchError("KUBECONFIG_NO_CONTEXT", `${source} has no current context`, remedy);
  }
  const context = contextName ? required(config.contexts, "context", contextName, source) : {};
  const cluster = overrides.clusterName
    ? required(config.clusters, "cluster", overrides.clusterName, source)
    : named(config.clusters, context.cluster);
  const user = overrides.userName
    ? required(config.users, "user", overrides.userName, source)
    : named(config.users, context.user);
  if (!overrides.server) requireServer(cluster, context, source);
  const selected = { cluster, user, server: cluster.server ?? "", contextName };
  return withOverrides({ ...selected, namespace: context.namespace || "default", source: "kubeconfig" }, overrides);
}

function requireServer({ name, server }: ClusterEntry, context: Kubeconfig["contexts"][number], source: string): void {
  if (typeof server === "string") return;
  const message = name
    ? `cluster "${name}" in ${source} has no server`
    : `${source} has no cluster "${context.cluster ?? ""}", but context "${context.name}" uses it`;
  throw new StalewatchError("KUBECONFIG_INVALID", oneLine(message), "correct it with kubectl config, or set --server");
}

/** A missing entry is empty. For a user, that means anonymous. */
function named<E extends { name?: string | undefined }>(entries: readonly E[], name?: string): Partial<E> {
  return entries.find((entry) => name && entry.name === name) ?? {};
}

function required<E extends { name?: string | undefined }>(
  entries: readonly E[],
  kind: "context" | "cluster" | "user",
  name: string,
  source: string,
): E {
  const entry = entries.find((each) => each.name === name);
  if (entry) return entry;
  const quoted = looksLikeContent(name) ? "with this name, which looks like file contents" : `"${name}"`;
  const code = kind === "context" ? "KUBECONFIG_UNKNOWN_CONTEXT" : "KUBECONFIG_INVALID";
  throw new StalewatchError(
    code,
    `${source} has no ${kind} ${quoted}`,
    `choose another ${kind} (${available(entries)})`,
  );
}

function available(entries: readonly { name?: string | undefined }[]): string {
  const names = new Set(entries.flatMap(({ name }) => name || []));
  return names.size > 0 ? `available: ${[...names].join(", ")}` : "there are none";
}

/** Applies the flags as kubectl does, and checks the result. */
export function withOverrides(selected: SelectedCluster, overrides: ConnectionOverrides): SelectedCluster {
  const { certificateAuthority, insecureSkipTlsVerify = false, tlsServerName } = overrides;
  const address = overrides.server || selected.server;
  // kubectl uses plain HTTP for an address without a scheme, even if the cluster has a CA.
  const server = address.includes("://") ? address : `http://${address}`;
  const cluster: ClusterEntry = {
    ...selected.cluster,
    server,
    ...((certificateAuthority || insecureSkipTlsVerify) && {
      caFile: certificateAuthority,
      caData: undefined,
      skipTLSVerify: insecureSkipTlsVerify,
    }),
    ...((overrides.server || tlsServerName) && { tlsServerName }),
  };
  const user = overriddenUser(selected.user, overrides);
  requireSupported(user);
  // As in kubectl, credentials never travel in the clear.
  return { ...selected, server, cluster, user: /^http:/i.test(server) ? withoutIdentity(user) : user };
}

function overriddenUser(user: UserEntry, overrides: ConnectionOverrides): UserEntry {
  const { token, clientCertificate, clientKey, as, asUid, asGroups } = overrides;
  return {
    ...user,
    ...(token && { token, tokenFile: undefined, username: undefined, password: undefined }),
    ...(clientCertificate && { certFile: clientCertificate, certData: undefined }),
    ...(clientKey && { keyFile: clientKey, keyData: undefined }),
    ...(as && { impersonateUser: as }),
    ...(asUid && { impersonateUid: asUid }),
    ...(asGroups?.length && { impersonateGroups: asGroups }),
  };
}

function withoutIdentity({
  impersonateUser,
  impersonateUid,
  impersonateGroups,
  impersonateExtra,
}: UserEntry): UserEntry {
  return { impersonateUser, impersonateUid, impersonateGroups, impersonateExtra };
}

function requireSupported(user: UserEntry): void {
  const { name, exec, authProvider, impersonateUser, impersonateUid, impersonateGroups, impersonateExtra } = user;
  const invalid = (problem: string, remedy: string): StalewatchError => {
    const who = name ? `user "${oneLine(name)}" in the kubeconfig` : "the user";
    return new StalewatchError("KUBECONFIG_INVALID", `${who} ${problem}`, remedy);
  };
  if (exec && (typeof exec.command !== "string" || exec.command === "")) {
    throw invalid("has a credential plugin without a command", "set exec.command");
  }
  // `loadFromCluster` of client-node uses the provider tokenFile.
  if (authProvider && authProvider.name !== "oidc" && authProvider.name !== "tokenFile") {
    const problem = `has the auth provider "${oneLine(authProvider.name ?? "")}", which Kubernetes no longer supports`;
    throw invalid(problem, "use a credential plugin (exec)");
  }
  if (!impersonateUser && (impersonateUid || impersonateGroups?.length || Object.keys(impersonateExtra ?? {}).length)) {
    throw invalid(
      "impersonates groups, a UID or extra fields, but no user",
      "set --as, or the as field in the kubeconfig",
    );
  }
}
