import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { ruleFile } from "../../src/alerting/index.ts";
import { codeBlocks, read } from "../docs/markdown.ts";
import { runbookLines } from "../alerting/runbooks.ts";
import {
  Alertmanager,
  type ClusterAccess,
  clusterTools,
  describeReal,
  eventually,
  type Json,
  packedProduct,
  Prometheus,
  requireTool,
  sharedCluster,
  Sidecar,
} from "./harness/index.ts";
import { createJob, jobSpec } from "./jobs.ts";

/** The name of all objects. */
const NAME = "runbook";

/** Commands that cannot do all of their work here, with the outcome that shows that they have found their object. */
const LIMITED: readonly (readonly [command: RegExp, code: number, output: RegExp])[] = [
  // There is no kubelet. The log of a pod without a node is empty.
  [/^kubectl .* logs /, 0, /^$/],
  // The start of this error depends on the version of Kubernetes.
  [
    /^kubectl .* exec /,
    1,
    /^(Error from server \(BadRequest\)|error: unable to upgrade connection): pod runbook does not have a host assigned\n$/,
  ],
  [
    /^kubectl .* port-forward /,
    1,
    /^error: unable to forward port because pod is not running\. Current status=Pending\n$/,
  ],
  // Needs two minutes of history, which tune.test.ts has.
  [/^stalewatch tune .* --prometheus /, 0, /sync period is right is a separate question\. It can be evaluated in/],
];

/** What the reader of the troubleshooting page looks for in the output of each command. */
const SHOWN: readonly (readonly [command: RegExp, output: RegExp])[] = [
  [/^stalewatch doctor$/, /^ok +\S+/m],
  [/^stalewatch jobs /, /\b1 Job\b/],
  [/^stalewatch dashboards /, /k8s_cluster=~/],
  [/^kubectl get jobs /, /^ +\d+ \S+$/m],
];

