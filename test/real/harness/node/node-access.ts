import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { promisify } from "node:util";
import { inject } from "vitest";
import { ClusterAccess, type ClusterAddress } from "../cluster-access.ts";
import { eventually } from "../daemon.ts";
import { requireTool } from "../suites.ts";
import { type Hierarchy, processesIn } from "./cgroups.ts";

declare module "vitest" {
  interface ProvidedContext {
    node: NodeAddress | undefined;
  }
}

export interface NodeAddress extends ClusterAddress {
  /** Where this machine reaches the registry that pods know as `REGISTRIES.working`. */
  registry: string;
  hierarchies: readonly Hierarchy[];
  /** A process in the network of the node. */
  pid: number;
}

const exec = promisify(execFile);

/** Provides access to a running node. */
export class NodeAccess extends ClusterAccess {
  readonly address: NodeAddress;
  readonly registry: string;

  constructor(address: NodeAddress) {
    super(address);
    this.address = address;
    this.registry = address.registry;
  }

  /** Runs a command in the network of the node, where it reaches pods and Services. Returns its standard output. */
  async runInNetwork(command: string, ...args: readonly string[]): Promise<string> {
    const network = `--net=/proc/${this.address.pid}/ns/net`;
    return (await exec(requireTool("nsenter"), [network, "--", command, ...args], { maxBuffer: 64 << 20 })).stdout;
  }

  /** Stops the kubelet without ending it, until the result is disposed. Its containers continue, and the cluster loses the node. */
  async pauseKubelet(): Promise<Disposable> {
    // An attempt fails if a process or a cgroup ends while it is read.
    const pid = await eventually("the kubelet is found", () =>
      this.processes().find((candidate) => readFileSync(`/proc/${candidate}/comm`, "utf8") === "kubelet\n"),
    );
    process.kill(pid, "SIGSTOP");
    return { [Symbol.dispose]: () => void process.kill(pid, "SIGCONT") };
  }

  /** Returns the IDs that the node's processes have on this machine. Those in its logs belong to its own namespace. */
  processes(): number[] {
    return processesIn(this.address.hierarchies, basename(this.directory));
  }
}

/** Returns the node that the suites in test/real/node share. */
export function sharedNode(): NodeAccess {
  const address = inject("node");
  if (address === undefined) throw new Error("the shared node was not started");
  return new NodeAccess(address);
}
