import type { ConsistencyGate } from "../consistency/gate.ts";
import type { ReconcileCalls } from "./api-calls.ts";

/** The part of the gate that a reconcile reports its writes to. */
export type WriteReports = Pick<ConsistencyGate, "wrote" | "deleted" | "lostResponse">;

/** Passes reports on to the gate until the reconcile ends, and ignores later ones. */
export function reportWhileRunning(gate: WriteReports, calls: Pick<ReconcileCalls, "hasEnded">): WriteReports {
  const whileRunning =
    <A extends unknown[]>(report: (...values: A) => void) =>
    (...values: A): void => {
      if (!calls.hasEnded) report(...values);
    };
  return {
    wrote: whileRunning(gate.wrote.bind(gate)),
    deleted: whileRunning(gate.deleted.bind(gate)),
    lostResponse: whileRunning(gate.lostResponse.bind(gate)),
  };
}
