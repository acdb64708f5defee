// log-lines/: reads one line of a log, in the usual formats of loggers.
export { jsonRecordOf, type LineFields, type LogRecord, parseLogLine, traceIn } from "./log-record.ts";
export { summarizeLine } from "./summary.ts";
