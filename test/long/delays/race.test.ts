// Each framework and each race once. test/weekly/race.test.ts has the other pairs.
import { describeClientNode, describeControllerRuntime, describeKopf } from "./race/suite.ts";

describeControllerRuntime("finalizer");
describeKopf("twice");
describeClientNode();
