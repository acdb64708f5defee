// Plays a trial of a suite with scripted runs.
import { reportSuite } from "../../../src/cli/race/suite.ts";
import { SecretValues } from "../../../src/race/local/index.ts";
import { runSuiteTrial } from "../../../src/race/suite/index.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";

export const server = (folder = "/src", endedAt = Infinity) => ({ folder, endedAt });
const SERVER = server();
export const event = (arrivedAt, lateMs, more = {}) => ({
  server: SERVER,
  resource: "pods",
  name: "a",
  verb: "created",
  arrivedAt,
  deliveredAt: arrivedAt + lateMs,
  ...more,
});
export const message = (at, text = "4 is not 1") => ({ at, location: "/src/a_test.go:3", text });
export const failure = (at, test = "one child", more = {}) => ({
  package: "",
  test,
  outcome: "failed",
  messages: [message(at)],
  durationMs: 200,
  ...more,
});
export const failing = (...results) => ({ results, end: { isSuccess: false, text: "exited with code 1" } });
export const FAILS = failing(failure(1_800));

/** Each entry of `script` changes one run, in their order. A pod is created at 1000, and so delivered at 1300 if it is late. */
export async function play(script, more = {}) {
  const seen = { progress: [], plans: [] };
  const stop = new AbortController();
  const run = async (plan) => {
    const changes = script[seen.plans.push(plan) - 1];
    if (changes === "interrupt") stop.abort();
    stop.signal.throwIfAborted();
    const events = [event(1_000, plan.delay?.ms ?? 0)];
    const usual = {
      results: [],
      specs: [{ package: "", passed: 5, failed: 0 }],
      servers: 1,
      durationMs: 30_000,
      serverMs: 10_000,
      log: ["last line"],
    };
    return { ...usual, events, end: { isSuccess: true }, ...changes };
  };
  const result = await runSuiteTrial({
    run,
    delayMs: 300,
    signal: stop.signal,
    onProgress: (text) => seen.progress.push(text),
    onInterrupt: (soFar) => (seen.soFar = soFar),
    ...more,
  }).catch((error) => error);
  return { ...seen, result };
}

export async function report(result, accept = []) {
  const terminal = memoryTerminal({});
  const code = await reportSuite(result, {
    settings: { accept, output: "table" },
    words: [],
    terminal,
    secrets: new SecretValues(),
  });
  return { code, stdout: terminal.stdout(), stderr: terminal.stderr() };
}
