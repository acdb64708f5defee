// Produces reports from files instead of a cluster: either dumps (see dump.ts) or one recording.
//
// The main risk is a false all-clear. If someone passes a dump that contains only Services, there are no findings, but
// that says nothing about their Jobs. So we fail with advice on how to create a useful dump.
import { pluralize, StalewatchError, systemClock } from "../library/base/index.ts";
import { type Resource, resources } from "../library/kube/index.ts";
import { CommandInputs } from "../controllers/index.ts";
import { CommandLogs, type LogFiles } from "../cluster/logs/index.ts";
import { cronJobTypes } from "../jobs/cronjobs/index.ts";
import type { OnceOptions } from "../jobs/index.ts";
import { allProfiles, controlPlaneProfiles, type Profile } from "../cluster/profiles/index.ts";
import {
  type ReportBase,
  CREATE_DUMP,
  describeNote,
  type Dump,
  DumpedDigests,
  dumpName,
  type DumpOptions,
  isInNamespaces,
  noteMissingForCronJobs,
  noteMissingForJobs,
  type ObjectFilter,
} from "../cluster/sources/index.ts";
import type { Reports, ReportsWithLogs, Feature, FeatureOptions, InspectOptions } from "./reports.ts";
import { dumpReports } from "./dump.ts";
import { type NamedReplay, readDumpOrRecording } from "./read-files.ts";
import { withUnmatched } from "./unmatched.ts";

export interface FilesOptions extends DumpOptions, FeatureOptions, OnceOptions, ObjectFilter {
  /** The user's profiles. A recording contains those that it was made with. */
  readonly profiles?: readonly Profile[];
  /**
   * The `limit` for the `controllers` query. A recording needs it up front, because it builds its reports as it
   * replays.
   */
  readonly limit?: number;
  readonly inspect?: InspectOptions | undefined;
  /** Receives the problems of files that have nothing to evaluate. */
  readonly onProblem?: (problem: string) => void;
}

export interface FileReports extends Reports {
  /** The logs of containers, if the files have any. */
  readonly logs?: LogFiles;
}

const CREATE_CONTROLLERS_DUMP =
  "create a dump with kubectl get deployments,statefulsets,daemonsets,pods,jobs,cronjobs,leases -A -o yaml --show-managed-fields, and add the types of your controllers";

/**
 * Reads dumps or one recording, and returns the reports about them. Rejects like `readDumpOrRecording`, and with `NO_OBJECTS` if there is
 * nothing for `feature` to evaluate, because an empty report would look like a healthy cluster.
 */
export async function fileReports(feature: Feature, options: FilesOptions): Promise<FileReports> {
  const profiles = { jobs: controlPlaneProfiles, cronJobs: [], controllers: allProfiles(options.profiles) }[feature];
  const digests = new DumpedDigests(profiles, feature === "controllers");
  const remedy = feature === "controllers" ? CREATE_CONTROLLERS_DUMP : CREATE_DUMP;
  const { dump, recording } = await readDumpOrRecording({ ...options, remedy, digests });
  if (recording) return recordingReports(feature, recording, dump, options);
  if (feature === "controllers") requireControllers(dump, digests, options);
  else requireJobs(feature, dump, options);
  const inspection = new CommandInputs();
  const logs = dump.logs.isEmpty || options.inspect?.logTimeoutMs === undefined ? undefined : new CommandLogs();
  const fromDump = dumpReports(dump, digests, { ...options, inspection, logs });
  const reports = withUnmatched(fromDump, dump, digests, options);
  if (dump.logs.isEmpty) return reports;
  if (logs) await readProgramLogs({ ...fromDump, ...reports }, inspection, logs, dump, options);
  return { ...reports, logs: dump.logs };
}

