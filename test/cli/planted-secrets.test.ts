import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parse, stringify } from "yaml";
import { main } from "../../src/cli/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { folderOf } from "../cluster/sources/files.ts";
import { OtlpReceiver } from "../library/telemetry/otlp-receiver.ts";
import { memoryTerminal } from "./memory-terminal.ts";
import { forward, serve } from "./serve.ts";

/** Every secret starts with this word, followed by the place where it was planted. Text that users should see starts with "shown-". */
const SECRET = /secret-[a-z-]+/g;

const secretsIn = (text: string): readonly string[] => [...new Set(text.match(SECRET))];

const annotations = {
  "kubectl.kubernetes.io/last-applied-configuration": "secret-last-applied",
  "example.com/password": "secret-annotation",
  "stalewatch.dev/silence": "run-overdue=2026-01-02",
};

const container = {
  name: "main",
  image: "registry.example/shown-image",
  command: ["run", "--token=secret-command"],
  args: ["--password", "secret-argument"],
  env: [{ name: "PASSWORD", value: "secret-environment" }],
  livenessProbe: { httpGet: { port: 80, httpHeaders: [{ name: "Authorization", value: "secret-probe-header" }] } },
  lifecycle: { preStop: { exec: { command: ["secret-hook"] } } },
};

const runs = { group: "example.com", version: "v1", kind: "Run", resource: "runs" };
const widgets = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets" };
const profiles = [{ group: widgets.group, resource: widgets.resource, like: "kopf" }];
const ready = { type: "Ready", status: "True", reason: "Done", lastTransitionTime: "2026-01-02T03:04:05Z" };

/** Creates a stuck Job with a pod, a CronJob, a custom resource that owns the Job, one of kopf, and a Secret. */
function plant({ objects }: EmbeddedCluster): void {
  const namespace = "shop";
  const data = { password: Buffer.from("secret-data").toString("base64"), plain: "secret-data" };
  const secret = objects.create(
    { group: "", resource: "secrets" },
    { metadata: { name: "credentials", namespace, annotations }, data },
  );
  const run = objects.create(runs, {
    metadata: { name: "run", namespace, annotations },
    spec: { password: "secret-custom-resource" },
    status: { conditions: [ready] },
  });
  const kopf = {
    "kopf.zalando.org/last-handled-configuration": JSON.stringify({ spec: { password: "secret-handled-spec" } }),
    "kopf.zalando.org/update": JSON.stringify({ delayed: "2026-01-02T03:04:05Z", message: "secret-handler-error" }),
  };
  objects.create(widgets, {
    metadata: { name: "shown-widget", namespace, annotations: { ...annotations, ...kopf } },
    spec: { password: "secret-profiled-spec" },
    status: { token: "secret-profiled-status" },
  });
  const template = { metadata: { annotations }, spec: { containers: [container] } };
  const owner = { apiVersion: "example.com/v1", kind: "Run", name: "run", uid: run.metadata.uid, controller: true };
  const job = objects.create(resources.jobs, {
    metadata: { name: "shown-job", namespace, annotations, ownerReferences: [owner] },
    spec: { suspend: false, template },
  });
  const secretRef = {
    apiVersion: "v1",
    kind: "Secret",
    name: "credentials",
    uid: secret.metadata.uid,
    controller: true,
  };
  objects.create(resources.jobs, {
    metadata: { name: "owned-by-secret", namespace, ownerReferences: [secretRef] },
    spec: { template },
  });
  objects.create(resources.cronJobs, {
    metadata: { name: "nightly", namespace, annotations },
    spec: { schedule: "0 0 * * *", jobTemplate: { metadata: { annotations }, spec: { template } } },
  });
  const labels = { "batch.kubernetes.io/job-name": "shown-job" };
  const jobRef = { apiVersion: "batch/v1", kind: "Job", name: "shown-job", uid: job.metadata.uid, controller: true };
  const terminated = { exitCode: 1, message: "secret-termination-message", finishedAt: "2026-01-02T03:04:05Z" };
  const waiting = { reason: "ImagePullBackOff", message: "shown-kubelet-message" };
  objects.create(resources.pods, {
    metadata: { name: "shown-job-x", namespace, labels, annotations, ownerReferences: [jobRef] },
    spec: { containers: [container] },
    status: {
      phase: "Pending",
      startTime: "2026-01-02T03:04:05Z",
      containerStatuses: [{ name: "main", state: { waiting }, lastState: { terminated } }],
    },
  });
  plantFailedJob(objects, namespace);
}

