// `stalewatch doctor`, which checks that the sidecar can work in a cluster, and that its alerts reach a person.
//
// Start with examine.ts. Each `examine…` function returns a list of results. A failed one has a remedy, and may suggest
// Helm `values`.
//
// monitoring/ follows an alert through Prometheus Operator: scrape, rules, Alertmanager, route and receiver. There, a
// "reader" is the Prometheus, agent or ThanosRuler that selects one of our monitors or rules, and a string in place of
// a result says why it's unknown.
export { type DoctorOptions, examine } from "./examine.ts";
export { type DoctorResult, isFailedCheck, isNote } from "./diagnosis.ts";
export { summarize } from "./summary.ts";
