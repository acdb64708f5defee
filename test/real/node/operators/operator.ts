import type { Json } from "../../harness/index.ts";
import type { NodeAccess } from "../../harness/node/index.ts";
import type { OperatorNames, Workload } from "./workload.ts";

/** Some verbs that a ClusterRole grants for one type. */
export interface Permission {
  readonly role: string;
  readonly group: string;
  readonly resource: string;
  /** The log names the first. A cache needs both `list` and `watch` taken away, because either one can fill it. */
  readonly verbs: readonly string[];
}

/** A real operator that can run as a pod. */
export interface Operator extends OperatorNames {
  /** The types of its objects, as kubectl names them. */
  readonly types: readonly string[];
  /** The objects with a mistake of their user, as TYPE/NAME. */
  readonly badObjects: readonly string[];
  readonly neededPermission: Permission;
  /** A CRD that it watches. It has none of the objects, unless it is the only one. */
  readonly watchedCrd: string;
  /** A memory limit that is enough to start its container, but not its program. */
  readonly tooLittleMemory: string;
  readonly electsLeader: boolean;
  /** For `--controllers`. */
  readonly profiles?: readonly object[];
  /** Resolves when its pod is ready and its objects exist. */
  install(node: NodeAccess): Promise<Installation>;
}

export interface Installation {
  readonly workload: Workload;
  /** Creates the healthy and the bad objects, as they were at the start. */
  createObjects(): Promise<void>;
  /** Changes the spec of two healthy objects. */
  change(): Promise<void>;
  /** True if the operator has handled the current spec of both, and succeeded. */
  reconciled(): Promise<boolean>;
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly observedGeneration?: number;
}

export function generationOf(object: Json): number {
  return (object.metadata as Json["metadata"] & { generation: number }).generation;
}
