import { describe, expect, it } from "vitest";
import type { WrappedCommand } from "../../../../src/cli/wait/command/around.ts";
import { scopeOf } from "../../../../src/cli/wait/command/programs.ts";
import type { WaitRequest } from "../../../../src/cli/wait/request.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { addJob } from "../../../jobs/rig.ts";
import { withLogs } from "../../../cluster/logs/kubelet.ts";
import {
  cluster,
  failPod,
  finish,
  jobWith,
  MINUTE,
  pull,
  remove,
  runningJob,
  SECOND,
  start,
  useCluster,
} from "../wait-rig.ts";

function badJob(metadata: object = {}, name = "a"): void {
  jobWith(name, { waiting: { reason: "InvalidImageName" } }, { metadata });
}

function hook(deletePolicy?: string) {
  const policy = deletePolicy === undefined ? {} : { "helm.sh/hook-delete-policy": deletePolicy };
  return { annotations: { "helm.sh/hook": "pre-upgrade", ...policy } };
}

function fakeChild(output = "") {
  const { promise: ended, resolve } = Promise.withResolvers<number>();
  let isRunning = true;
  return {
    name: "helm",
    ended,
    output: ended.then(() => output),
    stops: 0,
    stop() {
      if (isRunning) this.stops++;
    },
    exit(code: number) {
      isRunning = false;
      resolve(code);
    },
  };
}

async function around(line: string, request: Partial<WaitRequest> = {}, more: Partial<WrappedCommand> = {}) {
  const child = fakeChild();
  const { helm, kubeconfig: connection = {} } = scopeOf(line.split(" "), {}) ?? {};
  const wait = await start({ failFast: true, ...request }, undefined, child, { helm, connection, ...more });
  return { ...wait, child };
}

/** Runs kubectl for the named Jobs. */
async function kubectl(line: string, output: string, names = ["a"]) {
  const child = { ...fakeChild(`${output}\n`), name: "kubectl" };
  const call = scopeOf(["kubectl", ...line.split(" ")], {})?.kubectl;
  return { ...(await start({ names }, undefined, child, { kubectl: call })), child };
}

const UPGRADE = "helm upgrade shop ./chart";
const instance = (name: string) => ({ labels: { "app.kubernetes.io/instance": name } });
const owned = (kind: string) => ({
  ownerReferences: [{ apiVersion: "x/v1", kind, name: "o", uid: "o", controller: true }],
});
const cronJob = { apiVersion: "batch/v1", kind: "CronJob", name: "c", uid: "c", controller: true };
const manualRun = { ...owned("CronJob"), annotations: { "cronjob.kubernetes.io/instantiate": "manual" } };

const apply = (request: Partial<WaitRequest> = {}) => around("kubectl apply -f .", { names: ["a"], ...request });

