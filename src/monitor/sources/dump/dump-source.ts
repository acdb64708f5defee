import { omitUndefined, resolveEnv, StalewatchError } from "../../../runtime/base/index.ts";
import { type DeepReadonly, type Lease, type Resource, resources } from "../../../runtime/kube/index.ts";
import {
  Controllers,
  type ControllersAnswer,
  type ControllerView,
  hasProblem,
  JobActivity,
  type JobSources,
  type Profile,
} from "../../controllers/index.ts";
import { type CheckOptions, pluralOf, type Unread, unreadOfCronJobs } from "../../jobs/index.ts";
import { describeNote, type Dump } from "./dump.ts";
import { type DumpedDigests, type DumpedType } from "./dumped-digests.ts";
import type { Bound } from "./dump-times.ts";
import { evaluateAsOf } from "./dated-objects.ts";
import { dumpName, type DumpOptions } from "./read-dump.ts";

export interface ControllersInFilesOptions extends DumpOptions, CheckOptions {
  /** The user's profiles. A recording contains those that it was made with. */
  readonly profiles: readonly Profile[];
  /** Only objects in these namespaces count. Empty means all. */
  readonly namespaces: readonly string[];
  /** A label selector for the objects that count. */
  readonly selector?: string | undefined;
  /** The maximum length of each list of objects. */
  readonly limit: number;
}

/** The added fields are those of `jobs`, and only a dump has them. */
export interface ControllersInFiles extends ControllersAnswer {
  readonly oldestAt?: string;
  readonly atSource?: string;
}

export const CREATE_CONTROLLERS_DUMP =
  "create a dump with kubectl get deployments,statefulsets,daemonsets,pods,jobs,cronjobs,leases -A -o yaml --show-managed-fields, and add the types of your controllers";

/** Throws `NO_OBJECTS` if there is nothing to evaluate. */
export function controllersInDump(
  dump: Dump,
  digests: DumpedDigests,
  options: ControllersInFilesOptions,
): ControllersInFiles {
  const { paths, namespaces } = options;
  const { types, unread } = digests.list();
  const jobs = jobSources(dump, namespaces);
  const problems = dump.notes().map(describeNote);
  const isSelected = (type: DumpedType): boolean =>
    namespaces.length === 0 || namespaces.some((name) => type.namespaces.has(name));
  if (!types.some(isSelected) && !jobs.objects.job && !jobs.objects.cronjob) {
    const where = namespaces.length > 0 ? ` in namespace ${namespaces.join(", ")}` : "";
    const [why] = [...problems, ...unread.map(({ message }) => message)];
    if (why?.endsWith(CREATE_CONTROLLERS_DUMP)) throw new StalewatchError("NO_OBJECTS", why);
    const message = `${paths.map(dumpName).join(", ")} has no objects of a known controller${where}`;
    throw new StalewatchError(
      "NO_OBJECTS",
      why === undefined ? message : `${message} (${why})`,
      CREATE_CONTROLLERS_DUMP,
    );
  }
  const dumped = { dump, types, unread, jobs };
  const { oldest, now, ...answer } = answerAsOf("earliest", dumped, options);
  const certain = new Set(answer.controllers.filter(hasProblem).map(({ name }) => name));
  const doubtful = (dump.times.isCertain ? [] : answerAsOf("latest", dumped, options).controllers)
    .filter((controller) => hasProblem(controller) && !certain.has(controller.name))
    .map(({ name }) => `controller ${name}`);
  return {
    at: new Date(now).toISOString(),
    ...omitUndefined({ oldestAt: new Date(oldest).toISOString(), atSource: dump.times.source }),
    controllers: answer.controllers,
    notes: [...problems, ...answer.notes],
    unread: [
      ...unreadOfCronJobs(dump.unread.list(namespaces)),
      ...unread,
      ...types.flatMap((type) => missingAges(type, answer.controllers)),
      ...dump.times.doubtAbout(doubtful, "may have stopped answering"),
    ],
  };
}

interface Dumped {
  readonly dump: Dump;
  readonly types: readonly DumpedType[];
  readonly unread: readonly Unread[];
  readonly jobs: JobSources;
}

