import { describeSilentControllers } from "../real/silent-controllers/suite.ts";

describeSilentControllers({ withAlerts: true });
