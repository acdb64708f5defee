import { healthyGoControllers } from "../real/go-controllers/suite.ts";

healthyGoControllers(5_000, 3_000_000, []);
