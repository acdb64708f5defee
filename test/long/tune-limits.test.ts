import { describeLimits } from "../real/tune/limits-suite.ts";
import { CONTROLLER_MANAGER_RATE_LIMIT, PERIOD, RATE_LIMIT, SLOW_API_SERVER, WORKERS } from "../real/tune/overloads.ts";

describeLimits([CONTROLLER_MANAGER_RATE_LIMIT, PERIOD, WORKERS, RATE_LIMIT, SLOW_API_SERVER]);
