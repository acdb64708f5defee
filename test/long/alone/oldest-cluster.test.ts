import { describe, test } from "vitest";
import { OLDER_VERSIONS, useKubernetes } from "../../real/harness/index.ts";
import { describeWorkingControllers } from "../healthy/working-controllers/suite.ts";
import { SHORT } from "../healthy/ordinary-cluster/plans.ts";
import { describeOrdinaryCluster } from "../healthy/ordinary-cluster/suite.ts";
import { controllerManager, kopf, scheduler } from "../faults/silent-controllers/programs.ts";
import { describeSilentControllers } from "../faults/silent-controllers/suite.ts";
import { expectToPass } from "./other-suites.ts";

const programs = [controllerManager, scheduler, kopf];

// At their full length, these suites would take three hours.
describe(`Kubernetes ${OLDER_VERSIONS[0]}`, () => {
  useKubernetes(OLDER_VERSIONS[0]);

  describeSilentControllers({ programs, realTime: false });
  describeWorkingControllers();
  describeOrdinaryCluster(SHORT);

  test("passes the tests of the checks of Jobs", () => expectToPass("long", ["control-plane/stuck-jobs"]));
});
