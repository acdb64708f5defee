// checks/: one file per reason why an object is stuck. A check has its docs as strings, and a pure `evaluate` that returns a finding: what
// is wrong, since when, and the next steps. A finding is "pending", and raises no alert, until its age reaches a threshold. Start with any
// check. definition.ts says what a check is, order.ts which runs first. Subfolders follow a Job (suspended/, without-pods/, starting/,
// running/, ending/); cronjobs/ checks CronJobs, and owners/ custom resources that create Jobs ("owners") and Leases.
// `cluster` reads other objects. Undefined means "not known", null "does not exist". Reading an uncached one, such as an event, is a
// "lookup", which checks avoid for young problems. Without an API timestamp, `cluster.unchangedSince` returns when a state was first seen.
// A "run" is a Job of a CronJob or owner, and a "workload" all runs of the same work. A "dump" is `kubectl get` output in a file.
// Times are wall time in milliseconds. `quoted` masks and shortens text from the cluster. `changes` are suggested commands: none is run.
export { podNotTerminating } from "./ending/pod-not-terminating.ts";
export { jobNotCreated, rejectedJobName } from "./owners/job-not-created.ts";
export { containerConfig } from "./starting/container-config.ts";
export { noAnswer, writeLoop } from "./controller-checks.ts";
export { crashLoop } from "./running/crash-loop.ts";
export { type Check, type CheckInfo, renderCheckInfo, type CheckStage } from "./definition.ts";
export { renamedCheck } from "./deprecated.ts";
export { imagePull } from "./starting/image-pull.ts";
export { initContainer } from "./starting/init-container.ts";
export { INFO_AFTER_MS, jobFailed } from "./ending/job-failed.ts";
export { noProgress } from "./no-progress.ts";
export * from "./order.ts";
export { type RoutineEvent, scanRoutineEvent, statusDigest } from "./routine-events.ts";
export { sidecarNotExiting } from "./running/sidecar-not-exiting.ts";
export { type Silence, silenceOf, silenceOfJob } from "./silences.ts";
export { unschedulable } from "./starting/unschedulable.ts";
export { volumeMount } from "./starting/volume-mount.ts";
export { alertedCheckOf, alertStateOf, isAboutRun } from "./traits.ts";
