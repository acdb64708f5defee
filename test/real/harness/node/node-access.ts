import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, delimiter } from "node:path";
import { promisify } from "node:util";
import { ClusterAccess, type ClusterAddress } from "../cluster-access.ts";
import { eventually } from "../daemon.ts";
import { requireTool } from "../suites.ts";
import { findHierarchies, processesIn } from "./cgroups.ts";

export const SEARCH_PATH: string = [process.env["PATH"], "/usr/sbin", "/sbin"].join(delimiter);

/** The address of a node as plain data, so that Vitest can pass it to its workers. */
export interface NodeAddress extends ClusterAddress {
  registry: string;
}

/** Provides access to a running node, which another process may have started. */
export class NodeAccess extends ClusterAccess {
  /** Where this machine reaches the registry that pods know as `REGISTRIES.working`. */
  readonly registry: string;
  /** The namespaces that `NodeNamespace` has created through this object. */
  readonly ownNamespaces: string[] = [];

  constructor(address: NodeAddress) {
    super(address);
    this.registry = address.registry;
  }

  /** Runs a command in the network of the node, where it reaches pods and Services. Returns its standard output. */
  async runInNetwork(command: string, ...args: readonly string[]): Promise<string> {
    const network = `--net=/proc/${await this.pidOf("kubelet")}/ns/net`;
    const options = { env: { PATH: SEARCH_PATH }, maxBuffer: 64 << 20 };
    return (await promisify(execFile)(requireTool("nsenter"), [network, "--", command, ...args], options)).stdout;
  }

  /** Stops the kubelet without ending it, until the result is disposed. Its containers continue, and the cluster loses the node. */
  async pauseKubelet(): Promise<Disposable> {
    const pid = await this.pidOf("kubelet");
    process.kill(pid, "SIGSTOP");
    return { [Symbol.dispose]: () => void process.kill(pid, "SIGCONT") };
  }

  /** Returns the ID that a process of the node has on this machine. Those in the logs belong to the node's own namespace. */
  pidOf(program: string): Promise<number> {
    const isProgram = (pid: number): boolean => readFileSync(`/proc/${pid}/comm`, "utf8").trim() === program;
    // An attempt fails if a process or a cgroup ends while it is read. A child has the name of its parent until it runs its own program.
    return eventually(`${program} runs`, () => {
      const pids = processesIn(findHierarchies(), basename(this.directory)).filter(isProgram);
      return pids.length === 1 && pids[0];
    });
  }
}
