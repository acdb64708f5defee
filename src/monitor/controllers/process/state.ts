// The states of the process of a controller, each with what is known in it. Times are wall time in milliseconds.
import type { DeepReadonly, Lease } from "../../../runtime/kube/index.ts";
import type { Finding } from "../../findings/index.ts";
import type { Workload } from "./workloads.ts";

export type State = Leading | Running | NoLeader | NotRunning | ScaledToZero | Uninstalled | Unknown;

/** Nothing shows that the process has stopped although it should run. */
interface WithoutStop {
  readonly stoppedAt?: undefined;
  readonly leaseFinding?: undefined;
}

/** The process renews a Lease. */
export interface Leading extends WithoutStop {
  readonly state: "leading";
  readonly lease: DeepReadonly<Lease>;
  readonly workload: Workload | undefined;
}

/** The workload wants pods, and nothing shows that they have stopped. */
export interface Running extends WithoutStop {
  readonly state: "running";
  readonly lease?: undefined;
  readonly workload: Workload;
}

/** The process should run, but its Lease has expired. */
interface NoLeader {
  readonly state: "no-leader";
  readonly lease: DeepReadonly<Lease>;
  readonly workload: Workload | undefined;
  /** Undefined without a workload and without a finding, because a Lease alone may be left over. */
  readonly stoppedAt: number | undefined;
  /** The finding of the checks about the Lease. */
  readonly leaseFinding: Finding | undefined;
}

/** The workload wants pods, but none is ready. */
export interface NotRunning {
  readonly state: "not-running";
  readonly lease?: undefined;
  readonly workload: Workload;
  readonly stoppedAt: number;
  readonly leaseFinding?: undefined;
}

/** The workload exists, but wants no pods. */
interface ScaledToZero extends WithoutStop {
  readonly state: "scaled-to-zero";
  readonly lease: DeepReadonly<Lease> | undefined;
  readonly workload: Workload;
}

/** All workloads of the process were deleted. */
interface Uninstalled extends WithoutStop {
  readonly state: "uninstalled";
  readonly lease: DeepReadonly<Lease> | undefined;
  readonly workload?: undefined;
}

/** Nothing shows that the process exists. */
interface Unknown extends WithoutStop {
  readonly state: "unknown";
  readonly lease?: undefined;
  readonly workload?: undefined;
}
