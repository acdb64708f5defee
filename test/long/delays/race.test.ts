// Each framework and each race once. test/long/alone/race.test.ts has the other pairs.
import { describeClientNode, describeControllerRuntime, describeKopf } from "./race/suite.ts";

describeControllerRuntime("finalizer");
describeKopf("twice");
describeClientNode();
