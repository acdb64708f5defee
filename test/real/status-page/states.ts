import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { noopLog } from "../../../src/library/base/index.ts";
import { startExternalController } from "../../../src/demo/external-controller.ts";
import { targetOf } from "../../../src/demo/stage.ts";
import { loadCluster } from "../../../src/index.ts";
import { eventually, Kubelet, type PodStep, RealCluster, Sidecar } from "../harness/index.ts";
import { forEach, jobNames, jobSpec } from "../jobs.ts";
import { podStatus, TestNamespace, timestamp } from "../stuck-jobs/test-namespace.ts";
import { Webhooks } from "../stuck-jobs/webhooks.ts";

export const SCRIPT = `"onclick=alert(1) '><script>alert(2)</script><img src=x onerror=alert(3)>`;
export const RIGHT_TO_LEFT = "\u202eשגיאה 3: فشل الاتصال";

/** The first word of a Job's name decides what its pods do. */
const PLANS: Readonly<Record<string, readonly PodStep[]>> = {
  backup: ["running", "succeeded"],
  import: [],
  train: [{ unplaced: "0/14 nodes are available: 9 Insufficient nvidia.com/gpu, 5 node(s) had untolerated taint." }],
  mail: [{ waiting: "CreateContainerConfigError", message: 'secret "smtp-credentials" not found' }],
};

/** A real cluster with one namespace per state of the page, and sidecars that watch them. */
export class PageCluster implements AsyncDisposable {
  cluster!: RealCluster;
  readonly #stack: AsyncDisposableStack = new AsyncDisposableStack();

  async start(): Promise<void> {
    this.cluster = this.#stack.use(await RealCluster.start());
  }

  /** Creates a namespace with Jobs. Unless `PLANS` has their name, they cannot pull their image. */
  async namespace(name: string, jobs: readonly string[] = [], text?: string): Promise<TestNamespace> {
    const namespace = await TestNamespace.create(this.cluster, name);
    const stuck = [{ waiting: "ImagePullBackOff", message: text?.repeat(50) ?? "manifest unknown" }];
    this.#stack.use(
      new Kubelet(this.cluster, {
        namespace: name,
        plan: (pod) => PLANS[pod.metadata.name.split("-")[0] ?? ""] ?? stuck,
      }),
    );
    // Jobs with the same image would be one problem.
    const specOf = (job: string): object => ({
      containers: [{ name: "main", image: `${text ?? "registry.example.com"}/${job}:v9.4.1` }],
    });
    await forEach(jobs, (job) =>
      namespace.createJob(
        { backoffLimit: 0 },
        { name: job, template: { spec: specOf(job) }, metadata: { annotations: { note: text ?? "" } } },
      ),
    );
    return namespace;
  }

  /** Creates the namespace shop with three stuck Jobs and a failed one. Returns the address of a page that has found them. */
  async shop(): Promise<string> {
    const shop = await this.namespace("shop", ["export-orders", "mail-digest", "train-ranker"]);
    await this.fail(shop, "row 381: unknown currency XAU");
    const url = await this.sidecar({ namespaces: ["shop"] });
    await eventually(
      "four findings",
      async () => ((await (await fetch(`${url}api/v1/jobs`)).json()) as { findings: [] }).findings.length >= 4,
    );
    return url;
  }

  /** Adds a Job that fails with this termination message. */
  async fail(namespace: TestNamespace, message: string): Promise<void> {
    await namespace.createJob({ backoffLimit: 0 }, { name: "import-partners" });
    const { items = [] } = await this.cluster.raw.get(`${namespace.batch}/jobs`);
    const pod = (await namespace.waitForPods(items.length)).find(({ metadata }) => metadata.name.startsWith("import"));
    if (!pod) throw new Error("the Job has no pod");
    const terminated = { exitCode: 3, reason: "Error", message, startedAt: timestamp(), finishedAt: timestamp() };
    await namespace.report(pod, podStatus("Failed", { main: { state: { terminated } } }));
  }

  async addCronJob({ batch }: TestNamespace, name: string, schedule: string): Promise<void> {
    await this.cluster.raw.post(`${batch}/cronjobs`, {
      metadata: { name },
      spec: { schedule, jobTemplate: { spec: jobSpec } },
    });
  }

  async breakWebhook(name: string, jobs: number): Promise<void> {
    const namespace = await this.namespace(name);
    await using webhooks = await Webhooks.start(this.cluster);
    await webhooks.breakWebhookFor(namespace);
    await forEach(jobNames(jobs), (job) => namespace.createJob({}, { name: job }));
  }

  /** Starts a controller whose cache of Jobs receives no events. Returns its entry of `targets`. */
  async stalledController(): Promise<object> {
    const { transport } = this.#stack.use(await loadCluster({ kubeconfig: this.cluster.kubeconfig() }));
    const controller = await startExternalController("billing", transport, noopLog);
    this.#stack.defer(() => controller.stop());
    controller.events.pause();
    return { name: "billing", url: targetOf("billing", controller.url).address, scope: "all" };
  }

  /** Returns the address of the page. */
  async sidecar(
    { namespaces, targets = [] }: { namespaces: readonly string[]; targets?: readonly object[] },
    server: string = this.cluster.server,
  ): Promise<string> {
    const folder = mkdtempSync(join(this.cluster.directory, "sidecar-"));
    const [config, thresholds] = [join(folder, "config.yaml"), join(folder, "thresholds.yaml")];
    const checks = ["image-pull", "admission-denied", "unschedulable", "container-config"];
    writeFileSync(thresholds, JSON.stringify(checks.map((check) => ({ check, warning: "0s" }))));
    writeFileSync(config, JSON.stringify({ namespace: namespaces, thresholds, targets }));
    const sidecar = await Sidecar.start({
      kubeconfig: this.cluster.kubeconfig({ server }),
      args: [`--config=${config}`],
    });
    return `${this.#stack.use(sidecar).urls.status}/`;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
