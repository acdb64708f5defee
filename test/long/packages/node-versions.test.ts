import { once } from "node:events";
import { readdirSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { packedProduct } from "../../real/harness/packed-product.ts";
import { Machine, NODE_20, pin, type Shell } from "./installation/machine.ts";
import { loadEntryPoints, loads, runController } from "./installation/programs.ts";

const NOTE = `note: .*${NODE_20}.*${pin.version}.*STALEWATCH_DOWNLOAD_NODE=false.*`;
const REFUSAL = `error: .*${NODE_20}.*npx -p node@24 stalewatch`;

/** Matches output that has exactly one line for each pattern. */
const linesLike = (...patterns: string[]): unknown => expect.stringMatching(`^${patterns.join("\n")}\n$`);

const machine = new Machine();
let node20: string;

beforeAll(async () => {
  node20 = await machine.installNode(NODE_20);
});
afterAll(() => machine[Symbol.dispose]());

describe.each([
  ["a tarball", () => Promise.resolve(packedProduct().tarball)],
  ["a Git URL", () => machine.gitUrl()],
])("the package, installed with Node 20 from %s", (_, source) => {
  let shell: Shell;

  beforeAll(async () => {
    const project = machine.project();
    await project.withPath(node20).output("npm", "install", await source());
    shell = project.withPath(join(project.folder, "node_modules/.bin"));
  });

  test("runs the demo with Node 24", async () => {
    const result = await shell.run("stalewatch", "demo", "--for", "1s");
    expect(result).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("TerraformRun"),
      stderr: "",
    });
  });

  test("runs the demo with Node 20", async () => {
    const result = await shell.withPath(node20).run("kubectl-stalewatch", "demo", "--for", "1s");
    expect(result).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("TerraformRun"),
      stderr: linesLike(NOTE),
    });
  });

  test("runs a controller", async () => {
    expect(await runController(shell)).toContain("default/one\n");
  });

  test("loads every entry point", async () => {
    expect(await loadEntryPoints(shell)).toEqual(loads.map(() => "loaded"));
  });
});

