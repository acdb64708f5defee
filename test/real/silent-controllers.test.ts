import { controllerManager, kopf, scheduler } from "./silent-controllers/programs.ts";
import { describeSilentControllers } from "./silent-controllers/suite.ts";

describeSilentControllers({ programs: [controllerManager, scheduler, kopf], realTime: false });
