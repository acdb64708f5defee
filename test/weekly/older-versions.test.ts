import { describe, test } from "vitest";
import { OLDER_VERSIONS, useKubernetes } from "../real/harness/index.ts";
import { CI_KUBERNETES } from "../real/harness/suites.ts";
import { describeWorkingControllers } from "../long/healthy/working-controllers/suite.ts";
import { SHORT } from "../long/healthy/ordinary-cluster/plans.ts";
import { describeOrdinaryCluster } from "../long/healthy/ordinary-cluster/suite.ts";
import { controllerManager, kopf, scheduler } from "../long/faults/silent-controllers/programs.ts";
import { describeSilentControllers } from "../long/faults/silent-controllers/suite.ts";
import { expectToPass } from "./other-suites.ts";

const LIBRARY_SUITES = [
  "control-plane/election",
  "control-plane/read-your-writes",
  "control-plane/traces",
  "faults/contract",
  "faults/reliability",
];
const programs = [controllerManager, scheduler, kopf];

// At their full length, these suites would take three hours per version.
describe.each(OLDER_VERSIONS)("Kubernetes %s", (version) => {
  useKubernetes(version);

  describeSilentControllers({ programs, realTime: false });
  describeWorkingControllers();
  describeOrdinaryCluster(SHORT);

  // CI runs all of test/real with that version.
  if (version === CI_KUBERNETES)
    test("passes the long tests of the library", () => expectToPass("long", LIBRARY_SUITES));
  test("passes the tests of the checks of Jobs", () => expectToPass("long", ["control-plane/stuck-jobs"]));
});
