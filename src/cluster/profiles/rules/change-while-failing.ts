// Reports a failing object whose spec was edited, but whose controller hasn't acknowledged the edit.
//
// Suppose that someone corrects a URL in a failing object, and its status doesn't change. The controller may have
// missed the edit, or may have hit the same error again and had nothing new to write. We can't tell which, so we wait
// an hour, never count this as evidence of a stopped controller, and reduce it to a remark if the controller has
// handled anything newer.
import { isAcknowledged } from "../starts.ts";
import { EXCUSE_MS, timerWait, type WaitRule, startAt } from "./rule.ts";

export const changeWhileFailing: WaitRule = {
  name: "change-while-failing",
  evidence:
    "Its status shows a failure, its spec has changed since then, and the controller has not acknowledged the " +
    "change",
  healthyCase:
    "The controller has handled newer changes or started later runs. In that case it probably failed on this object " +
    "with the same error again, and had nothing new to write",
  deadline: "after 1 hour",
  mayApply: ({ object }) => object.state === "failing" && object.deletedAt === undefined,
  waitOf({ object }, context) {
    const { wanted, handled, specWrite, statusWrite } = object;
    if (wanted === undefined || isAcknowledged(handled, wanted)) return undefined;
    if (specWrite?.at === undefined || specWrite.at <= (statusWrite?.at ?? Number.POSITIVE_INFINITY)) return undefined;
    const start = startAt(specWrite.at, 0, "metadata.managedFields");
    const wait = timerWait(object, "ChangeNotAcknowledged", start, EXCUSE_MS, context);
    const isAlive = context.reconciledUpTo > start.sinceMs || context.ranUpTo > start.sinceMs;
    return wait && { ...wait, detail: "failing", isHeld: true, isRemark: isAlive };
  },
  describe: (_, objects, since) => `No response to a change to the failing ${objects} since ${since}`,
};