describe("waiting around a command", () => {
  useCluster();

  it("ends with the command and its code, and reports only the Jobs that it may have started", async () => {
    jobWith("old", { waiting: { reason: "InvalidImageName" } });
    runningJob("hook");
    finish("hook", "Failed");
    const helm = fakeChild();
    const wait = await start({ failFast: true }, undefined, helm);
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "c", uid: "c", controller: true }];
    jobWith("scheduled", { waiting: { reason: "InvalidImageName" } }, { metadata: { ownerReferences } });
    remove("hook");
    addJob(cluster, "hook");
    expect(await wait.after(5 * SECOND)).toBe("waiting");
    finish("hook", "Complete");
    expect(await wait.after(5 * SECOND)).toBe("waiting");
    expect(helm.stops).toBe(0);
    helm.exit(3);
    expect(await wait.after(SECOND)).toBe(3);
    expect(wait.steps()).toEqual(["hook: waiting for a pod to be created", "hook: succeeded"]);
  });

  it.each([
    [true, 1, 10],
    [false, 0, 1],
  ])(
    "with --fail-fast=%s, stops the command %d times at a missing image, and waits for it",
    async (failFast, stops, code) => {
      const helm = fakeChild();
      const wait = await start({ failFast, names: ["a"] }, undefined, helm);
      pull("manifest unknown")();
      expect([await wait.after(MINUTE), helm.stops]).toEqual(["waiting", stops]);
      helm.exit(1);
      expect(await wait.after(SECOND)).toBe(code);
      expect(wait.out()).toMatch(/Check: +image-pull[^]*Job default\/a is blocked\.\n$/);
    },
  );

  it.each([
    [3, 0, 1],
    [7, 1, 10],
  ])("gives a command that needs %d s the time to notice a failed Job", async (seconds, stops, code) => {
    const helm = fakeChild();
    const wait = await start({ failFast: true, names: ["a"] }, undefined, helm);
    runningJob("a");
    failPod("a");
    finish("a", "Failed");
    expect([await wait.after(seconds * SECOND), helm.stops]).toEqual(["waiting", stops]);
    helm.exit(1);
    expect(await wait.after(SECOND)).toBe(code);
    expect(wait.out()).toMatch(/Why: .*code 3/);
  });

  it("stops the command at the timeout, and does not exit with 0", async () => {
    const helm = fakeChild();
    const wait = await start({ timeoutMs: 5 * SECOND }, undefined, helm);
    expect([await wait.after(6 * SECOND), helm.stops]).toEqual(["waiting", 1]);
    helm.exit(0);
    expect(await wait.after(SECOND)).toBe(1);
    expect(wait.err()).toMatch(/timed out: sending SIGTERM to helm[^]*saw no new Job in namespace default/);
  });

  it.each([
    [UPGRADE, {}],
    [UPGRADE, { labels: { release: "shop" } }],
    [UPGRADE, { labels: { release: "stable", "app.kubernetes.io/managed-by": "kustomize" } }],
    ["helm install --generate-name ./chart", instance("chart-1")],
    ["./deploy.sh", instance("billing")],
    ["kubectl create job a --from=cronjob/o", manualRun],
  ])("explains a Job at once, but doesn't stop %s if the Job only has %j", async (line, metadata) => {
    const wait = await around(line);
    badJob(metadata);
    expect([await wait.after(10 * SECOND), wait.child.stops]).toEqual(["waiting", 0]);
    expect(wait.out()).toMatch(/Check: +image-pull/);
    wait.child.exit(0);
    expect(await wait.after(SECOND)).toBe(0);
  });

  it("still stops for its own Job after one that may be someone else's, and for any that -l selects", async () => {
    const [wait, selected] = [await around(UPGRADE), await around("./deploy.sh", { selector: "team=a" })];
    badJob({ labels: { team: "a" } }, "other");
    await wait.after(5 * SECOND);
    expect([wait.child.stops, selected.child.stops]).toEqual([0, 1]);
    badJob(instance("shop"));
    await wait.after(5 * SECOND);
    expect(wait.child.stops).toBe(1);
  });

  it.each([
    [UPGRADE, instance("shop")],
    [UPGRADE, { labels: { release: "shop", heritage: "Helm" } }],
    [UPGRADE, { labels: { ...instance("shop").labels, release: "prometheus" } }],
    [UPGRADE, { ...instance("shop-db"), annotations: { "meta.helm.sh/release-name": "shop" } }],
  ])("stops %s for a Job with %j", async (line, metadata) => {
    const wait = await around(line);
    badJob(metadata);
    await wait.after(5 * SECOND);
    expect(wait.child.stops).toBe(1);
  });

  it.each([
    [UPGRADE, instance("billing"), "release billing"],
    [UPGRADE, { labels: { release: "billing", heritage: "Helm" } }, "release billing"],
    [UPGRADE, { labels: { release: "billing", chart: "billing-1.0.0" } }, "release billing"],
    [UPGRADE, { labels: { release: "billing", "app.kubernetes.io/managed-by": "Helm" } }, "release billing"],
    [UPGRADE, { annotations: { "meta.helm.sh/release-name": "billing" } }, "release billing"],
    [UPGRADE, { annotations: { "argocd.argoproj.io/tracking-id": "x" } }, "Argo CD"],
    [UPGRADE, owned("ScaledJob"), "ScaledJob o"],
    [UPGRADE, manualRun, "CronJob o"],
    ["./deploy.sh", owned("ScaledJob"), "ScaledJob o"],
  ])("lets %s finish despite a Job with %j", async (line, metadata, party) => {
    const wait = await around(line);
    badJob(metadata);
    expect([await wait.after(10 * SECOND), wait.child.stops]).toEqual(["waiting", 0]);
    wait.child.exit(0);
    expect(await wait.after(SECOND)).toBe(0);
    expect(wait.steps()).toContainEqual(expect.stringMatching(new RegExp(`^a \\(of ${party}\\): .*Image`)));
    expect(wait.out()).not.toContain("is blocked");
  });

  it("reads the release from the pod, if the Job has no such label", async () => {
    const wait = await around(UPGRADE);
    badJob();
    cluster.objects.patch(resources.pods, "default/a-x", { metadata: instance("billing") });
    await wait.after(10 * SECOND);
    expect(wait.child.stops).toBe(0);
  });

  it("explains the Job of an operator if the command fails, and stops for it if it is named", async () => {
    const [unnamed, named] = [await around(UPGRADE), await around(UPGRADE, { names: ["a"] })];
    badJob(owned("Database"));
    await named.after(10 * SECOND);
    expect([unnamed.child.stops, named.child.stops]).toEqual([0, 1]);
    unnamed.child.exit(1);
    expect(await unnamed.after(SECOND)).toBe(1);
    expect(unnamed.out()).toMatch(/Check: +image-pull/);
  });

  it.each([
    ["embedded", 1],
    ["https://other", 0],
  ])("stops a command that uses the API server %s %d times", async (server, stops) => {
    const wait = await around(UPGRADE, {}, { server });
    badJob(instance("shop"));
    await wait.after(5 * SECOND);
    expect(wait.child.stops).toBe(stops);
  });

  it.each([
    [
      "helm rollback shop 3",
      /pending-rollback.*\n +helm -n default history shop\n.*\n +helm -n default rollback shop 3 --no-hooks\n$/,
    ],
    [
      "helm --kube-context prod delete shop",
      /uninstalling[^]*helm -n default uninstall shop --no-hooks --kube-context=prod\n$/,
    ],
    ["helm test shop", /is blocked\.\n$/],
    ["helm secrets upgrade shop ./chart", /is blocked\.\n$/],
  ])("prints the cause at once, and lets %s end", async (line, end) => {
    const wait = await around(line, { timeoutMs: 20 * SECOND });
    badJob(hook());
    await wait.after(2 * SECOND);
    expect(wait.out()).toMatch(/Check: +image-pull/);
    expect([await wait.after(30 * SECOND), wait.child.stops]).toEqual(["waiting", 0]);
    wait.child.exit(1);
    expect(await wait.after(2 * SECOND)).toBe(1);
    expect(wait.out()).toMatch(end);
    expect(wait.out().split("Check:")).toHaveLength(2);
  });

  it("names the namespace of the release, if it watches the hooks in another one", async () => {
    const wait = await around("helm uninstall shop", {}, { namespace: "shop" });
    badJob(hook("hook-succeeded"));
    await wait.after(5 * SECOND);
    wait.child.exit(1);
    await wait.after(2 * SECOND);
    expect(wait.out()).toMatch(/kubectl -n default delete job a\n[^]*helm -n shop uninstall shop --no-hooks\n$/);
  });

  it("lets a rollback finish after the timeout", async () => {
    const wait = await around("helm rollback shop", { timeoutMs: 5 * SECOND });
    expect([await wait.after(10 * SECOND), wait.child.stops]).toEqual(["waiting", 0]);
    wait.child.exit(0);
    expect(await wait.after(SECOND)).toBe(0);
  });

  it.each([
    ["a hook without before-hook-creation", hook("hook-succeeded,hook-failed"), false, true],
    ["the same, which Helm has deleted", hook("hook-succeeded,hook-failed"), true, false],
    ["a hook with before-hook-creation", hook("hook-failed, before-hook-creation"), false, false],
    ["a hook with the default policy", hook(), false, false],
    ["a hook with a generated name", { ...hook("hook-failed"), generateName: "a" }, false, false],
    ["a Job of the release", { annotations: { "meta.helm.sh/release-name": "shop" } }, false, true],
  ])("says whether to delete %s", async (_, metadata, isDeleted, blocks) => {
    const wait = await around(`${UPGRADE} --kube-context prod`);
    badJob({ ...instance("shop"), ...metadata });
    await wait.after(10 * SECOND);
    if (isDeleted) remove("a");
    wait.child.exit(1);
    expect(await wait.after(2 * SECOND)).toBe(10);
    expect(wait.out().endsWith("     kubectl -n default delete job a --context=prod\n")).toBe(blocks);
  });

  it.each([
    ["pre-install", true],
    ["pre-install,pre-upgrade", false],
  ])("says whether the next upgrade skips a failed hook for %s", async (events, isSkipped) => {
    const wait = await around(`${UPGRADE} --install`);
    badJob({ annotations: { "helm.sh/hook": events } });
    await wait.after(5 * SECOND);
    wait.child.exit(1);
    await wait.after(2 * SECOND);
    expect(wait.out().includes("skips the pre-install")).toBe(isSkipped);
  });

  it("says to delete an earlier hook that has succeeded, but none of another release", async () => {
    const wait = await around(UPGRADE);
    runningJob("first", { metadata: hook("hook-succeeded") });
    finish("first", "Complete");
    badJob({ ...hook("hook-succeeded"), ...instance("billing") }, "other");
    badJob(hook());
    await wait.after(5 * SECOND);
    wait.child.exit(1);
    await wait.after(2 * SECOND);
    expect(wait.out().match(/delete job \w+$/gm)).toEqual(["delete job first"]);
  });

  it("quotes the log of a hook that crashes at once, and stops nothing", async () => {
    const child = fakeChild();
    const transport = withLogs(() => "FATAL: no such table\n", cluster.transport());
    const wait = await start({ failFast: true, logs: true }, transport, child);
    runningJob("a");
    failPod("a");
    cluster.objects.patch(resources.jobs, "default/a", { status: { active: 0, failed: 1 } });
    await wait.after(SECOND);
    expect(wait.steps().at(-1)).toMatch(/code 3.* Its log says: FATAL: no such table$/);
    expect([await wait.after(10 * SECOND), child.stops]).toEqual(["waiting", 0]);
  });

  it("says how to wait for the Jobs that still run", async () => {
    const wait = await around("kubectl apply -f .");
    for (const name of ["a", "b", "c"]) runningJob(name);
    finish("b", "Complete");
    wait.child.exit(0);
    expect(await wait.after(SECOND)).toBe(0);
    expect(wait.err()).toMatch(/^note: .*: stalewatch wait job\/a job\/c -n default\n$/);
  });

  describe("that succeeds before its named Job", () => {
    it.each([
      ["new", "Complete", 0],
      ["new", "Failed", 10],
      ["older", "Complete", 0],
      ["older", "Failed", 10],
    ] as const)("continues until the %s Job is %s", async (age, result, code) => {
      if (age === "older") runningJob("a");
      const wait = await apply();
      if (age === "new") runningJob("a");
      wait.child.exit(0);
      expect(await wait.after(10 * SECOND)).toBe("waiting");
      if (result === "Failed") failPod("a");
      finish("a", result);
      expect(await wait.after(2 * SECOND)).toBe(code);
    });

    it("does not take the success of the Job that a late watch still shows", async () => {
      runningJob("a");
      finish("a", "Complete");
      const wait = await apply();
      cluster.faults.delay(resources.jobs, 5 * SECOND);
      remove("a");
      addJob(cluster, "a");
      wait.child.exit(0);
      expect(await wait.after(20 * SECOND)).toBe("waiting");
      finish("a", "Failed");
      expect(await wait.after(20 * SECOND)).toBe(10);
    });

    it.each([
      ["Complete", 0, 0],
      ["Failed", 0, 10],
      ["Failed", 5 * SECOND, 10],
    ] as const)(
      "continues until a Job that -l selects is %s, with a watch that is %i ms late",
      async (result, lateMs, code) => {
        const metadata = { labels: { team: "a" } };
        addJob(cluster, "older", { metadata });
        const wait = await apply({ names: [], selector: "team=a" });
        if (lateMs) cluster.faults.delay(resources.jobs, lateMs);
        addJob(cluster, "a", { metadata });
        addJob(cluster, "scheduled", { metadata: { ...metadata, ownerReferences: [cronJob] } });
        wait.child.exit(0);
        expect(await wait.after(10 * SECOND)).toBe("waiting");
        addJob(cluster, "later", { metadata });
        finish("a", result);
        expect(await wait.after(20 * SECOND)).toBe(code);
      },
    );

    it.each([
      ["billing", false, 0],
      ["shop", true, 0],
      ["shop", false, "waiting"],
    ])("with -l, an unfinished Job of release %s (deleted: %s) gives %s", async (release, isDeleted, result) => {
      const wait = await around(UPGRADE, { names: [], selector: "team=a" });
      addJob(cluster, "a", { metadata: { labels: { team: "a", ...instance(release).labels } } });
      await wait.after(2 * SECOND);
      if (isDeleted) cluster.objects.delete(resources.jobs, "a");
      await wait.after(2 * SECOND);
      wait.child.exit(0);
      expect(await wait.after(5 * SECOND)).toBe(result);
    });

    it("succeeds if the command creates no Job that -l selects", async () => {
      const wait = await apply({ names: [], selector: "team=a" });
      addJob(cluster, "other");
      wait.child.exit(0);
      expect(await wait.after(2 * SECOND)).toBe(0);
      expect(wait.err()).toContain("saw no new Job");
    });

    it("ends at the timeout", async () => {
      const wait = await apply({ timeoutMs: 5 * SECOND });
      runningJob("a");
      wait.child.exit(0);
      expect(await wait.after(10 * SECOND)).toBe(1);
    });

    it.each([
      ["was never created", () => {}],
      ["was deleted by the command", () => [runningJob("a"), remove("a")]],
    ])("exits with 1 if the Job %s", async (_, meanwhile) => {
      const wait = await apply();
      meanwhile();
      wait.child.exit(0);
      expect(await wait.after(2 * SECOND)).toBe(1);
      expect(wait.err()).toMatch(/^error: .* there is no Job default\/a to wait for/);
    });

    // The lines are those of kubectl 1.34.
    it.each([
      ["create -f .", "job.batch/a created", true],
      ["create -f . -o name", "job.batch/a", true],
      ["apply -f .", "configmap/a created\njob.batch/a created", true],
      ["apply -f .", "job.batch/a configured", true],
      ["apply -f . --dry-run=none", "job.batch/a unchanged", true],
      ["apply -f . --server-side", "job.batch/a serverside-applied", true],
      ["apply -f .", "job.batch/a created (dry run)", false],
      ["apply -f . --server-side", "job.batch/a serverside-applied (server dry run)", false],
      ["apply -f . -o name --dry-run=server", "job.batch/a", false],
      ["apply -f . --prune --all", "job.batch/a pruned", false],
      ["apply -f .", "cronjob.batch/a created", false],
      ["apply -f .", "job.batch/ab created", false],
      ["get jobs -A -o name", "job.batch/a", false],
    ])("exits after kubectl %s has printed %j with 1, if it never sees the Job", async (line, output, isReported) => {
      const wait = await kubectl(line, output);
      wait.child.exit(0);
      expect(await wait.after(2 * SECOND)).toBe(1);
      expect(wait.err()).toMatch(isReported ? /^error: kubectl reported the Job a, .* default/ : /^error: .* no Job/);
    });

    it.each([
      ["apply -f .", "job.batch/a created", 1],
      ["create -f . -o name", "job.batch/a", 1],
      ["apply -f .", "job.batch/a unchanged", 0],
      ["apply -f .", "job.batch/a created\njob.batch/a unchanged", 0],
    ])("exits after kubectl %s has printed %j with %d, if an older Job has succeeded", async (line, output, code) => {
      runningJob("a");
      finish("a", "Complete");
      const wait = await kubectl(line, output);
      wait.child.exit(0);
      expect(await wait.after(2 * SECOND)).toBe(code);
    });

    it.each(["created", "unchanged"])("exits with 0 if the %s Job has succeeded and is gone", async (verb) => {
      if (verb === "unchanged") runningJob("a");
      const wait = await kubectl("apply -f .", `job.batch/a ${verb}`);
      if (verb === "created") runningJob("a");
      finish("a", "Complete");
      remove("a");
      wait.child.exit(0);
      expect(await wait.after(2 * SECOND)).toBe(0);
    });

    it("waits for a created Job that a late watch does not show yet", async () => {
      const wait = await kubectl("apply -f .", "job.batch/a created");
      cluster.faults.delay(resources.jobs, 5 * SECOND);
      runningJob("a");
      wait.child.exit(0);
      expect(await wait.after(10 * SECOND)).toBe("waiting");
      finish("a", "Complete");
      expect([await wait.after(20 * SECOND), wait.err()]).toEqual([0, expect.not.stringContaining("error")]);
    });

    it.each([
      ["Complete", 1],
      ["Failed", 10],
    ] as const)("still waits for another Job, and exits after %s with %d", async (result, code) => {
      const wait = await kubectl("apply -f .", "job.batch/a created\njob.batch/b created", ["a", "b"]);
      runningJob("b");
      wait.child.exit(0);
      expect(await wait.after(5 * SECOND)).toBe("waiting");
      if (result === "Failed") failPod("b");
      finish("b", result);
      expect(await wait.after(2 * SECOND)).toBe(code);
    });

    it("ends at once if the command fails", async () => {
      const wait = await apply();
      runningJob("a");
      wait.child.exit(3);
      expect(await wait.after(2 * SECOND)).toBe(3);
    });
  });
});
