import { isAcknowledged } from "../starts.ts";
import { EXCUSE_MS, timerWait, type WaitRule, startAt } from "./rule.ts";

export const changeWhileFailing: WaitRule = {
  name: "change-while-failing",
  evidence: "it is failing, and a later change has no answer",
  healthyCase: "the controller fails in the same way again, and so writes nothing",
  deadline: "after 1 hour",
  mayApply: ({ object }) => object.state === "failing" && object.deletedAt === undefined,
  waitOf({ object }, context) {
    const { wanted, handled, specWrite, statusWrite } = object;
    if (wanted === undefined || isAcknowledged(handled, wanted)) return undefined;
    if (specWrite?.at === undefined || specWrite.at <= (statusWrite?.at ?? Number.POSITIVE_INFINITY)) return undefined;
    const start = startAt(specWrite.at, 0, "metadata.managedFields");
    const wait = timerWait(object, "ChangeNotAcknowledged", start, EXCUSE_MS, context);
    const isAlive = context.answeredUpTo > start.sinceMs || context.ranUpTo > start.sinceMs;
    return wait && { ...wait, detail: "failing", isHeld: true, isRemark: isAlive };
  },
  describe: (_, objects, since) => `No answer to the change of the failing ${objects} since ${since}`,
};
