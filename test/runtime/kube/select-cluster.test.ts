import { afterEach, expect, test, vi } from "vitest";
import { Credentials } from "../../../src/runtime/kube/credentials.ts";
import { podCluster } from "../../../src/runtime/kube/select-cluster.ts";
import { recordingEnv } from "./recording-env.ts";
import { TemporaryFiles } from "./temporary-files.ts";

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
