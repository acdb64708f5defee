import { faults } from "../real/alerts/faults.ts";
import { describeAlerts } from "../real/alerts/suite.ts";

describeAlerts(faults, 180_000);
