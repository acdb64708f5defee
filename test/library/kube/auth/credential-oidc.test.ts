import { KubeConfig } from "@kubernetes/client-node";
import { chmodSync, existsSync, lstatSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { stringify } from "yaml";
import { type Clock, systemClock } from "../../../../src/library/base/index.ts";
import { type Cluster, KubeClient, loadCluster, type LoadClusterOptions } from "../../../../src/library/kube/index.ts";
import { saveTokens } from "../../../../src/library/kube/auth/kubeconfig-tokens.ts";
import { SAVED_FORMS } from "../../../file-forms.ts";
import { oidcUser } from "../connection-cases.ts";
import { idToken, LoopbackNetwork, REFRESHED_ID_TOKEN } from "../loopback-network.ts";
import { type Recorded, recordingEnv } from "../recording-env.ts";
import { kubeconfigText, TemporaryFiles } from "../temporary-files.ts";

let network: LoopbackNetwork;
let files: TemporaryFiles;
let recorded: Recorded;
let cluster: Cluster | undefined;

beforeEach(async () => {
  network = await LoopbackNetwork.start();
  files = new TemporaryFiles();
  recorded = recordingEnv();
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await cluster?.close();
  files[Symbol.dispose]();
  await network[Symbol.asyncDispose]();
});

const jsonWith = (config: object = {}): string =>
  kubeconfigText({
    server: network.url("api"),
    cluster: { "insecure-skip-tls-verify": true },
    user: oidcUser(network, config),
  });
const yamlWith = (config: object = {}): string =>
  `# Mine\n${stringify(JSON.parse(jsonWith(config)), { lineWidth: 0 })}`;
const SAVED = { "id-token": REFRESHED_ID_TOKEN, "refresh-token": "refresh-1" };

async function clientOf(options: LoadClusterOptions): Promise<KubeClient> {
  cluster = await loadCluster({ ...options, env: recorded.env });
  return new KubeClient(cluster);
}

it("refreshes once, and replaces the file behind a link with its mode and comments", async () => {
  const file = files.write("real", yamlWith());
  chmodSync(file, 0o640);
  const kubeconfig = join(files.directory, "link");
  symlinkSync(file, kubeconfig);
  const { ino } = statSync(file);
  const client = await clientOf({ kubeconfig });
  await Promise.all([client.serverVersion(), client.serverVersion()]);
  expect(readFileSync(file, "utf8")).toBe(yamlWith(SAVED));
  expect(statSync(file).mode & 0o777).toBe(0o640);
  expect(statSync(file).ino).not.toBe(ino);
  expect(lstatSync(kubeconfig).isSymbolicLink()).toBe(true);
  expect(readdirSync(files.directory).toSorted()).toEqual(["link", "real"]);
});

it("adds a missing ID token to the file that defines the user, and keeps JSON", async () => {
  const first = files.write("first", "current-context: main");
  const second = files.write("second", jsonWith({ "id-token": undefined }));
  vi.stubEnv("KUBECONFIG", [first, second].join(delimiter));
  await (await clientOf({})).serverVersion();
  expect(readFileSync(first, "utf8")).toBe("current-context: main");
  expect(JSON.parse(readFileSync(second, "utf8"))).toEqual(JSON.parse(jsonWith(SAVED)));
});

it("uses the refresh token that kubectl has saved in the meantime", async () => {
  const config = { "id-token": idToken("first", recorded.clock.now() + 30_000) };
  const kubeconfig = files.write("config", yamlWith(config));
  const client = await clientOf({ kubeconfig });
  await client.serverVersion();
  network.refreshToken = "refresh-7";
  files.write("config", yamlWith({ ...config, "refresh-token": "refresh-7" }));
  await recorded.clock.advance(25_000);
  await client.serverVersion();
  const tokens = network.arrivals.map(({ authorization }) => authorization);
  expect(tokens).toEqual([`Bearer ${config["id-token"]}`, `Bearer ${REFRESHED_ID_TOKEN}`]);
  expect(readFileSync(kubeconfig, "utf8")).toContain("refresh-8");
});

it("warns if it cannot save, and continues with the tokens in memory", async () => {
  const kubeconfig = files.write("config", yamlWith());
  const client = await clientOf({ kubeconfig });
  rmSync(kubeconfig);
  network.idToken = idToken("short", recorded.clock.now() + 30_000);
  await client.serverVersion();
  expect(recorded.warnings).toMatchObject([{ message: expect.stringMatching(/^Cannot save/), fields: { kubeconfig } }]);
  await recorded.clock.advance(25_000);
  await client.serverVersion();
  expect(network.refreshToken).toBe("refresh-2");
});

it("uses the tokens of a process that has refreshed them a moment earlier", async () => {
  const kubeconfig = files.write("config", yamlWith());
  network.refreshToken = SAVED["refresh-token"];
  network.onRefresh = () => void files.write("config", yamlWith(SAVED));
  await (await clientOf({ kubeconfig })).serverVersion();
  expect(network.arrivals).toEqual([{ authorization: `Bearer ${REFRESHED_ID_TOKEN}` }]);
});

it("neither uses nor changes the tokens of another client that has replaced the user", async () => {
  const kubeconfig = files.write("config", yamlWith());
  const client = await clientOf({ kubeconfig });
  const other = yamlWith({ "client-id": "b", "id-token": idToken("b", Date.UTC(2200, 0)), "refresh-token": "b-0" });
  files.write("config", other);
  await client.serverVersion();
  expect(network.arrivals).toEqual([{ authorization: `Bearer ${REFRESHED_ID_TOKEN}` }]);
  expect(readFileSync(kubeconfig, "utf8")).toBe(other);
  expect(recorded.warnings).toHaveLength(1);
});

it("sends no secret to a token endpoint without TLS", async () => {
  network.tokenEndpoint = network.url("plainApi");
  const client = await clientOf({ kubeconfig: files.write("config", yamlWith()) });
  await expect(client.serverVersion()).rejects.toThrow("refers to an address without TLS");
  expect(network.arrivals).toEqual([]);
});

const userWith = (name: string, ...lines: string[]): string =>
  `- name: ${name}\n  user:\n    auth-provider:\n      config:\n        ${["client-id: app", ...lines].join("\n        ")}\n`;

describe("saving tokens", () => {
  const refresh = { user: "u", config: { "client-id": "app" }, tokens: { "id-token": "i-1", "refresh-token": "r-1" } };
  const START = "# Mine\nclusters:\n- name: 0123 # an account\n  cluster:\n    disable-compression: yes\nusers:\n";
  const OLD = ["refresh-token: r-0", "id-token: i-0"];
  const QUOTED = ['refresh-token: "r-1"', 'id-token: "i-1"'];
  const [before, after] = [START + userWith("u", ...OLD), START + userWith("u", "refresh-token: r-1", "id-token: i-1")];

  it.each(SAVED_FORMS)("changes no other byte of a file with %s", async (_, save) => {
    const file = files.write("config", save(before));
    await saveTokens(file, refresh, recorded.clock);
    expect(readFileSync(file)).toEqual(save(after));
  });

  it.each([
    ["the ID token is missing", "", ["refresh-token: r-0"]],
    ["an earlier user has the same tokens", userWith("other", ...OLD), OLD],
  ])("keeps comments and the spelling of values if %s", async (_, others, lines) => {
    const file = files.write("config", START + others + userWith("u", ...lines));
    await saveTokens(file, refresh, recorded.clock);
    expect(readFileSync(file, "utf8")).toBe(START + others + userWith("u", ...QUOTED));
  });

  it.each([
    ["keeps what its holder writes", 1],
    ["ignores one that is left over", Number.POSITIVE_INFINITY],
  ])("waits for the lock, and %s", async (_, heldFor) => {
    const [file, lock] = [files.write("config", before), files.write("config.lock", "")];
    let waits = 0;
    const setTimer: Clock["setTimer"] = (callback) => {
      files.write("config", `${before}# wait ${(waits += 1)}\n`);
      if (waits === heldFor) rmSync(lock);
      return systemClock.setTimer(callback, 0);
    };
    await saveTokens(file, refresh, { ...systemClock, setTimer });
    expect(readFileSync(file, "utf8")).toBe(`${after}# wait ${Math.min(heldFor, 20)}\n`);
    expect(existsSync(lock)).toBe(waits < heldFor);
  });
});

it("saves to a loaded KubeConfig", async () => {
  const kubeconfig = new KubeConfig();
  kubeconfig.loadFromString(jsonWith());
  await (await clientOf({ kubeconfig })).serverVersion();
  expect(kubeconfig.getCurrentUser()?.authProvider).toMatchObject({ config: SAVED });
});

it.each([
  [{ "refresh-token": "s3cret" }, "rejected the refresh token (invalid_grant): log in again"],
  [{ "client-secret": "s3cret" }, "rejected the refresh token (invalid_client)"],
  [{ "refresh-token": undefined }, "needs idp-issuer-url, client-id and refresh-token"],
  [{ "idp-certificate-authority": undefined }, "check idp-issuer-url and idp-certificate-authority"],
])("fails with %j, and leaves the file alone", async (config, message) => {
  const kubeconfig = files.write("config", yamlWith(config));
  const thrown: unknown = await (await clientOf({ kubeconfig })).serverVersion().catch((error: unknown) => error);
  expect(thrown).toMatchObject({ code: "API_CREDENTIALS_UNAVAILABLE", message: expect.stringContaining(message) });
  expect(String(thrown)).not.toContain("s3cret");
  expect(readFileSync(kubeconfig, "utf8")).toBe(yamlWith(config));
});
