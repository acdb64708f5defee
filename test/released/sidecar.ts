import { cpSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../real/harness/daemon.ts";
import { fieldsIn, matchesIn, metricsIn, namesAfter } from "./names-in.ts";
import { ProfiledObjects } from "./profiled-objects.ts";
import type { ControllerRow, ControllersAnswer, Finding } from "./results.ts";
import { RunningCommand } from "./running-command.ts";
import { Scene } from "./scene.ts";
import { PACKAGE, type Workspace } from "./workspace.ts";

const STATE_DIR = "state-dir";
const STATE_FILE = `${STATE_DIR}/observed-states.json`;
const SETTINGS = "config/settings.yaml";
/** Time of the sidecar that writes the state directory. It is in the past, because saved times in the future are ignored. */
const STATE_TIME = Date.parse("2026-01-02T03:04:05Z");
const UID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
/** Without `?once`, its response never ends. Its fields are internal to the status page. */
const EVENTS = "/api/v1/events";

interface Cache {
  readonly target: string;
  readonly resource: string;
}

/** The state file, as far as its UIDs are needed. */
interface State {
  readonly failedJobs?: readonly {
    readonly job: { readonly metadata: { readonly uid: string; readonly ownerReferences: readonly [{ uid: string }] } };
  }[];
}

/** Base URLs. */
type Listeners = Readonly<Record<"metrics" | "health" | "status", string>>;

/** What the sidecar does with the settings, the thresholds, the owners and the state directory of the release. */
export async function settings(workspace: Workspace): Promise<readonly string[]> {
  await using scene = await Scene.start(workspace);
  const state = workspace.read(STATE_FILE);
  const failed = (JSON.parse(state) as State).failedJobs?.[0]?.job.metadata;
  // The API server chooses the UIDs of the Job and the CronJob.
  const current = state.replaceAll(UID, (uid) => {
    if (uid === failed?.uid) return "00000000-0000-4000-8000-000000000002";
    return uid === failed?.ownerReferences[0].uid ? scene.cronJobUid : scene.uncountedUid;
  });
  workspace.write(STATE_FILE, current);
  return await withSidecar(workspace, settingsFor(workspace, scene), async (sidecar, listeners) => {
    const names = [`uncounted-pods since ${(await waitForFinding(sidecar, listeners)).since}`];
    for (const type of ["deployments", "runs"]) {
      await sidecar.until(`a cache of ${type}`, () => hasCache(listeners, ({ resource }) => resource === type));
    }
    if (failed) {
      const { object, reason, since } = await waitForFinding(sidecar, listeners, "job-failed");
      names.push(`job-failed ${reason} ${object.kind}/${object.name} since ${since}`);
    }
    return names;
  });
}

/** JSON fields, metrics and the exit code for a controller of the release's profiles that stops answering, and the login to Prometheus. */
export async function controllers(workspace: Workspace): Promise<readonly string[]> {
  await using scene = await Scene.start(workspace);
  const objects = new ProfiledObjects(scene.cluster);
  return await withSidecar(workspace, settingsFor(workspace, scene), async (sidecar, { status, metrics }) => {
    const until = (what: string, holds: (row: ControllerRow) => boolean, query = ""): Promise<ControllerRow> =>
      sidecar.until(what, async () => {
        const answer = (await (await fetch(`${status}/api/v1/controllers${query}`)).json()) as ControllersAnswer;
        return answer.controllers.find((row) => row.name === "mirror-operator" && holds(row));
      });
    await until("the Mirrors", (row) => (row.objects?.total ?? 0) > 0);
    objects.changeMirror("a");
    await until("a wait", ({ waiting }) => waiting === 1);
    objects.answerMirror("a");
    await until("an answer", ({ waiting }) => waiting === 0);
    for (const name of ["a", "b"]) objects.changeMirror(name);
    const row = await until("a critical controller", (each) => each.status === "critical");
    const limited = await until("a limited answer", () => true, "?limit=1");
    const page = await sidecar.until("the finding in the metrics", async () => {
      const text = await (await fetch(`${metrics}/metrics`)).text();
      return /^stalewatch_controller_finding_since_timestamp_seconds\{.*"critical"/m.test(text) ? text : undefined;
    });
    const { code } = await workspace.stalewatch("controllers", "--sidecar", status, "--exit-code");
    const headers = await sidecar.until("a query of Prometheus", () => scene.queryHeaders);
    return [
      ...fieldsIn({ controllers: [row] }).map((field) => `field ${field}`),
      ...metricsIn(page).flatMap((name) => (name.startsWith("stalewatch_controller_") ? `metric ${name}` : [])),
      `?limit=1 lists ${limited.waitingObjects.length} of ${limited.waiting}`,
      `controllers --sidecar --exit-code: ${code}`,
      `query with ${headers.authorization} for ${String(headers["x-scope-orgid"])}`,
    ];
  });
}

/** Returns the path of the release's settings, with the port of the scene. */
function settingsFor(workspace: Workspace, { targetPort }: Scene): string {
  workspace.write("settings.yaml", workspace.read(SETTINGS).replaceAll("TARGET_PORT", String(targetPort)));
  return "settings.yaml";
}

/** Routes, with their JSON fields and metrics, of a sidecar with the targets of the release. */
export async function routes(workspace: Workspace, promised: readonly string[]): Promise<readonly string[]> {
  await using scene = await Scene.start(workspace);
  const targets = workspace.read("config/targets.yaml").replaceAll("TARGET_PORT", String(scene.targetPort));
  workspace.write("targets.yaml", `${targets}thresholds: config/thresholds.yaml\n`);
  const documented = matchesIn(workspace.read(`${PACKAGE}/docs/reference/api.md`), /(\/api\/v1\/[a-z-]+)/g);
  const candidates = new Set([
    "metrics /metrics",
    ...["/healthz", "/readyz", "/readyz/ping"].map((path) => `health ${path}`),
    ...["/", ...documented].map((path) => `status ${path}`),
    ...namesAfter("route ", promised),
  ]);
  return await withSidecar(workspace, "targets.yaml", async (sidecar, listeners) => {
    await waitForFinding(sidecar, listeners);
    await sidecar.until("a cache of the target", () => hasCache(listeners, ({ target }) => target === "kcm"));
    const names = [`scrape with ${scene.authorization}`];
    for (const route of candidates) names.push(...(await namesOfRoute(listeners, route)));
    return [...new Set([...names, ...(await metricsAfterRequeue(sidecar, listeners, scene))])];
  });
}

/**
 * Lateness has no series until a requeue has fired, and a Job that is first evaluated after its threshold needs none.
 * So this adds Jobs whose silence ends soon, until there is a series.
 */
function metricsAfterRequeue(sidecar: RunningCommand, listeners: Listeners, scene: Scene): Promise<readonly string[]> {
  let addedJobs = 0;
  return sidecar.until("a series of requeue_lateness_seconds", async () => {
    const names = await namesOfRoute(listeners, "metrics /metrics");
    if (names.some((name) => name.startsWith("metric requeue_lateness_seconds{"))) return names;
    addedJobs += 1;
    const soon = new Date(Date.now() + 5_000).toISOString();
    scene.addUncountedJob(`uncounted-${addedJobs}`, { "stalewatch.dev/silence": `uncounted-pods=${soon}` });
    return undefined;
  });
}

/** Lets the product write a state directory into the folder of a new release. */
export async function freezeStateDir(workspace: Workspace, folder: string): Promise<void> {
  await using scene = await Scene.start(workspace);
  mkdirSync(workspace.path(STATE_DIR));
  workspace.write("past.js", `const { now } = Date, shift = now() - ${STATE_TIME}; Date.now = () => now() - shift;`);
  const removeRun = scene.addFailedRun("2026-01-02T03:00:00Z");
  const use = async (sidecar: RunningCommand, listeners: Listeners): Promise<void> => {
    await waitForFinding(sidecar, listeners);
    await waitForFinding(sidecar, listeners, "job-failed");
    removeRun();
    await sidecar.until("the saved failure", () => {
      return existsSync(workspace.path(STATE_FILE)) && workspace.read(STATE_FILE).includes("BackoffLimitExceeded");
    });
  };
  await withSidecar(workspace, settingsFor(workspace, scene), use, ["--import", "./past.js"]);
  cpSync(workspace.path(STATE_DIR), join(folder, STATE_DIR), { recursive: true });
}

/** Calls `use` when the sidecar is ready, and stops it afterward. */
async function withSidecar<T>(
  workspace: Workspace,
  config: string,
  use: (sidecar: RunningCommand, listeners: Listeners) => Promise<T>,
  nodeFlags: readonly string[] = [],
): Promise<T> {
  const ports = await Promise.all([freePort(), freePort(), freePort()]);
  const [metrics, health, status] = ports.map((port) => `127.0.0.1:${port}`);
  const flags = [
    `--metrics-bind-address=${metrics}`,
    `--health-probe-bind-address=${health}`,
    `--status-bind-address=${status}`,
  ];
  await using sidecar = new RunningCommand(workspace, ["run", "--config", config, ...flags], nodeFlags);
  const listeners = { metrics: `http://${metrics}`, health: `http://${health}`, status: `http://${status}` };
  await sidecar.until("readiness", () =>
    fetch(`${listeners.health}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  return await use(sidecar, listeners);
}

/** A route is a listener and a path, such as `health /readyz`. */
async function namesOfRoute(listeners: Listeners, route: string): Promise<readonly string[]> {
  const [listener, path] = route.split(" ") as [keyof Listeners, string];
  const response = await fetch(`${listeners[listener]}${path}${path === EVENTS ? "?once" : ""}`);
  const text = await response.text();
  if (response.status !== 200) return [];
  const metrics = listener === "metrics" ? metricsIn(text) : [];
  const isRow = (field: string): boolean => path === "/api/v1/controllers" && field.startsWith(".controllers[]");
  const fields = path.startsWith("/api/") && path !== EVENTS ? fieldsIn(JSON.parse(text)) : [];
  return [
    `route ${route}`,
    ...metrics.map((name) => `metric ${name}`),
    // Which fields a row has depends on timing. `controllers` waits for one that has them.
    ...fields.filter((name) => !isRow(name)).map((name) => `field ${path} ${name}`),
  ];
}

/** By default, for the finding of the scene's Job. */
function waitForFinding(sidecar: RunningCommand, { status }: Listeners, check = "uncounted-pods"): Promise<Finding> {
  return sidecar.until(`a finding of ${check}`, async () => {
    const response = await fetch(`${status}/api/v1/jobs`);
    const { findings } = (await response.json()) as { findings?: readonly Finding[] };
    return findings?.find((finding) => finding.check === check);
  });
}

async function hasCache({ status }: Listeners, matches: (cache: Cache) => boolean): Promise<boolean> {
  const response = await fetch(`${status}/api/v1/caches`);
  return ((await response.json()) as { caches: readonly Cache[] }).caches.some(matches);
}
