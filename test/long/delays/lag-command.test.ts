import { afterAll, beforeAll, expect, test } from "vitest";
import type { CachesAnswer } from "../../../src/runtime/status/index.ts";
import {
  clusterTools,
  ControllerManager,
  describeReal,
  Kubelet,
  pause,
  RealCluster,
  stalewatch,
} from "../../real/harness/index.ts";
import { createJob, jobNames } from "../../real/jobs.ts";
import { TARGET, targetFlags } from "./lag-proof/proof.ts";

const DEPLOYMENT = "/apis/apps/v1/namespaces/shop/deployments/web";
const FOR_S = 75;

/** Measures the lag of the caches in a working kube-controller-manager, and its delays. */
describeReal("stalewatch lag with a kube-controller-manager as target", clusterTools, () => {
  let cluster: RealCluster;
  let manager: ControllerManager;
  let kubelet: Kubelet;
  let answer: CachesAnswer;
  let errors: string;

  beforeAll(async () => {
    cluster = await RealCluster.start({ controllerManager: false });
    manager = await ControllerManager.start(cluster);
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "shop" } });
    kubelet = new Kubelet(cluster, { namespace: "shop", plan: () => ["running", "succeeded"] });
    await cluster.raw.post(`/apis/batch/v1/namespaces/shop/cronjobs`, cronJob());
    await cluster.raw.post(`/apis/apps/v1/namespaces/shop/deployments`, deployment());
    const flags = [`--for=${FOR_S}s`, "--watch-resource=apps/v1/deployments", ...targetFlags(cluster, manager)];
    const looking = stalewatch("lag", `--kubeconfig=${cluster.kubeconfig()}`, ...flags, "--exit-code", "-o", "json");
    await pause(20_000);
    for (const name of jobNames(20)) await createJob(cluster, "shop", name);
    await cluster.raw.patch(DEPLOYMENT, { spec: { minReadySeconds: 1 } });
    const { code, stdout, stderr } = await looking;
    expect(code, stderr).toBe(0);
    answer = JSON.parse(stdout) as CachesAnswer;
    errors = stderr;
  }, 180_000);

  afterAll(async () => {
    await kubelet?.[Symbol.asyncDispose]();
    await manager?.[Symbol.asyncDispose]();
    await cluster?.stop();
  });

  test("reports the lag of the target's caches and its own", () => {
    expect(errors).toBe(
      `Measuring for 1m15s\nnote: secrets in ${TARGET} have no lag: Stalewatch never reads Secrets\n`,
    );
    const evaluated = answer.caches.filter(({ resource }) => resource !== "secrets");
    expect(evaluated.filter(({ target }) => target === TARGET).length).toBeGreaterThan(50);
    expect(evaluated.filter(({ state }) => state !== "fresh")).toEqual([]);
  });

  test.each(["cronjob_schedule", "job_start", "job_completion", "observed_generation"])("measures %s", (delay) => {
    const measured = answer.delays.find((view) => view.delay === delay);
    expect(measured?.count).toBeGreaterThan(0);
    const { lowerBoundSeconds = NaN, upperBoundSeconds = NaN } = measured?.percentiles.p50 ?? {};
    // The controllers have little to do.
    expect(lowerBoundSeconds).toBeLessThan(3);
    expect(upperBoundSeconds).toBeGreaterThan(0);
  });
});

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "example.test/main" }] } };

function cronJob(): object {
  return { metadata: { name: "every-minute" }, spec: { schedule: "* * * * *", jobTemplate: { spec: { template } } } };
}

function deployment(): object {
  const labels = { app: "web" };
  const spec = { containers: [{ name: "main", image: "example.test/main" }] };
  return {
    metadata: { name: "web" },
    spec: { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}
