import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { basename, delimiter, join } from "node:path";
import { freePort } from "../daemon.ts";
import { buildCache, ciKubernetesFolder, missingLine, missingTools, type Tool } from "../suites.ts";
import { cgroupNames, createCgroups, findHierarchies, type Hierarchy, removeCgroups } from "./cgroups.ts";
import { CNI_PLUGINS } from "./components.ts";
import { pushBusyBox } from "./images.ts";
import { portOf } from "./network.ts";
import { NodeAccess, type NodeAddress, SEARCH_PATH } from "./node-access.ts";

const TOOLS: readonly Tool[] = [
  "openssl",
  "etcd",
  "containerd",
  "crane",
  "busybox",
  "ip",
  "iptables",
  "unshare",
  "nsenter",
];

/** The name of a node's folder and cgroups continues with the ID of the process that has started it. */
const PREFIX = "stalewatch-node-";

export interface RealNodeOptions {
  /** A folder whose programs replace the usual ones, such as a newer control plane. Defaults to KUBEBUILDER_ASSETS. */
  programs?: string;
}

/**
 * A cluster with one real node: etcd, the control plane, a kubelet, containerd, kube-proxy and registries. It has its own network, mounts
 * and process IDs, and changes no setting of the machine. Only the API server and the registry can be reached from outside. Its processes
 * end with `stop`, or with the process that has started it.
 */
export class RealNode extends NodeAccess implements AsyncDisposable {
  /** Resolves when the node has ended, with the reason if a component has failed. */
  readonly ended: Promise<string>;
  readonly #hierarchies: readonly Hierarchy[];
  readonly #child: ChildProcess;

  private constructor(address: NodeAddress, hierarchies: Hierarchy[], child: ChildProcess) {
    super(address);
    this.#hierarchies = hierarchies;
    this.#child = child;
    this.ended = once(child, "exit").then(() => readFileSync(join(address.directory, "node.log"), "utf8").trim());
  }

  /** Rejects as soon as a component exits, with the end of its log. */
  static async start(options: RealNodeOptions = {}): Promise<RealNode> {
    const hierarchies = checkMachine();
    await removeAbandonedNodes();
    const server = `https://127.0.0.1:${await freePort()}`;
    const registry = `127.0.0.1:${await freePort()}`;
    const directory = mkdtempSync(join(tmpdir(), `${PREFIX}${process.pid}-`));
    try {
      createCgroups(hierarchies, basename(directory));
      const child = isolate(directory, hierarchies, options);
      const node = new RealNode({ server, directory, registry }, hierarchies, child);
      const failure = await Promise.race([node.#whenReady(), node.ended]);
      if (failure !== undefined) throw new Error(`the node did not become ready: ${failure}`);
      await pushBusyBox(`${registry}/busybox`);
      return node;
    } catch (thrown) {
      await remove(hierarchies, basename(directory), { keepLogs: true });
      throw thrown;
    }
  }

  /** Prints the reason if a component ends the node. */
  reportFailure(): void {
    void this.ended.then(
      (failure) => failure && console.error(`the node has ended: ${failure}`),
      () => undefined, // it was stopped, and its log is gone
    );
  }

  /** Ends all processes of the node, and removes its cgroups and files. */
  async stop(options: { keepLogs?: boolean } = {}): Promise<void> {
    this.raw.close();
    await remove(this.#hierarchies, basename(this.directory), options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #whenReady(): Promise<undefined> {
    const ready = new Promise((resolve) => this.#child.once("message", resolve));
    for (const address of [this.server, this.registry]) {
      // The copy of this process must not accept connections, and so must close before the first one.
      const listener = createServer().listen(portOf(address), "127.0.0.1");
      await once(listener, "listening");
      // Sending fails if the node has ended, and then `ended` says why.
      await new Promise((resolve) => this.#child.send(address, listener, resolve));
      listener.close();
    }
    await ready;
    return undefined;
  }
}

/** Removes what is left of nodes whose process was killed before it could stop them. Returns their names. */
export async function removeAbandonedNodes(): Promise<string[]> {
  const hierarchies = findHierarchies();
  const names = cgroupNames(hierarchies).filter((name) => name.startsWith(PREFIX));
  const abandoned = names.filter((name) => !isRunning(Number.parseInt(name.slice(PREFIX.length), 10)));
  for (const name of abandoned) await remove(hierarchies, name, {});
  return abandoned;
}

/** Throws if this machine cannot run a node. */
function checkMachine(): Hierarchy[] {
  if (process.platform !== "linux") throw new Error("a node needs Linux: run this in a virtual machine");
  if (process.getuid?.() !== 0) throw new Error("a node needs root: run this with sudo -E");
  const hierarchies = findHierarchies();
  const missing = missingTools(TOOLS);
  if (!existsSync(join(ciKubernetesFolder, "kubelet"))) missing.push("kubelet");
  if (missing.length > 0) throw new Error(missingLine(missing));
  if (!existsSync(CNI_PLUGINS)) throw new Error(`${CNI_PLUGINS} is missing: install containernetworking-plugins`);
  const needed = [import.meta.dirname, buildCache, tmpdir(), process.execPath].map((path) => realpathSync(path));
  const hidden = needed.find((path) => /^\/(run|var\/lib|var\/log)(\/|$)/.test(path));
  if (hidden) throw new Error(`a node has its own /run, /var/lib and /var/log, and would not see ${hidden}: move it`);
  return hierarchies;
}

function isolate(directory: string, hierarchies: readonly Hierarchy[], { programs }: RealNodeOptions): ChildProcess {
  const cgroups = hierarchies.map(({ controllers, parent }) => `${controllers}:${join(parent, basename(directory))}`);
  const env = {
    PATH: [ciKubernetesFolder, SEARCH_PATH].join(delimiter),
    KUBEBUILDER_ASSETS: programs ?? process.env["KUBEBUILDER_ASSETS"] ?? ciKubernetesFolder,
    STALEWATCH_TOOLS: buildCache,
  };
  const log = openSync(join(directory, "node.log"), "w");
  const args = ["join", directory, process.execPath, ...cgroups];
  // Detached, so that Ctrl-C reaches only the process that stops the node.
  const child = spawn(join(import.meta.dirname, "isolate.sh"), args, {
    env,
    stdio: ["ignore", log, log, "ipc"],
    detached: true,
  });
  closeSync(log);
  return child;
}

async function remove(hierarchies: readonly Hierarchy[], name: string, options: { keepLogs?: boolean }): Promise<void> {
  await removeCgroups(hierarchies, name);
  // The mounts ended with the last process, so this deletes nothing that a pod had mounted.
  rmSync(join(tmpdir(), name, options.keepLogs ? "disk" : ""), { recursive: true, force: true });
}

function isRunning(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  } catch {
    return false; // there is no such process
  }
}
