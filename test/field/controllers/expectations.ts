import { expect } from "vitest";
import { type ControllersReport, type ControllerView, needsRepair } from "../../../src/controllers/index.ts";

type Report = Pick<ControllersReport, "controllers"> & Partial<Pick<ControllersReport, "failingObjects">>;
type Status = ControllerView["status"];
type Finding = NonNullable<ControllerView["finding"]>;

export const PAGE: Status = "critical";
export const WARNING: Status = "warning";
export const INFO: Status = "info";
/** The controller only has a remark, and each waiting object is a warning. */
export const OF_OBJECTS = "objects";

/** Reasons that are right. */
export const CHANGE: readonly string[] = ["ChangeNotAcknowledged"];
export const CREATION: readonly string[] = ["NeverReconciled"];
export const DELETION: readonly string[] = ["DeletionWaiting"];
export const RUN: readonly string[] = ["RunOverdue"];
export const REQUEST: readonly string[] = ["RequestNotHandled"];
export const IN_PROGRESS: readonly string[] = ["WorkOverdue"];
const WAITS = new Set([...CHANGE, ...CREATION, ...DELETION, ...RUN, ...REQUEST, ...IN_PROGRESS]);
export const PROCESS: readonly string[] = ["NoLeader", "NotRunning"];

/** The right result about a controller that has a fault. */
export interface Fault {
  /** Matches its name. A controller without a profile has no fixed one. */
  readonly controller: RegExp;
  readonly status: Status | typeof OF_OBJECTS;
  readonly reason: readonly string[];
  /** Without it, the finding must name no cause. */
  readonly cause?: readonly Finding["cause"][];
  /** `Kind/name` of all objects that wait. */
  readonly waiting?: readonly string[];
  /** Instead of `waiting`, if others may wait too. */
  readonly amongWaiting?: readonly string[];
}

export function named(kind: string, ...names: readonly string[]): readonly string[] {
  return names.map((name) => `${kind}/${name}`);
}

export function alarmsIn({ controllers }: Pick<ControllersReport, "controllers">): readonly ControllerView[] {
  return controllers.filter(({ status }) => status === PAGE || status === WARNING);
}

export function describeView({ name, status, why }: ControllerView): string {
  return `${name} ${status}: ${why}`;
}

/** Each fault is found, and no other program has an alarm. */
export function expectFaults(report: Report, faults: readonly Fault[]): void {
  const programs = new Set(faults.map((fault) => expectFault(report, fault)));
  const others = alarmsIn(report).filter(({ program }) => !programs.has(program));
  expect(others.map(describeView)).toEqual([]);
  if (faults.length === 0)
    expect(report.failingObjects?.filter(({ reason }) => WAITS.has(reason)).filter(needsRepair) ?? []).toEqual([]);
}

/** Returns the program of the controller. */
function expectFault({ controllers, failingObjects = [] }: Report, fault: Fault): string | undefined {
  const { controller, status, reason, cause = [null], waiting, amongWaiting = [] } = fault;
  const view = controllers.find(({ name }) => controller.test(name));
  const isWarning = (waiter: { name: string }): boolean =>
    failingObjects.some(({ name, state }) => name === waiter.name && state === WARNING);
  const found = view && {
    status: view.status === INFO && view.waitingObjects.every(isWarning) ? OF_OBJECTS : view.status,
    reason: view.finding?.reason,
    cause: view.finding?.cause,
    waiting: view.waitingObjects.map(({ kind, name }) => `${kind}/${name}`).toSorted(),
  };
  expect(found, `${controller} in ${controllers.map(describeView).join("; ")}`).toEqual({
    status,
    reason: expect.toBeOneOf([...reason]),
    cause: expect.toBeOneOf([...cause]),
    waiting: waiting?.toSorted() ?? expect.arrayContaining([...amongWaiting]),
  });
  return view?.program;
}
