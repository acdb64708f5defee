import { dumpProperties } from "./properties.ts";
import { trials } from "../../trials.ts";

dumpProperties(trials({ quick: 12, full: 1_000 }));