async function readProgramLogs(
  reports: ReportsWithLogs,
  inspection: CommandInputs,
  logs: CommandLogs,
  dump: Dump,
  options: FilesOptions,
): Promise<void> {
  const { namespaces = [], inspect, signal } = options;
  const query = { namespaces, limit: 0 };
  const report = reports.controllers(query);
  inspection.named = new Set(inspect?.named?.(report));
  const logOptions = { transport: dump.logs, clock: systemClock, timeoutMs: Number.POSITIVE_INFINITY, signal };
  await logs.read(reports.wantedLogs(query), { ...logOptions, now: Date.parse(report.at) });
}

function requireJobs(feature: Feature, dump: Dump, { paths, onProblem, pod }: FilesOptions): void {
  const names = paths.map(dumpName).join(", ");
  if (dump.kept > 0) return (feature === "jobs" ? noteMissingForJobs : noteMissingForCronJobs)(dump, names, pod);
  if (dump.others > 0)
    dump.note(names, undefined, `contains ${pluralize(dump.others, "object")}, but no Jobs or related objects`);
  const notes = dump.notes().map(describeNote);
  const [only] = dump.notes();
  if (notes.length === 1 && only && dump.hasRemedy(only)) throw new StalewatchError("NO_OBJECTS", describeNote(only));
  for (const note of notes) onProblem?.(note);
  throw new StalewatchError("NO_OBJECTS", `no Jobs or related objects in ${names}`, dump.remedy);
}

function requireControllers(dump: Dump, digests: DumpedDigests, { paths, namespaces = [] }: FilesOptions): void {
  const { types, unread } = digests.list();
  const jobNamespaces = cronJobTypes.flatMap((type) =>
    Array.from(dump.snapshot.list(type), ({ metadata }) => metadata.namespace),
  );
  const found = [...types.flatMap((type) => [...type.namespaces]), ...jobNamespaces];
  if (found.some((namespace) => isInNamespaces(namespaces, namespace))) return;
  const [note] = dump.notes();
  if (note && dump.hasRemedy(note)) throw new StalewatchError("NO_OBJECTS", describeNote(note));
  const why = note ? describeNote(note) : unread[0]?.message;
  const where = namespaces.length > 0 ? ` in namespace ${namespaces.join(", ")}` : "";
  const message = `${paths.map(dumpName).join(", ")} has no objects of a known controller${where}`;
  throw new StalewatchError("NO_OBJECTS", why === undefined ? message : `${message} (${why})`, dump.remedy);
}

/** The types that each feature's report is meaningless without. */
const NEEDED: Readonly<Record<Feature, readonly Resource[]>> = {
  jobs: [resources.jobs, resources.pods],
  cronJobs: cronJobTypes,
  controllers: [],
};

function recordingReports(feature: Feature, recording: NamedReplay, dump: Dump, options: FilesOptions): Reports {
  const { name, reports, source, failure } = recording;
  const { namespaces = [], selector, profiles = [], at } = options;
  if (
    feature === "controllers" &&
    selector === undefined &&
    recording.report.controllers.final.controllers.length === 0
  ) {
    const message = `${name} has no objects of a known controller`;
    throw failure ?? new StalewatchError("NO_OBJECTS", message, "create a recording with stalewatch record");
  }
  const ignored =
    "--controllers does not apply to a recording, which has its own profiles: pass it to stalewatch record";
  const unread = [
    ...dump.unread.list(),
    ...source.lacks(NEEDED[feature], namespaces),
    ...(profiles.length > 0 ? [{ what: "profiles", namespace: null, required: false, message: ignored }] : []),
  ];
  const withFileNotes = <A extends ReportBase>(report: A): A => ({
    ...report,
    ...(at === undefined && { atSource: "end of the recording" }),
    notes: [...dump.notes().map(describeNote), ...report.notes],
    unread: [...report.unread, ...unread],
  });
  return {
    jobs: (query) => withFileNotes(reports.jobs(query)),
    cronJobs: (query) => withFileNotes(reports.cronJobs(query)),
    controllers: (query) => withFileNotes(reports.controllers(query)),
  };
}
