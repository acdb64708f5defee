import { describe, expect, it } from "vitest";
import { excerptOf } from "../../../../src/cluster/logs/excerpt/excerpt.ts";

const NOISE = ["ERROR cannot reach the cache: connection refused", "INFO connected", "row 1", "row 2"];

const pick = (log: string, hasFailed = true) => excerptOf([...NOISE, ...log.split("\n")], hasFailed)?.line;
const json = (fields: object): string => JSON.stringify({ ts: 1.5, ...fields });

const CURL = "curl: (60) SSL certificate problem: self-signed certificate";

describe("the cause in a log", () => {
  it.each([
    ["an error with what a request has returned", "error: POST /a returned 403\nbye", "error: POST /a returned 403"],
    [
      "an error with the status of a request",
      "error: GET ended with status 503\nbye",
      "error: GET ended with status 503",
    ],
    [
      "the line above the usage",
      `flag provided but not defined: -config\nUsage of /manager:\n${"  -port int\n    \tThe port.\n".repeat(30)}`,
      "flag provided but not defined: -config",
    ],
    [
      "a numbered error before its advice",
      `${CURL}\n\nThe client could not make sure that this is the right server, so it has not\nconnected. Read the manual\nto learn more.`,
      CURL,
    ],
    [
      "a stack trace behind the name of a task",
      "     [java] Caused by: java.net.ConnectException: Connection refused\n     [java] \tat A.f(A.java:5)\n\nBUILD FAILED\nbuild.xml:57: Java returned: 1",
      "Caused by: java.net.ConnectException: Connection refused",
    ],
    [
      "the last line of chained Python tracebacks",
      'Traceback (most recent call last):\n  File "a.py", line 2, in f\n    g()\nOSError: first\n\nDuring handling of the above exception, another exception occurred:\n\nTraceback (most recent call last):\n  File "a.py", line 4, in <module>\n    f()\n    ~^^\napp.Missing: table orders\n[SQL: select 1]\n(Background on this at a page)',
      "app.Missing: table orders",
    ],
    [
      "the exception of a traceback with standard output mixed into it",
      'Traceback (most recent call last):\n  File "a.py", line 4, in <module>\nworker 1: processing\n    assert ok\nworker 1: still busy\nAssertionError: refs are incomplete',
      "AssertionError: refs are incomplete",
    ],
    [
      "a traceback behind the prefix of a launcher",
      '[rank0]: Traceback (most recent call last):\n[rank0]:   File "t.py", line 9, in step\n[rank0]:     run()\n[rank0]: torch.OutOfMemory: tried 2 GiB',
      "[rank0]: torch.OutOfMemory: tried 2 GiB",
    ],
    [
      "the first line of a Go panic",
      `panic: runtime error: index out of range [3] with length 0\n\n${"goroutine 1 [running]:\nmain.(*Loader).run(0x0, {0x1})\n\t/src/main.go:9 +0x1d\n\n".repeat(40)}exit status 2`,
      "panic: runtime error: index out of range [3] with length 0",
    ],
    [
      "a Rust panic with its message",
      "thread 'main' panicked at src/main.rs:4:5:\nthe queue is closed\nnote: run with `RUST_BACKTRACE=1` environment variable to display a backtrace",
      "thread 'main' panicked at src/main.rs:4:5: the queue is closed",
    ],
    [
      "the last cause of Java",
      'Exception in thread "main" java.lang.IllegalStateException: no start\n\tat A.main(A.java:3)\nCaused by: java.io.IOException: outer\n\tat A.f(A.java:5)\nCaused by: java.net.ConnectException: Connection refused\n\t... 2 more\n12:00:01 INFO Pool - Shutdown completed.',
      "Caused by: java.net.ConnectException: Connection refused",
    ],
    [
      "an exception before a long shutdown",
      "java.net.UnknownHostException: db\n\tat A.f(A.java:5)\nINFO Stopped the server\nINFO Cache is empty\nINFO Shutdown hook called",
      "java.net.UnknownHostException: db",
    ],
    [
      "the message below the name of an exception",
      "  App\\QueryException\n\n  no such table\n\n  at /app/Db.php:8",
      "App\\QueryException no such table",
    ],
    [
      "the first of two errors if the second says only what has failed",
      'psql: error: no route to host\ndump: error: failed on "shop", exiting',
      "psql: error: no route to host",
    ],
    [
      "the error of Node",
      "node:fs:441\n    return binding.open(\n                   ^\n\nError: ENOENT: no such file or directory, open '/etc/app'\n    at Object.openSync (node:fs:441:20) {\n  errno: -2,\n}\n\nNode.js v24.1.0\nnpm error code 1",
      "Error: ENOENT: no such file or directory, open '/etc/app'",
    ],
    [
      "the cause of an error of Node",
      "TypeError: fetch failed\n    at main (a.js:1:1) {\n  [cause]: Error: getaddrinfo ENOTFOUND db\n      at lookup (dns:1:1)\n}",
      "[cause]: Error: getaddrinfo ENOTFOUND db",
    ],
    [
      "an exception of Ruby",
      "rake aborted!\nPG::ConnectionBad: could not translate host name\n/app/lib/db.rb:3:in `connect'\nTasks: TOP => db:migrate",
      "PG::ConnectionBad: could not translate host name",
    ],
    [
      "JSON at level error",
      `${json({ level: "error", msg: "upload failed", error: "bucket x is missing" })}\n${json({ level: "info", msg: "shutting down" })}`,
      "upload failed: bucket x is missing",
    ],
    [
      "JSON with a numeric level",
      json({ level: 50, msg: "no config", err: { message: "EACCES" } }),
      "no config: EACCES",
    ],
    [
      "logfmt at level error",
      'time=2026-01-02T03:04:05Z level=ERROR msg="cannot load \\"a\\"" err="permission denied"',
      'cannot load "a": permission denied',
    ],
    ["an error before one last line", "ERROR no answer from sso\nINFO ran for 2m", "ERROR no answer from sso"],
    [
      "the error that ends a program, not one of the clean-up",
      "dump: aborting because of a wrong version\nERROR: cannot remove the file: not found",
      "dump: aborting because of a wrong version",
    ],
    [
      "an error before frames of Go",
      `error: disk is read-only\n${"example.com/a/b.convert\n\tb/c.go:12\n".repeat(8)}`,
      "error: disk is read-only",
    ],
    [
      "any complaint of a shell",
      "/run.sh: line 2: ${A B}: bad substitution",
      "/run.sh: line 2: ${A B}: bad substitution",
    ],
    [
      "the error before a panic that has only its status",
      "nft: unable to open 'nat'\npanic: exit status 2",
      "nft: unable to open 'nat'",
    ],
    ["an error with a code", "curl: (22) The URL returned error: 503\nbye", "curl: (22) The URL returned error: 503"],
    ["a code before a colon", "dump: Got error: 1045: no access", "dump: Got error: 1045: no access"],
    ["a code before its text", "upload failed: 403 Forbidden", "upload failed: 403 Forbidden"],
    [
      "the reason in a report of npm",
      'npm error Missing script: "a"\nnpm error\nnpm error A complete log of this run can be found in: /a.log',
      'npm error Missing script: "a"',
    ],
    [
      "the error before that of make",
      "cp: cannot stat 'a'\nmake: *** [Makefile:2: all] Error 1",
      "cp: cannot stat 'a'",
    ],
    [
      "a fatal line that mentions retries",
      "ERROR: cache miss\nFATAL: giving up after retrying 5 times: connection refused",
      "FATAL: giving up after retrying 5 times: connection refused",
    ],
    [
      "in the trace of a JSON error before two lines of a shutdown",
      [
        json({ level: "ERROR", message: "Run failed", stack_trace: "a.BadException: no table\n\tat a.B.c(B.java:1)" }),
        json({ level: "INFO", message: "Shutdown initiated" }),
        json({ level: "INFO", message: "Shutdown completed" }),
      ].join("\n"),
      "a.BadException: no table",
    ],
    ["klog", "F0102 03:04:05.000001       1 main.go:7] no such secret", "no such secret"],
    ["a shell's complaint", "/run.sh: line 4: pg_dump: not found\ncleaning up", "/run.sh: line 4: pg_dump: not found"],
    [
      "an error before the help of its command",
      "Error: unknown flag: --all\nUsage:\n  tool [flags]\n\nFlags:\n      --timeout duration   fail after this time",
      "Error: unknown flag: --all",
    ],
    [
      "the reason before a vague summary",
      "2026-01-02 03:04:05 pg_dump: error: role app does not exist\nERROR: backup failed",
      "pg_dump: error: role app does not exist",
    ],
  ])("is %s", (_, log, text) => {
    expect(pick(log)).toEqual({ text, isCause: true });
  });

  it.each([
    [
      "an error after which the work went on",
      "ERROR: row 7 is invalid\nINFO row 8\nINFO wrote the report",
      "INFO wrote the report",
    ],
    ["an error many lines ago", `error: slow disk\n${"copying\n".repeat(6)}copying`, "copying"],
    ["an error that is retried", "error: connection refused, retrying", "error: connection refused, retrying"],
    ["an error before a success", "ERROR: no lock\nmigration succeeded", "migration succeeded"],
    ["the result of a wrapper", "Command ended with error: exit status 1", "Command ended with error: exit status 1"],
    ["what a request has returned", "POST /invoices returned 403", "POST /invoices returned 403"],
    ["a number of rows that a query has returned", "the query returned 0 rows", "the query returned 0 rows"],
    ["a step with a number", "copy: (3/5) orders", "copy: (3/5) orders"],
    ["the line above a usage without flags", "memory is fine\nUsage: 40% of the disk", "Usage: 40% of the disk"],
    ["a line of progress above a usage", "INFO starting\nUsage of /manager:\n  -v", "-v"],
    ["an error before a success in a short line", `${CURL}\nThe client has\nconnected to it`, "connected to it"],
    ["an indented error with a level", " [warn] open a: no such file", "[warn] open a: no such file"],
    [
      "a warning with a letter as its level",
      "2026-01-02 03:04:05 W | open a: no such file",
      "W | open a: no such file",
    ],
    ["a warning", json({ level: "warn", msg: "cannot find the cache" }), "cannot find the cache"],
    ["a count of errors", "imported: 12, errors: 0", "imported: 12, errors: 0"],
    ["a count of failures", "passed: 12 failed: 3 Skipped: 1", "passed: 12 failed: 3 Skipped: 1"],
    ["a command that a shell traces", "+ grep 'error: x' out", "+ grep 'error: x' out"],
  ])("is not %s", (_, log, text) => {
    expect(pick(log)).toEqual({ text, isCause: false });
  });

  it("is not in the log of a container that was killed", () => {
    expect(pick("FATAL: no password", true)?.isCause).toBe(true);
    expect(pick("FATAL: no password", false)).toEqual({ text: "FATAL: no password", isCause: false });
  });
});
