// test/long/tune-limits.test.ts runs all five overloads.
import { describeLimits } from "./tune/limits-suite.ts";
import { CONTROLLER_MANAGER_RATE_LIMIT, WORKERS } from "./tune/overloads.ts";

describeLimits([CONTROLLER_MANAGER_RATE_LIMIT, WORKERS]);
