import { faults } from "./alerts/faults.ts";
import { describeAlerts } from "./alerts/suite.ts";

// Together, these give every panel data.
const SELECTION = ["full quota", "stale cache", "failed nightly run"];

describeAlerts(
  faults.filter(({ name }) => SELECTION.includes(name)),
  15_000,
);
