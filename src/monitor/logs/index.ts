// logs/: reads the end of a container's log, and picks the lines that say why. A log may hold secrets: keep it out of metrics, alerts,
// traces, files and the log of this process.
// Start with finding-logs.ts for Jobs, and with controller-logs.ts for controllers.
export { type LogSubject, withLogs, withoutLogLines } from "./finding-logs.ts";
export { KeptLogs } from "./kept-logs.ts";
export { type ClientError, LONGEST_RETRY_MS, longestRetryOf, patienceWith } from "./client-errors.ts";
export { CommandLogs } from "./command-logs.ts";
export type { ControllerLogs, LogWish, ProgramLog } from "./controller-logs.ts";
export { FollowedLogs } from "./followed-logs.ts";
export type { LogFiles, LogSink, LogSource } from "./read-log.ts";
export { repeatsItself, withProgress } from "./progress.ts";
