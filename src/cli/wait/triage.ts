// Lets sources.ts load the checks on demand, without the rest of the Jobs feature.
export { Triage } from "../../jobs/index.ts";
