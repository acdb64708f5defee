import { spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { resources } from "../../../src/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { codeBlocks, read } from "../../docs/markdown.ts";
import { expectOneJob } from "./client-node-versions.ts";
import { InstalledPackage, run } from "../../real/installed-package.ts";

let installed: InstalledPackage;

beforeAll(async () => {
  installed = await InstalledPackage.create(
    "client-node-0@npm:@kubernetes/client-node@0.22.3",
    "client-node-1@npm:@kubernetes/client-node@1.4.0",
    "prom-client-12@npm:prom-client@12.0.0",
    "prom-client-13@npm:prom-client@13.0.0",
  );
});
afterAll(() => installed?.[Symbol.asyncDispose]());

// Version 2 is a dependency of the package.
test.each(
  ["client-node-0", "client-node-1", "@kubernetes/client-node"].flatMap((name) => [
    [name, "mjs", "prom-client"] as const,
    [name, "cjs", "prom-client-13"] as const,
  ]),
)("a controller on %s, as .%s and with %s, waits for its own writes", (clientNode, format, promClient) =>
  expectOneJob(installed, { clientNode, promClient, format }),
);

test("a controller on client-node 0.17 waits for its own writes", async () => {
  await using oldest = await InstalledPackage.create("client-node-0@npm:@kubernetes/client-node@0.17.0");
  for (const format of ["mjs", "cjs"] as const)
    await expectOneJob(oldest, { clientNode: "client-node-0", promClient: "prom-client", format });
});

test("prom-client 12 gets no metrics of the controller, and keeps its own", async () => {
  const script = `
    const { register, Counter } = require("prom-client-12");
    const { InformerController, makeInformer } = require("stalewatch/client-node");
    new Counter({ name: "own_total", help: "Own." });
    const source = makeInformer({ getCurrentCluster() {} }, "/api/v1/pods", () => {});
    new InformerController("a", { for: source, registry: register, reconcile() {} });
    console.log(register.metrics());`;
  const { stdout } = await run(process.execPath, ["-e", script], installed.folder);
  expect(stdout.match(/^\w+ .*$/gm)).toEqual(["own_total 0"]);
});

const [program = "", otherWrite = ""] = codeBlocks(read("docs/client-node.md"))
  .filter(({ language }) => language === "js")
  .map(({ text }) => text);

const withOtherClient = `import { recordWrite } from "stalewatch/client-node";
const createJob = (job) => client.create(job);
${program.replace("recordWrites(new KubeConfig())", "new KubeConfig()").replace("await client.create(job);", otherWrite)}`;

test.each([
  ["informerSource", program],
  ["recordWrite", withOtherClient],
])("the documented example of %s creates a Job for a ConfigMap with the label", async (name, text) => {
  expect(text).toContain(`${name}(`);
  await using cluster = await EmbeddedCluster.start({ http: true });
  const { folder } = installed;
  await installed.write("controller.mjs", text);
  await installed.write("kubeconfig", cluster.kubeconfig());
  cluster.objects.create(resources.configMaps, { metadata: { name: "other" } });
  cluster.objects.create(resources.configMaps, { metadata: { name: "sales", labels: { report: "" } } });
  const child = spawn(process.execPath, ["controller.mjs"], {
    cwd: folder,
    env: { KUBECONFIG: join(folder, "kubeconfig") },
  });
  onTestFinished(() => void child.kill());
  let log = "";
  child.stderr.on("data", (chunk) => (log += chunk));
  const owners = (): unknown[] => cluster.objects.list(resources.jobs).map(({ metadata }) => metadata.generateName);
  await expect.poll(() => (child.exitCode === null ? owners() : log), { timeout: 240_000 }).toEqual(["sales-"]);
  expect(log).not.toMatch(/"level":"(warn|error)"/);
});
