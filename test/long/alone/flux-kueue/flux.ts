import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { eventually, freePort, type RealCluster } from "../../../real/harness/index.ts";
import { workload } from "../../faults/silent-controllers/programs.ts";
import { ASKED, type Program, shows, THRESHOLD_SECONDS, WAIT } from "./operator.ts";

const SOURCE = "source.toolkit.fluxcd.io";
const KUSTOMIZE = "kustomize.toolkit.fluxcd.io";
const REPOSITORIES = `/apis/${SOURCE}/v1/namespaces/apps/gitrepositories`;
const KUSTOMIZATIONS = `/apis/${KUSTOMIZE}/v1/namespaces/apps/kustomizations`;

/** How long the slow repository takes to respond. */
export const SLOW_FETCH_MS: number = (THRESHOLD_SECONDS + 15) * 1_000;

/** The files of the Git repository. The pods of the Deployment never become ready. */
export const MANIFESTS: Record<string, object> = {
  ...Object.fromEntries(
    ASKED.map((name) => [`${name}/settings.yaml`, { apiVersion: "v1", kind: "ConfigMap", metadata: { name } }]),
  ),
  "slow/deployment.yaml": { apiVersion: "apps/v1", kind: "Deployment", ...workload("slow") },
};

/** Without the limit of retries, an object would wait for minutes after a fault has ended. */
const FLAGS = [
  "--enable-leader-election",
  "--metrics-addr=127.0.0.1:0",
  "--health-addr=127.0.0.1:0",
  "--max-retry-delay=15s",
];

function installation(
  name: "source-controller" | "kustomize-controller",
): Pick<Program, "name" | "namespace" | "deployment" | "labels" | "lease"> {
  const labels = { app: name, "app.kubernetes.io/component": name, "app.kubernetes.io/part-of": "flux" };
  return { name, namespace: "flux-system", deployment: name, labels, lease: `${name}-leader-election` };
}

function areReady({ raw }: RealCluster, collection: string): Promise<boolean[]> {
  return Promise.all(ASKED.map(async (name) => shows(await raw.get(`${collection}/${name}`), "Ready")));
}

function repository(name: string, url: string, spec: object = {}): object {
  const usual = { url, interval: "15s", ref: { branch: "main" } };
  return { apiVersion: `${SOURCE}/v1`, kind: "GitRepository", metadata: { name }, spec: { ...usual, ...spec } };
}

function kustomization(name: string, spec: object = {}): object {
  // Flux takes no timeout below 30 s.
  const times = { interval: "15s", timeout: "30s" };
  const usual = {
    path: name,
    prune: true,
    targetNamespace: "apps",
    sourceRef: { kind: "GitRepository", name: "manifests" },
  };
  return {
    apiVersion: `${KUSTOMIZE}/v1`,
    kind: "Kustomization",
    metadata: { name },
    spec: { ...times, ...usual, ...spec },
  };
}

/** The slow repository needs up to two fetches after `disturb`, and is then measured too. */
export async function whenSlowIsReady({ raw }: RealCluster): Promise<void> {
  await eventually(
    "the slow repository is ready",
    async () => shows(await raw.get(`${REPOSITORIES}/slow`), "Ready"),
    WAIT,
  );
}

/** Creates a repository, and then points it at the slow server. Returns how many seconds each took until it was ready. */
export async function timeRepository({ raw }: RealCluster, gitUrl: string): Promise<readonly number[]> {
  const path = `${REPOSITORIES}/timed`;
  const time = async (change: Promise<unknown>): Promise<number> => {
    await change;
    const start = performance.now();
    await eventually("the repository is ready", async () => shows(await raw.get(path), "Ready"), {
      ...WAIT,
      everyMs: 100,
    });
    return (performance.now() - start) / 1_000;
  };
  const created = await time(
    raw.post(REPOSITORIES, repository("timed", `${gitUrl}/fast`, { timeout: "2m", interval: "1h" })),
  );
  const changed = await time(raw.patch(path, { spec: { url: `${gitUrl}/slow` } }));
  await raw.delete(path);
  return [created, changed];
}

