import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { trace } from "@opentelemetry/api";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import type { ControllersReport, ControllerView } from "../../../../src/controllers/index.ts";
import type { SidecarOptions } from "../../../../src/sidecar/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";
import { addJob } from "../../../jobs/rig.ts";
import { type Rig, startSidecar } from "../../../sidecar/rig.ts";
import { folderOf } from "../../sources/files.ts";
import { type Logs, withLogs } from "../kubelet.ts";
import { addOperator, logAt, type Operator, refusedLine, registerRoles, type Writer } from "../operators.ts";
import { stalewatch } from "../../../cli/run-command.ts";

const NAME = "widget-operator";
const MINUTE = 60_000;

let cluster: EmbeddedCluster;
let operator: Operator;
let sidecar: Rig;
let transport: Logs;
let log: Writer | number;
let stateDir: string;

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  registerRoles(cluster);
  operator = addOperator(cluster, NAME);
  log = {
    from: cluster.clock.now(),
    everyMs: 20_000,
    textAt: () => refusedLine(NAME, " <b>marker</b> password=hunter2"),
  };
});
afterEach(async () => {
  await sidecar.stop();
  await cluster[Symbol.asyncDispose]();
});

async function start(options: Partial<SidecarOptions> = { controllerLogs: true }): Promise<void> {
  transport = withLogs(
    (_, path) => (typeof log === "number" ? log : logAt(log, path, cluster.clock)),
    cluster.transport(),
  );
  stateDir = folderOf({});
  sidecar = await startSidecar(cluster, { cluster: { server: "embedded", transport }, stateDir, ...options });
}

/** Starts a sidecar, and lets a change wait until it is a finding. */
async function waited(options?: Partial<SidecarOptions>): Promise<void> {
  await start(options);
  await cluster.settle({ advance: MINUTE });
  await Promise.all([operator.change(), cluster.settle({ advance: 12 * MINUTE })]);
}

function rowIn({ controllers }: ControllersReport): ControllerView | undefined {
  return controllers.find(({ name }) => name === NAME);
}

const row = async (): Promise<ControllerView | undefined> => rowIn(await sidecar.json("/api/v1/controllers"));

async function printed(...flags: readonly string[]): Promise<string> {
  return (await stalewatch("controllers", NAME, `--sidecar=${sidecar.urls.status}`, ...flags)).out;
}

describe("a sidecar with --controller-logs", () => {
  it("finds the cause without being asked, and shows its line only on the page, in the API and on request", async () => {
    const exporter = new InMemorySpanExporter();
    const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
    trace.setGlobalTracerProvider(provider);
    onTestFinished(() => trace.disable());
    await waited({ controllerLogs: true, traceNoop: true });
    expect(await row()).toMatchObject({
      finding: { cause: "forbidden" },
      log: { pod: operator.pod, line: { text: expect.stringContaining("<b>marker</b> password=***") } },
    });
    const page = (await sidecar.get("status", "/?show=controllers")).body;
    expect(page).toContain("&#60;b&#62;marker&#60;/b&#62;");
    expect(page).not.toMatch(/<b>marker|hunter2/);
    expect(await printed("--logs")).toContain("marker");

    const metrics = (await sidecar.get("metrics", "/metrics")).body;
    expect(metrics).toContain('cause="forbidden"');
    const others = [metrics, await printed("-o", "json")];
    addJob(cluster, "traced");
    await cluster.settle({ advance: 2 * MINUTE });
    await sidecar.stop();
    await provider.forceFlush();
    const spans = exporter
      .getFinishedSpans()
      .map(({ name, attributes, events, status }) => [name, attributes, events, status]);
    expect(spans).not.toEqual([]);
    const files = readdirSync(stateDir).map((name) => readFileSync(join(stateDir, name), "utf8"));
    expect([...others, ...files, JSON.stringify([sidecar.lines, spans])].join()).not.toMatch(/marker|hunter2/);
  });

  it("keeps the cause of a wait when the log falls silent, until a new run has not repeated it", async () => {
    await waited();
    log = { from: cluster.clock.now(), everyMs: 20_000, textAt: () => "idle" };
    expect((await row())?.finding?.cause).toBe("forbidden");
    await cluster.settle({ advance: 5 * MINUTE });
    expect((await row())?.finding?.cause).toBe("forbidden");
    operator.restart();
    await cluster.settle({ advance: 2 * MINUTE });
    expect((await row())?.finding?.cause).toBe("forbidden");
    await cluster.settle({ advance: 3 * MINUTE });
    expect((await row())?.why).toContain("it has restarted since then");
  });

  it("raises a finding although nothing waits, and ends it after a restart of the container", async () => {
    await start();
    await cluster.settle({ advance: 8 * MINUTE });
    expect(await row()).toMatchObject({ status: "warning", waiting: 0, finding: { cause: "forbidden" } });
    operator.restart();
    log = { from: cluster.clock.now(), everyMs: 20_000, textAt: () => "idle" };
    await cluster.settle({ advance: 2 * MINUTE });
    expect((await row())?.finding).toBeNull();
    expect((await row())?.log).toEqual({
      pod: operator.pod,
      container: "manager",
      previous: false,
      isUnfinished: true,
    });
  });

  it("quotes the last line of a crash on the page and on request, but not in a pipe or a metric", async () => {
    log = { from: cluster.clock.now(), everyMs: 20_000, textAt: () => "fatal: the marker is missing" };
    await start();
    await cluster.settle({ advance: MINUTE });
    operator.crash();
    await cluster.settle({ advance: 12 * MINUTE });
    expect((await row())?.why).toMatch(/exited with code 3.*Its log says: fatal: the marker is missing$/);
    expect((await sidecar.get("status", "/")).body).toContain("the marker is missing");
    expect(await printed("--logs")).toContain("the marker is missing");
    const others = [await printed(), await printed("-o", "json"), (await sidecar.get("metrics", "/metrics")).body];
    expect(others.map((text) => [text.includes("exited with code 3"), text.includes("marker")])).toEqual([
      [true, false],
      [true, false],
      [true, false],
    ]);
  });

  it("keeps the finding if the log is forbidden, and says so", async () => {
    log = 403;
    await waited();
    expect(await row()).toMatchObject({ status: "warning", noLog: "Forbidden" });
    expect((await sidecar.get("status", "/")).body).toContain("requires permission to get pods/log");
    expect(transport.paths).toHaveLength(2);
  });

  it.each<[Partial<SidecarOptions>, string | undefined]>([
    [{ keepLogs: true }, undefined],
    [{ controllerLogs: true, controllerLogsNamespaces: ["shop"] }, "Excluded"],
  ])("is the only one that reads them: not with %j", async (options, noLog) => {
    await waited(options);
    const { status, noLog: actual } = (await row()) ?? {};
    expect([status, actual, transport.paths]).toEqual(["warning", noLog, []]);
  });
});