describeReal(
  "the commands of the runbooks and the troubleshooting page",
  [...clusterTools, "kubectl", "prometheus", "prometheus-alertmanager", "amtool"],
  () => {
    const stack = new AsyncDisposableStack();
    let folder: string;
    let kubeconfig: string;
    let namespace: string;
    let sidecar: Sidecar;
    let prometheus: Prometheus;
    let values: Readonly<Record<string, string | undefined>>;

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), "stalewatch-runbooks-"));
      stack.defer(() => rmSync(folder, { recursive: true, force: true }));
      for (const tool of ["kubectl", "amtool"] as const) symlinkSync(requireTool(tool), join(folder, tool));
      symlinkSync(packedProduct().bin, join(folder, "stalewatch"));

      const cluster = sharedCluster();
      kubeconfig = cluster.kubeconfig();
      namespace = await cluster.namespace(NAME);
      stack.defer(async () => void (await cluster.raw.delete(`/api/v1/namespaces/${namespace}`)));
      await cluster.raw.post("/api/v1/nodes", { metadata: { name: NAME } });
      stack.defer(async () => void (await cluster.raw.delete(`/api/v1/nodes/${NAME}`)));
      await createObjects(cluster, namespace);

      sidecar = stack.use(await Sidecar.start({ kubeconfig, args: [`--namespace=${namespace}`] }));
      prometheus = stack.use(await Prometheus.start({ targets: [sidecar.metricsAddress], rules: ruleFile() }));
      const alertmanager = stack.use(await Alertmanager.start(parse(read("alerts/alertmanager.yaml")) as object));
      const queue = await eventually(
        "three scrapes",
        async () =>
          (await prometheus.query("count_over_time(workqueue_adds_total[1m]) > 2 and workqueue_adds_total > 0"))[0],
      );
      values = {
        ...Object.fromEntries(
          ["JOB_NAME", "NAME", "NODE", "OWNER_NAME", "POD", "QUOTA", "SERVICE"].map((key) => [key, NAME]),
        ),
        ALERTMANAGER_URL: alertmanager.url,
        CAUSE: "quota shop/compute",
        CHECK: "image-pull",
        CLUSTER: "prod",
        COMMENT: "The team is working on it",
        CONTROLLER: queue.metric["name"],
        COUNT: "2000",
        DATE: "2099-12-31",
        DEPLOYMENT: "stalewatch",
        DURATION: "40ms",
        INTERVAL: "5m",
        JOB: "stalewatch",
        NAMESPACE: namespace,
        NEW_NAME: "retry",
        PERIOD: "30s",
        PROGRAM: "kube-controller-manager",
        PROMETHEUS_URL: prometheus.url,
        RESOURCE: "jobs",
        TARGET: "self",
        TYPE: "cronjobs.batch",
        WORKERS: "2",
      };
    });
    afterAll(() => stack.disposeAsync());

    const symptoms = read("docs/troubleshooting.md").split(/^## /m).slice(1);

    test.each(symptoms.map((text) => [text.split("\n")[0], codeBlocks(text)] as const))("%s", async (_, blocks) => {
      expect(blocks).not.toEqual([]);
      for (const command of blocks.map(({ text }) => text.trim())) {
        const [, output] = SHOWN.find(([pattern]) => pattern.test(command)) ?? expect.fail(`add ${command} to SHOWN`);
        const result = await run(command.replace("-n shop", "-n NAMESPACE"));
        expect(result.code, result.output).toBe(0);
        expect(result.output).toMatch(output);
      }
    });

    // Deletions run last, because other commands need the objects.
    const commands = runbookLines("sh").toSorted(
      (a, b) => Number(a.includes(" delete ")) - Number(b.includes(" delete ")),
    );

    test.each(commands)("%s", async (command) => {
      const [, code = 0, output = /\S/] = LIMITED.find(([pattern]) => pattern.test(command)) ?? [];
      const result = await run(command);
      expect(result.code, result.output).toBe(code);
      expect(result.output).toMatch(output);
    });

    test.each(runbookLines("promql"))("%s", async (query) => {
      await expect(prometheus.query(withValues(query))).resolves.toBeInstanceOf(Array);
    });

    test.each(["logs absent", "port-forward deploy/absent 8083"])(
      "has another outcome without the object: %s",
      async (args) => {
        expect(await run(`kubectl -n NAMESPACE ${args}`)).toEqual({
          code: 1,
          output: expect.stringContaining('"absent" not found') as string,
        });
      },
    );

    function withValues(line: string): string {
      return line
        .replaceAll(/\b[A-Z][A-Z_]+\b/g, (name) => values[name] ?? expect.fail(`placeholder ${name} has no value`))
        .replace("-n stalewatch ", `-n ${namespace} `) // deploy.test.ts creates and deletes that namespace
        .replace("http://127.0.0.1:8083", sidecar.urls.status);
    }

    function run(command: string): Promise<{ code: number | null; output: string }> {
      const PATH = [folder, dirname(process.execPath), process.env["PATH"]].join(delimiter);
      const options = {
        cwd: folder,
        env: { PATH, HOME: folder, KUBECONFIG: kubeconfig },
        timeout: 60_000,
        maxBuffer: Infinity,
      };
      return new Promise((resolve) => {
        const child = execFile("bash", ["-o", "pipefail", "-c", withValues(command)], options, (_, stdout, stderr) => {
          resolve({ code: child.exitCode, output: stdout + stderr });
        });
      });
    }
  },
);

/** Creates the Deployment of deploy/stalewatch.yaml, one pod of it, and the other objects that the commands name. */
async function createObjects(cluster: ClusterAccess, namespace: string): Promise<void> {
  const create = (api: string, resource: string, spec: object, metadata = {}): Promise<Json> =>
    cluster.raw.post(`${api}/namespaces/${namespace}/${resource}`, { metadata: { name: NAME, ...metadata }, spec });
  const objects = parseAllDocuments(read("deploy/stalewatch.yaml")).map((document) => document.toJS() as Json);
  const { metadata, spec } = objects.find(({ kind }) => kind === "Deployment") as Json;
  await create("/apis/apps/v1", "deployments", { ...spec, replicas: 0 }, { name: metadata.name });
  await create("/api/v1", "pods", spec.template.spec, spec.template.metadata);
  await create("/api/v1", "resourcequotas", { hard: { secrets: "1" } });
  await create("/apis/coordination.k8s.io/v1", "leases", {});
  await create("/apis/batch/v1", "cronjobs", { schedule: "@yearly", jobTemplate: { spec: jobSpec } });
  await createJob(cluster, namespace, NAME);
}
