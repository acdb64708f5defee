// A contract: the same pod gives its container the same arguments, variables and files on a real node and through `race --install`.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { readInstallation } from "../../../src/race/local/index.ts";
import { startInstalled } from "../../../src/race/local/install/start.ts";
import { Api } from "../../../src/race/trial/index.ts";
import { Mirror } from "../../../src/race/trial/cluster/mirror.ts";
import { systemClock } from "../../../src/library/base/index.ts";
import { openEmbedded } from "../../../src/testing/index.ts";
import { eventually } from "../harness/index.ts";
import { BUSYBOX, type NodeAccess } from "../harness/node/index.ts";
import { NodeNamespace, PATIENCE } from "./node-namespace.ts";

const NAMESPACE = "race-container";
const PROGRAM = "/scripts/manager";
const SCRIPT = `#!/bin/sh
for word; do echo "argument $word"; done
tr '\\0' '\\n' </proc/$$/environ | sed 's/^/variable /'
find -L /data /var/run/secrets/kubernetes.io/serviceaccount -type f ! -path '*/..*' | while read -r path; do
  echo "file $path $(stat -L -c %a "$path") $(md5sum <"$path" | cut -c1-8)"
done
find /data/work -type d | sed 's/^/folder /'
`;

/** What differs on purpose, as docs/reference/race.md lists it. The groups of a pattern are still compared. */
const DIFFERENCES: readonly RegExp[] = [
  /^()variable (?:PATH|HOME|USERPROFILE|KUBECONFIG|TMPDIR|PWD|OLDPWD|SHLVL|_)=.*/,
  /^(variable (?:HOSTNAME|POD_NAME|POD_IP|POD_IPS|HOST_IP|HOST_IPS|NODE_NAME|KUBERNETES_[A-Z_]+)=).+/,
  /^(variable KUBERNETES_PORT_)\d+(_TCP\w*=).+/,
  /^(file \S+\/(?:token|ca\.crt) \d+) .+/,
];

const field = (fieldPath: string) => ({ fieldRef: { fieldPath } });
const resource = (name: string, more: object = {}) => ({ resourceFieldRef: { resource: name, ...more } });
const inNamespace = (kind: string, name: string, fields: object) => ({
  apiVersion: "v1",
  kind,
  metadata: { name, namespace: NAMESPACE },
  ...fields,
});

const PORTS = [
  { name: "web-ui", port: 80 },
  { name: "dns", port: 53, protocol: "UDP" },
];
const OBJECTS = [
  inNamespace("ConfigMap", "scripts", { data: { manager: SCRIPT } }),
  inNamespace("ConfigMap", "settings", { data: { color: "brown", "log.level": "debug" }, binaryData: { raw: "AP8=" } }),
  inNamespace("ConfigMap", "words", { data: { color: "white", "log.level": "info" } }),
  inNamespace("Secret", "login", { data: { user: btoa("ann") } }),
  inNamespace("Service", "my-db", { spec: { clusterIP: "10.96.0.77", ports: PORTS } }),
  inNamespace("Service", "headless", { spec: { clusterIP: "None", ports: PORTS } }),
];

const FROM = {
  POD_NAME: field("metadata.name"),
  POD_IP: field("status.podIP"),
  POD_IPS: field("status.podIPs"),
  HOST_IP: field("status.hostIP"),
  HOST_IPS: field("status.hostIPs"),
  NODE_NAME: field("spec.nodeName"),
  NAMESPACE: field("metadata.namespace"),
  ACCOUNT: field("spec.serviceAccountName"),
  LABEL: field("metadata.labels['tier']"),
  NOTE: field("metadata.annotations['example.com/note']"),
  CPU: resource("limits.cpu"),
  MILLI_CPU: resource("requests.cpu", { divisor: "1m" }),
  MEMORY: resource("requests.memory", { divisor: "1Mi" }),
  OTHER_MEMORY: resource("limits.memory", { containerName: "other" }),
  USER_NAME: { secretKeyRef: { name: "login", key: "user" } },
  ABSENT: { configMapKeyRef: { name: "absent", key: "a", optional: true } },
};

const PROJECTED = [
  { secret: { name: "login" } },
  { configMap: { name: "kube-root-ca.crt" } },
  { configMap: { name: "absent", optional: true } },
  { serviceAccountToken: { path: "token", audience: "other" } },
  { downwardAPI: { items: [{ path: "pod/labels", mode: 0o444, ...field("metadata.labels") }] } },
];

