import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { resources } from "stalewatch";
import { BLOCK_MOVE, RUN, terraformRuns } from "../../examples/job-runner/terraform-run.ts";
import { type ProcessOptions, RunnerProcess } from "./runner-process.ts";
import { NAMESPACE, Infrastructure } from "./infrastructure.ts";

const { jobs, leases } = resources;

let infra: Infrastructure;
let runner: RunnerProcess;

beforeEach(async () => {
  infra = await Infrastructure.start();
  runner = new RunnerProcess(infra);
});

afterEach(async () => {
  const ended = runner.stop();
  await infra.advance(60_000);
  expect(await ended, "stops without an error").toBeUndefined();
  expect(infra.violations).toEqual([]);
  await infra[Symbol.asyncDispose]();
});

/** Replaces the running process. */
async function restart(options: ProcessOptions = {}): Promise<void> {
  const ended = runner.stop();
  await infra.advance(0);
  await ended;
  runner = new RunnerProcess(infra, options);
}

describe("a run", () => {
  test("is applied by one Job. Lease, annotation, Job and status are written in this order", async () => {
    const order: string[] = [];
    const { objects } = infra.cluster;
    objects.onChange(leases, ({ object: { spec } }) =>
      order.push(spec.holderIdentity ? "lease acquired" : "lease released"),
    );
    objects.onChange(jobs, ({ type }) => type === "ADDED" && order.push("Job created"));
    objects.onChange(terraformRuns, ({ object: { metadata, status } }) => {
      const marks = [
        metadata.annotations?.[BLOCK_MOVE] === undefined ? "" : "annotated",
        status?.activeJob ? "active" : "",
      ];
      const now = marks.filter(Boolean).join(" and ") || "idle";
      if (order.at(-1) !== now) order.push(now);
    });
    infra.create("web");
    await infra.advance(20_000);
    expect(order).toEqual([
      "idle",
      "lease acquired",
      "annotated",
      "Job created",
      "annotated and active",
      "lease released",
      "annotated",
      "idle",
    ]);
    expect(infra.started).toEqual(["web apply"]);
    expect(infra.reason("web")).toBe("UpToDate");
    expect(infra.holders()).toEqual({ "terraform-run-web": "" });
  });

  test("causes no writes while nothing changes", async () => {
    infra.create("web");
    await infra.advance(20_000);
    const before = infra.cluster.currentVersion();
    await infra.advance(3_600_000);
    expect(infra.cluster.currentVersion()).toBe(before);
  });

  test("waits for an owner", async () => {
    infra.create("web", {}, { owned: false });
    await infra.advance(60_000);
    expect(infra.reason("web")).toBe("WaitingForOwner");
    expect(infra.started).toEqual([]);
    infra.adopt("web");
    await infra.advance(20_000);
    expect(infra.started).toEqual(["web apply"]);
  });

  test("is applied again only after a change of its inputs", async () => {
    infra.create("web");
    await infra.advance(20_000);
    infra.change("web", { metadata: { labels: { team: "shop" } } });
    await infra.advance(20_000);
    expect(infra.started).toEqual(["web apply"]);
    infra.change("web", { spec: { variables: { size: "2" } } });
    await infra.advance(20_000);
    expect(infra.started).toEqual(["web apply", "web apply"]);
  });

  test("waits for the approval of each change", async () => {
    infra.create("web", { approval: "Manual", drift: { intervalSeconds: 60 } });
    await infra.advance(20_000);
    expect(infra.reason("web")).toBe("AwaitingApproval");
    infra.approve("web");
    await infra.advance(20_000);
    expect(infra.started).toEqual(["web apply"]);
    expect(infra.run("web")?.metadata.annotations).toBeUndefined();
    infra.change("web", { spec: { variables: { size: "2" } } });
    await infra.advance(600_000);
    expect(infra.started, "drift checks pause while a change is pending").toEqual(["web apply"]);
    infra.approve("web");
    await infra.advance(20_000);
    expect(infra.started).toEqual(["web apply", "web apply"]);
  });

  test("that is paused starts no Job, but finishes the last one", async () => {
    infra.create("web");
    await infra.advance(1_000);
    infra.change("web", { spec: { paused: true, variables: { size: "2" } } });
    await infra.advance(20_000);
    expect(infra.started).toEqual(["web apply"]);
    expect(infra.reason("web")).toBe("Paused");
    expect(infra.run("web")?.status?.activeJob).toBeUndefined();
    expect(infra.run("web")?.metadata.annotations).toBeUndefined();
    infra.change("web", { spec: { paused: false } });
    await infra.advance(20_000);
    expect(infra.started).toEqual(["web apply", "web apply"]);
  });
});

