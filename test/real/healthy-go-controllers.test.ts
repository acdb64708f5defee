import { healthyGoControllers } from "./go-controllers/suite.ts";

// The skips of a burst stay in the range of their rule for 15 minutes. test/long waits for that.
healthyGoControllers(100, 300_000, ["StalewatchStaleSkips"]);
