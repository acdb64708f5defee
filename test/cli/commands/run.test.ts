import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { main } from "../../../src/cli/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type MemoryTerminal, memoryTerminal } from "../memory-terminal.ts";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";
import { stalewatch } from "../run-command.ts";
import { forward } from "../serve.ts";

const freePorts = ["--metrics-bind-address", "--health-probe-bind-address", "--status-bind-address"].map(
  (flag) => `${flag}=127.0.0.1:0`,
);
const tls = join(import.meta.dirname, "../tls");

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "stalewatch-run-"));
});
afterAll(() => rmSync(folder, { recursive: true }));

const startCluster = (): Promise<EmbeddedCluster> => EmbeddedCluster.start({ http: true, users: { valid: "jane" } });

/** Concurrent tests start their own. */
let cluster: EmbeddedCluster;
beforeEach(async () => {
  const started = (cluster = await startCluster());
  return () => started[Symbol.asyncDispose]();
});

interface Kubeconfig {
  clusters: [{ cluster: Record<string, unknown> }];
  users: [{ user: Record<string, unknown> }];
  [field: string]: unknown;
}

/** Writes a changed kubeconfig of the embedded cluster to a file. */
function kubeconfig(change: (config: Kubeconfig) => void = () => {}, of = cluster): string {
  const config = parse(of.kubeconfig()) as Kubeconfig;
  change(config);
  const path = join(mkdtempSync(join(folder, "test-")), "kubeconfig");
  writeFileSync(path, stringify(config));
  return path;
}

/** Runs `stalewatch run` until `during` resolves. Returns its exit code. */
async function runUntil(argv: readonly string[], during: (terminal: MemoryTerminal) => Promise<void>): Promise<number> {
  const terminal = memoryTerminal();
  const stop = new AbortController();
  const running = main(["run", ...freePorts, ...argv], { terminal, signal: stop.signal });
  const early = running.then(() => Promise.reject(new Error(`run ended early: ${terminal.stderr()}`)));
  await Promise.race([during(terminal), early]);
  early.catch(() => {}); // the test ends it now
  stop.abort();
  const code = await running;
  expect(terminal.stdout()).toBe("");
  for (const line of terminal.stderr().trimEnd().split("\n")) expect(JSON.parse(line)).toHaveProperty("message");
  return code;
}

/** Runs `stalewatch run` with settings that it rejects. */
function runFails(...argv: string[]) {
  return stalewatch("run", "--log-level=error", ...argv);
}

async function listen(server: Server): Promise<number> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

describe("stalewatch run", () => {
  it("logs its addresses and exits with 0 when stopped", async () => {
    cluster.objects.create(resources.jobs, { metadata: { name: "a" }, spec: { template: { spec: {} } } });
    const code = await runUntil(["--kubeconfig", kubeconfig()], async (terminal) => {
      const line = JSON.parse(await terminal.whenErr(/"listener":"status"/)) as { url: string };
      await terminal.whenErr(/"Watching cluster"/);
      const response = await fetch(`${line.url}/api/v1/jobs`, { headers: { connection: "close" } });
      expect(await response.json()).toHaveProperty("findings");
    });
    expect(code).toBe(0);
    await expect.poll(() => cluster.openWatches()).toBe(0); // the API server notices later
  });

  it("exits with 0 on SIGTERM", async () => {
    const bin = join(import.meta.dirname, "../../../bin/stalewatch.js");
    const child = spawn(process.execPath, [bin, "run", ...freePorts, "--kubeconfig", kubeconfig()], { stdio: "pipe" });
    const lines: string[] = [];
    for await (const chunk of child.stderr) {
      lines.push(String(chunk));
      if (lines.join("").includes('"Watching cluster"')) break;
    }
    child.kill("SIGTERM");
    const [code] = (await once(child, "exit")) as [number];
    expect(code).toBe(0);
  });
});

