// What a person reads about the ten commonest Job problems. The sidecar's series go through the shipped rules and a real Alertmanager.
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { alertmanagerFile, alertmanagerNotes, ruleFile } from "../../src/alerting/index.ts";
import { rfc3339 } from "../../src/cluster/findings/index.ts";
import { type ObjectMeta, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { datedAlerts, type Labels } from "../alerting/evaluate.ts";
import { addJob, addPod } from "../jobs/rig.ts";
import { startExporter } from "../sidecar/stories/exporter.ts";
import { Scrapes } from "../sidecar/stories/scrapes.ts";
import { Alertmanager, eventually, type Json } from "./harness/index.ts";

const MINUTES = 45;
const DIGEST = `sha256:${"3fa9c01d".repeat(8)}`;

function crashedAt(time: string): object {
  const lastState = { terminated: { exitCode: 3, reason: "Error", startedAt: time, finishedAt: time } };
  return { name: "main", restartCount: 12, lastState, state: { waiting: { reason: "CrashLoopBackOff" } } };
}

/** Each problem has its own namespace, and so its own message. */
function createProblems(cluster: EmbeddedCluster): void {
  const now = rfc3339(cluster.clock.now());
  const condition = (type: string, status: string, more: object) => ({
    type,
    status,
    lastTransitionTime: now,
    ...more,
  });
  const add = (metadata: Partial<ObjectMeta>, status: object, pod?: object, spec: object = {}): void => {
    const { name = "", namespace } = metadata;
    const { uid } = addJob(cluster, name, { metadata, spec, status: { startTime: now, ...status } });
    const owner = { apiVersion: "batch/v1", kind: "Job", name, uid, controller: true };
    const restartPolicy = "backoffLimit" in spec ? "OnFailure" : "Never";
    const ofPod = { name: `${name.slice(0, 50)}-b4n9q`, namespace, ownerReferences: [owner] };
    if (pod)
      addPod(cluster, name, uid, {
        metadata: ofPod,
        status: pod,
        spec: { restartPolicy, ...("containerStatuses" in pod && { nodeName: "n1" }) },
      });
  };
  const cronJob = (namespace: string, name: string, schedule: string): Partial<ObjectMeta> => {
    const { uid } = cluster.objects.create(resources.cronJobs, {
      metadata: { namespace, name },
      spec: { schedule },
    }).metadata;
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
    return { namespace, name: `${name}-29453760`, ownerReferences };
  };
  const failed = (reason = "BackoffLimitExceeded") => ({
    failed: 1,
    conditions: [condition("Failed", "True", { reason })],
  });
  const main = (phase: string, state: object) => ({
    phase,
    startTime: now,
    containerStatuses: [{ name: "main", state }],
  });
  const exited = (exitCode: number, reason = "Error") =>
    main("Failed", { terminated: { exitCode, reason, finishedAt: now } });
  const waiting = (reason: string, message: string) => main("Pending", { waiting: { reason, message } });
  const active = { active: 1 };
  add(cronJob("exit", "backup", "@yearly"), failed(), exited(1));
  const labels = {
    "scanner.resource.kind": "ReplicaSet",
    "scanner.resource.name": "checkout",
    "scanner.resource.namespace": "production-shop",
    "vulnerabilityReport.scanner": "Scanner",
  };
  add({ namespace: "oom", name: "scan-report-5947f76cc4", labels }, failed(), exited(137, "OOMKilled"));
  add({ namespace: "deadline", name: "export-x7k2p", generateName: "export-" }, failed("DeadlineExceeded"), undefined, {
    activeDeadlineSeconds: 600,
  });
  const ofHelm = { labels: { "app.kubernetes.io/managed-by": "Helm" }, annotations: { "helm.sh/hook": "pre-upgrade" } };
  add({ namespace: "hook", name: "api-migrate-42", ...ofHelm }, failed(), exited(2));
  add({ namespace: "evicted", name: "train" }, failed(), {
    phase: "Failed",
    reason: "Evicted",
    message: "The node was low on resource: ephemeral-storage.",
  });
  const pull = `Back-off pulling image "registry.example.com/shop/report@${DIGEST}": ErrImagePull: rpc error: code = NotFound desc = failed to pull and unpack image "registry.example.com/shop/report@${DIGEST}": not found`;
  add({ namespace: "image", name: "report" }, active, waiting("ImagePullBackOff", pull));
  add({ namespace: "secret", name: "seed" }, active, waiting("CreateContainerConfigError", 'secret "db" not found'));
  const message = "0/3 nodes are available: 3 Insufficient memory.";
  add({ namespace: "unschedulable", name: "reindex" }, active, {
    phase: "Pending",
    conditions: [condition("PodScheduled", "False", { reason: "Unschedulable", message })],
  });
  add(
    { namespace: "crash", name: "import" },
    active,
    { phase: "Running", startTime: now, containerStatuses: [crashedAt(now)] },
    { backoffLimit: 100 },
  );
  cronJob("schedule", "cleanup", "0 0 31 2 *");
}

async function firingAlerts(): Promise<readonly Labels[]> {
  await using cluster = await EmbeddedCluster.start();
  const scrapes = new Scrapes(cluster.clock.now());
  const exporter = startExporter(cluster, []);
  for (let minute = 0; minute <= MINUTES; minute++) {
    if (minute === 1) createProblems(cluster);
    const status = { containerStatuses: [crashedAt(rfc3339(cluster.clock.now()))] };
    if (minute > 1) cluster.objects.patch(resources.pods, "crash/import-b4n9q", { status });
    scrapes.add(await exporter.scrape(), { job: "stalewatch", instance: "a" }, minute);
    await cluster.settle({ advance: 60_000 });
  }
  await exporter.stop();
  const groups = ruleFile().groups.filter(({ name }) => name === "stalewatch.jobs");
  const names = ["JobFailed", "JobStuck", "JobOwnerStuck", "JobsBlocked"];
  return datedAlerts(
    { groups },
    scrapes.series(),
    Object.fromEntries(names.map((name) => [`Stalewatch${name}`, MINUTES])),
  );
}

/** Answers as much of SMTP as Alertmanager speaks, and adds each mail without its soft line breaks. */
function receiveMail(socket: Socket, mails: string[]): void {
  let mail: string | undefined;
  socket.write("220 ready\r\n");
  createInterface({ input: socket, crlfDelay: Infinity }).on("line", (line) => {
    if (mail !== undefined && line !== ".") {
      mail += line.endsWith("=") ? line.slice(0, -1) : `${line}\n`;
      return;
    }
    if (mail !== undefined) mails.push(mail);
    mail = line === "DATA" ? "" : undefined;
    if (line === "QUIT") socket.end("221 bye\r\n");
    else socket.write(line === "DATA" ? "354 go on\r\n" : "250 ok\r\n");
  });
}

test("Slack, PagerDuty and e-mail get the Job, the cause and the next step", async () => {
  const bodies: Record<string, Json[]> = { "/slack": [], "/pagerduty": [] };
  await using server = createServer((request, response) => {
    void json(request).then((body) => response.end(bodies[request.url ?? ""]?.push(body as Json) ? "ok" : ""));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const mails: string[] = [];
  await using smtp = createTcpServer((socket) => receiveMail(socket, mails));
  await once(smtp.listen(0, "127.0.0.1"), "listening");
  const smarthost = `127.0.0.1:${(smtp.address() as AddressInfo).port}`;
  const note = alertmanagerNotes.file.filter((line) => line.startsWith(" ")).join("\n");
  const [{ api_url_file: _, ...slack }] = parse(note).slack_configs;
  const { route, receivers, ...others } = alertmanagerFile();
  await using alertmanager = await Alertmanager.start({
    ...others,
    route: { ...route, group_wait: "1s" },
    receivers: receivers.map(({ name }) => ({
      name,
      slack_configs: [{ ...slack, api_url: `${url}/slack` }],
      pagerduty_configs: [{ routing_key: "test", url: `${url}/pagerduty` }],
      email_configs: [{ to: "oncall@example.com", from: "alerts@example.com", smarthost, require_tls: false }],
    })),
  });
  const alerts = (await firingAlerts()).map(({ summary, description, ...labels }) => ({
    labels,
    annotations: { summary, description },
  }));
  const headers = { "content-type": "application/json" };
  await fetch(`${alertmanager.url}/api/v2/alerts`, { method: "POST", headers, body: JSON.stringify(alerts) });
  await eventually("all messages have arrived", async () =>
    [...Object.values(bodies), mails].every(({ length }) => length >= alerts.length),
  );

  const messages = bodies["/slack"]!.map(({ attachments: [{ footer, text }] }) => `${footer}\n${text}`).toSorted();
  expect(messages).toHaveLength(10);
  await expect(messages.join("")).toMatchFileSnapshot("job-messages.txt");
  const details = JSON.stringify(bodies["/pagerduty"]!.map(({ payload }) => payload.custom_details));
  expect(details).toMatch(/summary = Job hook\/api-migrate-42 has failed: .*exited with code 2/);
  expect(mails.join("")).toMatch(/summary =3D Job hook\/api-migrate-42 has failed: .*exited with code 2/);
});
