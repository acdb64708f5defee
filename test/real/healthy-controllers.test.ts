import { describeHealthyControllers } from "./silent-controllers/healthy.ts";
import { controllerManager, kopf, scheduler } from "./silent-controllers/programs.ts";

const programs = [controllerManager, scheduler, kopf];

describeHealthyControllers({ programs, realTime: false, rounds: 1, roundMs: 180_000, pods: 50 });
