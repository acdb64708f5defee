import { cpSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { systemClock } from "../../src/library/base/index.ts";
import { freePort } from "../real/harness/daemon.ts";
import type { Finding } from "./results.ts";
import { RunningCommand } from "./running-command.ts";
import { Scene } from "./scene.ts";
import { type Workspace } from "./workspace.ts";

const STATE_DIR = "state-dir";
const STATE_FILE = `${STATE_DIR}/observed-states.json`;
const SETTINGS = "config/settings.yaml";
/** Time of the sidecar that writes the state directory. It is in the past, because saved times in the future are ignored. */
const STATE_TIME = Date.parse("2026-01-02T03:04:05Z");
const UID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;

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
    const results = [`uncounted-pods since ${(await waitForFinding(sidecar, listeners)).since}`];
    for (const type of ["deployments", "runs"]) {
      await sidecar.until(`a cache of ${type}`, () => hasCache(listeners, ({ resource }) => resource === type));
    }
    if (failed) {
      const { object, reason, since } = await waitForFinding(sidecar, listeners, "job-failed");
      results.push(`job-failed ${reason} ${object.kind}/${object.name} since ${since}`);
    }
    if (/^prometheus:/m.test(workspace.read(SETTINGS))) {
      const headers = await sidecar.until("a query of Prometheus", () => scene.queryHeaders);
      results.push(`query with ${headers.authorization} for ${String(headers["x-scope-orgid"])}`);
    }
    return results;
  });
}

/** How a sidecar with the targets of the release logs in to them. */
export async function targets(workspace: Workspace): Promise<readonly string[]> {
  await using scene = await Scene.start(workspace);
  workspace.write(
    "targets.yaml",
    workspace.read("config/targets.yaml").replaceAll("TARGET_PORT", String(scene.targetPort)),
  );
  return await withSidecar(workspace, "targets.yaml", async (sidecar, listeners) => {
    await sidecar.until("a cache of the target", () => hasCache(listeners, ({ target }) => target === "kcm"));
    return [`scrape with ${scene.authorization}`];
  });
}

/** Returns the path of the release's settings, with the port of the scene. */
function settingsFor(workspace: Workspace, { targetPort }: Scene): string {
  workspace.write("settings.yaml", workspace.read(SETTINGS).replaceAll("TARGET_PORT", String(targetPort)));
  return "settings.yaml";
}

/** Lets the product write a state directory into the folder of a new release. */
export async function freezeStateDir(workspace: Workspace, folder: string): Promise<void> {
  // The sidecar goes by the API server's time.
  const shiftMs = Date.now() - STATE_TIME;
  await using scene = await Scene.start(workspace, { ...systemClock, now: () => Date.now() - shiftMs });
  mkdirSync(workspace.path(STATE_DIR));

  const removeRun = scene.addFailedRun("2026-01-02T03:00:00Z");
  const use = async (sidecar: RunningCommand, listeners: Listeners): Promise<void> => {
    await waitForFinding(sidecar, listeners);
    await waitForFinding(sidecar, listeners, "job-failed");
    removeRun();
    await sidecar.until("the saved failure", () => {
      return existsSync(workspace.path(STATE_FILE)) && workspace.read(STATE_FILE).includes("BackoffLimitExceeded");
    });
  };
  await withSidecar(workspace, settingsFor(workspace, scene), use);
  cpSync(workspace.path(STATE_DIR), join(folder, STATE_DIR), { recursive: true });
}

/** Calls `use` when the sidecar is ready, and stops it afterward. */
async function withSidecar<T>(
  workspace: Workspace,
  config: string,
  use: (sidecar: RunningCommand, listeners: Listeners) => Promise<T>,
): Promise<T> {
  const ports = await Promise.all([freePort(), freePort(), freePort()]);
  const [metrics, health, status] = ports.map((port) => `127.0.0.1:${port}`);
  const flags = [
    `--metrics-bind-address=${metrics}`,
    `--health-probe-bind-address=${health}`,
    `--status-bind-address=${status}`,
  ];
  await using sidecar = new RunningCommand(workspace, ["run", "--config", config, ...flags]);
  const listeners = { metrics: `http://${metrics}`, health: `http://${health}`, status: `http://${status}` };
  await sidecar.until("readiness", () =>
    fetch(`${listeners.health}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  return await use(sidecar, listeners);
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
