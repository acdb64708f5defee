// A wait builds its report only after a change or at a deadline. The times are those of a wait that builds it at each tick.
import { describe, expect, it } from "vitest";
import { AwaitedJobs } from "../../../src/cli/wait/awaited-jobs.ts";
import { Observer } from "../../../src/cli/wait/observer.ts";
import { resolveEnv, seededRandom, sleep, type Transport } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { addJob } from "../../jobs/rig.ts";
import { withLogs } from "../../cluster/logs/kubelet.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import { cluster, failPod, jobWith, MINUTE, pull, runningJob, SECOND, start, useCluster } from "./wait-rig.ts";

const TICK_MS = 250;

type Wait = Awaited<ReturnType<typeof start>>;

/** Counts from now, which is a second after the start of a new wait. */
async function msUntil(wait: Wait, text: string): Promise<number | undefined> {
  for (let ms = 0; ms <= MINUTE; ms += TICK_MS) {
    if (`${wait.out()}${wait.err()}`.includes(text)) return ms;
    await wait.after(TICK_MS);
  }
  return undefined;
}

function withSlowLog(text: string, delayMs: number): Transport {
  const logs = withLogs(() => text, cluster.transport());
  return {
    async exchange(request) {
      if (request.path.includes("/log?")) await sleep(cluster.clock, delayMs);
      return await logs.exchange(request);
    },
    close: () => logs.close(),
  };
}

function noJob(): void {}

describe("a wait", () => {
  useCluster();

  it.each([
    ["is not created yet", noJob],
    ["runs", () => runningJob("a")],
    ["has a problem", pull("toomanyrequests")],
    ["runs, without the permission for Leases", () => [runningJob("a"), cluster.forbid({ resource: "leases" })]],
  ])("builds no report while its Job %s, and one after a change", async (_, create) => {
    create();
    const request = { namespace: "default", names: ["a"], requestTimeoutMs: MINUTE, failFast: true, logs: true };
    const observer = new Observer(new AwaitedJobs(request, false), request, {
      cluster: { server: "embedded", transport: cluster.transport() },
      terminal: memoryTerminal(),
      signal: new AbortController().signal,
      env: resolveEnv({ clock: cluster.clock, random: seededRandom(1) }),
    });
    const countNewLooks = async (durationMs: number): Promise<number> => {
      const looks = new Set([observer.look()]);
      for (let ms = 0; ms < durationMs; ms += TICK_MS) {
        await sleep(cluster.clock, TICK_MS);
        looks.add(observer.look());
      }
      return looks.size - 1;
    };
    const counts = observer.runDuring(async () => {
      await countNewLooks(10 * SECOND);
      const whileQuiet = await countNewLooks(15 * SECOND);
      if (create === noJob) addJob(cluster, "a", { status: { conditions: [{ type: "Complete", status: "True" }] } });
      else cluster.objects.patch(resources.jobs, "default/a", { metadata: { labels: { changed: "yes" } } });
      return [whileQuiet, await countNewLooks(SECOND)];
    });
    await cluster.settle({ advance: MINUTE });
    expect(await counts).toEqual([0, 1]);
  });

  it("prints a routine step of a pod without a delay", async () => {
    jobWith("a", { waiting: { reason: "ContainerCreating" } });
    const wait = await start();
    const containerStatuses = [{ name: "main", state: { running: {} } }];
    cluster.objects.patch(resources.pods, "default/a-x", { status: { phase: "Running", containerStatuses } });
    expect(await msUntil(wait, "a: running")).toBe(TICK_MS);
  });

  it("prints a finding when it is no longer a passing one", async () => {
    pull("toomanyrequests")();
    const wait = await start();
    expect(await msUntil(wait, "rate limited")).toBe(4_250);
  });

  it("gives up when a finding becomes a warning", async () => {
    pull("toomanyrequests")();
    const thresholds = [{ check: "image-pull", ages: { warningMs: 40 * SECOND } }] as const;
    const wait = await start({ failFast: true, thresholds });
    expect(await msUntil(wait, "is blocked")).toBe(39_500);
  });

  it("gives up when it has seen a problem for long enough", async () => {
    pull("401 Unauthorized")();
    const wait = await start({ failFast: true });
    expect(await msUntil(wait, "is blocked")).toBe(29_500);
  });

  it("prints a log when it arrives", async () => {
    runningJob("a");
    const wait = await start({ logs: true }, withSlowLog("FATAL: no backup\n", 3 * SECOND));
    failPod("a");
    cluster.objects.patch(resources.jobs, "default/a", { status: { active: 0, failed: 1 } });
    expect(await msUntil(wait, "FATAL: no backup")).toBe(3_250);
  });

  it("prints a gap when it has lasted", async () => {
    cluster.forbid({ resource: "leases" });
    pull("toomanyrequests")();
    const wait = await start();
    expect(await msUntil(wait, "note: cannot list leases")).toBe(4_250);
  });

  it("prints a gap that begins without an event", async () => {
    pull("toomanyrequests")();
    const wait = await start();
    cluster.forbid({ resource: "pods" });
    cluster.faults.endWatches(resources.pods);
    expect(await msUntil(wait, "the cache of pods.v1 is not up to date")).toBe(6_250);
  });

  it("prints an outage", async () => {
    const wait = await start();
    cluster.faults.unreachable(true);
    expect(await msUntil(wait, "still waiting")).toBe(500);
  });

  it("ends at its timeout", async () => {
    runningJob("a");
    const wait = await start({ timeoutMs: 10 * SECOND });
    expect(await msUntil(wait, "Timed out")).toBe(9_500);
  });
});
