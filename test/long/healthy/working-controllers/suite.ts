import { afterAll, beforeAll } from "vitest";
import { describeReal } from "../../../real/harness/index.ts";
import { describeFalsePages } from "../../faults/silent-controllers/false-pages.ts";
import { controllerManager, kopf, scheduler } from "../../faults/silent-controllers/programs.ts";
import { Stage, toolsOf } from "../../faults/silent-controllers/stage.ts";

/** These cases leave objects waiting, so they need a cluster of their own. */
export function describeWorkingControllers(): void {
  const options = { programs: [controllerManager, scheduler, kopf], realTime: true };
  describeReal("controllers that work without their usual reconcile", toolsOf(options), () => {
    const stage = new Stage(options.programs);
    beforeAll(() => stage.start(options));
    afterAll(() => stage[Symbol.asyncDispose]());

    describeFalsePages(stage);
  });
}
