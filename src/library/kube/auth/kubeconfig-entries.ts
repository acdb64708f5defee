// The entries of a kubeconfig. Their fields have the names of client-node, so the entries of a loaded `KubeConfig` need no conversion.
import type { Cluster, Context, User } from "@kubernetes/client-node";
import { resolve, sep } from "node:path";
import { isRecord, type Json, omitUndefined, recordsIn } from "../../base/index.ts";

type Optional<T> = { readonly [K in keyof T]?: T[K] | undefined };

export interface ClusterEntry extends Optional<Cluster> {
  readonly disableCompression?: boolean | undefined;
  /** What a credential plugin receives as `spec.cluster.config`. */
  readonly pluginConfig?: unknown;
}

export interface UserEntry extends Optional<Omit<User, "exec" | "authProvider">> {
  readonly tokenFile?: string | undefined;
  readonly impersonateUid?: string | undefined;
  readonly impersonateGroups?: readonly string[] | undefined;
  readonly impersonateExtra?: Readonly<Record<string, readonly string[]>> | undefined;
  readonly exec?: ExecConfig | undefined;
  readonly authProvider?: { readonly name?: string | undefined; readonly config?: ProviderConfig } | undefined;
  /** The kubeconfig that defines the user. Undefined for a loaded `KubeConfig`. */
  readonly file?: string;
}

export type ProviderConfig = Record<string, string | undefined>;

/** The `exec` section of a user. */
export interface ExecConfig {
  readonly apiVersion?: string;
  readonly command: string;
  /** YAML may contain numbers. */
  readonly args?: readonly (string | number | boolean)[] | null;
  readonly env?: readonly { readonly name: string; readonly value?: string | number | boolean | null }[] | null;
  readonly interactiveMode?: "Never" | "IfAvailable" | "Always";
  readonly provideClusterInfo?: boolean;
  readonly installHint?: string;
}

export interface Kubeconfig {
  readonly clusters: readonly ClusterEntry[];
  readonly users: readonly UserEntry[];
  readonly contexts: readonly Optional<Context>[];
  readonly currentContext: string | undefined;
}

const PLUGIN_EXTENSION = "client.authentication.k8s.io/exec";

/** Converts the content of a file in `folder`. Like kubectl, accepts incomplete entries, which matter only when they are used. */
export function entriesOf(content: Json, file: string, folder: string): Kubeconfig {
  const entries = (list: string, key: string): (readonly [name: string | undefined, fields: Json])[] =>
    recordsIn(content[list]).map((entry) => [textOf(entry["name"]), recordOf(entry[key])]);
  return {
    clusters: entries("clusters", "cluster").map(([name, fields]) => ({ name, ...clusterOf(fields, folder) })),
    users: entries("users", "user").map(([name, fields]) => ({ name, file, ...userOf(fields, folder) })),
    contexts: entries("contexts", "context").map(([name, { cluster, user, namespace }]) => {
      return { name, cluster: textOf(cluster), user: textOf(user), namespace: textOf(namespace) };
    }),
    currentContext: textOf(content["current-context"]),
  };
}

function clusterOf(fields: Json, folder: string): ClusterEntry {
  return {
    server: textOf(fields["server"])?.replace(/\/$/, ""),
    caFile: pathOf(fields["certificate-authority"], folder),
    caData: textOf(fields["certificate-authority-data"]),
    skipTLSVerify: isTrue(fields["insecure-skip-tls-verify"]),
    tlsServerName: textOf(fields["tls-server-name"]),
    proxyUrl: textOf(fields["proxy-url"]),
    disableCompression: isTrue(fields["disable-compression"]),
    pluginConfig: recordsIn(fields["extensions"]).find(({ name }) => name === PLUGIN_EXTENSION)?.["extension"],
  };
}

function userOf(fields: Json, folder: string): UserEntry {
  const { exec, "auth-provider": provider } = fields;
  const token = textOf(fields["token"]);
  const extra = Object.entries(recordOf(fields["as-user-extra"]));
  return {
    token,
    // Only client-node knows `token-file`, which is relative to the working directory.
    tokenFile: pathOf(fields["tokenFile"], folder) ?? (token ? undefined : pathOf(fields["token-file"], ".")),
    username: textOf(fields["username"]),
    password: textOf(fields["password"]),
    certFile: pathOf(fields["client-certificate"], folder),
    certData: textOf(fields["client-certificate-data"]),
    keyFile: pathOf(fields["client-key"], folder),
    keyData: textOf(fields["client-key-data"]),
    impersonateUser: textOf(fields["as"]),
    impersonateUid: textOf(fields["as-uid"]),
    impersonateGroups: textsOf(fields["as-groups"]),
    impersonateExtra: Object.fromEntries(extra.map(([key, values]) => [key, textsOf(values)])),
    exec: isRecord(exec) ? execOf(exec, folder) : undefined,
    authProvider: isRecord(provider) ? providerOf(provider) : undefined,
  };
}

function execOf(fields: Json, folder: string): ExecConfig {
  const command = textOf(fields["command"]) ?? "";
  return {
    ...omitUndefined({ apiVersion: textOf(fields["apiVersion"]), installHint: textOf(fields["installHint"]) }),
    // As in kubectl, a command without a slash is searched in PATH.
    command: command.includes("/") || command.includes(sep) ? resolve(folder, command) : command,
    args: textsOf(fields["args"]),
    env: recordsIn(fields["env"]).map(({ name, value }) => ({ name: textOf(name) ?? "", value: textOf(value) ?? "" })),
    interactiveMode: (["Never", "Always"] as const).find((mode) => mode === fields["interactiveMode"]) ?? "IfAvailable",
    provideClusterInfo: isTrue(fields["provideClusterInfo"]),
  };
}

function providerOf({ name, config }: Json): UserEntry["authProvider"] {
  const values = Object.entries(recordOf(config)).map(([key, value]) => [key, textOf(value)] as const);
  return { name: textOf(name), config: Object.fromEntries(values) };
}

/** As in Go, an empty text is not set. */
function textOf(value: unknown): string | undefined {
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  return typeof value === "string" && value !== "" ? value : undefined;
}

function textsOf(value: unknown): string[] {
  return [value ?? []].flat().map((each) => textOf(each) ?? "");
}

function pathOf(value: unknown, folder: string): string | undefined {
  const path = textOf(value);
  return path && resolve(folder, path);
}

/** kubectl reads YAML 1.1, which has more words for it. */
function isTrue(value: unknown): boolean {
  return value === true || (typeof value === "string" && /^(?:y|yes|on)$/i.test(value));
}

function recordOf(value: unknown): Json {
  return isRecord(value) ? value : {};
}
