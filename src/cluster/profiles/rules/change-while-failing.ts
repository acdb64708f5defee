// Reports a failing object whose spec was edited, but whose controller hasn't acknowledged the edit.
//
// Suppose that someone corrects a URL in a failing object, and its status doesn't change. The controller may have
// missed the edit, or may have hit the same error again and had nothing new to write. We can't tell which, so we wait
// an hour, and never count this as evidence of a stopped controller.
import { isAcknowledged } from "../starts.ts";
import { EXCUSE_MS, timerWait, type WaitRule, startAt } from "./rule.ts";

export const changeWhileFailing: WaitRule = {
  name: "change-while-failing",
  evidence:
    "Its status shows a failure, its spec has changed since then, and the controller has not acknowledged the " +
    "change",
  healthyCase: "The controller has written the status since the change",
  deadline: "after 1 hour",
  mayApply: ({ object }) => object.state === "failing" && object.deletedAt === undefined,
  waitOf({ object }, context) {
    const { wanted, handled, specWrite, statusWrite } = object;
    if (wanted === undefined || isAcknowledged(handled, wanted)) return undefined;
    if (specWrite?.at === undefined || specWrite.at <= (statusWrite?.at ?? Number.POSITIVE_INFINITY)) return undefined;
    const start = startAt(specWrite.at, 0, "metadata.managedFields");
    const wait = timerWait(object, "ChangeNotAcknowledged", start, EXCUSE_MS, context);
    return wait && { ...wait, detail: "failing", isHeld: true };
  },
  describe: (_, objects, since) => `No response to a change to ${objects}, which was failing, since ${since}`,
};