const SPEC = {
  restartPolicy: "Never",
  containers: [
    {
      name: "manager",
      image: BUSYBOX,
      command: [PROGRAM, "serve"],
      args: ["--color=$(color)", "$$(color)", "$(UNKNOWN)", "two words", "--db=$(MY_DB_SERVICE_HOST)"],
      envFrom: [{ configMapRef: { name: "words" } }, { prefix: "OF_", secretRef: { name: "login" } }],
      env: [
        ...Object.entries(FROM).map(([name, valueFrom]) => ({ name, valueFrom })),
        { name: "color", value: "not $(color)" },
        { name: "EARLY", value: "$(FILE) $(MY_DB_SERVICE_PORT)" },
        { name: "FILE", value: "color" },
        { name: "MY_DB_PORT", value: "own" },
      ],
      resources: { requests: { cpu: "10m" }, limits: { cpu: "1500m", memory: "64Mi" } },
      volumeMounts: [
        { name: "scripts", mountPath: "/scripts" },
        { name: "settings", mountPath: "/data/settings" },
        { name: "settings", mountPath: "/data/level", subPath: "log.level" },
        { name: "settings", mountPath: "/data/chosen", subPathExpr: "$(FILE)" },
        { name: "items", mountPath: "/data/items" },
        { name: "projected", mountPath: "/data/projected" },
        { name: "work", mountPath: "/data/work" },
      ],
    },
    { name: "other", image: BUSYBOX, command: ["true"], resources: { limits: { memory: "32Mi" } } },
  ],
  volumes: [
    { name: "scripts", configMap: { name: "scripts", defaultMode: 0o755 } },
    { name: "settings", configMap: { name: "settings" } },
    { name: "items", secret: { secretName: "login", defaultMode: 0o400, items: [{ key: "user", path: "a/b" }] } },
    { name: "projected", projected: { defaultMode: 0o604, sources: PROJECTED } },
    { name: "work", emptyDir: {} },
  ],
};

const GROUPED = {
  ...SPEC,
  enableServiceLinks: false,
  securityContext: { fsGroup: 2_000 },
};

export async function expectSameContainers(node: NodeAccess): Promise<void> {
  const namespace = await NodeNamespace.create(node, NAMESPACE);
  for (const object of OBJECTS) await node.raw.post(`${namespace.core}/${object.kind.toLowerCase()}s`, object);
  const pods = Object.entries({ plain: SPEC, grouped: GROUPED }).map(([name, spec]) => {
    const metadata = { labels: { tier: "gold", app: "a" }, annotations: { "example.com/note": "a b" } };
    return inNamespace("Pod", name, { metadata: { ...metadata, name, namespace: NAMESPACE }, spec });
  });
  const seen = await Promise.all(pods.map((pod) => Promise.all([onNode(namespace, pod), throughInstall(pod)])));
  for (const [real, installed] of seen) {
    expect(real).toContain("argument --color=not white");
    expect(comparable(installed)).toEqual(comparable(real));
  }
}

async function onNode(namespace: NodeNamespace, pod: (typeof OBJECTS)[number]): Promise<readonly string[]> {
  const { node, core } = namespace;
  const { name } = pod.metadata;
  await node.raw.post(`${core}/pods`, pod);
  const hasSucceeded = async () => (await node.raw.get(`${core}/pods/${name}`))["status"].phase === "Succeeded";
  await eventually(`the pod ${name} has succeeded`, hasSucceeded, PATIENCE);
  return (await namespace.kubectl("logs", name, "-c", "manager")).split("\n");
}

async function throughInstall(pod: (typeof OBJECTS)[number]): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-pod-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "all.json"), JSON.stringify({ kind: "List", items: [...OBJECTS, pod] }));
  const settings = { installPaths: [folder], workload: `${pod.metadata.name}/manager` };
  const installation = await readInstallation(settings, [PROGRAM], () => {});
  await using cluster = await openEmbedded([], systemClock);
  const stop = new AbortController();
  using _watches = { [Symbol.dispose]: () => stop.abort() };
  const api = new Api(cluster.transport, systemClock, stop.signal);
  const start = startInstalled(installation, [PROGRAM], { PATH: process.env["PATH"] }, () => {});
  const access = { ...cluster, mask: (text: string) => text };
  await using program = await start(access, { api, mirror: new Mirror(api, undefined, stop.signal) });
  await eventually("the program has ended", async () => program.end, PATIENCE);
  return program.output().map(({ text }) => text);
}

function comparable(lines: readonly string[]): readonly string[] {
  const kept = lines.map((line) => {
    const match = DIFFERENCES.map((pattern) => pattern.exec(line)).find(Boolean);
    return match ? match.slice(1).join("") : line;
  });
  const others = kept.filter((line) => line !== "" && !line.startsWith("argument "));
  return [...kept.filter((line) => line.startsWith("argument ")), ...others.toSorted()];
}