/** `oldest` and `now` are the times of the oldest and the newest file. */
function answerAsOf(
  bound: Bound,
  { dump, types, unread, jobs }: Dumped,
  options: ControllersInFilesOptions,
): Pick<ControllersAnswer, "controllers" | "notes"> & { readonly oldest: number; readonly now: number } {
  const { namespaces, thresholds = [], limit } = options;
  const timeOf = (file: string): number => dump.times.ofFile(file, bound);
  const readAt = new Map(types.map((type) => [type.type, timesOf(type, timeOf)]));
  const times = [...readAt.values(), dump.kept > 0 ? dump.times.range(bound) : []].flat().toSorted((a, b) => a - b);
  const [oldest = options.now, now = options.now] = [times[0], times.at(-1)];
  const controllers = new Controllers({ thresholds, selector: options.selector, startedAt: now, env: resolveEnv() });
  for (const type of types) addType(controllers, type, timeOf);
  const { findings } = evaluateAsOf(bound, dump, options).answer({ all: true });
  const leases = dump.snapshot
    .listDecodable(resources.leases)
    .map((lease) => renewedLater(lease, now - dump.times.ofObject(lease, bound)));
  const answer = controllers.answer({
    now,
    limit,
    namespaces,
    jobs,
    isOnce: true,
    around: { leases, findings, processes: [] },
    coverageOf: (type) => ({
      knownUntil: readAt.get(type)?.[0] ?? now,
      problem: unread.find(({ what, required }) => required && what === pluralOf(type))?.message,
    }),
  });
  return { ...answer, oldest, now };
}

/** The times of the files that contain a type, oldest first. */
function timesOf({ objects, answered }: DumpedType, timeOf: (file: string) => number): readonly number[] {
  const files = new Set([...objects.values(), ...answered.values()].map(({ file }) => file));
  return Array.from(files, timeOf).toSorted((a, b) => a - b);
}

function addType(
  controllers: Controllers,
  { type, objects, known, answered }: DumpedType,
  timeOf: (file: string) => number,
): void {
  // Watch events have deleted all its objects.
  if (known.size === 0) controllers.addType(type);
  for (const { object, file } of objects.values()) {
    controllers.set(type, object, { at: timeOf(file), isLive: false });
  }
  // A bound pod shows only that the scheduler has answered its creation. Its later writes are those of the kubelet.
  for (const { object, file } of answered.values()) {
    const sighting = { at: timeOf(file), isLive: false };
    const writes = { specWrite: undefined, otherWrite: undefined, deletedAt: undefined };
    controllers.set(type, { ...object, ...writes, state: "active", isReconciled: true }, sighting);
    controllers.remove(type, object, sighting);
  }
}

/** Moves its renewal by the age of its file, so that a newer file does not make it look expired. */
function renewedLater(lease: DeepReadonly<Lease>, ageMs: number): DeepReadonly<Lease> {
  const renewedAt = Date.parse(lease.spec.renewTime ?? "") + ageMs;
  if (Number.isNaN(renewedAt)) return lease;
  return { ...lease, spec: { ...lease.spec, renewTime: new Date(renewedAt).toISOString() } };
}

function jobSources({ snapshot }: Dump, namespaces: readonly string[]): JobSources {
  const activity = new JobActivity();
  for (const job of snapshot.listDecodable(resources.jobs)) activity.observe(job);
  const count = (type: Resource): number | undefined =>
    snapshot.knows(type) ? countIn(snapshot, type, namespaces) : undefined;
  return { activity, objects: { job: count(resources.jobs), cronjob: count(resources.cronJobs) } };
}

/** Empty `namespaces` means all. */
export function countIn(snapshot: Dump["snapshot"], type: Resource, namespaces: readonly string[]): number {
  const objects = [...snapshot.list(type)];
  return objects.filter(({ metadata }) => namespaces.length === 0 || namespaces.includes(metadata.namespace ?? ""))
    .length;
}

/** A wait without an age never reaches a threshold, so it may hide a finding. */
function missingAges({ type, objects }: DumpedType, controllers: readonly ControllerView[]): readonly Unread[] {
  const what = pluralOf(type);
  const isUndated = controllers.some(
    ({ resources: own, status, waitingObjects }) =>
      own.includes(what) &&
      (status === "unknown" || waitingObjects.some(({ kind, since }) => kind === type.kind && since === null)),
  );
  if (!isUndated) return [];
  const hasWrites = [...objects.values()].some(({ object }) => object.specWrite ?? object.otherWrite);
  const message = hasWrites
    ? `the dump does not show since when some ${what} wait: use stalewatch record, which sees the changes`
    : `the dump has no managedFields, which show since when ${what} wait: create it with kubectl get --show-managed-fields`;
  return [{ what, namespace: null, required: true, message }];
}
