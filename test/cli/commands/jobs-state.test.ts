import { describe, expect, it, onTestFinished } from "vitest";
import type { CronJobsReport } from "../../../src/jobs/cronjobs/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { fileOf, folderOf, jsonList, type WireObject } from "../../cluster/sources/files.ts";
import { stalewatch } from "../run-command.ts";

const START = "2026-01-09T10:00:00Z";
const AT = "2026-01-09T10:30:00Z";

function metadataOf(name: string, owner?: readonly [kind: string, name: string]) {
  const ownerReferences = owner
    ? [{ apiVersion: "batch/v1", kind: owner[0], name: owner[1], uid: owner[1], controller: true }]
    : [];
  return { name, namespace: "shop", uid: name, creationTimestamp: START, ownerReferences };
}

function cronJob(spec: object = {}) {
  const status = { lastScheduleTime: START, lastSuccessfulTime: "2026-01-08T10:05:00Z" };
  const metadata = metadataOf("export");
  return { apiVersion: "batch/v1", kind: "CronJob", metadata, spec: { schedule: "0 10 * * *", ...spec }, status };
}

/** A run of the CronJob, and its pod. */
function runWith(name: string, podStatus: object, image = "app:1") {
  const status = { startTime: START, active: 1 };
  const spec = { nodeName: "node-1", initContainers: [{ name: "dump" }], containers: [{ name: "main", image }] };
  return [
    { apiVersion: "batch/v1", kind: "Job", metadata: metadataOf(name, ["CronJob", "export"]), spec: {}, status },
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: metadataOf(`${name}-x`, ["Job", name]),
      spec,
      status: { startTime: START, ...podStatus },
    },
  ] as const;
}

const running = { running: { startedAt: START } };
const initialized = [{ name: "dump", state: { terminated: { exitCode: 0, finishedAt: START } } }];
const WORKING = {
  phase: "Running",
  initContainerStatuses: initialized,
  containerStatuses: [{ name: "main", state: running }],
};
const INITIALIZING = { phase: "Pending", initContainerStatuses: [{ name: "dump", state: running }] };

function withoutImage(name: string, image = "app:1") {
  const containerStatuses = [{ name: "main", image, state: { waiting: { reason: "ImagePullBackOff" } } }];
  return runWith(name, { phase: "Pending", initContainerStatuses: initialized, containerStatuses }, image);
}

/** The flags for a support bundle. `logs` are by `pod/container`. */
function bundle(objects: readonly WireObject[], logs: Record<string, readonly string[]> = {}): string[] {
  const files = Object.entries(logs).map(
    ([name, lines]) => [`cluster-resources/pods/logs/shop/${name}.log`, `${lines.join("\n")}\n`] as const,
  );
  return ["-f", folderOf({ "dump.json": jsonList(objects), ...Object.fromEntries(files) }), "--at", AT];
}

async function startCluster() {
  const cluster = await EmbeddedCluster.start({ http: true });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  return { cluster, flags: ["--kubeconfig", fileOf(cluster.kubeconfig())] };
}

function linesOf(line: (index: number) => string): readonly string[] {
  return Array.from({ length: 12 }, (_, index) => line(index + 10));
}

function ownedBy(kind: string, { name, uid }: { name: string; uid: string }) {
  return [{ apiVersion: "batch/v1", kind, name, uid, controller: true }];
}

function tableLine(index: number): string {
  return `dumped table ${index}`;
}

function event(kind: string, name: string, minute: number, reason: string, message: string) {
  const involvedObject = { kind, name, namespace: "default", uid: name };
  const metadata = { name: `${name}.${minute}`, namespace: "default" };
  const type = /^backoff/i.test(reason) ? "Warning" : "Normal";
  return { metadata, involvedObject, type, reason, message, lastTimestamp: `2026-01-09T10:0${minute}:00Z` };
}

