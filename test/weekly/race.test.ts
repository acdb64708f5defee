import { describeControllerRuntime, describeKopf } from "../long/delays/race/suite.ts";

describeControllerRuntime("duplicate", "twice");
describeKopf("duplicate", "finalizer");
