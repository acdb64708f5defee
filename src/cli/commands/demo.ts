import { resolveEnv } from "../../library/base/index.ts";
import { stopOnSignals } from "../../library/controller/index.ts";
import { runDemo, type WrappedProgram } from "../../demo/index.ts";
import type { Command } from "./definition.ts";
import { invocation } from "./installation.ts";
import { EXIT } from "../errors.ts";
import { duration, flag } from "../flags/definition.ts";
import { logFlags, type LogSettings, openLog } from "../flags/run.ts";
import { withLinesOf } from "../logs.ts";
import { controllersListing } from "../tables/controllers.ts";
import { renderJobs } from "../tables/jobs.ts";
import { renderLag } from "../tables/lag.ts";
import { renderRaces, renderTrial } from "../tables/race.ts";
import { renderAdvice } from "../tables/tune.ts";
import type { Terminal } from "../terminal.ts";
import { waitAround } from "../wait/command/around.ts";
import type { Child } from "../wait/command/child.ts";

type DemoSettings = LogSettings & { readonly forMs?: number };

export const command: Command<DemoSettings> = {
  flags: {
    forMs: flag(
      "--for DURATION",
      "play without pauses, and stop after this long; by default, the demo runs until interrupted",
      duration,
    ),
    ...logFlags,
    logLevel: { ...logFlags.logLevel, default: "error" },
  },
  examples: ["stalewatch demo", "stalewatch demo --for 10m"],
  async run(settings, { terminal, signal }) {
    await runDemo({
      ...settings,
      log: openLog(settings, terminal),
      signal: signal ?? stopOnSignals(),
      write: (text) => terminal.out(text),
      color: terminal.color,
      invocation: invocation(terminal.env),
      renderAdvice,
      renderControllers: (report) => controllersListing(report, { namespaces: [], isWide: false }, terminal).page(),
      renderJobs: (report) => renderJobs({ ...report, findings: withLinesOf(report.findings, 0) }, [], terminal),
      renderLag: (report) => renderLag(report, terminal),
      renderRaces: (result) => renderRaces(result.races, result.delaySeconds * 1_000, terminal) + renderTrial(result),
      waitAround: (program) => waitAroundProgram(program, terminal),
    });
    return EXIT.success;
  },
};

function waitAroundProgram(program: WrappedProgram, terminal: Terminal): Promise<number> {
  const { name, run, cluster, namespace, write, signal } = program;
  // Only an abort stops it, and the program has that signal itself.
  const start = (): Promise<Child> => Promise.resolve({ name, ended: run(), stop: () => {} });
  return waitAround(
    { start },
    { namespace, names: [], failFast: false, logs: true, requestTimeoutMs: 30_000 },
    { cluster, terminal: { ...terminal, out: write, err: write }, signal, env: resolveEnv() },
  );
}
