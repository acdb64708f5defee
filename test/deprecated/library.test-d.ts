import { type ControllerOptions, defineInterval, type Interval, type KubeObject, type Pass } from "stalewatch";
import type { ManagerOptions, PriorityQueue, ReconcileContext, RunLeaseState } from "stalewatch";
import { expectTypeOf, test } from "vitest";
import type { jobRunner } from "./job-runner/job-runner.ts";
import type * as main from "./job-runner/main.ts";

// A type error in one of the imported files fails the run too.
test("the example controller of d025546 compiles", () => {
  expectTypeOf<ReturnType<typeof jobRunner>>().toExtend<ManagerOptions["controllers"][number]>();
  expectTypeOf<keyof typeof main>().toBeNever();
});

test("deprecated types and options compile", () => {
  expectTypeOf<Pass>().toEqualTypeOf<ReconcileContext>();
  expectTypeOf<RunLeaseState["live"]>().toEqualTypeOf<boolean | "unknown">();
  expectTypeOf(defineInterval({ name: "Poll", sort: "wait", duration: "1s" })).toEqualTypeOf<Interval<"Poll">>();
  expectTypeOf<"gone" | "onOwned">().toExtend<keyof ControllerOptions<KubeObject, never>>();
  expectTypeOf<PriorityQueue["add"]>().toBeCallableWith("a", { trigger: { kind: "add", at: 0 } });
});

test("an interval still needs a type", () => {
  // @ts-expect-error It has neither `type` nor `sort`.
  defineInterval({ name: "Poll", duration: "1s" });
});
