import { type ClusterAccess, Daemon, freePort, requireTool } from "../../../real/harness/index.ts";

/** A Go program that publishes the versions of its caches. */
export interface Program {
  /** Name of its target, and of its job in Prometheus. */
  readonly name: string;
  /** The type whose objects the proof changes. */
  readonly resource: "pods" | "configmaps";
  /** Number of its informers for that type. */
  readonly informers: number;
  /** Whether they omit some objects. */
  readonly isFiltered: boolean;
  /** Set if each informer has all objects of one of these namespaces. */
  readonly namespaces?: readonly string[];
  /** Arguments of resync-peer. Undefined for kube-scheduler. */
  readonly args?: readonly string[];
}

const peer = { resource: "configmaps", informers: 1 } as const;

export const NAMESPACES: readonly string[] = ["orders", "billing"];

export const PROGRAMS: readonly Program[] = [
  { name: "kube-scheduler", resource: "pods", informers: 1, isFiltered: true },
  { ...peer, name: "no-selector", isFiltered: false, args: ["--namespaces="] },
  { ...peer, name: "selector", isFiltered: true, args: ["--namespaces=", "--selector=tier=gold"] },
  // Two namespaces, each typed, unstructured and as metadata.
  {
    ...peer,
    name: "namespaces",
    informers: 6,
    isFiltered: true,
    namespaces: NAMESPACES,
    args: [`--namespaces=${NAMESPACES.join(",")}`, "--more-informers"],
  },
  { ...peer, name: "factory", isFiltered: false, args: ["--factory"] },
];

/** Returns the namespace of each cache by its name. The program numbers its caches in a different order at each start. */
export async function namespacesOfCaches(url: URL): Promise<Map<string, string>> {
  const response = await fetch(new URL("/metrics", url));
  const page = await response.text();
  const series = page.matchAll(/^stalewatch_cache_scope_info\{cache_namespace="(.*?)".*,name="(.*?)"/gm);
  return new Map(Array.from(series, ([, namespace, name]) => [name!, namespace!]));
}

/** Starts the program with this address of the API server. Returns the URL at which it will serve its metrics. */
export async function startProgram(
  stack: AsyncDisposableStack,
  access: ClusterAccess,
  server: string,
  { name, args }: Pick<Program, "name" | "args">,
): Promise<URL> {
  const { directory, authority } = access;
  const kubeconfig = access.kubeconfig({ server });
  const port = await freePort();
  if (args) {
    const all = [...args, `--kubeconfig=${kubeconfig}`, `--metrics-bind-address=127.0.0.1:${port}`];
    stack.use(new Daemon({ name, directory, command: requireTool("resync-peer"), args: all }));
    return new URL(`http://127.0.0.1:${port}`);
  }
  const { certFile, keyFile } = authority.issue(name);
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    "--leader-elect=false",
    "--bind-address=127.0.0.1",
    `--secure-port=${port}`,
    `--tls-cert-file=${certFile}`,
    `--tls-private-key-file=${keyFile}`,
    "--authorization-always-allow-paths=/metrics",
  ];
  stack.use(new Daemon({ name, directory, command: requireTool("kube-scheduler"), args: flags }));
  return new URL(`https://127.0.0.1:${port}`);
}
