// Real operators fail on a user's mistake. The threshold is a minute instead of an hour, and the rules run ten times as fast.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scrapeJobs, startMonitoring, textOf } from "../../real/alerts/monitoring.ts";
import {
  clusterTools,
  ControllerManager,
  describeReal,
  eventually,
  Kubelet,
  RealCluster,
  Sidecar,
  stalewatch,
} from "../../real/harness/index.ts";
import { externalSecrets } from "../faults/silent-controllers/programs.ts";
import { kustomizeController, MANIFESTS, sourceController } from "./flux-kueue/flux.ts";
import { serveGit } from "./flux-kueue/git-server.ts";
import { Operator, shows, WAIT } from "./flux-kueue/operator.ts";

const FLUX = [sourceController, kustomizeController];
const TOOLS = [
  ...clusterTools,
  ...externalSecrets.tools,
  ...FLUX.map(({ name }) => name),
  "git",
  "unshare",
  "prometheus",
  "prometheus-alertmanager",
] as const;

const REPOSITORIES = "/apis/source.toolkit.fluxcd.io/v1/namespaces/apps/gitrepositories";
const KUSTOMIZATIONS = "/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/apps/kustomizations";
const SECRETS = "/apis/external-secrets.io/v1/namespaces/default/externalsecrets";

describeReal("failing objects of Flux and external-secrets", TOOLS, () => {
  test(
    "notify with their reasons and resolve after the repair, while a slow rollout stays quiet",
    { timeout: 1_200_000 },
    async () => {
      await using stack = new AsyncDisposableStack();
      const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
      const { raw, directory } = cluster;
      stack.use(
        await ControllerManager.start(cluster, { controllers: ["deployment", "replicaset", "serviceaccount"] }),
      );
      for (const name of ["apps", "flux-system"]) await raw.post("/api/v1/namespaces", { metadata: { name } });
      stack.use(new Kubelet(cluster, { namespace: "apps", plan: () => [{ waiting: "ContainerCreating" }] }));
      const git = stack.use(await serveGit(join(directory, "git"), MANIFESTS, 0));
      for (const program of FLUX) await stack.use(await Operator.install(cluster, program)).start();
      await externalSecrets.install(cluster);
      const thresholds = join(directory, "thresholds.yaml");
      writeFileSync(thresholds, JSON.stringify([{ check: "object-failing", warning: "1m" }]));
      const sidecar = stack.use(
        await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args: [`--thresholds=${thresholds}`] }),
      );
      const global = { scrape_interval: "3s", evaluation_interval: "3s" };
      const config = { global, ...scrapeJobs({ stalewatch: sidecar.metricsAddress }) };
      const { notifications } = stack.use(await startMonitoring({ config }, 10));
      const sent = (status: string): string[] => {
        const alerts = notifications.flatMap((one) => (one.receiver === "nobody" ? [] : one.alerts));
        const own = alerts.filter(
          (alert) => alert.status === status && alert.labels["alertname"] === "StalewatchObjectsFailing",
        );
        return [
          ...new Set(own.map((alert) => textOf({ ...notifications[0]!, alerts: [alert] }).split("\n")[0]!)),
        ].toSorted();
      };

      stack.use(await externalSecrets.start(cluster, cluster.server));
      const source = { apiVersion: "source.toolkit.fluxcd.io/v1", kind: "GitRepository" };
      for (const [name, path] of Object.entries({ manifests: "fast", typo: "missing" }))
        await raw.post(REPOSITORIES, {
          ...source,
          metadata: { name },
          spec: { url: `${git.url}/${path}`, interval: "15s", ref: { branch: "main" } },
        });
      await eventually(
        "the manifests are fetched",
        async () => shows(await raw.get(`${REPOSITORIES}/manifests`), "Ready"),
        WAIT,
      );
      const rollout = {
        path: "slow",
        prune: true,
        targetNamespace: "apps",
        wait: true,
        interval: "30m",
        timeout: "30m",
      };
      const sourceRef = { kind: "GitRepository", name: "manifests" };
      await raw.post(KUSTOMIZATIONS, {
        apiVersion: "kustomize.toolkit.fluxcd.io/v1",
        kind: "Kustomization",
        metadata: { name: "slow" },
        spec: { ...rollout, sourceRef },
      });

      const expected = [
        expect.stringMatching(/^ExternalSecret .* default: failing \(SecretSyncedError\)$/),
        expect.stringMatching(/^GitRepository .* apps: typo \(GitOperationFailed\)$/),
      ];
      const poll = { timeout: WAIT.timeoutMs, interval: WAIT.everyMs };
      await expect.poll(() => sent("firing"), poll).toEqual(expected);
      const { code, stdout } = await stalewatch("controllers", "--exit-code", `--sidecar=${sidecar.urls.status}`);
      console.log(stdout, notifications.map(textOf).join("\n"));
      expect([code, stdout]).toEqual([
        10,
        expect.stringContaining("describe gitrepositories.source.toolkit.fluxcd.io typo"),
      ]);

      await raw.patch(`${REPOSITORIES}/typo`, { spec: { url: `${git.url}/fast` } });
      await raw.patch(`${SECRETS}/failing`, { spec: { secretStoreRef: { name: "fake" } } });
      await expect.poll(() => sent("resolved"), poll).toHaveLength(2);
      expect(shows(await raw.get(`${KUSTOMIZATIONS}/slow`), "Ready", "Unknown")).toBe(true);
      expect(sent("firing")).toEqual(expected);
    },
  );
});
