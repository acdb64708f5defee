import { describe, expect, it } from "vitest";
import type { Child } from "../../../src/cli/wait/command/child.ts";
import { sleep, type Transport } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { simulateJobs } from "../../../src/testing/index.ts";
import { addJob } from "../../jobs/rig.ts";
import {
  cluster,
  failPod,
  finish,
  jobWith,
  MINUTE,
  now,
  pull,
  remove,
  runningJob,
  SECOND,
  start,
  useCluster,
} from "./wait-rig.ts";

const metadata = { labels: { release: "7" } };
const BY_LABEL = { names: [], selector: "release=7" };
/** A quiet watch is tested with a list of one object. */
const FILTERED = /metadata\.name=[ab]\b|labelSelector=release=7|job-name in \([ab,]+\)|\?limit=1$/;

/** Records each request. Those for the whole namespace take `delayMs`. */
function recording(delayMs = 0): Transport & { readonly paths: string[]; unfiltered(): string[] } {
  const transport = cluster.transport();
  const paths: string[] = [];
  return {
    paths,
    unfiltered: () => paths.filter((path) => !FILTERED.test(path)),
    async exchange(request) {
      const path = decodeURIComponent(request.path.replaceAll("+", " "));
      paths.push(path);
      if (delayMs > 0 && !FILTERED.test(path)) await sleep(cluster.clock, delayMs, request.signal);
      return await transport.exchange(request);
    },
    close: () => transport.close(),
  };
}

function command(): Child & { readonly end: (code: number) => void } {
  const { promise: ended, resolve } = Promise.withResolvers<number>();
  return { name: "helm", ended, stop: () => resolve(143), end: resolve };
}

