// Falls back to the user's own namespace if they aren't allowed to read the whole cluster.
//
// A developer with only a Role in `shop` runs `stalewatch jobs`, and the cluster-wide list is forbidden. Instead of
// failing, we show `shop`, with a note. We never do that after an explicit -n or -A, and the report is marked, so that
// a script doesn't mistake it for an all-clear for the cluster.
import { messageOf, omitUndefined, StalewatchError, systemClock, version, withTimeout } from "../library/base/index.ts";
import { apiTimeout, type ReportBase } from "../cluster/sources/index.ts";
import { ApiError, type Cluster, isForbidden, KubeClient, type Resource } from "../library/kube/index.ts";
import { namespacesOf, type ScopeSettings } from "./flags/common.ts";
import { note, type Terminal } from "./terminal.ts";

export interface ScopeOptions {
  readonly cluster: Cluster;
  readonly settings: ScopeSettings;
  /** The types that the command is about. */
  readonly types: readonly Resource[];
  /** Set if `read` reports forbidden types instead of failing, so that we have to check access beforehand. */
  readonly isPartial?: boolean;
  readonly timeoutMs: number;
  readonly terminal: Terminal;
  readonly signal: AbortSignal | undefined;
}

/** Added to a report that fell back to the user's own namespace. */
interface OwnNamespace {
  readonly namespaces?: readonly string[];
}

/**
 * Returns the context's namespace and prints a note, if the user selected no namespace, can't list any of the types
 * cluster-wide, and can list at least one of them there.
 */
async function findOwnNamespace(options: ScopeOptions): Promise<OwnNamespace> {
  const { cluster, settings, terminal } = options;
  if (isChosen(settings) || (await mayListAny(undefined, options))) return {};
  if (!(await mayListAny(cluster.namespace, options))) return {};
  const source = cluster.source === "pod" ? "pod" : "context";
  note(terminal, `you cannot read all namespaces: showing only ${cluster.namespace}, the namespace of your ${source}`);
  return { namespaces: [cluster.namespace] };
}

/**
 * Reads the selected namespaces, or else the fallback. `read` must reject if a list is forbidden, unless `isPartial`.
 */
export async function inAllowedNamespaces<A>(
  options: ScopeOptions,
  read: (namespaces: readonly string[]) => Promise<A>,
): Promise<A & OwnNamespace> {
  if (options.isPartial) {
    const own = await findOwnNamespace(options);
    return { ...(await read(own.namespaces ?? namespacesOf(options.settings))), ...own };
  }
  try {
    return (await read(namespacesOf(options.settings))) as A & OwnNamespace;
  } catch (error) {
    // A connection error names the API server, but an error response doesn't, so add its address.
    if (error instanceof ApiError && error.status >= 500)
      error.message = `the API server ${options.cluster.server} has failed: ${error.message}`;
    if (!isForbidden(error) || isChosen(options.settings)) throw error;
    const own = await findOwnNamespace(options);
    if (own.namespaces) return { ...(await read(own.namespaces)), ...own };
    throw new StalewatchError("NO_READABLE_NAMESPACE", `${messageOf(error)}, or select a namespace with --namespace`);
  }
}

/** Adds the other namespaces to `unread` after a fallback, because the user has asked about all of them. */
export function withOtherNamespaces<A extends ReportBase>(report: A, settings: ScopeSettings): A {
  const [own] = isChosen(settings) ? [] : (report.namespaces ?? []);
  if (own === undefined) return report;
  const message = `the other namespaces were not checked: to ask only about ${own}, add -n ${own}`;
  return {
    ...report,
    unread: [...report.unread, { what: "other namespaces", namespace: null, required: true, message }],
  };
}

/** Lists at most one object. Rejects like the list, and with `EVALUATION_TIMEOUT`. */
export async function listOne(
  type: Resource,
  namespace: string | undefined,
  {
    cluster,
    timeoutMs: ms,
    signal,
  }: Pick<ScopeOptions, "timeoutMs" | "signal"> & { cluster: Pick<Cluster, "server" | "transport"> },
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
