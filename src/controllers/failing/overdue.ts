// Turns a wait into the problem of its object: work that's overdue, a deletion that doesn't finish, or a new object that
// nothing has picked up. Each opens at the threshold of `no-answer`, unless the operator's finding alerts for it.
import { omitUndefined, oneLine } from "../../library/base/index.ts";
import { isOfKubernetes } from "../../library/kube/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { changes, type NextStep, type Severity } from "../../cluster/findings/index.ts";
import { countedFrom, type Wait } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import { type ControllerProblem, silencedUntil, timeText } from "../diagnoses/problem.ts";
import { rateWait } from "../followed/assess.ts";
import type { ExaminedType } from "../investigate.ts";
import { objectsOf } from "../process/diagnosis.ts";
import type { ControllerObjects, ControllerRow, QueryContext } from "../row.ts";
import type { FailingObject } from "./failing-object.ts";

export interface OverdueObject {
  readonly objects: ControllerObjects;
  readonly wait: Wait;
  /** Undefined below the threshold. */
  readonly severity: Severity | undefined;
  readonly isOperatorProblem: boolean;
  /** The controller has reacted in some way, so the object may have something to say. */
  readonly isAnswered: boolean;
  readonly describe: () => Pick<FailingObject, "reason" | "message" | "remedy" | "silencedUntil">;
}

/** `found` is the row's worst problem. */
export function overdueObjects(
  { process }: ControllerRow,
  examined: readonly ExaminedType[],
  found: ControllerProblem | undefined,
  { thresholds, now }: QueryContext,
): readonly OverdueObject[] {
  const alerting = [found, ...examined.flatMap(({ problems }) => problems)].filter(
    (one) => one?.check === noAnswer.id && one.severity !== "info" && one.reason !== "ObjectsFail",
  );
  const covered = new Set(alerting.flatMap((one) => one?.waiting?.assessment.due ?? []));
  const isHeard = alerting.some((one) => one?.silencedUntil === undefined);
  return examined.flatMap(({ objects, waits, rejected, knownUntil, problems }) => {
    const { type, isUninstalled } = objects.waits;
    const { cause } = problems.find(({ waiting }) => waiting) ?? {};
    const mayBeGone = isUninstalled || (process.state === "unknown" && !isOfKubernetes(type.group));
    return waits.flatMap((wait): OverdueObject | [] => {
      const { object, reason, rule } = wait;
      const isDeletion = reason === "DeletionWaiting";
      // It's protected from deletion, or its controller isn't supposed to run.
      if (cause === "scaled-to-zero" || (isDeletion ? wait.isRemark : cause === "not-installed")) return [];
      const isOrphan = isDeletion && mayBeGone && object.hasFinalizer;
      const isAnswered = wait.isHeld || rejected.has(object);
      // A stopped process can't finish what it had begun.
      const isCutOff = wait.sinceMs + wait.graceMs >= (process.stoppedAt ?? Infinity);
      const isCovered = covered.has(wait) || (isHeard && (!isAnswered || isCutOff));
      const describe: OverdueObject["describe"] = () => {
        const what = rule.describe(wait, `this ${type.kind}`, timeText(countedFrom(wait), now));
        const own = rejected.get(object) ?? object.failure ?? object.message;
        const message = oneLine(own ? `${what}: ${own}` : what);
        const until = silencedUntil([object, ...objectsOf(process)], noAnswer.id, now);
        return {
          reason,
          message,
          remedy: isOrphan ? orphanSteps(wait, pluralOf(type)) : [],
          ...omitUndefined({ silencedUntil: until }),
        };
      };
      const isOperatorProblem = isCovered && !isOrphan;
      return {
        objects,
        wait,
        severity: rateWait(wait, thresholds, knownUntil),
        isOperatorProblem,
        isAnswered,
        describe,
      };
    });
  });
}

function orphanSteps({ object }: Wait, resource: string): readonly NextStep[] {
  return [
    {
      text: "No running operator was found for its finalizer. The safe fix is to start or install the operator again, so that it can clean up.",
    },
    changes.removeFinalizer(object, resource, object.finalizer ?? "", object.finalizerIndex ?? 0),
  ];
}
