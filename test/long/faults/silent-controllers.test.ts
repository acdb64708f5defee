import { controllerManager, externalSecrets, kopf, scheduler } from "./silent-controllers/programs.ts";
import { describeSilentControllers } from "./silent-controllers/suite.ts";

describeSilentControllers({ programs: [controllerManager, scheduler, kopf, externalSecrets], realTime: true });
