import { once } from "node:events";
import { readdirSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { packedProduct } from "./harness/packed-product.ts";
import { Machine, NODE_20, pin, type Shell } from "./installation/machine.ts";
import { loadEntryPoints, loads, runController } from "./installation/programs.ts";

const NOTE = `note: Node ${NODE_20} is not supported, so Stalewatch uses Node ${pin.version} from npm (STALEWATCH_DOWNLOAD_NODE=false turns this off)\n`;
const REFUSAL = `error: Node ${NODE_20} is not supported: use Node 24, as in npx -p node@24 stalewatch\n`;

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
  }, 600_000);

  test("runs the demo with Node 24", async () => {
    const result = await shell.run("stalewatch", "demo", "--for", "1s");
    expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining("A stuck Job"), stderr: "" });
  });

  test("runs the demo with Node 20", async () => {
    const result = await shell.withPath(node20).run("kubectl-stalewatch", "demo", "--for", "1s");
    expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining("A stuck Job"), stderr: NOTE });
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
    const error = `UNSUPPORTED_NODE stalewatch needs Node 22.19 or newer, but this is Node ${NODE_20}: use Node 24, as in npx -p node@24 node FILE`;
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
    ["SIGINT", "the process group", { code: 0, signal: null }],
    ["SIGHUP", "the launcher", { code: null, signal: "SIGHUP" }],
    ["SIGKILL", "the launcher", { code: null, signal: "SIGKILL" }],
  ])("%s to %s ends the demo with %j", async (signal, receiver, end) => {
    const demo = shell.with({ TMPDIR: machine.emptyFolder() }).start("stalewatch", "demo");
    await demo.printed("A stuck Job");
    process.kill(receiver === "the launcher" ? demo.pid : -demo.pid, signal);
    expect(await demo.result).toMatchObject(end);
  });

  test("Ctrl-C reaches the command only once", async () => {
    const command = `
      process.on("SIGINT", () => console.log("SIGINT")).on("SIGTERM", () => process.stdin.destroy());
      process.stdin.resume();
      console.log("ready");`;
    const script = `
      import { runChild } from "./node_modules/stalewatch/bin/child.js";
      const ended = runChild("node", ["-e", process.argv[1]], { stdio: "inherit" });
      console.log("forwarding");
      await ended;`;
    const launcher = shell.start("node", "--input-type=module", "-e", script, command);
    await launcher.printed("forwarding");
    await launcher.printed("ready");
    // The operating system would merge two signals that arrive together.
    process.kill(launcher.pid, "SIGSTOP");
    process.kill(-launcher.pid, "SIGINT");
    await launcher.printed("SIGINT");
    process.kill(launcher.pid, "SIGCONT");
    process.kill(launcher.pid, "SIGTERM");
    expect((await launcher.result).stdout.match(/SIGINT/g)).toEqual(["SIGINT"]);
  });

  test("STALEWATCH_DOWNLOAD_NODE=false makes the commands refuse", async () => {
    const result = await shell.with({ STALEWATCH_DOWNLOAD_NODE: "false" }).run("stalewatch", "version");
    expect(result).toMatchObject({ code: 2, stdout: "", stderr: REFUSAL });
  });

  test("the commands refuse if the registry does not have Node", async () => {
    const cache = machine.emptyFolder();
    const registry = await startRegistry((_, response) => void response.writeHead(404).end());
    const offline = shell.with({ XDG_CACHE_HOME: cache, npm_config_registry: registry.url });
    const reason = `note: cannot get ${pin.name}@${pin.version}: npm failed with E404\n`;
    expect(await offline.run("stalewatch", "version")).toMatchObject({ code: 2, stderr: NOTE + reason + REFUSAL });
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
    expect(await started.result).toMatchObject({ signal: "SIGINT", stderr: NOTE });
    expect(readdirSync(join(cache, "stalewatch/node"))).toEqual([]);
  });
});

async function startRegistry(listener: RequestListener): Promise<{ url: string; requested: Promise<unknown> }> {
  const server = createServer(listener);
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requested: once(server, "request") };
}
