import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import { defineResource, isForbidden, KubeClient, loadClusterWithoutSecrets } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { fileOf, folderOf } from "../cluster/sources/files.ts";
import { memoryTerminal } from "./memory-terminal.ts";
import { stalewatch } from "./run-command.ts";

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start({ http: true });
});
afterEach(() => cluster[Symbol.asyncDispose]());

const ownersFile = (resource: string): string =>
  `# the second line is about\n- {version: v1, kind: Anything, resource: "${resource}", namespaced: false, phase: data}\n`;

async function run(argv: readonly string[], files: Readonly<Record<string, string>>) {
  const folder = folderOf({ ...files, kubeconfig: cluster.kubeconfig(), recording: "" });
  const terminal = memoryTerminal();
  const inFolder = argv.map((argument) => argument.replace("FOLDER", folder));
  // Ends the command if it accepts the type.
  const code = await main(inFolder, { terminal, signal: AbortSignal.timeout(30_000) });
  return { code, err: terminal.stderr().replaceAll(folder, "FOLDER") };
}

describe("Secrets are rejected", () => {
  it.each([
    [
      "run",
      "--kubeconfig=FOLDER/kubeconfig",
      "--metrics-bind-address=0",
      "--health-probe-bind-address=0",
      "--status-bind-address=0",
    ],
    ["jobs", "--kubeconfig=FOLDER/kubeconfig"],
    ["doctor", "--kubeconfig=FOLDER/kubeconfig"],
    ["record", "--kubeconfig=FOLDER/kubeconfig", "--output=FOLDER/new"],
    ["replay", "FOLDER/recording"],
  ])("in the file of --owners by stalewatch %s", async (...argv) => {
    const { code, err } = await run([...argv, "--owners=FOLDER/owners"], { owners: ownersFile("secrets") });
    expect({ code, err }).toEqual({
      code: 2,
      err: "error: FOLDER/owners line 2: invalid resource: Stalewatch never reads Secrets\n",
    });
  });

  it.each(["namespaces/shop/secrets", "./secrets", "x/../secrets/", "%73ecrets", "secrets?limit=1"])(
    "as %j",
    async (resource) => {
      const { err } = await run(["jobs", "--owners=FOLDER/owners"], { owners: ownersFile(resource) });
      expect(err).toContain("Stalewatch never reads Secrets");
    },
  );

  it.each([
    ["owners: FOLDER/owners", "FOLDER/owners line 2: invalid resource"],
    ["watch-resource: [v1/secrets]", 'invalid watch-resource in FOLDER/config "v1/secrets"'],
  ])("in the file of --config: %s", async (config, problem) => {
    const files = { owners: ownersFile("secrets"), config };
    const folder = folderOf(files);
    const path = fileOf(config.replace("FOLDER", folder));
    const { code, err } = await stalewatch("run", `--config=${path}`);
    expect(code).toBe(2);
    expect(err.replaceAll(path, "FOLDER/config").replaceAll(folder, "FOLDER")).toBe(
      `error: ${problem}: Stalewatch never reads Secrets\n`,
    );
  });
});

describe("the connection of all commands", () => {
  it.each([
    ["secrets", undefined, false],
    ["secrets", "shop", false],
    ["configmaps", undefined, true],
    ["configmaps", "secrets", true],
  ])("lists %s in namespace %s: %s", async (resource, namespace, isAllowed) => {
    const kubeconfig = fileOf(cluster.kubeconfig());
    await using connection = await loadClusterWithoutSecrets({ kubeconfig });
    const client = new KubeClient({ transport: connection.transport });
    const type = defineResource({ group: "", version: "v1", kind: "Anything", resource });
    const list = async (): Promise<string> => {
      for await (const { resourceVersion } of client.list(type, namespace === undefined ? {} : { namespace }))
        return resourceVersion;
      return "";
    };
    if (isAllowed) expect(await list()).toMatch(/^\d+$/);
    else expect(isForbidden(await list().catch((error: unknown) => error))).toBe(true);
  });
});