describe("jobs NAME without a finding", () => {
  it.each([
    [false, "no"],
    [true, "yes"],
  ])("shows the state of a CronJob with suspend: %s", async (suspend, shown) => {
    const { out } = await stalewatch("jobs", "export", ...bundle([cronJob({ suspend, timeZone: "UTC" })]));
    expect(out).toMatch(new RegExp(String.raw`Schedule: +0 10 \* \* \* \(UTC\)\nSuspended: +${shown}\n`));
    expect(out).toMatch(/Last success: +2026-01-08T10:05:00Z/);
    // The dump has no Jobs, so its last run may have failed.
    expect(out).toContain(suspend ? "is suspended" : "Cannot determine");
  });

  it.each(["export-1", "export"])("prints the log of a running Job for %s only on request", async (name) => {
    const files = bundle([cronJob(), ...runWith("export-1", WORKING)], {
      "export-1-x/main": linesOf(() => "db: no response"),
    });
    const plain = await stalewatch("jobs", name, ...files);
    expect(plain.out).toContain("is still running after 30m");
    expect(plain.out).toContain("kubectl -n shop logs export-1-x -c main");
    expect(plain.out).not.toContain("no response");
    const { code, out } = await stalewatch("jobs", name, "--logs", "--exit-code", ...files);
    expect(out).toContain("  db: no response\nThe log keeps repeating the same lines");
    expect(code).toBe(0);
  });
});

describe("the logs of Jobs without a finding", () => {
  const REFUSED = "ERROR cannot connect to db: connection refused";

  it.each([
    ["repeats an error", () => REFUSED, true],
    ["repeats the same words as information", () => REFUSED.replace("ERROR", "INFO"), false],
    ["repeats that it is idle", () => "waiting for messages", false],
    ["has an error now and then", (index: number) => (index === 20 ? REFUSED : tableLine(index)), false],
  ])("name a running Job in the list if its log %s: %s", async (_, line, isNamed) => {
    const files = bundle([cronJob(), ...runWith("export-1", WORKING)], { "export-1-x/main": linesOf(line) });
    const { code, out } = await stalewatch("jobs", "--logs", "--exit-code", ...files);
    expect([code, /keep repeating an error:\n {2}Job shop\/export-1: .*connection refused/.test(out)]).toEqual([
      0,
      isNamed,
    ]);
    expect((await stalewatch("jobs", "-o", "json", ...files)).out).not.toContain("repeating");
  });

  it("are printed for a Job that has succeeded", async () => {
    const ended = [{ name: "main", state: { terminated: { exitCode: 0, finishedAt: START } } }];
    const [job, pod] = runWith("export-1", { ...WORKING, phase: "Succeeded", containerStatuses: ended });
    const conditions = [{ type: "Complete", status: "True", lastTransitionTime: START }];
    const succeeded = { ...job, status: { startTime: START, completionTime: START, succeeded: 1, conditions } };
    const files = bundle([cronJob(), succeeded, pod], { "export-1-x/main": linesOf(tableLine) });
    expect((await stalewatch("jobs", "export-1", "--logs", ...files)).out).toContain("dumped table 21");
    expect((await stalewatch("jobs", "export-1", ...files)).out).not.toContain("dumped table");
  });
});

