import { onTestFinished } from "vitest";
import { type Json, RealCluster } from "../harness/index.ts";
import { CHART, helm, installOperatorCrds, objectsOf } from "./tools.ts";

/** A cluster with the CRDs of Prometheus Operator, the namespace monitoring, and the restricted namespace shop for the chart. */
export class ShopCluster {
  readonly cluster: RealCluster;

  private constructor(cluster: RealCluster) {
    this.cluster = cluster;
  }

  static async start(): Promise<ShopCluster> {
    await using started = new AsyncDisposableStack();
    const cluster = started.use(await RealCluster.start({ controllerManager: false }));
    await installOperatorCrds(cluster);
    const labels = { "pod-security.kubernetes.io/warn": "restricted" };
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "shop", labels } });
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "monitoring" } });
    started.move();
    return new ShopCluster(cluster);
  }

  helm(...args: readonly string[]): Promise<string> {
    return helm(...args, "-n", "shop", `--kubeconfig=${this.cluster.kubeconfig()}`);
  }

  async kubeconfigOf(account: string): Promise<string> {
    const token = await this.cluster.serviceAccountToken("shop", account, 3_600);
    return this.cluster.kubeconfig({ credentials: { token } });
  }

  /** Installs the chart until the test ends. */
  async install(chart: string, ...args: readonly string[]): Promise<void> {
    await this.helm("install", "stalewatch", chart, ...args);
    onTestFinished(async () => void (await this.helm("uninstall", "stalewatch")));
  }

  /** Returns the notes and the objects of an installation, without creating them. */
  async dryRun(
    values: string,
    kubeconfig: string = this.cluster.kubeconfig(),
  ): Promise<{ notes: string; objects: Json[] }> {
    const set = `--set=monitoring.enabled=true,monitoring.dashboards=false,${values}`;
    const where = ["-n", "shop", `--kubeconfig=${kubeconfig}`];
    const args = ["--dry-run=server", "--disable-openapi-validation", "-o", "json", set, ...where];
    const { info, manifest } = JSON.parse(await helm("install", "stalewatch", CHART, ...args)) as Json;
    return { notes: info.notes as string, objects: objectsOf(manifest as string) };
  }
}
