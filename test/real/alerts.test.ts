import { faults } from "./alerts/faults.ts";
import { describeAlerts } from "./alerts/suite.ts";

// Together, these give every panel data.
const SELECTION = new Set(["full quota", "stale cache", "failed nightly run"]);

describeAlerts(
  faults.filter(({ name }) => SELECTION.has(name)),
  15_000,
);
