import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { stringify } from "yaml";
import { helm } from "../chart/tools.ts";
import { eventually, packedProduct, requireTool } from "../harness/index.ts";
import { type JobDraft, jobSpecOf, type NodeNamespace, PATIENCE } from "./node-namespace.ts";

/** Starts the installed command, with Helm in its path. */
export function startWait(kubeconfig: string, ...args: readonly string[]) {
  const PATH = [dirname(requireTool("helm")), process.env["PATH"]].join(delimiter);
  const env = { KUBECONFIG: kubeconfig, PATH, HOME: dirname(kubeconfig) };
  const child = spawn(process.execPath, [packedProduct().bin, "wait", "--request-timeout=2m", ...args], { env });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (data: Buffer) => (output += data.toString()));
  const closed = once(child, "close");
  return {
    child,
    printed: (step: string) => eventually(`wait prints "${step}"`, () => output.includes(step), PATIENCE),
    async result() {
      await closed;
      return { exit: child.exitCode ?? child.signalCode, output };
    },
    [Symbol.dispose]: () => void child.kill("SIGKILL"),
  };
}

interface Hook {
  readonly name?: string;
  readonly event?: string;
  readonly deletePolicy?: string;
  readonly labels?: object;
}

/** A chart without hooks, and the commands for its release. */
export function releaseIn({ node, name: namespace }: NodeNamespace, release = "shop") {
  const chart = join(node.directory, `chart-${namespace}-${release}`);
  mkdirSync(join(chart, "templates"), { recursive: true });
  writeFileSync(join(chart, "Chart.yaml"), stringify({ apiVersion: "v2", name: release, version: "1.0.0" }));
  const kubeconfig = node.kubeconfig();
  const scope = ["-n", namespace, `--kubeconfig=${kubeconfig}`];
  /** Only Helm is given the namespace. */
  const around = (flags: readonly string[], ...args: readonly string[]) =>
    startWait(kubeconfig, ...flags, "--", "helm", ...args, "-n", namespace);
  return {
    chart,
    around,
    install: () => helm("install", release, chart, ...scope),
    setHook(draft: JobDraft, hook: Hook = {}): void {
      const { name = "migrate", event = "pre-upgrade", deletePolicy = "before-hook-creation" } = hook;
      const { labels = { "app.kubernetes.io/instance": release } } = hook;
      const annotations = { "helm.sh/hook": event, "helm.sh/hook-delete-policy": deletePolicy };
      const job = {
        apiVersion: "batch/v1",
        kind: "Job",
        metadata: { name, labels, annotations },
        spec: jobSpecOf(draft),
      };
      writeFileSync(join(chart, `templates/${name}.yaml`), stringify(job));
    },
    upgrade: (flags: readonly string[], ...helmFlags: readonly string[]) =>
      around(flags, "upgrade", release, chart, ...helmFlags),
    async status(): Promise<string> {
      return (JSON.parse(await helm("status", release, "-o=json", ...scope)) as { info: { status: string } }).info
        .status;
    },
  };
}

/** Installs a release without hooks. Its upgrades can have one. */
export async function installRelease(namespace: NodeNamespace, name?: string) {
  const release = releaseIn(namespace, name);
  await release.install();
  return release;
}
