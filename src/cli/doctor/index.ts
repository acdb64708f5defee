// doctor/: `stalewatch doctor`, which checks that the sidecar (`stalewatch run`) can work in a cluster, and that its alerts reach a person.
// Start with examine.ts. Each `examine…` function returns results; a failure has a remedy, and `values` are suggested Helm values.
// monitoring/ follows an alert through Prometheus Operator: scrape, rules, Alertmanager, route, receiver. There, a reader is the Prometheus
// (or agent, or ThanosRuler) that selects a monitor or rule of Stalewatch, and a string in place of a result says why it is unknown.
// A profile describes how the controller of a resource type shows its work. A target is another process whose metrics are scraped.
export { type DoctorOptions, examine } from "./examine.ts";
export { type DoctorResult, isFailedCheck, isNote } from "./diagnosis.ts";
export { summarize } from "./summary.ts";
