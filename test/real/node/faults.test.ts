// test/long/node/slow-faults.test.ts has the cases that take minutes.
import { useNode } from "../harness/node/index.ts";
import { failing } from "./faults/failing.ts";
import { healthy } from "./faults/healthy.ts";
import { notStarting } from "./faults/not-starting.ts";
import { describeFaults } from "./faults/suite.ts";

describeFaults("faults of Jobs on a real node", useNode(), [...notStarting, ...failing, ...healthy]);