describe("a Job that has failed to reach a server", () => {
  it.each([
    ["The connection to the server localhost:8080 was refused - did you specify the right host or port?", true],
    ["open /var/run/secrets/kubernetes.io/serviceaccount/token: no such file or directory", true],
    ["The connection to the server 10.0.0.1:6443 was refused - did you specify the right host or port?", false],
    ['Get "http://localhost:8080/api?timeout=32s": connection refused', true],
    ['Get "http://localhost:8080/openapi/v2?timeout=32s": connection refused', true],
    ['Get "http://localhost:8080/api/orders?timeout=32s": connection refused', false],
    ['Get "http://localhost:8080/api": connection refused', false],
    ['Get "http://localhost:8080/orders": connection refused', false],
  ])("with the line %s is told to check its token: %s", async (line, isTold) => {
    const ended = [{ name: "main", state: { terminated: { exitCode: 1, finishedAt: START } } }];
    const [job, pod] = runWith("export-1", { ...WORKING, phase: "Failed", containerStatuses: ended });
    const conditions = [{ type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: START }];
    const failed = { ...job, status: { startTime: START, failed: 1, conditions } };
    const files = bundle([cronJob(), failed, pod], { "export-1-x/main": [line] });
    const { out } = await stalewatch("jobs", "export-1", "--logs", ...files);
    expect([out.includes(line), out.includes("automountServiceAccountToken")]).toEqual([true, isTold]);
  });
});

describe("runs that are stuck", () => {
  it.each([
    ["app:1", 1],
    ["app:2", 2],
  ])("describes each cause once if the second run lacks %s", async (image, causes) => {
    const files = bundle([cronJob(), ...withoutImage("export-1"), ...withoutImage("export-2", image)]);
    const { out } = await stalewatch("jobs", "export", ...files);
    expect(out.match(/Check: /g)).toHaveLength(causes);
    expect(out.includes("The same applies to 1 other Job: export-2")).toBe(causes === 1);
  });

  it.each([
    [withoutImage("export-1"), { count: 1, job: "export-1", check: "image-pull" }],
    [runWith("export-1", WORKING), undefined],
  ])("are a field of cronjobs, and its state (%#)", async (objects, stuckRuns) => {
    const files = bundle([cronJob(), ...objects]);
    const [status] = (JSON.parse((await stalewatch("cronjobs", "-o", "json", ...files)).out) as CronJobsReport)
      .cronJobs;
    expect(status?.state).toBe(stuckRuns ? "stuck" : "running");
    expect(status?.stuckRuns).toEqual(stuckRuns && expect.objectContaining(stuckRuns));
    expect(/STUCK RUNS\n.* 1 \(image-pull\)\n/.test((await stalewatch("cronjobs", ...files)).out)).toBe(
      stuckRuns !== undefined,
    );
  });

  it("are found by cronjobs in a cluster", async () => {
    const { cluster, flags } = await startCluster();
    const [job, pod] = withoutImage("export-1");
    const owner = cluster.objects.create(resources.cronJobs, { metadata: { name: "export" }, spec: cronJob().spec });
    const created = cluster.objects.create(resources.jobs, {
      metadata: { name: job.metadata.name, ownerReferences: ownedBy("CronJob", owner.metadata) },
      spec: { template: { spec: { containers: [] } } },
    });
    const labels = { "batch.kubernetes.io/job-name": job.metadata.name };
    const metadata = { name: pod.metadata.name, labels, ownerReferences: ownedBy("Job", created.metadata) };
    cluster.objects.create(resources.pods, { metadata, spec: pod.spec, status: pod.status });
    expect((await stalewatch("cronjobs", "-A", ...flags)).out).toContain("1 (image-pull)");
  });
});

describe("an init container that has run for long", () => {
  it.each([
    ["goes on", linesOf((n) => `2026-01-09T10:29:${n}Z ${tableLine(n)}`), "info", "but it is still logging", false],
    [
      "has stopped",
      linesOf((n) => `2026-01-09T10:09:${n}Z ${tableLine(n)}`),
      "warning",
      "it hasn't logged anything for over 5m",
      false,
    ],
    ["has no times", linesOf(tableLine), "warning", "may be working: its log does not repeat itself", false],
    [
      "counts attempts",
      linesOf((n) => `2026-01-09T10:29:${n}Z waiting for db, ${n}`),
      "warning",
      "has not completed",
      false,
    ],
    [
      "repeats a line",
      linesOf((n) => `2026-01-09T10:29:${n}Z [10:29:${n}] db is down`),
      "warning",
      "its log repeats itself",
      true,
    ],
  ])("is evaluated by a log that %s, with the same exit code", async (_, lines, severity, ending, isStuck) => {
    const files = bundle(runWith("export-1", INITIALIZING), { "export-1-x/dump": lines });
    const { code, out } = await stalewatch("jobs", "--logs", "--exit-code", "-o", "json", ...files);
    const [finding] = (JSON.parse(out) as JobsReport).findings;
    expect(finding).toMatchObject({ check: "init-container", state: "stuck", severity });
    expect(finding?.message.slice(-ending.length)).toBe(ending);
    expect(finding?.headline.includes("is stuck")).toBe(isStuck);
    expect(code).toBe(10);
  });
});

