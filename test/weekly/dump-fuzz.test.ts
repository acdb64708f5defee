import * as fc from "fast-check";
import { dumpProperties } from "../monitor/sources/properties.ts";

// A new seed in each run. fast-check prints the seed of a failure.
fc.configureGlobal({ seed: Date.now() });

dumpProperties(200_000); // takes about an hour
