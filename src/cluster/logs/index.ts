// Reads the end of a container's log, and picks the lines that say why it failed. A log may hold secrets, so keep it
// out of metrics, alerts, traces, files and this process's own log. "Masked" text has had its credentials replaced, and
// `NoLog` says why a log is missing. Here, a "run" is one start of a container.
//
// Start with finding-logs.ts for Jobs, and with client-errors/controller-logs.ts for controllers. reading/ turns bytes
// into lines, excerpt/ picks the lines that explain an exit, and client-errors/ finds a running controller's errors.
export { type LogSubject, withLogs, withoutLogLines } from "./finding-logs.ts";
export { KeptLogs } from "./kept-logs.ts";
export {
  type ClientError,
  isOfOneObject,
  LONGEST_RETRY_MS,
  longestRetryOf,
  nextRetryWithin,
} from "./client-errors/client-errors.ts";
export { CommandLogs } from "./client-errors/command-logs.ts";
export type { ControllerLogs, WantedLog, ProgramLog } from "./client-errors/controller-logs.ts";
export { FollowedLogs } from "./client-errors/followed-logs.ts";
export type { LogFiles, LogSink, LogSource } from "./read-log.ts";
export { loggerTime } from "./reading/line-times.ts";
export { repeatedErrorIn, repeatsItself, withProgress } from "./progress.ts";
export { isScopeCut } from "./client-errors/scope-lines.ts";
