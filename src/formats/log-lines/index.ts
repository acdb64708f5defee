// Reads the level and the message from a log line, in the formats of the common loggers. Start with log-record.ts.
export { jsonRecordOf, type LineFields, type LogRecord, parseLogLine, traceIn } from "./log-record.ts";
export { summarizeLine } from "./summary.ts";
