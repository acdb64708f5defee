// doctor/: whether an installation can do its work.
// Start with examine.ts.
export { type DoctorOptions, examine } from "./examine.ts";
export { type Diagnosis, hasFailed } from "./diagnosis.ts";
export { summarize } from "./summary.ts";
