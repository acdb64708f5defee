import { describeHealthyControllers } from "../faults/silent-controllers/healthy.ts";
import { controllerManager, externalSecrets, kopf, scheduler } from "../faults/silent-controllers/programs.ts";

const programs = [controllerManager, scheduler, kopf, externalSecrets];

describeHealthyControllers({ programs, realTime: true, rounds: 3, roundMs: 1_200_000, pods: 500 });