/** The end of a log, as `FallbackToLogsOnError` reports it. The last 250 characters start inside the first credential. */
const LAST_WORDS = [
  `+ DB_PASS=${"secret-before-the-cut".repeat(12)}`,
  "+ mysql -uroot -psecret-in-trace shop",
  "shown-cause: cannot open app:secret-in-address@tcp(db:3306)/shop",
].join("\n");

/** Creates a Job that has just failed. Its container has written credentials, and Events repeat them. */
function plantFailedJob(objects: EmbeddedCluster["objects"], namespace: string): void {
  const name = "failed";
  const now = `${new Date().toISOString().slice(0, 19)}Z`;
  const { uid } = objects.create(resources.jobs, {
    metadata: { name, namespace },
    spec: { ttlSecondsAfterFinished: 60, template: { spec: { containers: [container] } } },
    status: { failed: 1, conditions: [{ type: "Failed", status: "True", lastTransitionTime: now }] },
  }).metadata;
  const labels = { "batch.kubernetes.io/job-name": name, "batch.kubernetes.io/controller-uid": uid };
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }];
  const terminated = { exitCode: 137, reason: "Error", message: LAST_WORDS, finishedAt: now };
  const pod = objects.create(resources.pods, {
    metadata: { name: "failed-x", namespace, labels, ownerReferences },
    spec: { containers: [container] },
    status: { phase: "Failed", containerStatuses: [{ name: "main", state: { terminated } }] },
  });
  objects.create(resources.events, {
    metadata: { name: "probe", namespace },
    involvedObject: { kind: "Pod", namespace, name: "failed-x", uid: pod.metadata.uid },
    type: "Warning",
    reason: "Unhealthy",
    message: "Liveness probe failed: shown-probe + redis-cli -a secret-in-event ping",
    lastTimestamp: now,
  });
}

interface Stage {
  readonly flags: { readonly kubeconfig: string; readonly owners: string; readonly targets: readonly string[] };
  readonly env: Readonly<Record<string, string>>;
  readonly otlp: OtlpReceiver;
  /** Requests to the API server and to the target, with the secrets that they need. */
  readonly requests: IncomingMessage[];
  readonly folder: string;
}

/** Everything that a process reads, and the flags that name it. */
async function stage(): Promise<Stage> {
  const cluster = await EmbeddedCluster.start({ http: true, users: { "secret-token": "jane" } });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  cluster.register(runs);
  cluster.register(widgets);
  plant(cluster);
  const requests: IncomingMessage[] = [];
  const server = await serve(
    (request, response) => {
      requests.push(request);
      forward(cluster.url, request, response);
    },
    { tls: true },
  );
  const target = await serve((request, response) => {
    requests.push(request);
    const caches = ["jobs", "secrets"].map((resource) => {
      const labels = `name="shown-cache",group="${resource === "jobs" ? "batch" : ""}",version="v1",resource="${resource}"`;
      return `informer_store_resource_version{${labels}} 1\n`;
    });
    response.setHeader("content-type", "text/plain").end(caches.join(""));
  });

  const config = parse(cluster.kubeconfig()) as { clusters: [{ cluster: object }]; users: [{ user: object }] };
  Object.assign(config.clusters[0].cluster, {
    "insecure-skip-tls-verify": true,
    server: `https://user:secret-url-password@${new URL(server).host}?key=secret-url-query`,
  });
  const clientKey = Buffer.from("secret-client-key").toString("base64");
  Object.assign(config.users[0].user, { token: "secret-token", "client-key-data": clientKey });
  const folder = folderOf({
    kubeconfig: stringify(config),
    token: "secret-target-token",
    profiles: stringify(profiles),
  });
  const otlp = await OtlpReceiver.start();
  onTestFinished(() => otlp[Symbol.asyncDispose]());
  return {
    flags: {
      kubeconfig: `--kubeconfig=${folder}/kubeconfig`,
      owners: "--owners=generic",
      targets: [
        `--target=shown-target=${target}/shown-path?token=secret-target-query`,
        `--target-token-file=${folder}/token`,
      ],
    },
    env: {
      OTEL_EXPORTER_OTLP_ENDPOINT: otlp.url.replace("//", "//user:secret-otlp-password@"),
      OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
      OTEL_EXPORTER_OTLP_HEADERS: "api-key=secret-otlp-header",
      OTEL_METRICS_EXPORTER: "otlp",
      OTEL_METRIC_EXPORT_INTERVAL: "100",
      PASSWORD: "secret-process-environment",
    },
    otlp,
    requests,
    folder,
  };
}

