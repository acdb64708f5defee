import { version } from "../../runtime/base/index.ts";
import { stopOnSignals } from "../../runtime/controller/index.ts";
import { runDemo } from "../../demo/index.ts";
import type { Command } from "./definition.ts";
import { invocation } from "./installation.ts";
import { EXIT } from "../errors.ts";
import { duration, flag } from "../flags/definition.ts";
import { logFlags, type LogSettings, openLog } from "../flags/run.ts";
import { renderControllers } from "../tables/controllers.ts";
import { renderJobs } from "../tables/jobs.ts";
import { renderLag } from "../tables/lag.ts";
import { renderAdvice } from "../tables/tune.ts";

type DemoSettings = LogSettings & { readonly forMs?: number };

export const command: Command<DemoSettings> = {
  flags: {
    forMs: flag(
      "--for DURATION",
      "play without pauses, and stop after this time; otherwise run until interrupted",
      duration,
    ),
    ...logFlags,
    logLevel: { ...logFlags.logLevel, default: "error" },
  },
  examples: ["stalewatch demo", "stalewatch demo --for 10m"],
  async run(settings, { terminal, signal }) {
    await runDemo({
      ...settings,
      version,
      log: openLog(settings, terminal),
      signal: signal ?? stopOnSignals(),
      write: (text) => terminal.out(text),
      color: terminal.color,
      invocation: invocation(terminal.env),
      renderAdvice,
      renderControllers: (answer) => renderControllers(answer, [], terminal),
      renderJobs: (answer) => renderJobs(answer, [], terminal),
      renderLag: (answer) => renderLag(answer, terminal),
    });
    return EXIT.success;
  },
};