describe("schedules", () => {
  test.each([
    [undefined, 11, ["own drift"]],
    ["10m", 11, ["default drift", "own drift"]],
    ["0", 34, ["own drift", "own drift", "own drift"]],
  ])(
    "with the default drift interval %s, check within %i minutes: %j",
    async (driftDefaultInterval, minutes, drifts) => {
      await restart({ driftDefaultInterval });
      infra.create("default", { drift: {} });
      infra.create("own", { drift: { intervalSeconds: 600 } });
      infra.create("off", { drift: { intervalSeconds: 0 } });
      await infra.advance(minutes * 60_000 + 5_000);
      expect(infra.started.filter((job) => job.endsWith("drift")).toSorted()).toEqual(drifts);
    },
  );

  test("start a drift check after the interval and a jitter", async () => {
    infra.create("web", { drift: { intervalSeconds: 600 } });
    infra.create("api", { drift: { intervalSeconds: 600 } });
    const startedAt: Record<string, number> = {};
    infra.cluster.objects.onChange(jobs, ({ type, object: { metadata } }) => {
      if (type === "ADDED") startedAt[metadata.labels?.[RUN] ?? ""] = infra.clock.monotonic();
    });
    const appliedBy = infra.clock.monotonic() + 5_000;
    await infra.advance(600_000);
    expect(infra.started).toHaveLength(2);
    await infra.advance(65_000);
    expect(infra.started.toSorted()).toEqual(["api apply", "api drift", "web apply", "web drift"]);
    for (const at of Object.values(startedAt)) expect(at).toBeLessThanOrEqual(appliedBy + 660_000);
    expect(startedAt["web"]).not.toBe(startedAt["api"]);
  });

  test("refresh once after an apply, then at each health check", async () => {
    infra.create("web", { health: { intervalSeconds: 600 } });
    await infra.advance(60_000);
    expect(infra.started).toEqual(["web apply", "web refresh"]);
    await infra.advance(720_000);
    expect(infra.started).toEqual(["web apply", "web refresh", "web refresh"]);
  });
});

describe("a failed operation", () => {
  test("is retried after 1, 2, and 10 minutes", async () => {
    infra.outcome = () => ({ end: "fails", afterMs: 1_000 });
    infra.create("web");
    const counts: number[] = [];
    for (const ms of [50_000, 30_000, 100_000, 60_000, 500_000, 200_000]) {
      await infra.advance(ms);
      counts.push(infra.started.length);
    }
    expect(counts).toEqual([1, 2, 2, 3, 3, 4]);
    expect(infra.reason("web")).toBe("BackingOff");
  });

  test("does not delay other operations", async () => {
    infra.create("web", { drift: { intervalSeconds: 120 }, health: { intervalSeconds: 120 } });
    await infra.advance(20_000);
    infra.outcome = (op) => ({ end: op === "drift" ? "fails" : "succeeds", afterMs: 1_000 });
    await infra.advance(1_200_000);
    const count = (op: string): number => infra.started.filter((started) => started === `web ${op}`).length;
    expect(count("drift")).toBeLessThanOrEqual(5);
    expect(count("refresh")).toBeGreaterThanOrEqual(8);
  });

  test("is retried immediately if its Job was deleted", async () => {
    infra.outcome = () => ({ end: "runs-on" });
    infra.create("web");
    await infra.advance(5_000);
    infra.outcome = () => ({ end: "succeeds", afterMs: 1_000 });
    for (const { metadata } of infra.active("web")) infra.cluster.objects.delete(jobs, metadata);
    await infra.advance(120_000);
    expect(infra.started).toEqual(["web apply", "web apply"]);
    expect(infra.run("web")?.status?.history?.map(({ outcome }) => outcome)).toEqual(["succeeded", "interrupted"]);
  });
});

