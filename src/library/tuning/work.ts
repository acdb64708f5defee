// What the libraries count about the work of a controller.
import type { ChangeOrigin } from "../controller/index.ts";
import type { Cause } from "./load.ts";

/** What one cause, or one requeue interval, has recently cost. Both libraries export this. */
export interface Work {
  readonly cause: Cause | "first list";
  /** Null unless the cause is `requeues`. */
  readonly interval: MeasuredInterval | null;
  readonly reconcilesPerSecond: number;
  /** On average. Null if the program does not export its work by cause. */
  readonly busyWorkers: number | null;
  readonly reconcileSeconds: number | null;
  /** The mean wait for a worker. For an interval, that is how late it fires. */
  readonly waitSeconds: number | null;
}

interface MeasuredInterval {
  readonly name: string;
  readonly seconds: number;
  /** The reconciles ask for another delay than the interval declares, so changing the declaration has no effect. */
  readonly isOverridden: boolean;
  /** The objects that wait for it, or for a worker after it. */
  readonly objects: number;
  /** The other requeues were superseded by a change or a resync. */
  readonly firedShare: number;
}

/** The part of the changes that events of one resource type have triggered. */
export interface ChangeWork {
  readonly origin: ChangeOrigin;
  readonly type: string;
  readonly reconcilesPerSecond: number;
  readonly busyWorkers: number;
}

/** The counters of a library over some time. */
export interface CountedWork {
  readonly seconds: number;
  /** The most expensive first. Empty without one of the libraries. */
  readonly work: readonly Work[];
  readonly changes: readonly ChangeWork[];
  /** Of all keys, whatever has added them. */
  readonly queueWaitSeconds: number | undefined;
}

/** What the last increase of the workers has brought. */
export interface WorkerIncrease {
  readonly before: Throughput;
  readonly after: Throughput;
  readonly hasHelped: boolean;
}

export interface Throughput {
  readonly busyWorkers: number;
  readonly reconcilesPerSecond: number;
}
