import type { Page } from "playwright-core";
import { expect, onTestFinished } from "vitest";
import { defineResource, resources } from "../../../src/library/kube/index.ts";
import type { SidecarOptions } from "../../../src/sidecar/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { addJob, addPod } from "../../jobs/rig.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";

export const MINUTE = 60_000;

export const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });

/** An embedded cluster and its sidecar, whose time only passes when the test says so. They end with the test. */
export class Stage {
  readonly cluster: EmbeddedCluster;
  sidecar!: Rig;

  private constructor(cluster: EmbeddedCluster) {
    this.cluster = cluster;
  }

  static async start(options: (cluster: EmbeddedCluster) => Partial<SidecarOptions> = () => ({})): Promise<Stage> {
    const stage = new Stage(await EmbeddedCluster.start());
    for (const name of ["billing", "ci", "shop", "test"])
      stage.cluster.objects.create(resources.namespaces, { metadata: { name } });
    stage.cluster.register({ ...widgets, subresources: ["status"] });
    await stage.startSidecar(options(stage.cluster));
    onTestFinished(async () => {
      await stage.sidecar.stop();
      await stage.cluster[Symbol.asyncDispose]();
    });
    return stage;
  }

  get url(): string {
    return `${this.sidecar.urls.status}/`;
  }

  async startSidecar(options: Partial<SidecarOptions>): Promise<void> {
    const thresholds = [{ check: "image-pull", ages: { warningMs: 0 } }];
    this.sidecar = await startSidecar(this.cluster, { thresholds, ...options });
  }

  /** The page gets an update every two seconds. */
  pass(ms: number = 2_000): Promise<void> {
    return this.cluster.settle({ advance: ms });
  }

  /** Lets time pass until the page shows the text. */
  async until(page: Page, selector: string, hasText: string | RegExp): Promise<void> {
    await expect
      .poll(
        async () => {
          await this.pass();
          return await page.locator(selector).allTextContents();
        },
        { timeout: 60_000 },
      )
      .toContainEqual(typeof hasText === "string" ? expect.stringContaining(hasText) : expect.stringMatching(hasText));
  }

  /** Adds a Job that can't pull its image. `key` is `NAMESPACE/NAME`. */
  stuck(key: string, { image = `registry.example/${key}:1`, metadata = {} } = {}): void {
    const [namespace = "", name = ""] = key.split("/");
    const spec = { restartPolicy: "Never", containers: [{ name: "main", image }] };
    const status = { startTime: this.#time(), active: 1 };
    const { uid } = addJob(this.cluster, name, {
      metadata: { namespace, ...metadata },
      spec: { template: { spec } },
      status,
    });
    const waiting = { reason: "ImagePullBackOff", message: `Back-off pulling image "${image}"` };
    addPod(this.cluster, name, uid, {
      metadata: { namespace },
      spec: { ...spec, nodeName: "worker" },
      status: { phase: "Pending", containerStatuses: [{ name: "main", image, state: { waiting } }] },
    });
  }

  /** Adds a Job whose container has logged this and failed. */
  failed(key: string, { log = "", metadata = {} } = {}): void {
    const [namespace = "", name = ""] = key.split("/");
    const status = {
      startTime: this.#time(),
      failed: 1,
      conditions: [this.#condition("Failed", "BackoffLimitExceeded")],
    };
    const { uid } = addJob(this.cluster, name, { metadata: { namespace, ...metadata }, status });
    const terminated = { exitCode: 3, reason: "Error", startedAt: this.#time(), finishedAt: this.#time() };
    addPod(this.cluster, name, uid, {
      metadata: { namespace },
      spec: { nodeName: "worker" },
      status: { phase: "Failed", containerStatuses: [{ name: "main", state: { terminated } }] },
    });
    this.cluster.writeLog({ namespace, name: `${name}-x` }, "main", log);
  }

  /** Adds a Widget that has been failing for this many hours. */
  failingWidget(key: string, message: string, hours = 3): void {
    const [namespace = "", name = ""] = key.split("/");
    const lastTransitionTime = this.#time(hours * 60 * MINUTE);
    const conditions = [{ ...this.#condition("Ready", "SyncFailed"), status: "False", message, lastTransitionTime }];
    this.cluster.objects.create(widgets, {
      metadata: { namespace, name },
      status: { observedGeneration: 1, conditions },
    });
  }

  succeeded(key: string): void {
    const [namespace = "", name = ""] = key.split("/");
    const status = {
      startTime: this.#time(),
      completionTime: this.#time(),
      succeeded: 1,
      conditions: [this.#condition("Complete")],
    };
    addJob(this.cluster, name, { metadata: { namespace }, status });
  }

  /** Deletes a Job and its pod. */
  remove(key: string): void {
    const [namespace = "", name = ""] = key.split("/");
    this.cluster.objects.delete(resources.pods, { namespace, name: `${name}-x` });
    this.cluster.objects.delete(resources.jobs, { namespace, name });
  }

  /** Adds a CronJob that is never due during a test, and returns the metadata of its runs. */
  cronJob(key: string): object {
    const [namespace = "", name = ""] = key.split("/");
    const spec = { schedule: "@every 24h" };
    const { uid } = this.cluster.objects.create(resources.cronJobs, { metadata: { namespace, name }, spec }).metadata;
    return { ownerReferences: [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }] };
  }

  #condition(type: string, reason = ""): object {
    return { type, status: "True", reason, lastTransitionTime: this.#time() };
  }

  #time(agoMs = 0): string {
    return `${new Date(this.cluster.clock.now() - agoMs).toISOString().slice(0, 19)}Z`;
  }
}