describe("the lease of a cluster", () => {
  test("allows one change at a time", async () => {
    infra.outcome = () => ({ end: "succeeds", afterMs: 10_000 });
    for (const name of ["a", "b", "c"]) infra.create(name, { cluster: "production" });
    await infra.advance(8_000);
    expect(infra.started).toHaveLength(1);
    const waiting = ["a", "b", "c"].filter((name) => infra.reason(name) === "WaitingForClusterOperation");
    expect(waiting).toHaveLength(2);
    await infra.advance(120_000);
    expect(infra.started.toSorted()).toEqual(["a apply", "b apply", "c apply"]);
    expect(Object.values(infra.holders())).toEqual(["", "", "", ""]);
  });

  test("does not delay drift checks and other clusters", async () => {
    infra.create("a", { cluster: "production", drift: { intervalSeconds: 60 } });
    await infra.advance(20_000);
    infra.outcome = (op) => (op === "apply" ? { end: "runs-on" } : { end: "succeeds", afterMs: 1_000 });
    infra.create("b", { cluster: "production" });
    infra.create("c", { cluster: "staging" });
    await infra.advance(70_000);
    expect(infra.started.toSorted()).toEqual(["a apply", "a drift", "b apply", "c apply"]);
  });

  test("is deleted with the last run", async () => {
    infra.create("a", { cluster: "production" });
    await infra.advance(20_000);
    expect(Object.keys(infra.holders())).toEqual(["terraform-cluster-production", "terraform-run-a"]);
    infra.delete("a");
    await infra.advance(200_000);
    expect(infra.holders()).toEqual({});
  });
});

describe("a deleted run", () => {
  test("is destroyed first", async () => {
    infra.create("web");
    await infra.advance(20_000);
    infra.delete("web");
    await infra.advance(1_000);
    expect(infra.run("web")).toBeDefined();
    await infra.advance(20_000);
    expect(infra.started).toEqual(["web apply", "web destroy"]);
    expect(infra.run("web")).toBeUndefined();
    expect(infra.hasState("web")).toBe(false);
  });

  test("is removed immediately if it was never applied", async () => {
    infra.create("web", { approval: "Manual" });
    await infra.advance(20_000);
    infra.delete("web");
    await infra.advance(0);
    expect(infra.run("web")).toBeUndefined();
    expect(infra.started).toEqual([]);
  });

  test("waits for its running Job", async () => {
    infra.outcome = () => ({ end: "succeeds", afterMs: 60_000 });
    infra.create("web");
    await infra.advance(5_000);
    infra.delete("web");
    await infra.advance(50_000);
    expect(infra.started).toEqual(["web apply"]);
    infra.outcome = () => ({ end: "succeeds", afterMs: 1_000 });
    await infra.advance(30_000);
    expect(infra.started).toEqual(["web apply", "web destroy"]);
    expect(infra.run("web")).toBeUndefined();
  });

  test("waits while it is paused, and while destroy fails", async () => {
    infra.create("web");
    await infra.advance(20_000);
    infra.change("web", { spec: { paused: true } });
    infra.delete("web");
    await infra.advance(60_000);
    expect(infra.started).toEqual(["web apply"]);
    infra.outcome = () => ({ end: "fails", afterMs: 1_000 });
    infra.change("web", { spec: { paused: false } });
    await infra.advance(30_000);
    expect(infra.run("web")).toBeDefined();
    infra.outcome = () => ({ end: "succeeds", afterMs: 1_000 });
    await infra.advance(60_000);
    expect(infra.started).toEqual(["web apply", "web destroy", "web destroy"]);
    expect(infra.run("web")).toBeUndefined();
  });

  test("without an owner is removed only if it has no state", async () => {
    for (const name of ["empty", "applied"]) infra.create(name);
    await infra.advance(20_000);
    infra.cluster.objects.delete({ group: "", resource: "secrets" }, `${NAMESPACE}/tfstate-default-empty`);
    for (const name of ["empty", "applied"]) {
      infra.change(name, { metadata: { ownerReferences: [] } });
      infra.delete(name);
    }
    await infra.advance(120_000);
    expect(infra.run("empty")).toBeUndefined();
    expect(infra.reason("applied")).toBe("WaitingForOwner");
    expect(infra.started.toSorted()).toEqual(["applied apply", "empty apply"]);
    infra.adopt("applied");
    await infra.advance(60_000);
    expect(infra.started.at(-1)).toBe("applied destroy");
    expect(infra.run("applied")).toBeUndefined();
  });
});

