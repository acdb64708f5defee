import { KubeConfig } from "@kubernetes/client-node";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { Credentials } from "../../../../src/library/kube/auth/credentials.ts";
import { loadCluster, type LoadClusterOptions } from "../../../../src/library/kube/index.ts";
import { podCluster, selectCluster } from "../../../../src/library/kube/auth/select-cluster.ts";
import { recordingEnv } from "../recording-env.ts";
import { kubeconfigText, TemporaryFiles } from "../temporary-files.ts";

afterEach(() => void vi.unstubAllEnvs());

test.each([
  ["api.test", "443", "https://api.test:443"],
  ["api.test", "8001", "http://api.test:8001"],
  ["2001:db8::1", "443", "https://[2001:db8::1]:443"],
])("a pod with the host %s and the port %s uses %s", (host, port, server) => {
  using files = new TemporaryFiles();
  vi.stubEnv("KUBERNETES_SERVICE_HOST", host);
  vi.stubEnv("KUBERNETES_SERVICE_PORT", port);
  expect(podCluster(files.directory)).toMatchObject({ server, namespace: "default", source: "pod" });
});

test("a pod uses its namespace, its CA and the token that the kubelet wrote last", async () => {
  using files = new TemporaryFiles();
  files.write("namespace", "shop");
  files.write("ca.crt", "authority");
  const { cluster, user, namespace } = podCluster(files.directory);
  const { env, clock } = recordingEnv();
  const credentials = new Credentials(cluster, user, env);
  expect(namespace).toBe("shop");
  for (const token of ["first", "second"]) {
    files.write("token", token);
    const { tls, headers } = await credentials.current();
    expect({ ...tls, headers }).toEqual({
      ca: Buffer.from("authority"),
      headers: { authorization: `Bearer ${token}` },
    });
    await clock.advance(60_000);
  }
});

describe("in a pod", () => {
  const [POD, FILE] = ["https://pod.test:443", "https://file.test"];
  let files: TemporaryFiles;
  beforeEach(() => {
    files = new TemporaryFiles();
    files.write("token", "abc");
    mkdirSync(join(files.directory, ".kube"));
    const variables = { KUBERNETES_SERVICE_HOST: "pod.test", KUBERNETES_SERVICE_PORT: "443", HOME: files.directory };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    for (const name of ["KUBECONFIG", "NO_PROXY", "no_proxy"]) vi.stubEnv(name, "");
    return () => files[Symbol.dispose]();
  });

  test.each<[LoadClusterOptions, string]>([
    [{}, FILE],
    [{ overrides: { as: "ann" } }, FILE],
    [{ context: "main" }, FILE],
    [{ overrides: { userName: "u" } }, FILE],
    [{ overrides: { server: "https://flag.test" } }, "https://flag.test"],
  ])("with ~/.kube/config, %j selects %s", async (options, server) => {
    files.write(".kube/config", kubeconfigText({ server: FILE }));
    const { env, warnings } = recordingEnv();
    const source = "kubeconfig";
    expect(await selectCluster({ ...options, env }, files.directory)).toMatchObject({ server, source });
    expect(warnings).toEqual([]);
  });

  test("with an empty ~/.kube/config or none, the service account is used", async () => {
    expect(await selectCluster({}, files.directory)).toMatchObject({ server: POD, source: "pod" });
    files.write(".kube/config", "apiVersion: v1\nkind: Config\n");
    expect(await selectCluster({}, files.directory)).toMatchObject({ server: POD, source: "pod" });
  });

  test("without a kubeconfig, a context is ignored with a warning", async () => {
    const { env, warnings } = recordingEnv();
    expect(await selectCluster({ context: "main", env }, files.directory)).toMatchObject({ server: POD });
    expect(warnings).toMatchObject([{ message: "Ignoring the context, because there is no kubeconfig" }]);
  });

  test("the proxy variables apply only to a kubeconfig", async () => {
    vi.stubEnv("HTTPS_PROXY", "ftp://proxy.test");
    const ofPod = new KubeConfig();
    ofPod.loadFromCluster(files.directory);
    expect(await loadCluster({ kubeconfig: ofPod })).toMatchObject({ server: POD });
    const kubeconfig = files.write("config", kubeconfigText({ server: POD }));
    await expect(loadCluster({ kubeconfig })).rejects.toMatchObject({ code: "BAD_PROXY" });
  });
});