/** Artifacts keep their URL after a restart. */
let storagePort: number | undefined;

export const sourceController: Program = {
  ...installation("source-controller"),
  group: SOURCE,
  async container({ directory }) {
    const artifacts = join(directory, "artifacts");
    mkdirSync(artifacts, { recursive: true });
    const address = `127.0.0.1:${(storagePort ??= await freePort())}`;
    const storage = [`--storage-path=${artifacts}`, `--storage-addr=${address}`, `--storage-adv-addr=${address}`];
    return { args: [...FLAGS, ...storage] };
  },
  async populate({ raw }, gitUrl) {
    await raw.post(REPOSITORIES, repository("manifests", `${gitUrl}/fast`));
    await raw.post(REPOSITORIES, repository("failing", `${gitUrl}/missing`));
    await raw.post(REPOSITORIES, repository("suspended", `${gitUrl}/fast`, { suspend: true }));
    await raw.post(REPOSITORIES, repository("slow", `${gitUrl}/slow`, { timeout: "2m" }));
  },
  states: {
    [`${REPOSITORIES}/manifests`]: "Succeeded",
    [`${REPOSITORIES}/failing`]: "GitOperationFailed",
    [`${REPOSITORIES}/suspended`]: undefined,
  },
  async ask({ raw }, revision, gitUrl) {
    for (const name of ASKED) {
      if (revision === 0) await raw.post(REPOSITORIES, repository(name, `${gitUrl}/fast`));
      else await raw.patch(`${REPOSITORIES}/${name}`, { spec: { ignore: `/revision-${revision}` } });
    }
  },
  hasReconciled: (cluster) => areReady(cluster, REPOSITORIES),
  async disturb({ raw }) {
    await raw.patch(`${REPOSITORIES}/slow`, { spec: { ignore: "/disturbed" } });
  },
  async retry({ raw }) {
    const annotations = { "reconcile.fluxcd.io/requestedAt": new Date().toISOString() };
    await raw.patch(`${REPOSITORIES}/failing`, { metadata: { annotations } });
  },
};

export const kustomizeController: Program = {
  ...installation("kustomize-controller"),
  group: KUSTOMIZE,
  container: () => Promise.resolve({ args: [...FLAGS, "--requeue-dependency=10s"] }),
  async populate({ raw }) {
    await raw.post(KUSTOMIZATIONS, kustomization("failing"));
    await raw.post(KUSTOMIZATIONS, kustomization("dependent", { path: "first", dependsOn: [{ name: "suspended" }] }));
    await raw.post(KUSTOMIZATIONS, kustomization("suspended", { suspend: true }));
    await raw.post(KUSTOMIZATIONS, kustomization("slow", { wait: true, timeout: "2m" }));
  },
  states: {
    [`${KUSTOMIZATIONS}/failing`]: "ArtifactFailed",
    [`${KUSTOMIZATIONS}/dependent`]: "DependencyNotReady",
    [`${KUSTOMIZATIONS}/suspended`]: undefined,
    [`${KUSTOMIZATIONS}/slow`]: "Progressing",
  },
  async ask({ raw }, revision) {
    const spec = { commonMetadata: { labels: { revision: String(revision) } } };
    for (const name of ASKED) {
      if (revision === 0) await raw.post(KUSTOMIZATIONS, kustomization(name, spec));
      else await raw.patch(`${KUSTOMIZATIONS}/${name}`, { spec });
    }
  },
  hasReconciled: (cluster) => areReady(cluster, KUSTOMIZATIONS),
  async disturb({ raw }) {
    await raw.patch(`${KUSTOMIZATIONS}/slow`, { spec: { commonMetadata: { labels: { disturbed: "true" } } } });
  },
};