describe("what a wait reads", () => {
  useCluster();

  it("is one watch for a Job that has already succeeded", async () => {
    addJob(cluster, "a");
    finish("a", "Complete");
    const transport = recording();
    expect(await (await start({}, transport)).after(0)).toBe(0);
    expect(transport.paths).toEqual([expect.stringMatching(/\/jobs\?.*metadata\.name=a/)]);
  });

  it.each([{ names: ["a", "b"] }, BY_LABEL])("is only the healthy Jobs %j and their pods", async (request) => {
    simulateJobs(cluster);
    addJob(cluster, "other", { fate: "image-pull-fails" });
    addJob(cluster, "a", { metadata, fate: "succeeds 300s" });
    const transport = recording();
    const wait = await start({ ...request, failFast: true, logs: true }, transport);
    addJob(cluster, "b", { metadata, fate: "succeeds 5s", spec: { completions: 4, parallelism: 2 } });
    expect(await wait.after(6 * MINUTE)).toBe(0);
    expect(wait.steps()).toContain("b: running (2 of 4 completions)");
    expect(transport.unfiltered()).toEqual([]);
  });

  it("is given up ten seconds after the timeout if the API server doesn't respond", async () => {
    runningJob("a");
    const wait = await start({ timeoutMs: 10 * SECOND }, recording(MINUTE));
    expect(await wait.after(15 * SECOND)).toBe("waiting");
    expect(await wait.after(6 * SECOND)).toBe(1);
  });

  it("includes the earlier runs once a Job may be taking longer than they did", async () => {
    const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Backup", name: "db", uid: "db", controller: true }];
    for (const name of ["db-1", "db-2", "db-3"]) {
      const conditions = [{ type: "Complete", status: "True", lastTransitionTime: now() }];
      const status = { startTime: now(), completionTime: now(), succeeded: 1, conditions };
      addJob(cluster, name, { metadata: { ownerReferences }, status });
    }
    runningJob("a", { metadata: { ownerReferences } });
    cluster.objects.patch(resources.jobs, "default/a", { status: { ready: 1 } });
    const conditions = [{ type: "Ready", status: "True" }];
    cluster.objects.patch(resources.pods, "default/a-x", { status: { conditions } });
    const transport = recording();
    const wait = await start({}, transport);
    await wait.after(14 * MINUTE);
    expect(transport.unfiltered()).toEqual([]);
    await wait.after(MINUTE + SECOND);
    expect(wait.out()).toContain("earlier runs of Backup db finished within");
  });

  it.each([{}, BY_LABEL])("explains a failure that is gone before the namespace is listed: %j", async (request) => {
    runningJob("a", { metadata });
    const wait = await start(request, recording(2 * SECOND));
    failPod("a");
    cluster.objects.delete(resources.pods, "default/a-x", { gracePeriodSeconds: 0 });
    finish("a", "Failed");
    remove("a");
    expect(await wait.after(30 * SECOND)).toBe(10);
    expect(wait.out()).toMatch(/Why: .*code 3[^]*default\/a \(deleted\)/);
  });

  it("keeps following a Job that loses its label", async () => {
    runningJob("a", { metadata });
    const wait = await start(BY_LABEL);
    cluster.objects.patch(resources.jobs, "default/a", { metadata: { labels: { release: "8" } } });
    expect(await wait.after(MINUTE)).toBe("waiting");
    finish("a", "Complete");
    expect(await wait.after(SECOND)).toBe(0);
  });

  it("keeps following a Job that loses its label and gets it back at once", async () => {
    runningJob("a", { metadata });
    const wait = await start(BY_LABEL);
    cluster.objects.patch(resources.jobs, "default/a", { metadata: { labels: { release: "8" } } });
    cluster.objects.patch(resources.jobs, "default/a", { metadata });
    expect(await wait.after(10 * SECOND)).toBe("waiting");
    finish("a", "Complete");
    expect(await wait.after(SECOND)).toBe(0);
  });

  it("reports a Job with the label that is replaced at once", async () => {
    runningJob("a", { metadata });
    const wait = await start(BY_LABEL);
    remove("a");
    addJob(cluster, "a", { metadata });
    expect(await wait.after(2 * SECOND)).toBe(1);
    expect(wait.out()).toContain("was deleted before it finished");
  });

  it("still reports a Job with the label that is deleted", async () => {
    runningJob("a", { metadata });
    const wait = await start(BY_LABEL);
    remove("a");
    expect(await wait.after(2 * SECOND)).toBe(1);
    expect(wait.out()).toContain("was deleted before it finished");
  });

  it("ignores an older Job to which the command gives the label", async () => {
    addJob(cluster, "a");
    finish("a", "Failed");
    const child = command();
    const wait = await start({ ...BY_LABEL, failFast: true }, cluster.transport(), child);
    cluster.objects.patch(resources.jobs, "default/a", { metadata });
    expect(await wait.after(MINUTE)).toBe("waiting");
    child.end(0);
    expect(await wait.after(SECOND)).toBe(0);
  });

  it.each([{ names: ["a"] }, BY_LABEL])("counts the command's Job %j although our clock is ahead", async (request) => {
    const wait = await start(
      { ...request, failFast: true },
      cluster.transport(),
      command(),
      {},
      { aheadMs: 10 * SECOND },
    );
    runningJob("a", { metadata });
    failPod("a");
    finish("a", "Failed");
    expect(await wait.after(10 * SECOND)).toBe(10);
  });

  it("gives up at once on a Job that was stuck long before the command", async () => {
    pull("401 Unauthorized")();
    await cluster.settle({ advance: 60 * MINUTE });
    const child = command();
    const wait = await start({ names: ["a"], failFast: true }, cluster.transport(), child);
    child.end(0);
    expect(await wait.after(2 * SECOND)).toBe(10);
  });

  it("is only the named Job that a command replaces, if the older one has finished", async () => {
    addJob(cluster, "a");
    finish("a", "Failed");
    const [child, transport] = [command(), recording()];
    const wait = await start({ names: ["a"], failFast: true }, transport, child);
    remove("a");
    runningJob("a");
    finish("a", "Complete");
    child.end(0);
    expect(await wait.after(2 * SECOND)).toBe(0);
    expect(transport.unfiltered()).toEqual([]);
  });

  // The seed decides in which order the watches reconnect.
  describe.each([2, 3, 4, 5, 6, 7])("after an outage (seed %i)", (seed) => {
    async function across(changes: () => void) {
      const wait = await start({}, cluster.transport(), undefined, {}, { seed });
      cluster.faults.unreachable(true);
      await wait.after(70 * SECOND);
      changes();
      remove("a");
      cluster.faults.unreachable(false);
      return { code: await wait.after(MINUTE), out: wait.out() };
    }

    it("includes a Job that came and went in the meantime", async () => {
      const { code } = await across(() => [runningJob("a"), finish("a", "Complete")]);
      expect(code).toBe(0);
    });

    it("explains a failure that was deleted in the meantime", async () => {
      runningJob("a");
      const { code, out } = await across(() => {
        failPod("a");
        cluster.objects.delete(resources.pods, "default/a-x", { gracePeriodSeconds: 0 });
        finish("a", "Failed");
      });
      expect(code).toBe(10);
      expect(out).toMatch(/Why: .*code 3/);
    });
  });

  it("keeps its pods during an outage", async () => {
    jobWith("a", { waiting: { reason: "ContainerCreating" } });
    const wait = await start();
    cluster.faults.unreachable(true);
    await wait.after(MINUTE);
    expect(wait.steps()).toEqual(["a: starting its pod"]);
  });

  it("is the namespace, instead of a watch for each of many names", async () => {
    const names = Array.from({ length: 30 }, (_, index) => `job-${index}`);
    for (const name of names) runningJob(name);
    const transport = recording();
    const wait = await start({ names }, transport);
    for (const name of names) finish(name, "Complete");
    expect(await wait.after(SECOND)).toBe(0);
    expect(transport.paths.filter((path) => path.includes("metadata.name=job-"))).toEqual([]);
  });

  it("notes that it can't read the pods any longer", async () => {
    runningJob("a");
    const wait = await start();
    cluster.forbid({ resource: "pods" });
    cluster.faults.endWatches(resources.pods);
    await wait.after(8 * SECOND);
    expect(wait.err()).toMatch(/^note: cannot list pods/);
  });

  it("gets the result although its watch has frozen", async () => {
    runningJob("a");
    const wait = await start();
    cluster.faults.halfOpen(resources.jobs);
    finish("a", "Complete");
    expect(await wait.after(MINUTE)).toBe(0);
  });
});
