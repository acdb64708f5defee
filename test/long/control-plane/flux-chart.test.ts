// helm-controller installs the archive of a HelmChart, which source-controller builds from its archive of the Git repository.
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import { CHART, dashboardsOf, helm, installOperatorCrds, MONITORING, objectsOf } from "../../real/chart/tools.ts";
import {
  clusterTools,
  ControllerManager,
  describeReal,
  eventually,
  RealCluster,
  stalewatch,
} from "../../real/harness/index.ts";
import { sourceController } from "../alone/flux-kueue/flux.ts";
import { serveGit } from "../alone/flux-kueue/git-server.ts";
import { Operator, shows, WAIT } from "../alone/flux-kueue/operator.ts";

const apiVersion = "source.toolkit.fluxcd.io/v1";
const SOURCES = `/apis/${apiVersion}/namespaces/flux-system`;

describeReal("the chart from Git", [...clusterTools, "helm", "kubectl", "git", "unshare", "source-controller"], () => {
  test("installs with its rules and dashboards from the archive of source-controller", async () => {
    // Needs other controllers than the shared cluster has, and installs the same CRDs as service-monitor.test.ts.
    await using cluster = await RealCluster.start({ controllerManager: false });
    const { raw, directory } = cluster;
    await using _ = await ControllerManager.start(cluster, {
      controllers: ["deployment", "replicaset", "serviceaccount"],
    });
    await raw.post("/api/v1/namespaces", { metadata: { name: "flux-system" } });
    await installOperatorCrds(cluster);
    const repository = join(directory, "git");
    cpSync(CHART, join(repository, CHART), { recursive: true, verbatimSymlinks: true });
    await using git = await serveGit(repository, {}, 0);
    await using flux = await Operator.install(cluster, sourceController);
    await flux.start();

    const metadata = { name: "stalewatch" };
    const source = { url: `${git.url}/fast`, interval: "1m", ref: { branch: "main" } };
    await raw.post(`${SOURCES}/gitrepositories`, { apiVersion, kind: "GitRepository", metadata, spec: source });
    const sourceRef = { kind: "GitRepository", ...metadata };
    const spec = { chart: CHART, interval: "1m", reconcileStrategy: "Revision", sourceRef };
    await raw.post(`${SOURCES}/helmcharts`, { apiVersion, kind: "HelmChart", metadata, spec });
    const findArchive = async (): Promise<string> => {
      const chart = await raw.get(`${SOURCES}/helmcharts/stalewatch`);
      if (!shows(chart, "Ready")) throw new Error(JSON.stringify(chart["status"]));
      return chart["status"].artifact.url as string;
    };
    const response = await fetch(await eventually("the HelmChart has an archive", findArchive, WAIT));
    const archive = join(directory, "chart.tgz");
    writeFileSync(archive, await response.bytes());

    const where = ["-n", "stalewatch", "--create-namespace", `--kubeconfig=${cluster.kubeconfig()}`];
    await helm("install", "stalewatch", archive, "--set=monitoring.enabled=true", ...where);
    const rules = await raw.get(`${MONITORING}/namespaces/stalewatch/prometheusrules/stalewatch`);
    expect(rules["spec"]).toEqual(ruleFile());
    const { items } = await raw.get("/api/v1/namespaces/stalewatch/configmaps");
    const { stdout } = await stalewatch("dashboards");
    expect(dashboardsOf(items)).toEqual(dashboardsOf(objectsOf(stdout)));
  }, 900_000);
});
