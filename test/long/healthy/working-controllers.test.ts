import { describeWorkingControllers } from "./working-controllers/suite.ts";

describeWorkingControllers();
