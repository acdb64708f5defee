// client-go's workqueue example and sample-controller, with only the line from the guide, each heal a frozen watch.
// A second sample-controller also has the guide's optional steps, and skips a reconcile.
// Their source comes from Go's module cache, and is built in a temporary folder.
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { codeBlocks, read } from "../../docs/markdown.ts";
import {
  Daemon,
  describeReal,
  eventually,
  freePort,
  FreezingProxy,
  persistently,
  RealCluster,
  samplesOf,
} from "../../real/harness/index.ts";

const ROOT = join(import.meta.dirname, "../../..");
const TOOLS = join(ROOT, "tools/real-components");
const MODULE = readFileSync(join(TOOLS, "go.mod"), "utf8");
const CLIENT_GO = `k8s.io/client-go@${/k8s\.io\/client-go (v\S+)/.exec(MODULE)?.[1]}`;
/** Only its source is used, with the dependencies of MODULE. */
const SAMPLE_CONTROLLER = "k8s.io/sample-controller@v0.37.4";
const FOOS = "/apis/samplecontroller.k8s.io/v1alpha1/namespaces/default/foos";
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
/** client-go alone would keep a frozen watch for at least 5 minutes. */
const HEALING = { timeoutMs: 180_000 };

const logOf = ({ log }: Daemon): string => readFileSync(log, "utf8");
const run = (folder: string, command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd: folder });

/** Returns the folder with the program's source and its executable, `example`. */
async function build(module: string, path: string, variable: string, edit?: (folder: string) => void): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-example-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { stdout } = await run(folder, "go", "mod", "download", "-json", module);
  await run(folder, "cp", "-r", "--no-preserve=mode", `${join(JSON.parse(stdout).Dir, path)}/.`, ".");
  // With the dependencies and the flag of build-tools.sh, Go has most of it compiled.
  const requirements = MODULE.replace(/^module .*/, "module k8s.io/sample-controller").replace("../..", ROOT);
  writeFileSync(join(folder, "go.mod"), requirements);
  cpSync(join(TOOLS, "go.sum"), join(folder, "go.sum"));

  const guide = codeBlocks(read("docs/client-go.md")).find(({ language }) => language === "diff");
  const line = /^\+(.*)/m.exec(guide?.text ?? "")?.[1]?.replaceAll(/\bconfig\b/g, variable);
  const imports = '"github.com/prometheus/client_golang/prometheus"\n"stalewatch.dev/go/stalewatch/clientgo"';
  const source = readFileSync(join(folder, "main.go"), "utf8")
    .replace("import (", `import (\n${imports}`)
    .replace(/^.*kubernetes\.NewForConfig\(/m, `${line}\n$&`);
  writeFileSync(join(folder, "main.go"), source);
  edit?.(folder);
  await run(folder, "go", "build", "-gcflags=all=-dwarf=false", "-ldflags=-s -w", "-o", "example", ".");
  return folder;
}

/** Adds each Go block of the guide to sample-controller. */
function addGate(folder: string, port: number): void {
  const [serve = "", gate, informer] = codeBlocks(read("docs/client-go.md"))
    .filter(({ language }) => language === "go")
    .map(({ text }) => text);
  const change = (file: string, apply: (source: string) => string): void =>
    writeFileSync(join(folder, file), apply(readFileSync(join(folder, file), "utf8")));
  const imports = `"net/http"
    "github.com/prometheus/client_golang/prometheus/promhttp"
    appsv1 "k8s.io/api/apps/v1"
    metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
    "k8s.io/apimachinery/pkg/fields"
    "k8s.io/client-go/tools/cache"`;
  change("main.go", (source) =>
    source
      .replace("import (", `$&\n${imports}`)
      .replace("controller := NewController", `config, factory := cfg, kubeInformerFactory\n${informer}\n$&`)
      .replace(
        "if err = controller.Run",
        `c := controller\n${gate}\n${serve.replace(":8080", `127.0.0.1:${port}`)}\n$&`,
      ),
  );
  change("controller.go", (source) =>
    source
      .replace("type Controller struct {", "$&\nsync func(context.Context, cache.ObjectName) error")
      .replace("c.syncHandler(ctx", "c.sync(ctx"),
  );
}

