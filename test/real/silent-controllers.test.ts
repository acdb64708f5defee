import { describeSilentControllers } from "./silent-controllers/suite.ts";

describeSilentControllers({ withAlerts: false });