describe("a stale cache", () => {
  test("causes no second Job after a lost response", async () => {
    await restart({ gateOff: true });
    await infra.advance(1_000);
    infra.cluster.faults.delay(jobs, 30_000);
    infra.cluster.faults.loseAnswers({ match: { verb: "create", resource: "jobs" }, times: 1 });
    infra.outcome = () => ({ end: "succeeds", afterMs: 20_000 });
    infra.create("web");
    await infra.advance(5_000);
    infra.delete("web");
    await infra.advance(10_000);
    expect(infra.started).toEqual(["web apply"]);
    expect(infra.run("web")?.metadata.annotations?.[BLOCK_MOVE]).toBe("");
    infra.cluster.faults.delay(jobs, 0);
    await infra.advance(60_000);
    expect(infra.started).toEqual(["web apply", "web destroy"]);
    expect(infra.run("web")).toBeUndefined();
  });

  test("does not hide the active Job, even if its lease was released", async () => {
    await restart({ gateOff: true });
    await infra.advance(1_000);
    infra.cluster.faults.delay(jobs, 30_000);
    infra.outcome = () => ({ end: "succeeds", afterMs: 10_000 });
    infra.create("web");
    await infra.advance(500);
    infra.cluster.objects.patch(leases, `${NAMESPACE}/terraform-run-web`, { spec: { holderIdentity: null } });
    infra.change("web", { metadata: { labels: { touched: "yes" } } });
    await infra.advance(8_000);
    expect(infra.run("web")?.status?.activeJob?.op).toBe("apply");
    await infra.advance(60_000);
    expect(infra.reason("web")).toBe("UpToDate");
  });
});

describe("a process", () => {
  test("that is killed between any two writes is replaced without duplicates", async () => {
    for (let writes = 1; writes <= 8; writes += 1) {
      const name = `web-${writes}`;
      runner.transport.afterWrites(writes, () => void runner.kill());
      infra.create(name);
      await infra.advance(30_000);
      await restart();
      await infra.advance(100_000);
      expect(infra.reason(name), `killed after ${writes} writes`).toBe("UpToDate");
      expect(infra.jobs(name), `killed after ${writes} writes`).toHaveLength(1);
    }
  });

  test("does not create a Job after its lease may have expired", async () => {
    for (const name of ["a", "b"]) infra.create(name, { cluster: "production", approval: "Manual" });
    await infra.advance(5_000);
    const mark = { verb: "patch", resource: "terraformruns", name: "a" } as const;
    infra.cluster.faults.slowRequests({ match: mark, ms: 35_000, times: 1 });
    infra.cluster.faults.slowRequests({ match: { verb: "create", resource: "jobs" }, ms: 30_000, times: 1 });
    infra.outcome = () => ({ end: "succeeds", afterMs: 10_000 });
    infra.approve("a");
    await infra.advance(61_000);
    infra.approve("b");
    await infra.advance(240_000);
    expect(infra.started.toSorted()).toEqual(["a apply", "b apply"]);
  });

  test("takes over from a leader that was paused before it created a Job", async () => {
    await restart({ leaderElection: true });
    const first = runner;
    await infra.advance(1_000);
    runner = new RunnerProcess(infra, { leaderElection: true });
    first.transport.afterWrites(3, () => first.transport.pause()); // finalizer, lease, annotation
    infra.create("web");
    await infra.advance(120_000);
    expect(infra.started).toEqual(["web apply"]);
    first.transport.resume();
    await infra.advance(60_000);
    expect(await first.ended).toMatchObject({ code: "LEADERSHIP_LOST" });
    expect(infra.started).toEqual(["web apply"]);
    expect(infra.reason("web")).toBe("UpToDate");
  });
});
