import { expect, it } from "vitest";
import type { CauseEvidence } from "../../../src/controllers/causes/evidence.ts";
import { KeptCauses } from "../../../src/controllers/causes/kept-causes.ts";
import type { ProgramFacts } from "../../../src/controllers/causes/program.ts";

const line = { text: "no permission", isCause: true };
const explanation = { text: "it crashes", next: [] };
const CAUSE: CauseEvidence = {
  kind: "fatal-error",
  about: "program",
  firstAt: undefined,
  lastAt: 1_000,
  line,
  explanation,
};
const log = { pod: "a", container: "main", previous: true };

it.each([
  ["a crash whose log was not read yet", { pods: { failure: explanation, log } }, [CAUSE]],
  ["a crash whose log lacks it", { pods: { failure: explanation, log }, log: {} }, []],
  ["a pod that does not start", { pods: { failure: explanation } }, []],
  ["a new run", { pods: { startedAt: 2_000 } }, [CAUSE]],
  ["a reconcile", { pods: { startedAt: 2_000 }, lastReconcileAt: 2_500 }, []],
])("the cause of an earlier crash, after %s", (_, program, expected) => {
  const causes = new KeptCauses();
  causes.keep("row", CAUSE, false);
  expect(causes.add("row", [], { lastReconcileAt: 0, ...program } as ProgramFacts, 3_000)).toEqual(expected);
});
