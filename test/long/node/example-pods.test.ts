import { cpSync, globSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { codeBlocks, read, root } from "../../docs/markdown.ts";
import { kubectl, objectsOf } from "../../real/chart/tools.ts";
import { eventually, type Json, packedProduct } from "../../real/harness/index.ts";
import { BUSYBOX, pushImage, REGISTRIES } from "../../real/harness/node/index.ts";
import { NodeNamespace, PATIENCE } from "../../real/node/node-namespace.ts";
import { apply, whenEstablished } from "../../real/node/operators/manifests.ts";
import { useSharedNode } from "./shared-node.ts";

interface Example {
  readonly folder: string;
  /** Replaces the program of the Deployment. */
  readonly program?: string;
  readonly scheme: "http" | "https";
  /** An object for which the controller creates a Job. */
  readonly sample: (namespace: string) => Promise<object> | object;
}

const node = useSharedNode();

const sampleOf = (folder: string): Json => objectsOf(read(`examples/${folder}/sample.yaml`))[0] as Json;

const EXAMPLES: readonly Example[] = [
  { folder: "client-node", scheme: "http", sample: () => sampleOf("client-node") },
  { folder: "client-node", program: "plain.ts", scheme: "http", sample: () => sampleOf("client-node") },
  { folder: "cronjob", scheme: "https", sample: () => sampleOf("cronjob") },
  { folder: "job-runner", scheme: "https", sample: terraformRun },
  {
    folder: "runner",
    scheme: "https",
    sample: () => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "hello", labels: { run: "once" } },
      data: { image: BUSYBOX },
    }),
  },
];

async function terraformRun(namespace: string): Promise<object> {
  const { metadata } = await node().raw.post(`/api/v1/namespaces/${namespace}/configmaps`, {
    metadata: { name: "owner" },
  });
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: metadata.name, uid: metadata.uid }];
  const spec = { image: BUSYBOX, cluster: "production" };
  return { apiVersion: "example.com/v1", kind: "TerraformRun", metadata: { name: "network", ownerReferences }, spec };
}

/** One image has all examples, each in its folder, with the files that the Dockerfile copies. */
function copyExamples(image: string): void {
  const modules = join(image, "examples/node_modules");
  cpSync(join(packedProduct().project, "node_modules"), modules, { recursive: true, verbatimSymlinks: true });
  cpSync(join(root, "node_modules/croner"), join(modules, "croner"), { recursive: true });
  for (const path of globSync("examples/*/*.ts", { cwd: root })) cpSync(join(root, path), join(image, path));
  cpSync(join(root, "examples/runner"), join(image, "examples/runner"), { recursive: true });
  const { file = "", text = "" } = codeBlocks(read("README.md")).find(({ language }) => language === "ts") ?? {};
  writeFileSync(join(image, "examples/runner", file), text);
  writeFileSync(join(image, "examples/package.json"), '{ "type": "module" }');
}

const inDefault = (...args: readonly string[]): Promise<string> => kubectl(node(), "-n", "default", ...args);

beforeAll(async () => {
  const { registry } = node();
  await pushImage(`${registry}/examples:test`, copyExamples, ["--user=65532"], `${registry}/stalewatch:test`);
  await inDefault("create", "serviceaccount", "prometheus");
});

/** Applies the kustomization with the test's image, and returns the name of the Deployment. */
async function deploy({ folder, program }: Example): Promise<string> {
  const objects = objectsOf(await kubectl(node(), "kustomize", join(root, "examples", folder)));
  const { metadata, spec } = objects.find(({ kind }) => kind === "Deployment") as Json;
  const [container] = spec.template.spec.containers;
  expect(container.image).toBe(`registry.example/${metadata.name}:v1`);
  container.image = `${REGISTRIES.working}/examples:test`;
  container.workingDir = `/examples/${folder}`;
  if (program) container.command[1] = program;
  await apply(node(), objects);
  for (const crd of objects.filter(({ kind }) => kind === "CustomResourceDefinition"))
    await whenEstablished(node(), crd.metadata.name);
  await inDefault("rollout", "status", `deploy/${metadata.name}`, "--timeout=4m");
  return metadata.name;
}

async function scrape(name: string, scheme: string): Promise<string> {
  const reader = `${name}-metrics-reader`;
  await inDefault(
    "create",
    "clusterrolebinding",
    reader,
    `--clusterrole=${reader}`,
    "--serviceaccount=default:prometheus",
  );
  const token = (await inDefault("create", "token", "prometheus")).trim();
  const { clusterIP, ports } = (await node().raw.get(`/api/v1/namespaces/default/services/${name}`))["spec"];
  const flags = ["--silent", "--fail", "--insecure", "--retry", "30", "--retry-delay", "1", "--retry-all-errors"];
  const url = `${scheme}://${clusterIP}:${ports[0].port}/metrics`;
  const page = await node().runInNetwork("curl", ...flags, "--header", `Authorization: Bearer ${token}`, url);
  await inDefault("delete", "clusterrolebinding", reader);
  return page;
}

test.for(EXAMPLES)(
  "example %$ in $folder creates a Job with its role, is scraped, and stops on SIGTERM",
  async (example) => {
    const name = await deploy(example);
    const namespace = `of-${name}${example.program ? "-plain" : ""}`;
    const samples = await NodeNamespace.create(node(), namespace);
    const sample = (await example.sample(namespace)) as Json;
    await apply(node(), [{ ...sample, metadata: { ...sample.metadata, namespace } }]);
    await eventually("there is a Job", async () => (await samples.jobs()).length > 0, PATIENCE);
    expect(await scrape(name, example.scheme)).toMatch(
      example.program ? /^process_cpu_seconds_total /m : /^controller_runtime_max_concurrent_reconciles\{/m,
    );
    expect(await inDefault("logs", `deploy/${name}`)).not.toMatch(/forbidden/i);
    expect(await inDefault("exec", `deploy/${name}`, "--", "stalewatch", "version")).toMatch(/\d+\.\d+\.\d+/);

    // The finalizer keeps the pod until its exit code is read. A process that ignores SIGTERM is killed with 137.
    const pod = (await inDefault("get", "pods", "-l", `app=${name}`, "-o", "name")).trim();
    await inDefault("patch", pod, "-p", '{"metadata":{"finalizers":["example.com/keep"]}}');
    await inDefault("delete", "deploy", name);
    const path = `/api/v1/namespaces/default/${pod.replace("pod/", "pods/")}`;
    const ending = async (): Promise<unknown> =>
      (await node().raw.get(path))["status"].containerStatuses[0].state.terminated;
    expect(await eventually("the container has ended", ending, PATIENCE)).toMatchObject({ exitCode: 0 });
    await inDefault("patch", pod, "--type=merge", "-p", '{"metadata":{"finalizers":null}}');
    await inDefault("wait", "--for=delete", pod, "--timeout=1m");
  },
);
