// logs/: reads the end of a container's log, and picks the lines that say why it has failed. A log may hold secrets: keep it out of
// metrics, alerts, traces, files and the log of this process. "Masked" text has its credentials replaced, and `NoLog` says why a log is
// missing. A "run" is one start of a container, a "program" is the process of a controller, and a "dump" is a cluster saved in files. A
// "command" reads logs once, whereas the "sidecar" (`stalewatch run`) keeps reading.
// reading/ turns bytes into lines, excerpt/ picks the lines that say why a container has ended, and client-errors/ finds the errors of a
// running controller. Start with finding-logs.ts for Jobs, and with client-errors/controller-logs.ts for controllers.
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