// The sidecar waits some seconds before it logs a problem.
describe.concurrent("stalewatch run keeps running and logs a remedy for", () => {
  const bad: Record<
    string,
    {
      change: (config: Kubeconfig, stack: AsyncDisposableStack) => void | Promise<void>;
      argv?: string[];
      logged: RegExp;
    }
  > = {
    "an unreachable server": {
      change: async ({ clusters }) => {
        const free = createServer();
        const port = await listen(free);
        free.close();
        clusters[0].cluster["server"] = `http://127.0.0.1:${port}`;
      },
      logged: /127\.0\.0\.1:\d+.*check that the API server is running/,
    },
    "an expired token": {
      change: async ({ clusters: [{ cluster }], users }, stack) => {
        // A token is only sent over TLS.
        const origin = String(cluster["server"]);
        const proxy = stack.use(
          await LoopbackServer.start((request, response) => forward(origin, request, response), { tls: true }),
        );
        Object.assign(cluster, { server: proxy.url, "insecure-skip-tls-verify": true });
        users[0].user["token"] = "expired-token-value";
      },
      logged: /401.*renew the token/,
    },
  };

  it.each(Object.entries(bad))("%s", async (_, { change, logged }) => {
    await using own = await startCluster();
    const config = parse(own.kubeconfig()) as Kubeconfig;
    await using stack = new AsyncDisposableStack();
    await change(config, stack);
    const path = join(mkdtempSync(join(folder, "test-")), "bad");
    writeFileSync(path, stringify(config));
    const code = await runUntil(["--kubeconfig", path], async (terminal) => {
      await terminal.whenErr(logged);
      expect(terminal.stderr()).not.toContain("expired-token-value");
    });
    expect(code).toBe(0);
  });

  it("a certificate of an unknown authority", async () => {
    await using own = await startCluster();
    const server = createTlsServer({
      cert: readFileSync(join(tls, "server.crt")),
      key: readFileSync(join(tls, "server.key")),
    });
    const port = await listen(server);
    const path = kubeconfig(({ clusters }) => {
      const ca = readFileSync(join(tls, "other-ca.crt")).toString("base64");
      clusters[0].cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority-data": ca };
    }, own);
    const code = await runUntil(["--kubeconfig", path], async (terminal) => {
      await terminal.whenErr(/certificate.*: set certificate-authority in the kubeconfig/);
    });
    expect(code).toBe(0);
    server.close();
  });

  it("a forbidden list and watch", async () => {
    await using own = await startCluster();
    own.forbid({ resource: "jobs" });
    const code = await runUntil(["--kubeconfig", kubeconfig(undefined, own)], async (terminal) => {
      await terminal.whenErr(
        /apiGroups: \[\\"batch\\"\], resources: \[\\"jobs\\"\], verbs: \[\\"list\\", \\"watch\\"\]/,
      );
    });
    expect(code).toBe(0);
  });

  it("a missing resource type", async () => {
    await using own = await startCluster();
    const code = await runUntil(
      ["--kubeconfig", kubeconfig(undefined, own), "--watch-resource", "batch/v1/job"],
      async (terminal) => {
        await terminal.whenErr(/does not serve job\.v1\.batch: did you mean batch\/v1\/jobs\?/);
      },
    );
    expect(code).toBe(0);
  });
});

