// One file for each reason why a Job is stuck or has failed. A check consists of its documentation and a pure
// `evaluate` function, which returns a finding: what is wrong, since when, and what to do next.
//
// Start with without-pods/manager-inactive.ts. definition.ts says what a check is, and order.ts which one runs first.
// The subfolders follow a Job's life: suspended/, without-pods/, starting/, running/ and ending/. cronjobs/ checks
// CronJobs, and owners/ checks Leases and the custom resources that create Jobs.
//
// A check reads other objects through `cluster`, where undefined means "not known" and null means "doesn't exist".
// Reading something that isn't cached, such as an Event, is a "lookup". That costs a request, so checks avoid it until
// a problem has lasted a while. If a state has no timestamp, `cluster.unchangedSince` says when it was first seen.
//
// Times are wall time in milliseconds. Pass text from the cluster through `quoted`, which masks and shortens it.
// `changes` are commands that we suggest, and never run.
export { podNotTerminating } from "./ending/pod-not-terminating.ts";
export { jobNotCreated, rejectedJobName } from "./owners/job-not-created.ts";
export { containerConfig } from "./starting/container-config.ts";
export { noAnswer, objectFailing, writeLoop } from "./controller-checks.ts";
export { crashLoop } from "./running/crash-loop.ts";
export { type Check, type CheckInfo, renderCheckInfo, type CheckStage } from "./definition.ts";
export { renamedCheck } from "./renamed-ids.ts";
export { imagePull } from "./starting/image-pull.ts";
export { initContainer } from "./starting/init-container.ts";
export { jobFailed } from "./ending/job-failed.ts";
export { longRunning } from "./running/long-running.ts";
export { noProgress } from "./no-progress.ts";
export * from "./order.ts";
export { type RoutineEvent, scanRoutineEvent, statusDigest } from "./routine-events.ts";
export { sidecarNotExiting } from "./running/sidecar-not-exiting.ts";
export { type Silence, silenceOf, silenceOfJob } from "./silences.ts";
export { unschedulable } from "./starting/unschedulable.ts";
export { volumeMount } from "./starting/volume-mount.ts";
export { alertedCheckOf, alertStateOf, isAboutRun } from "./traits.ts";
