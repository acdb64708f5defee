import { describe, expect, it } from "vitest";
import type { JobsReport } from "../../src/jobs/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { addJob } from "../jobs/rig.ts";
import { fileOf } from "../cluster/sources/files.ts";
import { type Rig, startSidecar } from "../sidecar/rig.ts";
import { stalewatch } from "./run-command.ts";

const MINUTE = 60_000;
/** `cronjobs` has no `--exit-code`. */
const COMMANDS = ["jobs --exit-code", "controllers --exit-code", "lag --exit-code", "cronjobs"];

/** Starts a fault, and returns a function that ends it. */
type Fault = (faults: EmbeddedCluster["faults"]) => () => void;

const refuse: Fault = (faults) => {
  faults.unreachable(true);
  return () => faults.unreachable(false);
};

const hang: Fault = (faults) => {
  faults.halfOpen();
  const fault = faults.slowRequests({ ms: 60 * MINUTE });
  return () => {
    fault.stop();
    faults.breakWatches();
  };
};

/** Open watches continue, as they do without etcd. */
const fail: Fault = (faults) => {
  const fault = faults.failRequests({ status: 500, message: "etcdserver: no leader" });
  return () => fault.stop();
};

const run = (command: string, ...argv: readonly string[]) => stalewatch(...command.split(" "), ...argv);

function ask({ urls }: Rig, command: string) {
  return run(command, `--sidecar=${urls.status}`);
}

/** The text of the page, without its head and its markup. */
async function pageOf(sidecar: Rig, query = ""): Promise<string> {
  const { body } = await sidecar.get("status", `/${query}`);
  return body.slice(body.indexOf("<body>")).replaceAll(/(?:<[^>]*>|\s)+/g, " ");
}

async function outageOf(sidecar: Rig): Promise<JobsReport["outage"]> {
  return (await sidecar.json<JobsReport>("/api/v1/jobs")).outage;
}

async function unreachableSeconds(sidecar: Rig): Promise<number> {
  const { body } = await sidecar.get("metrics", "/metrics");
  return Number(/^stalewatch_api_server_unreachable_seconds (.+)/m.exec(body)?.[1]);
}