describe("with Node 20", () => {
  let shell: Shell;

  beforeAll(() => {
    const { project } = packedProduct();
    shell = machine.shell(project).withPath(join(project, "node_modules/.bin")).withPath(node20);
  });

  test("every entry point fails with the version that it needs", async () => {
    const error = expect.stringMatching(`^UNSUPPORTED_NODE .*22.19.*${NODE_20}.*npx -p node@24`) as unknown;
    expect(await loadEntryPoints(shell)).toEqual(loads.map(() => error));
  });

  test("a command reads standard input and returns its exit code", async () => {
    const failed = { type: "Failed", status: "True", reason: "DeadlineExceeded", lastTransitionTime: new Date() };
    const metadata = { namespace: "shop", name: "from-stdin", uid: "1", creationTimestamp: new Date() };
    const job = { apiVersion: "batch/v1", kind: "Job", metadata, spec: { template: { spec: { containers: [] } } } };
    const { child, result } = shell.start("stalewatch", "jobs", "-f", "-", "--exit-code");
    child.stdin.end(JSON.stringify({ ...job, status: { conditions: [failed] } }));
    expect(await result).toMatchObject({ code: 10, stdout: expect.stringContaining("from-stdin") });
  });

  test.each([
    ["SIGTERM", "the launcher", { code: 0, signal: null }],
    ["SIGINT", "the launcher", { code: 0, signal: null }],
    ["SIGHUP", "the launcher", { code: null, signal: "SIGHUP" }],
    ["SIGKILL", "the process group", { code: null, signal: "SIGKILL" }],
  ])("%s to %s ends the demo with %j", async (signal, receiver, end) => {
    const demo = shell.with({ TMPDIR: machine.emptyFolder() }).start("stalewatch", "demo");
    await demo.printed("TerraformRun");
    process.kill(receiver === "the launcher" ? demo.pid : -demo.pid, signal);
    expect(await demo.result).toMatchObject(end);
  });

  test("Ctrl-C reaches the command only once", async () => {
    // The operating system would merge two signals that arrive together, so the launcher is stopped until the first has arrived.
    const command = `
      process.on("SIGINT", () => {
        console.log("got SIGINT");
        process.kill(process.ppid, "SIGCONT");
        setTimeout(() => process.kill(process.ppid, "SIGTERM"), 500).unref();
      });
      process.on("SIGTERM", () => process.stdin.destroy()).stdin.resume();
      process.kill(process.ppid, "SIGSTOP");
      console.log("ready");`;
    const launcher = `
      import { replaceProcess } from "./node_modules/stalewatch/bin/child.js";
      await replaceProcess(process.execPath, ["-e", process.env.COMMAND]);`;
    // script provides the terminal. It would stop together with its child, so a shell is in between.
    const line = 'trap : INT; node --input-type=module -e "$LAUNCHER"; exit $?';
    const terminal = shell
      .with({ COMMAND: command, LAUNCHER: launcher, SHELL: "/bin/sh" })
      .start("script", "-qec", line, "/dev/null");
    await terminal.printed("ready");
    terminal.child.stdin.write("\x03");
    const { code, stdout } = await terminal.result;
    expect([code, stdout.match(/got SIGINT/g)]).toEqual([0, ["got SIGINT"]]);
  });

  test("STALEWATCH_DOWNLOAD_NODE=false makes the commands refuse", async () => {
    const result = await shell.with({ STALEWATCH_DOWNLOAD_NODE: "false" }).run("stalewatch", "version");
    expect(result).toMatchObject({ code: 2, stdout: "", stderr: linesLike(REFUSAL) });
  });

  test("the commands refuse if the registry does not have Node", async () => {
    const cache = machine.emptyFolder();
    const registry = await startRegistry((_, response) => void response.writeHead(404).end());
    const offline = shell.with({ XDG_CACHE_HOME: cache, npm_config_registry: registry.url });
    const reason = `note: .*${pin.name}@${pin.version}.*E404`;
    expect(await offline.run("stalewatch", "version")).toMatchObject({
      code: 2,
      stderr: linesLike(NOTE, reason, REFUSAL),
    });
    expect(readdirSync(join(cache, "stalewatch/node"))).toEqual([]);
  });

  test("a second start needs no registry", async () => {
    await shell.output("stalewatch", "version");
    const registry = await startRegistry((_, response) => void response.writeHead(404).end());
    const version = await shell.with({ npm_config_registry: registry.url }).output("stalewatch", "version");
    expect(version).toContain(`Node ${pin.version},`);
  });

  test("an interrupted download leaves no file", async () => {
    const cache = machine.emptyFolder();
    const registry = await startRegistry(() => {});
    const started = shell.with({ XDG_CACHE_HOME: cache, npm_config_registry: registry.url }).start("stalewatch");
    await registry.requested;
    process.kill(-started.pid, "SIGINT");
    expect(await started.result).toMatchObject({ signal: "SIGINT", stderr: linesLike(NOTE) });
    expect(readdirSync(join(cache, "stalewatch/node"))).toEqual([]);
  });
});

describe("with Node 22.18, which can replace its process", () => {
  let shell: Shell;

  beforeAll(async () => {
    const { project } = packedProduct();
    const node = await machine.installNode("22.18.0");
    shell = machine.shell(project).withPath(join(project, "node_modules/.bin")).withPath(node);
  });

  test("every entry point fails", async () => {
    expect(await loadEntryPoints(shell)).toEqual(loads.map(() => expect.stringMatching(/^UNSUPPORTED_NODE /)));
  });

  test("a command gets its arguments and variables, and returns its exit code", async () => {
    expect(await shell.output("stalewatch", "version")).toContain(`Node ${pin.version},`);
    const result = await shell.with({ STALEWATCH_SYNC_PERIOD: "soon" }).run("stalewatch", "run");
    const stderr = expect.stringMatching(/^note: Node 22.18.0 .*\nerror: invalid STALEWATCH_SYNC_PERIOD .*\n$/);
    expect(result).toMatchObject({ code: 2, stderr });
  });

  test.each([
    ["SIGTERM", "the process group", { code: 0, signal: null }],
    ["SIGINT", "the process group", { code: 0, signal: null }],
    ["SIGKILL", "the process", { code: null, signal: "SIGKILL" }],
  ])("%s to %s ends the demo with %j", async (signal, receiver, end) => {
    const demo = shell.with({ TMPDIR: machine.emptyFolder() }).start("stalewatch", "demo");
    await demo.printed("TerraformRun");
    process.kill(receiver === "the process" ? demo.pid : -demo.pid, signal);
    expect(await demo.result).toMatchObject(end);
  });
});

async function startRegistry(listener: RequestListener): Promise<{ url: string; requested: Promise<unknown> }> {
  const server = createServer(listener);
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requested: once(server, "request") };
}
