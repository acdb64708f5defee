import { readFileSync, truncateSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { stringify } from "yaml";
import { MAX_PEM_BYTES, pemOf } from "../../../../src/library/kube/auth/credential-values.ts";
import { KubeClient, loadCluster } from "../../../../src/library/kube/index.ts";
import { parseKubeconfig, readKubeconfig } from "../../../../src/library/kube/auth/kubeconfig-file.ts";
import { selfSignedPair } from "../../../../src/library/server/self-signed.ts";
import { PASTED_FORMS, SAVED_FORMS } from "../../../file-forms.ts";
import { fileOf } from "../../../cluster/sources/files.ts";
import { LoopbackNetwork, tlsFile } from "../loopback-network.ts";
import { kubeconfigText } from "../temporary-files.ts";

const { cert } = selfSignedPair(0);

const KUBECONFIG = {
  clusters: [{ name: "a", cluster: { server: "https://127.0.0.1:6443" } }],
  users: [{ name: "ann", user: { token: "abc" } }],
  "current-context": "a",
};

it.each(SAVED_FORMS)("a kubeconfig means the same with %s", async (_, save) => {
  for (const text of [stringify(KUBECONFIG, { indentSeq: false }), JSON.stringify(KUBECONFIG, undefined, 2)]) {
    const file = fileOf(save(text));
    expect(parseKubeconfig(await readKubeconfig(file), file)).toEqual(KUBECONFIG);
  }
});

it.each(PASTED_FORMS)("a kubeconfig with %s gets an error that names the cause", async (_, save, error) => {
  const file = fileOf(save(stringify(KUBECONFIG)));
  const text = await readKubeconfig(file);
  expect(() => parseKubeconfig(text, file)).toThrow(error);
});

it.each(SAVED_FORMS)("a certificate that a kubeconfig names can be saved with %s", async (_, save) => {
  expect((await pemOf(fileOf(save(cert)), undefined))?.toString().trim()).toBe(cert.trim());
});

it.each(SAVED_FORMS)("a token file and SSL_CERT_FILE can be saved with %s", async (_, save) => {
  await using network = await LoopbackNetwork.start();
  vi.stubEnv("SSL_CERT_FILE", fileOf(save(readFileSync(tlsFile("root.crt"), "utf8"))));
  onTestFinished(() => void vi.unstubAllEnvs());
  const user = { tokenFile: fileOf(save("abc\n")) };
  await using cluster = await loadCluster({ kubeconfig: fileOf(kubeconfigText({ server: network.url("api"), user })) });
  await new KubeClient(cluster).serverVersion();
  expect(network.arrivals).toEqual([{ authorization: "Bearer abc" }]);
});

it("a certificate that is too large is named", async () => {
  const file = fileOf(cert);
  truncateSync(file, MAX_PEM_BYTES + 1);
  await expect(pemOf(file, undefined)).rejects.toThrow(`cannot read ${file}: it is larger than 16 MiB`);
});
