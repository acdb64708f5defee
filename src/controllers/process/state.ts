// The states of the process of a controller, each with what is known in it. Times are wall time in milliseconds.
import type { DeepReadonly, Lease } from "../../library/kube/index.ts";
import type { Finding } from "../../cluster/findings/index.ts";
import type { AppsWorkload } from "./workloads.ts";

export type ProcessState =
  | LeadingState
  | RunningState
  | NoLeaderState
  | NotRunningState
  | ScaledToZeroState
  | UninstalledState
  | UnknownState;

/** Nothing shows that the process has stopped although it should run. */
interface WithoutStop {
  readonly stoppedAt?: undefined;
  readonly leaseFinding?: undefined;
}

/** The process renews a Lease. */
export interface LeadingState extends WithoutStop {
  readonly state: "leading";
  readonly lease: DeepReadonly<Lease>;
  readonly workload: AppsWorkload | undefined;
}

/** The workload wants pods, and nothing shows that they have stopped. */
export interface RunningState extends WithoutStop {
  readonly state: "running";
  readonly lease?: undefined;
  readonly workload: AppsWorkload;
}

/** The process should run, but its Lease has expired. */
interface NoLeaderState {
  readonly state: "no-leader";
  readonly lease: DeepReadonly<Lease>;
  readonly workload: AppsWorkload | undefined;
  /** Undefined without a workload and without a finding, because a Lease alone may be left over. */
  readonly stoppedAt: number | undefined;
  /** When the Lease was last known to have no leader. */
  readonly knownUntil: number;
  /** The finding of the checks about the Lease. */
  readonly leaseFinding: Finding | undefined;
}

/** The workload wants pods, but none is ready. */
export interface NotRunningState {
  readonly state: "not-running";
  readonly lease?: undefined;
  readonly workload: AppsWorkload;
  readonly stoppedAt: number;
  readonly leaseFinding?: undefined;
}

/** The workload exists, but wants no pods. */
interface ScaledToZeroState extends WithoutStop {
  readonly state: "scaled-to-zero";
  readonly lease: DeepReadonly<Lease> | undefined;
  readonly workload: AppsWorkload;
}

/** All workloads of the process were deleted. */
interface UninstalledState extends WithoutStop {
  readonly state: "uninstalled";
  readonly lease: DeepReadonly<Lease> | undefined;
  readonly workload?: undefined;
}

/** Nothing shows that the process exists. */
interface UnknownState extends WithoutStop {
  readonly state: "unknown";
  readonly lease?: undefined;
  readonly workload?: undefined;
}
