// checks/: one file per reason why a Job, CronJob, pod, lease or owner is stuck. All are pure functions.
// Start with any check. definition.ts says what a check is, order.ts which one runs first.
export { podNotTerminating } from "./ending/pod-not-terminating.ts";
export { jobNotCreated, rejectedJobIn } from "./owners/job-not-created.ts";
export { containerConfig } from "./starting/container-config.ts";
export { noAnswer, writeLoop } from "./controller-checks.ts";
export { crashLoop } from "./running/crash-loop.ts";
export { type Check, type CheckInfo, renderCheckInfo, type Stage } from "./definition.ts";
export { renamedCheck } from "./deprecated.ts";
export { imagePull } from "./starting/image-pull.ts";
export { initContainer } from "./starting/init-container.ts";
export { INFO_AFTER_MS, jobFailed } from "./ending/job-failed.ts";
export { noProgress } from "./no-progress.ts";
export * from "./order.ts";
export { sidecarNotExiting } from "./running/sidecar-not-exiting.ts";
export { type Silence, silenceOf, silenceOfJob } from "./silences.ts";
export { unschedulable } from "./starting/unschedulable.ts";
export { volumeMount } from "./starting/volume-mount.ts";
