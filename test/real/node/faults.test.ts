// test/long/node/slow-faults.test.ts has the cases that take minutes.
import { failing } from "./faults/failing.ts";
import { healthy } from "./faults/healthy.ts";
import { notStarting } from "./faults/not-starting.ts";
import { describeFaults } from "./faults/suite.ts";

describeFaults("faults of Jobs on a real node", [...notStarting, ...failing, ...healthy]);
