import { cpSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../real/harness/daemon.ts";
import { fieldsIn, matchesIn, metricsIn, namesAfter } from "./names-in.ts";
import { RunningCommand } from "./running-command.ts";
import { Scene } from "./scene.ts";
import { PACKAGE, type Workspace } from "./workspace.ts";

const STATE_DIR = "state-dir";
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

/** Base URLs. */
type Listeners = Readonly<Record<"metrics" | "health" | "status", string>>;

/** What the sidecar does with the settings, the thresholds, the owners and the state directory of the release. */
export async function settings(workspace: Workspace): Promise<readonly string[]> {
  await using scene = await Scene.start(workspace);
  // The API server chooses the UID of the Job.
  for (const name of readdirSync(workspace.path(STATE_DIR))) {
    const file = join(STATE_DIR, name);
    workspace.write(file, workspace.read(file).replaceAll(UID, scene.uncountedUid));
  }
  return await withSidecar(workspace, SETTINGS, async (sidecar, listeners) => {
    const since = await waitForFinding(sidecar, listeners);
    for (const type of ["deployments", "runs"]) {
      await sidecar.until(`a cache of ${type}`, () => hasCache(listeners, ({ resource }) => resource === type));
    }
    return [`uncounted-pods since ${since}`];
  });
}

/** Routes, with their JSON fields and metrics, of a sidecar with the targets of the release. */
export async function routes(workspace: Workspace, promised: readonly string[]): Promise<readonly string[]> {
  await using scene = await Scene.start(workspace);
  const targets = workspace.read("config/targets.yaml").replaceAll("TARGET_PORT", String(scene.targetPort));
  workspace.write("targets.yaml", `${targets}thresholds: config/thresholds.yaml\n`);
  const documented = matchesIn(workspace.read(`${PACKAGE}/docs/api.md`), /(\/api\/v1\/[a-z-]+)/g);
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
    return names;
  });
}

/** Lets the product write a state directory into the folder of a new release. */
export async function freezeStateDir(workspace: Workspace, folder: string): Promise<void> {
  await using _scene = await Scene.start(workspace);
  mkdirSync(workspace.path(STATE_DIR));
  workspace.write("past.js", `const { now } = Date, shift = now() - ${STATE_TIME}; Date.now = () => now() - shift;`);
  await withSidecar(workspace, SETTINGS, waitForFinding, ["--import", "./past.js"]);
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
  const fields = path.startsWith("/api/") && path !== EVENTS ? fieldsIn(JSON.parse(text)) : [];
  return [
    `route ${route}`,
    ...metrics.map((name) => `metric ${name}`),
    ...fields.map((name) => `field ${path} ${name}`),
  ];
}

/** Returns since when the Job of the scene is stuck. */
function waitForFinding(sidecar: RunningCommand, { status }: Listeners): Promise<string> {
  return sidecar.until("a finding", async () => {
    const response = await fetch(`${status}/api/v1/jobs`);
    const { findings } = (await response.json()) as { findings?: readonly { check: string; since: string }[] };
    return findings?.find(({ check }) => check === "uncounted-pods")?.since;
  });
}

async function hasCache({ status }: Listeners, matches: (cache: Cache) => boolean): Promise<boolean> {
  const response = await fetch(`${status}/api/v1/caches`);
  return ((await response.json()) as { caches: readonly Cache[] }).caches.some(matches);
}