describeReal("client-go's examples with WrapConfig", ["openssl", "etcd", "kube-apiserver"], () => {
  test("work as before, and heal their frozen watches", async () => {
    const workqueue = await build(CLIENT_GO, "examples/workqueue", "config");
    const sample = await build(SAMPLE_CONTROLLER, ".", "cfg");
    const port = await freePort();
    const gated = await build(SAMPLE_CONTROLLER, ".", "cfg", (folder) => addGate(folder, port));
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
    const { raw } = cluster;
    const proxy = stack.use(await FreezingProxy.start(cluster, cluster.server));
    const token = await cluster.serviceAccountToken("default", "default", 3_600);
    await raw.post("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
      metadata: { name: "examples" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ kind: "ServiceAccount", namespace: "default", name: "default" }],
    });
    const crd = parse(readFileSync(join(sample, "artifacts/examples/crd-status-subresource.yaml"), "utf8"));
    await raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", crd);
    const args = [
      `-kubeconfig=${cluster.kubeconfig({ server: `https://127.0.0.1:${proxy.port}`, credentials: { token } })}`,
    ];
    const start = (name: string, folder: string): Daemon => {
      const daemon = new Daemon({ name, directory: cluster.directory, command: join(folder, "example"), args });
      stack.defer(() => daemon.kill());
      return daemon;
    };
    const [printer, controller] = [start("workqueue", workqueue), start("sample-controller", sample)];

    const expectToHandle = async (name: string): Promise<void> => {
      const foo = { apiVersion: "samplecontroller.k8s.io/v1alpha1", kind: "Foo", metadata: { name } };
      await persistently(() => raw.post(FOOS, { ...foo, spec: { deploymentName: name, replicas: 1 } }));
      const containers = [{ name: "main", image: "example" }];
      await raw.post("/api/v1/namespaces/default/pods", { metadata: { name }, spec: { containers } });
      await eventually(`the Pod ${name} is synced`, () => logOf(printer).includes(`for Pod ${name}\n`), HEALING);
      await eventually(`the Deployment ${name} exists`, () => raw.get(`${DEPLOYMENTS}/${name}`), HEALING);
    };
    await expectToHandle("first");
    for (const resource of ["pods", "foos"]) for (const watch of proxy.watchesOf(/^/, resource)) watch.freeze();
    await expectToHandle("missed");
    expect(logOf(printer)).toMatch(/Replaced a watch that had missed changes.*pods\.v1/);
    expect(logOf(controller)).toMatch(/Replaced a watch that had missed changes.*foos\.v1alpha1/);
    expect(logOf(printer) + logOf(controller)).not.toMatch(/Cache is stale|SetLogger/);

    await controller.kill();
    const withGate = start("gated-controller", gated);
    await expectToHandle("gated");
    for (const watch of proxy.watchesOf(/^/, "deployments")) watch.freeze();
    await expectToHandle("held");
    await raw.patch(`${FOOS}/held`, { spec: { replicas: 2 } });
    const scrape = async (): Promise<string> => (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    const isScaled = async (): Promise<boolean> =>
      (await raw.get<{ spec: { replicas: number } }>(`${DEPLOYMENTS}/held`)).spec.replicas === 2;
    await eventually("the Deployment is scaled", isScaled, HEALING);
    const metrics = await scrape();
    expect(samplesOf(metrics, "stale_sync_skips_total", { resource: "deployments" })[0]).toBeGreaterThan(0);
    expect(samplesOf(metrics, "stalewatch_own_cache_state", { name: "orders", state: "ok" })).toEqual([1, 1]);
    expect(logOf(withGate)).not.toMatch(/held\\?" already exists|SetLogger/);
  });
});
