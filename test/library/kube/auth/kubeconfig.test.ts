import { chmodSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { loadCluster } from "../../../../src/library/kube/index.ts";
import { kubeconfigText, TemporaryFiles } from "../temporary-files.ts";

let files: TemporaryFiles;

beforeEach(() => {
  files = new TemporaryFiles();
  vi.stubEnv("KUBECONFIG", "");
  vi.stubEnv("HOME", files.directory);
  vi.stubEnv("KUBERNETES_SERVICE_HOST", undefined);
});

afterEach(() => {
  vi.unstubAllEnvs();
  files[Symbol.dispose]();
});

const main = kubeconfigText({ server: "https://main.test:6443", context: { namespace: "shop" } });

describe("loadCluster", () => {
  it("reads the given file", async () => {
    await expect(loadCluster({ kubeconfig: files.write("config", main) })).resolves.toMatchObject({
      server: "https://main.test:6443",
      contextName: "main",
      namespace: "shop",
      source: "kubeconfig",
      transport: { host: "main.test:6443" },
    });
  });

  it("defaults to the port of the scheme and to the namespace default", async () => {
    const kubeconfig = files.write("config", kubeconfigText({ server: "https://main.test/" }));
    await expect(loadCluster({ kubeconfig })).resolves.toMatchObject({
      namespace: "default",
      transport: { host: "main.test:443" },
    });
  });

  it("merges the files in KUBECONFIG, prefers earlier ones and ignores missing ones", async () => {
    const first = files.write("first", main);
    const second = files.write(
      "second",
      JSON.stringify({
        "current-context": "other",
        clusters: [
          { name: "c", cluster: { server: "https://shadowed.test" } },
          { name: "d", cluster: { server: "https://other.test" } },
        ],
        users: [],
        contexts: [{ name: "other", context: { cluster: "d", user: "u" } }],
      }),
    );
    vi.stubEnv("KUBECONFIG", ["/does/not/exist", first, second].join(delimiter));
    await expect(loadCluster()).resolves.toMatchObject({ contextName: "main", server: "https://main.test:6443" });
    await expect(loadCluster({ context: "other" })).resolves.toMatchObject({ server: "https://other.test" });
  });

  it("falls back to ~/.kube/config", async () => {
    const { mkdirSync } = await import("node:fs");
    mkdirSync(join(files.directory, ".kube"));
    files.write(join(".kube", "config"), main);
    await expect(loadCluster()).resolves.toMatchObject({ contextName: "main" });
  });

  it("is anonymous if the context has no user", async () => {
    const kubeconfig = files.write(
      "config",
      kubeconfigText({ server: "http://plain.test:8001", context: { user: "nobody" } }),
    );
    await expect(loadCluster({ kubeconfig })).resolves.toMatchObject({ server: "http://plain.test:8001" });
  });
});

const badlyProxied = kubeconfigText({
  server: "https://x",
  cluster: { "proxy-url": "socks4://me:s3cret@proxy.test" },
});

describe("an invalid kubeconfig", () => {
  const parsed = JSON.parse(main) as Record<string, unknown>;
  const without = (key: string): string => JSON.stringify({ ...parsed, [key]: undefined });

  it.each([
    ["KUBECONFIG_INVALID", "users: [}\n- token: s3cret", /not YAML: .* in line 1/],
    ["KUBECONFIG_INVALID", "users:\n- token: *s3cret", /not YAML: unidentified alias in line 2$/],
    ["KUBECONFIG_NO_CONTEXT", "", /has no current context: .*there are none/],
    ["KUBECONFIG_INVALID", "s3cret", /it is not a map with clusters, users and contexts/],
    ["KUBECONFIG_INVALID", "clusters: s3cret", /clusters is not a list/],
    ["KUBECONFIG_INVALID", kubeconfigText({ server: "" }), /cluster "c" in kubeconfig .* has no server/],
    [
      "KUBECONFIG_INVALID",
      kubeconfigText({ server: "ftp://main.test" }),
      /server in the kubeconfig is not an http or https URL: write it as/,
    ],
    ["KUBECONFIG_INVALID", badlyProxied, /proxy-url in the kubeconfig is not an http, https or socks5 URL/],
    ["KUBECONFIG_INVALID", kubeconfigText({ server: "https://x", context: { cluster: "gone" } }), /cluster "gone"/],
    [
      "KUBECONFIG_INVALID",
      kubeconfigText({ server: "https://x", user: { exec: { args: ["s3cret"] } } }),
      /user "u" .* credential plugin without a command/,
    ],
    [
      "KUBECONFIG_INVALID",
      kubeconfigText({ server: "https://x", user: { "auth-provider": { name: "gcp", config: {} } } }),
      /auth provider "gcp", which Kubernetes no longer supports: use a credential plugin/,
    ],
    ["KUBECONFIG_NO_CONTEXT", without("current-context"), /has no current context: .*--context.*available: main/],
    ["KUBECONFIG_UNKNOWN_CONTEXT", without("contexts"), /has no context "main": .*there are none/],
  ])("is rejected with %s, on one line and without secrets", async (code, text, message) => {
    const kubeconfig = files.write("config", text);
    const thrown: unknown = await loadCluster({ kubeconfig }).catch((error: unknown) => error);
    expect(thrown).toMatchObject({ code, message: expect.stringMatching(message) });
    expect(String(thrown)).not.toMatch(/s3cret|\n/);
  });

  it.each([
    ["16 MiB", Buffer.alloc(16 * 2 ** 20 + 1, "#"), /larger than 16 MiB/],
    ["250,000 values", `a: [${"0,".repeat(250_000)}]`, /more than 250000 values/],
    ["100 levels", `a: ${"[".repeat(101)}${"]".repeat(101)}`, /not YAML: nesting/],
  ])("is refused beyond %s", async (_limit, content, message) => {
    await expect(loadCluster({ kubeconfig: files.write("config", content) })).rejects.toThrow(message);
  });

  it("may lack the requested context", async () => {
    const kubeconfig = files.write("config", main);
    await expect(loadCluster({ kubeconfig, context: "mian" })).rejects.toMatchObject({
      code: "KUBECONFIG_UNKNOWN_CONTEXT",
      message: expect.stringMatching(/no context "mian": choose another context \(available: main\)/),
    });
  });

  it("may be missing or unreadable", async () => {
    await expect(loadCluster({ kubeconfig: "/does/not/exist" })).rejects.toMatchObject({
      code: "KUBECONFIG_UNREADABLE",
      message: expect.stringMatching(/\/does\/not\/exist: ENOENT/),
    });
    await expect(loadCluster({ kubeconfig: files.directory })).rejects.toMatchObject({ code: "KUBECONFIG_UNREADABLE" });
    if (process.getuid?.() === 0) return; // root can read every file
    const path = files.write("config", main);
    chmodSync(path, 0);
    await expect(loadCluster({ kubeconfig: path })).rejects.toMatchObject({ code: "KUBECONFIG_UNREADABLE" });
  });

  it("is reported if there is none", async () => {
    await expect(loadCluster()).rejects.toMatchObject({
      code: "KUBECONFIG_NOT_FOUND",
      message: expect.stringMatching(/KUBECONFIG is not set.*\.kube\/config does not exist: set --kubeconfig/),
    });
    vi.stubEnv("KUBECONFIG", "/does/not/exist");
    await expect(loadCluster()).rejects.toMatchObject({
      code: "KUBECONFIG_NOT_FOUND",
      message: expect.stringMatching(/KUBECONFIG is \/does\/not\/exist/),
    });
  });
});
