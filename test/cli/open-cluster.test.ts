import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { main } from "../../src/cli/index.ts";
import { type ConnectionCase, connectionCases, distinctArrivals, prepare } from "../library/kube/connection-cases.ts";
import { LoopbackNetwork } from "../library/kube/loopback-network.ts";
import { TemporaryFiles } from "../library/kube/temporary-files.ts";
import { memoryTerminal } from "./memory-terminal.ts";

let network: LoopbackNetwork;
let files: TemporaryFiles;

beforeEach(async () => {
  network = await LoopbackNetwork.start();
  files = new TemporaryFiles();
  const inherited = Object.keys(process.env).filter((name) => /_proxy$|^SSL_CERT_|^KUBERNETES_/i.test(name));
  for (const name of inherited) vi.stubEnv(name, undefined);
});

afterEach(async () => {
  vi.unstubAllEnvs();
  files[Symbol.dispose]();
  await network[Symbol.asyncDispose]();
});

async function run(argv: string[], setup: ConnectionCase[1], signal?: AbortSignal): Promise<[number, string]> {
  const { flags, env } = prepare(["", setup], network, files);
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const terminal = memoryTerminal({ STALEWATCH_LOG_LEVEL: "debug" });
  const code = await main([...argv, ...flags], { terminal, ...(signal && { signal }) });
  return [code, terminal.stdout() + terminal.stderr()];
}

it.for(connectionCases)("connects like kubectl with %s, and prints no credential", async ([, setup, arrival]) => {
  const [code, printed] = await run(["jobs", "-v=9"], setup);
  expect({ code, printed }).toMatchObject({ code: arrival ? 0 : 1 });
  expect(distinctArrivals(network)).toEqual(arrival ? [arrival] : []);
  expect(printed).not.toMatch(/s3cret|own-token|refresh-\d|e30\./);
});

const WITHOUT_LISTENERS = ["metrics", "health-probe", "status"].map((name) => `--${name}-bind-address=0`);

it.each([["cronjobs"], ["controllers"], ["doctor"], ["lag"], ["record"], ["run", ...WITHOUT_LISTENERS]])(
  "%s has the connection flags",
  async (...argv) => {
    const stop = new AbortController();
    const output = argv[0] === "record" ? [`--output=${files.directory}/recording`] : [];
    const running = run([...argv, ...output], { flags: ["--token=s3cret", "--as=ann", "-v=6"] }, stop.signal);
    await expect.poll(() => network.arrivals.length, { timeout: 20_000 }).toBeGreaterThan(0);
    stop.abort();
    const [, printed] = await running;
    expect(distinctArrivals(network)).toEqual([{ authorization: "Bearer s3cret", as: { user: ["ann"] } }]);
    expect(printed).not.toContain("s3cret");
  },
);

it("prints requests from -v=6", async () => {
  const request = /^note: GET https:\/\/127\.0\.0\.1:\d+\/apis\/batch\/v1\/jobs\S* 200 after \d+ms$/m;
  expect((await run(["jobs", "-v=6"], {}))[1]).toMatch(request);
  expect((await run(["jobs", "-v=5"], {}))[1]).not.toMatch(request);
});

it.each(["http", "https", "socks5"] as const)("names a proxy with %s that rejects the login", async (kind) => {
  network.refusesLogin = true;
  const [code, printed] = await run(["jobs", "-v=9"], {
    cluster: { "proxy-url": network.url(kind, "ann:s3cret@127.0.0.1") },
  });
  expect(code).toBe(1);
  expect(printed).toContain(`proxy ${network.url(kind)} did not connect to 127.0.0.1:`);
  expect(printed).toContain("check the username and password in the proxy URL");
  expect(printed).not.toContain("s3cret");
});

it.each(["http", "socks5"] as const)("leaves the name of the server to a proxy with %s", async (kind) => {
  const server = network.url("api", "api.test");
  const [code] = await run(["jobs"], { server, cluster: { "proxy-url": network.url(kind) } });
  expect(code).toBe(0);
  expect(new Set(network.destinations)).toEqual(new Set([new URL(server).host]));
});

it("prefers --token to a token file", async () => {
  await run(["jobs", "--token=flag"], { user: { tokenFile: files.write("token", "file") } });
  expect(distinctArrivals(network)).toEqual([{ authorization: "Bearer flag" }]);
});

it("rejects a connection flag together with --sidecar", async () => {
  const [code, printed] = await run(["jobs", "--as=ann", "--sidecar", network.url("plainApi")], {});
  expect(code).toBe(2);
  expect(printed).toContain("--as cannot be used with --sidecar");
});