describe("stalewatch run ends immediately with", () => {
  it("a kubeconfig without current-context", async () => {
    const path = kubeconfig((config) => delete config["current-context"]);
    const { code, err } = await runFails("--kubeconfig", path);
    expect(code).toBe(1);
    expect(err).toMatch(/^error: [^\n]*kubeconfig[^\n]*current context[^\n]*--context[^\n]*\n$/);
  });

  it("a missing kubeconfig", async () => {
    const { code, err } = await runFails("--kubeconfig", join(folder, "nowhere"));
    expect(code).toBe(1);
    expect(err).toMatch(/^error: [^\n]*nowhere[^\n]*\n$/);
  });

  it("an unknown context", async () => {
    const { code, err } = await runFails("--kubeconfig", kubeconfig(), "--context", "prod");
    expect(code).toBe(1);
    expect(err).toMatch(/^error: [^\n]*prod[^\n]*\n$/);
  });

  it("a port in use", async () => {
    const taken = createServer();
    const address = `127.0.0.1:${await listen(taken)}`;
    const { code, err } = await runFails("--kubeconfig", kubeconfig(), `--metrics-bind-address=${address}`);
    expect(code).toBe(1);
    expect(err).toBe(
      `error: --metrics-bind-address: ${address} is already in use: stop the other process, or use another port\n`,
    );
    taken.close();
  });

  it.each([["--status-bind-address=localhost", /invalid address "localhost"/]])(
    "an invalid value: %s",
    async (argument, message) => {
      const { code, err } = await runFails("--kubeconfig", kubeconfig(), ...freePorts, ...argument.split(" "));
      expect(code).toBe(2);
      expect(err).toMatch(message);
      expect(err.split("\n")).toHaveLength(2);
    },
  );

  it("an unknown key in the configuration file", async () => {
    const path = join(folder, "config.yaml");
    writeFileSync(path, "max-serie: 4\n");
    const { code, err } = await runFails("--config", path);
    expect(code).toBe(2);
    expect(err).toBe(`error: ${path}: unknown key max-serie: did you mean max-series?\n`);
  });
});

const doctor = (...argv: string[]) => stalewatch("doctor", "--kubeconfig", kubeconfig(), ...argv);

describe("stalewatch doctor", () => {
  it("prints a line per check and exits with 0 if all succeed", async () => {
    const { code, out } = await doctor();
    expect(code).toBe(0);
    const [checks = "", summary] = out.split("\n\n");
    expect(summary).toBe("No check failed. Cannot determine whether alerts arrive.\n");
    const lines = checks.split("\n");
    expect(lines.map((line) => line.slice(0, 17).trimEnd())).toEqual([
      "ok    tracing",
      "ok    cluster",
      "ok    version",
      "ok    clock",
      ...Array.from({ length: 4 }, () => "ok    access"),
      "ok    profiles",
      ...Array.from({ length: 3 }, () => "ok    access"),
      "ok    coverage",
      ...Array.from({ length: 4 }, () => "ok    access"),
    ]);
  });

  it.each([
    [["--metrics-bind-address=:8444"], true],
    [["--metrics-bind-address=127.0.0.1:8444"], false],
    [["--metrics-bind-address=:8444", "--metrics-secure=false"], false],
    [["--status-bind-address=:8083"], true],
  ])("with %j checks the permission to review tokens: %s", async (argv, isChecked) => {
    cluster.forbid({ verb: "create", resource: "tokenreviews" });
    const { code, out } = await doctor(...argv);
    expect(code).toBe(isChecked ? 1 : 0);
    expect(out.includes('resources: ["tokenreviews"], verbs: ["create"]}')).toBe(isChecked);
  });

  it("exits with 1 and prints the missing RBAC rule in each format", async () => {
    cluster.forbid({ verb: "list", resource: "namespaces" });
    const rule = 'add to a ClusterRole: {apiGroups: [""], resources: ["namespaces"], verbs: ["list"]}';
    const message = "cannot list namespaces in the cluster to explain stuck Jobs";
    expect(await doctor()).toMatchObject({
      code: 1,
      out: expect.stringContaining(`FAIL  access       ${message}: ${rule}\n`) as string,
    });
    const json = JSON.parse((await doctor("-o", "json")).out) as unknown[];
    expect(json.at(-2)).toEqual({
      check: "access",
      ok: false,
      message,
      remedy: rule,
    });
    expect((parse((await doctor("-o", "yaml")).out) as unknown[]).at(-2)).toEqual(json.at(-2));
  });
});