const bin = join(import.meta.dirname, "../../bin/stalewatch.js");
const ports = ["metrics", "health-probe", "status"].map((name) => `--${name}-bind-address=127.0.0.1:0`);

/** Starts the sidecar. Resolves with its log, which grows, and its URLs. */
async function startSidecar({ flags: { kubeconfig, owners, targets }, env, folder }: Stage) {
  const options = [
    "--log-level=debug",
    "--trace-noop",
    "--watch-resource=v1/configmaps",
    `--state-dir=${folder}`,
    ...ports,
  ];
  const child: ChildProcess = spawn(process.execPath, [bin, "run", kubeconfig, owners, ...targets, ...options], {
    env: { ...process.env, ...env },
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const log: string[] = [];
  child.stderr?.on("data", (chunk: Buffer) => void log.push(chunk.toString()));
  const urls = new Map<string, string>();
  const listeners = (): number => {
    for (const line of log.join("").split("\n").slice(0, -1)) {
      const { listener, url } = JSON.parse(line) as { listener?: string; url: string };
      if (listener !== undefined) urls.set(listener, url);
    }
    return urls.size;
  };
  await expect.poll(listeners).toBe(ports.length);
  return { child, log, urls };
}

async function read(url: string): Promise<string> {
  return await (await fetch(url, { headers: { connection: "close" } })).text();
}

function readsSecrets({ url = "" }: IncomingMessage): boolean {
  return /\/secrets\b/.test(url);
}

describe("secrets that the process reads", () => {
  it("appear in no log, metric, report, trace or file of the sidecar", async () => {
    const planted = await stage();
    const { child, log, urls } = await startSidecar(planted);
    const pages = ["caches", "jobs?all", "queues", "requeues", "targets"].map(
      (path) => `${urls.get("status")}/api/v1/${path}`,
    );
    pages.push(`${urls.get("health")}/readyz?verbose`, `${urls.get("metrics")}/metrics`);
    pages.push(
      ...["", "?finding=shop/Job/failed/job-failed", "api/v1/events?once"].map(
        (path) => `${urls.get("status")}/${path}`,
      ),
    );
    const shown = [
      "shown-job",
      "shown-image",
      "shown-kubelet-message",
      "shown-target",
      "shown-path",
      "shown-cache",
      "shown-cause",
    ];
    let outputs = "";
    await expect
      .poll(async () => {
        outputs = (await Promise.all(pages.map(read))).join("\n");
        return shown.filter((text) => !outputs.includes(text));
      })
      .toEqual([]);
    child.kill("SIGTERM");
    await once(child, "exit");
    const { spans, metrics, resource, headers } = planted.otlp;
    const exported = JSON.stringify({ spans, metrics, resource });
    expect(exported).toContain("shown-job");
    expect(log.join("")).toContain("shown-job");
    expect(secretsIn(log.join(""))).toEqual([]);
    expect(secretsIn(outputs)).toEqual([]);
    expect(secretsIn(exported)).toEqual([]);
    const state = readFileSync(join(planted.folder, "observed-states.json"), "utf8");
    expect(state).toContain("failed-x");
    expect(secretsIn(state)).toEqual([]);
    expect(planted.requests.filter(readsSecrets)).toEqual([]);
    expect(outputs).toContain("Stalewatch never reads Secrets"); // why the lag of the target's cache is unknown
    // The other ends do get what they need.
    const received = JSON.stringify([headers, planted.requests.map(({ url, headers: sent }) => [url, sent])]);
    for (const text of ["secret-token", "secret-target-token", "secret-target-query", "secret-otlp-header"]) {
      expect(received).toContain(text);
    }
  });

  it.each<[string, readonly string[], readonly string[]]>([
    ["doctor", ["--watch-resource=v1/configmaps"], ["shown-target", "is reachable"]],
    ["lag", ["--for=1h", "--output=json"], ["shown-target", "shown-cache"]],
    ["jobs", ["--output=yaml"], ["shown-job", "shown-image", "shown-kubelet-message", "shown-cause"]],
    ["jobs", ["--namespace=shop", "failed"], ["shown-cause"]],
    ["jobs", ["--namespace=shop", "pod/failed-x", "--output=json"], ["shown-cause", "shown-probe"]],
    ["wait", ["--namespace=shop", "job/failed"], ["shown-cause"]],
    [
      "record",
      [],
      [
        "shown-job",
        "shown-image",
        "shown-kubelet-message",
        "shown-cache",
        "run-overdue=",
        "shown-widget",
        "shown-probe",
      ],
    ],
  ])("appear in no output or recording of stalewatch %s", async (command, options, shown) => {
    const { flags, requests, folder } = await stage();
    const file = join(folder, "recording");
    const { kubeconfig, owners, targets } = flags;
    const argv = {
      doctor: [kubeconfig, owners, ...targets],
      lag: [kubeconfig, ...targets],
      jobs: [kubeconfig, owners],
      wait: [kubeconfig],
      record: [kubeconfig, owners, ...targets, `--controllers=${folder}/profiles`, `--output=${file}`],
    }[command];
    const terminal = { ...memoryTerminal(), interactive: true };
    const stop = new AbortController();
    const running = main([command, ...(argv ?? []), ...options], { terminal, signal: stop.signal });
    // Four caches are its own.
    if (command === "lag") await expect.poll(() => terminal.stderr()).toMatch(/of [5-9] caches/);
    const recording = (): string => (command === "record" && existsSync(file) ? readFileSync(file, "utf8") : "");
    if (command === "record") await expect.poll(() => shown.filter((text) => !recording().includes(text))).toEqual([]);
    if (command === "lag" || command === "record") stop.abort();
    await running;
    const written = terminal.stdout() + terminal.stderr() + recording();
    expect(shown.filter((text) => !written.includes(text))).toEqual([]);
    expect(secretsIn(written)).toEqual([]);
    expect(requests.filter(readsSecrets)).toEqual([]);
  });

  /** Each changes the cluster or the user in the kubeconfig so that every request fails. */
  const broken: readonly (readonly [name: string, cluster: object, user: object, shown: string])[] = [
    [
      "server",
      { server: "http://user:secret-password@127.0.0.1:1?a=secret-query" },
      {},
      "http://127.0.0.1:1: connection refused",
    ],
    ["proxy", { "proxy-url": "http://user:secret-password@127.0.0.1:1" }, {}, "connection refused"],
    ["token", {}, { token: "secret-token\u0001" }, "invalid authorization header"],
    [
      "client key",
      {},
      { "client-key-data": "c2VjcmV0LWtleQ==", "client-certificate-data": "c2VjcmV0LWNlcnQ=" },
      "client certificate is invalid",
    ],
    [
      "credential plugin",
      {},
      plugin(
        "console.log('secret-output'); console.error('rejected secret-output, token=secret-reason'); process.exit(1)",
      ),
      "exit code 1",
    ],
    ["credential plugin without JSON", {}, plugin("console.log('secret-output')"), "printed no credential"],
  ];

  it.each(broken)("appear in no error about the %s", async (_, cluster, user, shown) => {
    const config = {
      clusters: [{ name: "a", cluster: { server: "https://user:secret-password@127.0.0.1:1", ...cluster } }],
      users: [{ name: "a", user }],
      contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
      "current-context": "a",
    };
    const kubeconfig = `--kubeconfig=${folderOf({ kubeconfig: stringify(config) })}/kubeconfig`;
    for (const command of ["doctor", "jobs"]) {
      const terminal = memoryTerminal({ STALEWATCH_LOG_LEVEL: "debug" });
      expect(await main([command, kubeconfig], { terminal })).toBe(1);
      const written = terminal.stdout() + terminal.stderr();
      expect(written).toContain(shown);
      expect(secretsIn(written)).toEqual([]);
    }
  });
});

function plugin(script: string): object {
  const apiVersion = "client.authentication.k8s.io/v1";
  return { exec: { apiVersion, command: process.execPath, args: ["-e", script], interactiveMode: "Never" } };
}
