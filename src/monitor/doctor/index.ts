// doctor/: whether an installation can do its work.
// Start with examine.ts.
export { type Diagnosis, type DoctorOptions, examine } from "./examine.ts";
