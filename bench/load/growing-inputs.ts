// Dumps and recordings in which one object has many others. Their cost must grow no faster than their size.

export interface GrowingInput {
  readonly name: string;
  /** The arguments of `stalewatch` before the name of the file. */
  readonly command: readonly string[];
  /** The text of the file, with about `size` objects. */
  textOf(size: number): string;
}

/** The most that ten times the input may cost. */
export const MOST_GROWTH = 12;

interface WireObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly uid: string };
}

const START_MS = Date.parse("2026-01-02T00:00:00Z");

function at(second: number): string {
  return new Date(START_MS + second * 1_000).toISOString().replace(".000", "");
}

function objectOf(type: string, name: string, second: number, fields: object, owner?: WireObject): WireObject {
  const [apiVersion = "", kind = ""] = type.split(" ");
  const ownerReferences = owner && [
    {
      apiVersion: owner.apiVersion,
      kind: owner.kind,
      name: owner.metadata.name,
      uid: owner.metadata.uid,
      controller: true,
    },
  ];
  const metadata = { name, namespace: "shop", uid: `uid-of-${name}`, creationTimestamp: at(second), ownerReferences };
  return { apiVersion, kind, metadata, ...fields };
}

const cronJob = objectOf("batch/v1 CronJob", "export", 0, { spec: { schedule: "0 0 1 1 *" }, status: {} });

function job(name: string, second: number, end: string | undefined, owner?: WireObject): WireObject {
  const time = at(second);
  const status = end && {
    conditions: [{ type: end, status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: time }],
    ...(end === "Complete" && { completionTime: time }),
  };
  return objectOf("batch/v1 Job", name, second, { spec: {}, status: { startTime: time, ...status } }, owner);
}

function largeJob(pods: number): WireObject {
  const spec = { parallelism: pods, completions: pods };
  return objectOf("batch/v1 Job", "large", 0, { spec, status: { startTime: at(0), active: pods } });
}

function pod(index: number, isStuck: boolean): WireObject {
  const state = isStuck ? { waiting: { reason: "ImagePullBackOff" } } : { running: { startedAt: at(index) } };
  const status = { phase: isStuck ? "Pending" : "Running", containerStatuses: [{ name: "main", state }] };
  const spec = { nodeName: "node-1", containers: [{ name: "main", image: "registry.example/export:v9" }] };
  return objectOf("v1 Pod", `large-${index}`, index, { spec, status }, largeJob(1));
}

function warning(index: number, podName: string, second: number = index): WireObject {
  const involvedObject = { kind: "Pod", namespace: "shop", name: podName, uid: `uid-of-${podName}` };
  const times = { firstTimestamp: at(second), lastTimestamp: at(second) };
  const fields = { involvedObject, type: "Warning", reason: "Failed", message: "Failed to pull image", ...times };
  return objectOf("v1 Event", `event-${index}`, second, fields);
}

function many<T>(size: number, create: (index: number) => T): readonly T[] {
  return Array.from({ length: size }, (_, index) => create(index));
}

function dump(name: string, objectsOf: (size: number) => readonly WireObject[]): GrowingInput {
  return {
    name: `a dump of ${name}`,
    command: ["jobs", "-f"],
    textOf: (size) => JSON.stringify({ apiVersion: "v1", kind: "List", items: objectsOf(size) }),
  };
}

function list(apiVersion: string, kind: string, items: readonly WireObject[]): object {
  return { at: at(0), type: "LISTED", object: { apiVersion, kind, metadata: { resourceVersion: "1" }, items } };
}

/** `first` are listed, and then one object is added each second. */
function recording(
  name: string,
  first: (size: number) => readonly WireObject[],
  next: (index: number) => WireObject,
): GrowingInput {
  return {
    name: `a recording of ${name}`,
    command: ["replay"],
    textOf: (size) =>
      [
        list("v1", "PodList", []),
        list("batch/v1", "JobList", first(size)),
        ...many(size, (index) => ({ at: at(index), type: "ADDED", object: next(index) })),
      ]
        .map((line) => `${JSON.stringify(line)}\n`)
        .join(""),
  };
}

export const growingInputs: readonly GrowingInput[] = [
  dump("failed runs, the newest first", (size) => [
    cronJob,
    ...many(size, (index) => job(`export-${index}`, index, "Failed", cronJob)).toReversed(),
  ]),
  dump("stuck runs of one CronJob", (size) => [
    cronJob,
    ...many(size, (index) => job(`export-${index}`, index - 86_400, index % 2 ? "Complete" : undefined, cronJob)),
    warning(0, "other"),
  ]),
  dump("failed Jobs with similar names, and their events", (size) => [
    ...many(size / 2, (index) => job(`worker-${index}`, 0, "Failed")),
    ...many(size / 2, (index) => warning(index, `worker-${index}-abcde`, 0)),
  ]),
  dump("one Job with many pods", (size) => [largeJob(size), ...many(size, (index) => pod(index, true))]),
  dump("one pod with many events", (size) => [
    largeJob(1),
    pod(0, true),
    ...many(size, (index) => warning(index, "large-0", 3_600)),
  ]),
  recording(
    "one Job with many running pods",
    (size) => [largeJob(size)],
    (index) => pod(index, false),
  ),
  recording(
    "one Job with many stuck pods",
    (size) => [largeJob(size)],
    (index) => pod(index, true),
  ),
  recording(
    "one pod with many events",
    () => [largeJob(1), pod(0, true)],
    (index) => warning(index, "large-0"),
  ),
  recording(
    "many runs of one CronJob",
    () => [cronJob],
    (index) => job(`export-${index}`, index, ["Complete", "Failed", undefined][index % 3], cronJob),
  ),
];
