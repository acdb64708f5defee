import { describeControllerRuntime, describeKopf } from "../delays/race/suite.ts";

describeControllerRuntime("duplicate", "twice");
describeKopf("duplicate", "finalizer");
