import { messageOf, omitUndefined, StalewatchError, systemClock, version, withTimeout } from "../library/base/index.ts";
import { apiTimeout } from "../cluster/sources/index.ts";
import { ApiError, type Cluster, isForbidden, KubeClient, type Resource } from "../library/kube/index.ts";
import { namespacesOf, type ScopeSettings, type SidecarSettings } from "./flags/common.ts";
import { note, type Terminal } from "./terminal.ts";

export interface ScopeOptions {
  readonly cluster: Cluster;
  readonly settings: ScopeSettings;
  /** The types that the command is about. */
  readonly types: readonly Resource[];
  /** Its response says what is forbidden, so reading does not fail. */
  readonly isPartial?: boolean;
  readonly timeoutMs: number;
  readonly terminal: Terminal;
  readonly signal: AbortSignal | undefined;
}

/** The field of a report that says that the user may read only this namespace. */
interface OwnNamespace {
  readonly namespaces?: readonly string[];
}

/**
 * Returns the namespace of the context, with a note, if the user has selected none, and may list one of the types there but none of them
 * in all namespaces.
 */
async function ownNamespace(options: ScopeOptions): Promise<OwnNamespace> {
  const { cluster, settings, terminal } = options;
  if (isChosen(settings) || (await mayListAny(undefined, options))) return {};
  if (!(await mayListAny(cluster.namespace, options))) return {};
  const source = cluster.source === "pod" ? "pod" : "context";
  note(terminal, `you cannot read all namespaces: showing only ${cluster.namespace}, the namespace of your ${source}`);
  return { namespaces: [cluster.namespace] };
}

/** Reads the selected namespaces, or else `ownNamespace`. `read` must reject if a list is forbidden, unless it `isPartial`. */
export async function inAllowedNamespaces<A>(
  options: ScopeOptions,
  read: (namespaces: readonly string[]) => Promise<A>,
): Promise<A & OwnNamespace> {
  if (options.isPartial) {
    const own = await ownNamespace(options);
    return { ...(await read(own.namespaces ?? namespacesOf(options.settings))), ...own };
  }
  try {
    return (await read(namespacesOf(options.settings))) as A & OwnNamespace;
  } catch (error) {
    // Unlike the error of a connection, that in a response does not name the API server.
    if (error instanceof ApiError && error.status >= 500)
      error.message = `the API server ${options.cluster.server} has failed: ${error.message}`;
    if (!isForbidden(error) || isChosen(options.settings)) throw error;
    const own = await ownNamespace(options);
    if (own.namespaces) return { ...(await read(own.namespaces)), ...own };
    throw new StalewatchError("NO_READABLE_NAMESPACE", `${messageOf(error)}, or select a namespace with --namespace`);
  }
}

/** Whether the report covers less than the user has asked for. A script must not take it for an all-clear. */
export function isOnlyOwnNamespace({ namespaces }: OwnNamespace, settings: SidecarSettings & ScopeSettings): boolean {
  return namespaces !== undefined && settings.sidecar === undefined && namespacesOf(settings).length === 0;
}

/** Lists at most one object. Rejects like the list, and with `EVALUATION_TIMEOUT`. */
export async function listOne(
  type: Resource,
  namespace: string | undefined,
  { cluster, timeoutMs: ms, signal }: Pick<ScopeOptions, "cluster" | "timeoutMs" | "signal">,
): Promise<void> {
  const client = new KubeClient({ transport: cluster.transport, userAgent: `stalewatch/${version}` });
  await withTimeout({ clock: systemClock, ms, signal, timeoutError: () => apiTimeout(cluster) }, async (limited) => {
    for await (const _ of client.list(type, { ...omitUndefined({ namespace }), limit: 1, signal: limited })) return;
  });
}

function isChosen({ namespaces, allNamespaces }: ScopeSettings): boolean {
  return allNamespaces || namespaces.length > 0;
}

async function mayListAny(namespace: string | undefined, options: ScopeOptions): Promise<boolean> {
  for (const type of options.types) {
    try {
      await listOne(type, namespace, options);
      return true;
    } catch (error) {
      // The command reports other failures when it reads the type.
      if (!isForbidden(error)) return namespace === undefined;
    }
  }
  return false;
}