describe("a name that no longer exists", () => {
  const events = [
    event("Job", "hook", 0, "SuccessfulCreate", "Created pod: hook-abcde"),
    event("Pod", "hook-abcde", 1, "BackOff", "Back-off restarting failed container"),
    event("Job", "hook", 2, "BackoffLimitExceeded", "Job has reached the specified backoff limit"),
    event("Job", "done", 3, "Completed", "Job completed"),
    event("CronJob", "nightly", 4, "SuccessfulCreate", "Created job nightly-1"),
    event("Deployment", "web", 5, "ScalingReplicaSet", "Scaled up"),
  ];

  it.each([
    [
      "hook",
      /Job hook not found.*Pod hook-abcde: Back-off restarting.*backoff limit \(BackoffLimitExceeded.*--keep-logs/,
    ],
    ["done", /Job done not found.*Job completed.*it succeeded/],
    ["nightly", /CronJob nightly not found.*Created job nightly-1/],
    ["pod/hook-abcde", /Pod hook-abcde not found.*Back-off restarting/],
    ["web", /Job web not found in namespace default: check the name/],
  ])("gets what the Events say about %s, from a cluster and from a file", async (name, expected) => {
    const { cluster, flags } = await startCluster();
    for (const one of events) cluster.objects.create(resources.events, one);
    const dumped = events.map((one) => ({
      ...one,
      apiVersion: "v1",
      kind: "Event",
      metadata: { ...one.metadata, uid: one.metadata.name },
    }));
    for (const source of [flags, bundle(dumped)]) {
      const { code, out, err } = await stalewatch("jobs", name, "-n", "default", ...source);
      expect({ code, out }).toEqual({ code: 1, out: "" });
      expect(err).toMatch(expected);
    }
  });
});

it.each([
  ["Killing", true],
  ["Started", false],
])("a deleted Job whose pod has the Event %s was stopped while running: %s", async (reason, wasStopped) => {
  const events = [
    event("Job", "hook", 0, "SuccessfulCreate", "Created pod: hook-abcde"),
    event("Pod", "hook-abcde", 1, reason, "container main"),
  ].map((one) => ({ apiVersion: "v1", kind: "Event", ...one, metadata: { ...one.metadata, uid: one.metadata.name } }));
  const { err } = await stalewatch("jobs", "hook", "-f", fileOf(jsonList(events)), `--at=${AT}`);
  expect(err).toContain("Created pod: hook-abcde");
  expect(err.includes("Pod hook-abcde was stopped while running")).toBe(wasStopped);
});

it.each([
  ["0", true],
  ["1", false],
])("a running Job whose index %s has succeeded is advised a successPolicy: %s", async (completedIndexes, isAdvised) => {
  const [job, pod] = runWith("export-1", WORKING);
  const spec = { completionMode: "Indexed", completions: 2, parallelism: 2 };
  const indexed = { ...job, spec, status: { ...job.status, succeeded: 1, completedIndexes } };
  const { out } = await stalewatch("jobs", "export-1", ...bundle([cronJob(), indexed, pod]));
  expect(out).toContain("is still running");
  expect(out.includes("successPolicy")).toBe(isAdvised);
});
