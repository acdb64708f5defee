import { StalewatchError, systemClock } from "../../library/base/index.ts";
import type { CacheView } from "../../library/status/index.ts";
import { targetCacheView } from "../../lag/targets/index.ts";
import { DEFAULT_STEP_MS, readDumpOrRecording, type ReplayReport } from "../../reports/index.ts";
import { renderFailingObjects } from "../tables/failing-objects.ts";
import { withShownName } from "../../controllers/index.ts";
import { dumpName } from "../../cluster/sources/index.ts";
import type { Command } from "./definition.ts";
import { EXIT } from "../errors.ts";
import { checkFlags, type CheckSettings } from "../flags/common.ts";
import { duration, flag, time } from "../flags/definition.ts";
import { renderFindings } from "../tables/jobs.ts";
import { renderLag } from "../tables/lag.ts";
import { outputFlags, type OutputSettings, print, renderTable } from "../output.ts";
import { note, type Terminal, warn } from "../terminal.ts";
import { mayHideFindings, notRead, printRemarks } from "../unread.ts";

type ReplaySettings = CheckSettings & OutputSettings & { readonly stepMs: number; readonly until?: number };

export const command: Command<ReplaySettings> = {
  argument: ["<FILE>", "a file written by stalewatch record"],
  flags: {
    stepMs: flag(
      "--step DURATION",
      "how often to evaluate the checks while no objects are changing, measured in recorded time",
      duration,
      {
        default: DEFAULT_STEP_MS,
      },
    ),
    until: flag("--until TIME", "replay until this time, such as 2026-01-02T03:04:05Z", time, {
      defaultHelp: "the end of the recording",
    }),
    ...checkFlags,
    ...outputFlags,
  },
  examples: ["stalewatch replay incident.ndjson.gz"],
  async run(settings, { terminal, argument: path = "" }) {
    const { until, owners } = settings;
    const files = { paths: [path], stdin: terminal.stdin, now: systemClock.now(), expectsRecording: true };
    const { dump, recording } = await readDumpOrRecording({ ...settings, ...owners, ...files, remedy: "record again" });
    if (!recording) {
      const [problem] = dump.unread.list();
      if (problem) throw new StalewatchError("BAD_RECORDING", problem.message);
      const message = `${dumpName(path)} contains no recording`;
      throw new StalewatchError("BAD_RECORDING", message, "use stalewatch jobs -f to read a dump");
    }
    const { name, failure, startedAt } = recording;
    const report = withUnread(recording.report, dump.unread.list());
    if (until !== undefined && until < startedAt) {
      warn(terminal, `${name} starts at ${new Date(startedAt).toISOString()}, after --until`);
    }
    const result = { ...report, caches: report.caches.map(targetCacheView) };
    printRemarks(terminal, { unread: report.unread.filter(({ message }) => message !== failure?.message) });
    const { notes, unread } = report.controllers.final;
    const known = new Set(report.unread.map(({ message }) => message));
    const missing = unread.filter(({ required, message }) => required && !known.has(message));
    for (const line of [...notes, ...missing.map(({ message }) => message)]) note(terminal, line);
    await print(terminal, settings, result, () => render(result, terminal));
    if (failure) throw failure;
    return EXIT.success;
  },
};

/** Adds what could not be read of the files around the recording. */
function withUnread(report: ReplayReport, more: ReplayReport["unread"]): ReplayReport {
  const { final } = report.controllers;
  const controllers = { ...report.controllers, final: { ...final, unread: [...final.unread, ...more] } };
  return { ...report, unread: [...report.unread, ...more], controllers };
}

type Result = Omit<ReplayReport, "caches"> & { readonly caches: readonly CacheView[] };

function render({ transitions, final, caches, unread, controllers }: Result, terminal: Terminal): string {
  const none = mayHideFindings(unread) ? "Cannot determine whether Jobs were stuck." : "No findings.";
  const parts = [
    transitions.length > 0 ? renderChanges(transitions) : `${none}${notRead(unread)}\n`,
    ...(transitions.length > 0 && unread.length > 0 ? [`${notRead(unread).trim()}\n`] : []),
    ...(final.length > 0 ? [`Findings at the end:\n${renderFindings(final, terminal)}`] : []),
    ...(caches.length > 0 ? [`Caches at the end:\n${renderLag({ caches, delays: [] }, terminal)}`] : []),
  ];
  const failing = renderFailingObjects(controllers.final, 5);
  const ofControllers = [
    ...(controllers.transitions.length > 0
      ? [`Controllers:\n${renderControllerChanges(controllers.transitions)}`]
      : []),
    ...(controllers.objectTransitions.length > 0
      ? [`Failing objects:\n${renderObjectChanges(controllers.objectTransitions)}`]
      : []),
    ...(failing.length > 0 ? [`Failing objects at the end:\n${failing.join("\n")}`] : []),
  ];
  if (ofControllers.length === 0) return parts.join("\n");
  // Without its heading, "No findings." would seem to cover the controllers.
  return `Jobs:\n${[...parts, ...ofControllers].join("\n")}`;
}

function renderControllerChanges(transitions: ReplayReport["controllers"]["transitions"]): string {
  const rows = transitions.map(({ at, change, controller }) => {
    const { name, status, finding, why } = withShownName(controller);
    return [`${at.slice(0, 19)}Z`, name, change, status, finding?.check ?? "", why];
  });
  return renderTable(["TIME", "CONTROLLER", "CHANGE", "SEVERITY", "CHECK", "WHY"], rows);
}

function renderObjectChanges(transitions: ReplayReport["controllers"]["objectTransitions"]): string {
  const rows = transitions.map(({ at, change, object: { namespace, kind, name, state, reason, message } }) => {
    return [`${at.slice(0, 19)}Z`, namespace, `${kind}/${name}`, change, state, reason, message];
  });
  return renderTable(["TIME", "NAMESPACE", "OBJECT", "CHANGE", "SEVERITY", "REASON", "MESSAGE"], rows);
}

function renderChanges(transitions: ReplayReport["transitions"]): string {
  const rows = transitions.map(({ at, change, finding: { object, severity, check, reason } }) => {
    return [`${at.slice(0, 19)}Z`, object.namespace, `${object.kind}/${object.name}`, change, severity, check, reason];
  });
  return renderTable(["TIME", "NAMESPACE", "OBJECT", "CHANGE", "SEVERITY", "CHECK", "REASON"], rows);
}
