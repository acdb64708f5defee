import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Daemon, eventually, packedProduct, pause, Sidecar, stalewatch } from "../harness/index.ts";
import { type RealNode, useNode } from "../harness/node/index.ts";
import { endOf } from "../jobs.ts";
import { deployedPermissions } from "../stuck-jobs/findings.ts";
import { buildPrograms, PROGRAMS } from "./programs.ts";
import { AWAITS_EXIT, container, jobSpecOf, NodeNamespace, PATIENCE, WORKS } from "./node-namespace.ts";

const NO_RETRY = { backoffLimit: 0 };

async function jobs({ name }: NodeNamespace, ...args: string[]): Promise<string> {
  const { stdout, stderr } = await stalewatch("jobs", "-n", name, ...args);
  return stdout + stderr;
}

/** A Job that is deleted within 20 s of its failure is still reported, because only a program is that quick. */
async function cleanUpAsPerson(namespace: NodeNamespace): Promise<void> {
  await pause(22_000);
  await namespace.deleteJob("job");
}

describe("failed Jobs on a real node", { concurrent: true }, () => {
  const node = useNode();
  let cluster: RealNode;
  let sidecar: Sidecar;

  beforeAll(async () => {
    cluster = node();
    const credentials = await cluster.user("stalewatch", deployedPermissions());
    sidecar = await Sidecar.start({ kubeconfig: cluster.kubeconfig({ credentials }) });
    await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200);
  });
  afterAll(async () => {
    await sidecar?.[Symbol.asyncDispose]();
  });

  async function expectOutput(namespace: NodeNamespace, expected: RegExp): Promise<void> {
    const matches = async (): Promise<true> => {
      expect(await jobs(namespace, `--sidecar=${sidecar.urls.status}`)).toMatch(expected);
      return true;
    };
    await eventually(`the sidecar reports ${expected}`, matches, { ...PATIENCE, everyMs: 1_000 });
  }

  test("an OOM kill is reported until a later run succeeds", async () => {
    const namespace = await NodeNamespace.create(cluster, "oom");
    const spec = { schedule: "@yearly", suspend: true, jobTemplate: { spec: jobSpecOf({}) } };
    const cronJob = await cluster.raw.post(`${namespace.batch}/cronjobs`, { metadata: { name: "report" }, spec });
    const { name, uid } = cronJob.metadata;
    const metadata = { ownerReferences: [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }] };
    const script = "sleep 3; exec dd if=/dev/zero of=/dev/null bs=100M count=1";
    const main = { resources: { limits: { memory: "32Mi" } } };
    await namespace.createJob("job", { script, main, spec: NO_RETRY, metadata });
    const line = /Job\/job +warning .* job-failed .*\bmain\b.*\b32Mi\b.*\b137\b/;
    await expectOutput(namespace, line);
    await namespace.createJob("later", { script: AWAITS_EXIT, metadata });
    const pod = await namespace.podIn("Running");
    const credentials = await cluster.user("without-logs", deployedPermissions());
    const direct = await jobs(namespace, `--kubeconfig=${cluster.kubeconfig({ credentials })}`);
    expect(direct).toMatch(line);
    await namespace.exit(pod, 0);
    await expectOutput(namespace, /^No stuck Jobs/m);
  });

  test("the line that says why is found behind 10,000 others, in five languages", { timeout: 300_000 }, async () => {
    const namespace = await NodeNamespace.create(cluster, "languages");
    const { jobOf, release } = await buildPrograms(cluster.directory);
    const programs = Object.entries(PROGRAMS);
    for (const [name, { command }] of programs) await namespace.createJob(name, jobOf(command));
    for (const [name] of programs) {
      const hasNoise = async (): Promise<boolean> =>
        (await namespace.kubectl("logs", `job/${name}`, "--tail=1")).includes("row 10000");
      await eventually(`${name} has written its noise`, hasNoise, { ...PATIENCE, everyMs: 1_000 });
    }
    release();
    const haveFailed = async (): Promise<boolean> => (await namespace.jobs()).every((job) => endOf(job) === "Failed");
    await eventually("all have failed", haveFailed, PATIENCE);
    const output = await jobs(namespace, `--kubeconfig=${cluster.kubeconfig()}`, "--logs", "--request-timeout=2m");
    const said = Array.from(output.matchAll(/ Job\/(\w+) .* Its log says: (.*)/g), ([, name, line]) => [name, line]);
    expect(Object.fromEntries(said), output).toEqual(
      Object.fromEntries(programs.map(([name, { line }]) => [name, line])),
    );
  });

  test("--logs needs the permission to read the log of a container that exited with an error", async () => {
    const namespace = await NodeNamespace.create(cluster, "logs");
    await namespace.createJob("job", { script: "echo the disk is full; exit 3", spec: NO_RETRY });
    await expectOutput(namespace, /job-failed .*\bmain\b.*code 3\b/);
    const credentials = await cluster.user("denied-logs", deployedPermissions());
    const direct = await jobs(
      namespace,
      `--kubeconfig=${cluster.kubeconfig({ credentials })}`,
      "--logs",
      "--request-timeout=2m",
    );
    expect(direct).toContain("get pods/log");
    expect(await jobs(namespace, `--kubeconfig=${cluster.kubeconfig()}`, "--logs", "--request-timeout=2m")).toContain(
      "the disk is full",
    );
  });

  test("an exit code and message are reported after the Job controller has deleted the pod", async () => {
    const namespace = await NodeNamespace.create(cluster, "exit");
    const script = "printf 'table orders is missing' >/dev/termination-log; sleep 2; exit 3";
    await namespace.createJob("job", { script, spec: { backoffLimit: 1 }, pod: { restartPolicy: "OnFailure" } });
    const isGone = async (): Promise<boolean> =>
      (await namespace.jobs()).map(endOf).includes("Failed") && (await namespace.pods()).length === 0;
    await eventually("the pod is gone", isGone, PATIENCE);
    await expectOutput(namespace, /job-failed .*\bmain\b.*code 3\b.*table orders is missing\n/);
    expect((await sidecar.metrics()) + sidecar.log).not.toContain("table orders");
    await cleanUpAsPerson(namespace);
    await expectOutput(namespace, /^No (stuck )?Jobs/);
  });

  test("a deadline is reported instead of the signal that enforced it", async () => {
    const namespace = await NodeNamespace.create(cluster, "deadline");
    await namespace.createJob("job", { script: WORKS });
    await namespace.podIn("Running");
    await cluster.raw.patch(`${namespace.batch}/jobs/job`, { spec: { activeDeadlineSeconds: 2 } });
    await expectOutput(namespace, /job-failed .*deadline.* 2s\n/);
    await cleanUpAsPerson(namespace);
    await expectOutput(namespace, /^No (stuck )?Jobs/);
  });

  test("--watch shows a failure to a user who may read only the namespace of the context", async ({ expect }) => {
    const namespace = await NodeNamespace.create(cluster, "watch");
    const [name, apiGroup] = ["developer", "rbac.authorization.k8s.io"];
    await cluster.raw.post(`/apis/${apiGroup}/v1/namespaces/${namespace.name}/rolebindings`, {
      metadata: { name },
      roleRef: { apiGroup, kind: "ClusterRole", name: "stalewatch" },
      subjects: [{ apiGroup, kind: "User", name }],
    });
    const kubeconfig = cluster.kubeconfig({ credentials: cluster.authority.issue(name), namespace: namespace.name });
    const note = new RegExp(`note: .*only ${namespace.name}\\b`);
    const args = [`--kubeconfig=${kubeconfig}`, "jobs"];
    // RBAC applies a new binding a moment later.
    await expect.poll(async () => (await stalewatch(...args)).stderr, { timeout: 30_000 }).toMatch(note);
    await using watching = new Daemon({
      name: "watch",
      command: process.execPath,
      directory: dirname(kubeconfig),
      args: [packedProduct().bin, ...args, "--watch"],
    });
    const sees = (line: RegExp): Promise<void> => expect.poll(() => watching.tail(), { timeout: 60_000 }).toMatch(line);
    await sees(/Watching for changes/);
    await namespace.createJob("job", { script: "exit 1", spec: NO_RETRY });
    await sees(/Job\/job +warning .* job-failed /);
    const described = await stalewatch(...args, "job/job", "--exit-code");
    expect(described.code).toBe(10);
    expect(described.stdout).toMatch(/^Status: +failed\nFailure: +BackoffLimitExceeded[^]* Finished\n[^]* Next:\n/m);
    await cleanUpAsPerson(namespace);
    await sees(/Job\/job +cleared /);
    await watching.kill("SIGINT");
    expect(watching.exitCode).toBe(0);
    expect(watching.tail()).toMatch(note);
  });

  test("a Job whose retry succeeds is not reported", async () => {
    const namespace = await NodeNamespace.create(cluster, "retry");
    await namespace.createJob("job", { script: AWAITS_EXIT, spec: { backoffLimit: 1 } });
    const first = await namespace.podIn("Running");
    await namespace.exit(first, 1);
    const retry = await namespace.podIn("Running", { except: first });
    await expectOutput(namespace, /\b1 pod\b.*\bmain\b.*code 1\b[^]*^No stuck Jobs/m);
    await namespace.exit(retry, 0);
    await eventually(
      "the Job is Complete",
      async () => (await namespace.jobs()).map(endOf).includes("Complete"),
      PATIENCE,
    );
    expect(await jobs(namespace, `--kubeconfig=${cluster.kubeconfig()}`)).toBe(
      "No stuck Jobs found: 1 of 1 Job healthy.\n",
    );
  });

  test("kubectl cluster-info dump shows a failed pod, unless its retry has succeeded", async () => {
    const namespace = await NodeNamespace.create(cluster, "cluster-info");
    await namespace.createJob("retried", { script: AWAITS_EXIT, spec: { backoffLimit: 1 } });
    const first = await namespace.podIn("Running");
    await namespace.exit(first, 1);
    await namespace.exit(await namespace.podIn("Running", { except: first }), 0);
    await namespace.createJob("invoices", { script: "echo ERROR: bucket pdfs not found; exit 1", spec: NO_RETRY });
    await eventually("both have finished", async () => (await namespace.jobs()).every(endOf), PATIENCE);
    const file = join(cluster.directory, "cluster-info.txt");
    const directory = join(cluster.directory, "cluster-info");
    const dump = ["cluster-info", "dump", `--namespaces=${namespace.name}`];
    await writeFile(file, await namespace.kubectl(...dump));
    await namespace.kubectl(...dump, `--output-directory=${directory}`);
    for (const path of [file, directory]) {
      const { code, stdout } = await stalewatch("jobs", "-f", path, "--logs", "--exit-code");
      expect(stdout).toMatch(/Pod\/invoices-\w+ +warning .* job-failed .*bucket pdfs not found/);
      expect(stdout).not.toContain("retried");
      expect(code).toBe(10);
    }
  });

  test("a pod without a Job has a story", async () => {
    const namespace = await NodeNamespace.create(node(), "bare");
    const spec = { restartPolicy: "Never", containers: [container("main", "exit 3")] };
    await node().raw.post(`${namespace.core}/pods`, { metadata: { name: "task" }, spec });
    await namespace.podIn("Failed");
    const { code, stdout } = await stalewatch(
      "jobs",
      "pod/task",
      "-n",
      "bare",
      "--exit-code",
      `--kubeconfig=${node().kubeconfig()}`,
    );
    expect(stdout).toMatch(
      / scheduled [^]* start [^]* exit .*code 3[^]*Pod task has failed[^]*kubectl -n bare logs task -c main/,
    );
    expect(code).toBe(10);
  });
});