describe("an outage of the API server under a sidecar", () => {
  it.each([
    ["refuses connections", refuse, "ECONNREFUSED"],
    ["hangs", hang, "no data received"],
    ["answers with 500", fail, "etcdserver: no leader"],
  ])("is one message in each command and on the page if it %s", async (_, fault, error) => {
    await using cluster = await EmbeddedCluster.start();
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: MINUTE });
    expect(await unreachableSeconds(sidecar)).toBe(0);
    const end = fault(cluster.faults);
    await cluster.settle({ advance: 4 * MINUTE });
    expect(await unreachableSeconds(sidecar)).toBeGreaterThan(120);
    const warning = new RegExp(`^warning: the API server embedded has been unavailable since \\S+Z: .*${error}.*\\n$`);
    for (const command of COMMANDS) {
      const { code, out, err } = await ask(sidecar, command);
      expect(err, command).toMatch(warning);
      expect(out, command).toMatch(/^Cannot determine whether .*\n$/);
      expect(code, command).toBe(command === "cronjobs" ? 0 : 1);
    }
    for (const query of ["", "?show=controllers", "?show=caches", "?q=job"]) {
      const page = await pageOf(sidecar, query);
      expect(page.match(/API server is unavailable/g), query).toHaveLength(1);
      expect(page.split(error), query).toHaveLength(2);
      expect(page, query).not.toMatch(/Stalewatch itself|Stalewatch cannot|not up to date|data is out of date/);
    }

    end();
    await cluster.settle({ advance: 3 * MINUTE });
    expect(await outageOf(sidecar)).toBeUndefined();
    expect(await unreachableSeconds(sidecar)).toBe(0);
    for (const command of COMMANDS) expect(await ask(sidecar, command), command).toMatchObject({ code: 0 });
    expect(await pageOf(sidecar)).not.toContain("unavailable");
  });

  it("is one message from its first moment until the last cache has recovered", async () => {
    await using cluster = await EmbeddedCluster.start();
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: MINUTE });
    const since = `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
    const end = refuse(cluster.faults);
    await cluster.settle();
    expect(await outageOf(sidecar)).toMatchObject({ server: "embedded", since, until: null });
    await cluster.settle({ advance: 2 * MINUTE });
    expect(await outageOf(sidecar)).toMatchObject({ since, until: null });
    end();
    const phases = new Set<string>();
    for (let second = 0; second < 40; second += 1) {
      const { err } = await ask(sidecar, "controllers");
      phases.add(err.replace(/^warning: the API server embedded (has been|was) unavailable .*\n$/, "$1"));
      await cluster.settle({ advance: 1_000 });
    }
    expect([...phases]).toEqual(["has been", "was", ""]);
  });

  it("does not last longer because of a type that was forbidden before", async () => {
    await using cluster = await EmbeddedCluster.start();
    cluster.faults.failRequests({ match: { resource: "leases" }, status: 403 });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: MINUTE });
    cluster.faults.unreachable(true);
    await cluster.settle({ advance: 2_000 });
    expect(await outageOf(sidecar)).toBeDefined();
    cluster.faults.unreachable(false);
    await cluster.settle({ advance: 10_000 });
    const err = expect.stringMatching(/^warning: cannot list leases/);
    expect(await ask(sidecar, "jobs --exit-code")).toMatchObject({ code: 0, err });
  });

  it("hides no finding", async () => {
    await using cluster = await EmbeddedCluster.start();
    await using sidecar = await startSidecar(cluster);
    addJob(cluster, "export");
    await cluster.settle({ advance: 11 * MINUTE });
    refuse(cluster.faults);
    await cluster.settle({ advance: MINUTE });
    expect(await ask(sidecar, "jobs --exit-code")).toMatchObject({ code: 10, out: expect.stringContaining("export") });
    expect(await pageOf(sidecar)).toMatch(/The API server is unavailable .* export/);
  });

  it("is one message if the sidecar starts during it", async () => {
    await using cluster = await EmbeddedCluster.start();
    refuse(cluster.faults);
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: MINUTE });
    for (const command of COMMANDS)
      expect((await ask(sidecar, command)).err, command).toMatch(/^warning: the API server embedded has been .*\n$/);
    expect((await pageOf(sidecar)).match(/ECONNREFUSED/g)).toHaveLength(1);
  });

  it.each([
    ["one type is broken", { resource: "pods" }, 500],
    ["one group is broken", { group: "batch" }, 503],
    ["one type is forbidden", { resource: "pods" }, 403],
    ["all types are forbidden", {}, 403],
  ])("is not reported if %s", async (_, match, status) => {
    await using cluster = await EmbeddedCluster.start();
    await using sidecar = await startSidecar(cluster);
    cluster.faults.failRequests({ match, status });
    cluster.faults.breakWatches();
    await cluster.settle({ advance: MINUTE });
    expect(await outageOf(sidecar)).toBeUndefined();
    const err = expect.stringMatching(/^warning: the cache of \S+ is not up to date: .*injected failure/);
    expect(await ask(sidecar, "jobs --exit-code")).toMatchObject({ code: 1, err });
  });
});

function kubeconfigOf(cluster: EmbeddedCluster): string {
  return `--kubeconfig=${fileOf(cluster.kubeconfig())}`;
}

describe("an outage of the API server without a sidecar", () => {
  it.each(["jobs", "cronjobs", "controllers"])("is one message of %s if lists fail with 500", async (command) => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    cluster.faults.failRequests({ match: { verb: "list" }, status: 500 });
    const { out, err } = await run(command, kubeconfigOf(cluster));
    expect(err).toMatch(new RegExp(`^\\w+: the API server ${cluster.url} .*injected failure.*\\n$`));
    expect(out).toMatch(/^(Cannot determine .*\n)?$/);
  });

  it.each(["jobs", "cronjobs", "controllers"])("is one message of %s if nothing responds", async (command) => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    hang(cluster.faults);
    expect(await run(command, kubeconfigOf(cluster), "--request-timeout=50ms")).toEqual({
      code: 1,
      out: "",
      err: expect.stringContaining(`error: the API server ${cluster.url} did not respond in time: `),
    });
  });
});
