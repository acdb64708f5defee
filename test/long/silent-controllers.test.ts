import { controllerManager, externalSecrets, kopf, scheduler } from "../real/silent-controllers/programs.ts";
import { describeSilentControllers } from "../real/silent-controllers/suite.ts";

describeSilentControllers({ programs: [controllerManager, scheduler, kopf, externalSecrets], realTime: true });
