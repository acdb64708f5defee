import { controllerCause, type Finding, schedulerCause } from "../findings/index.ts";
import { type ControllerView, hasProblem } from "./answer.ts";
import { CONTROLLER_MANAGER } from "../profiles/built-in.ts";

/** Returns the causes of findings of Jobs that a silent controller explains, each with that controller. */
export function explainedCauses(
  controllers: readonly ControllerView[],
): ReadonlyMap<string, NonNullable<Finding["causedBy"]>> {
  return new Map(
    controllers.filter(hasProblem).flatMap(({ name, program, resources, status, finding }) => {
      if (finding?.check !== "no-answer" || finding.causedBy) return [];
      const ofManager =
        program === CONTROLLER_MANAGER.program && status === "critical" ? Object.values(controllerCause) : [];
      const causes = resources.includes("pods") ? [schedulerCause(name)] : ofManager;
      return causes.map((cause) => [cause, { check: finding.check, kind: "Controller", namespace: "", name }] as const);
    }),
  );
}
