// A real kubelet probes three copies of a Go controller that has the liveness check. The suite has its own node, because it stops the API server.
import { existsSync, realpathSync } from "node:fs";
import { dirname } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { kubectl } from "../../real/chart/tools.ts";
import { eventually, pause, requireTool } from "../../real/harness/index.ts";
import { BUSYBOX, useNode } from "../../real/harness/node/index.ts";

const MINUTE_MS = 60_000;
const SLOW = { timeout: 15 * MINUTE_MS };
const node = useNode();

async function install(namespace: string): Promise<void> {
  const run = (...args: string[]) => kubectl(node(), "-n", namespace, ...args);
  await run("create", "namespace", namespace);
  await run("create", "serviceaccount", "operator");
  await run("create", "role", "maps", "--verb=get,list,watch", "--resource=configmaps");
  await run("create", "role", "secrets", "--verb=get,list,watch", "--resource=secrets");
  for (const role of ["maps", "secrets"])
    await run("create", "rolebinding", role, `--role=${role}`, `--serviceaccount=${namespace}:operator`);
  await run("create", "configmap", "block");
  const folders = { "/tools": dirname(requireTool("read-peer")), "/lib": "/lib", "/lib64": "/lib64" };
  const mounts = Object.entries(folders).filter(([, path]) => existsSync(path));
  const container = {
    name: "main",
    image: BUSYBOX,
    command: ["/tools/read-peer", "--trial=liveness", `--namespace=${namespace}`],
    volumeMounts: mounts.map(([mountPath], index) => ({ name: `v${index}`, mountPath, readOnly: true })),
    startupProbe: { httpGet: { path: "/healthz", port: 8081 }, periodSeconds: 2, failureThreshold: 100 },
    livenessProbe: { httpGet: { path: "/healthz", port: 8081 }, periodSeconds: 5, timeoutSeconds: 5 },
  };
  const volumes = mounts.map(([, path], index) => ({ name: `v${index}`, hostPath: { path: realpathSync(path) } }));
  const spec = { serviceAccountName: "operator", containers: [container], volumes };
  await node().raw.post(`/api/v1/namespaces/${namespace}/pods`, { metadata: { name: "operator" }, spec });
  await whenLogged(namespace, "reconciling block");
}

function whenLogged(namespace: string, line: string): Promise<unknown> {
  const hasLogged = async () => (await kubectl(node(), "-n", namespace, "logs", "operator")).includes(line);
  return eventually(`${namespace} logs "${line}"`, hasLogged, { timeoutMs: 3 * MINUTE_MS, everyMs: 2_000 });
}

async function restartsOf(namespace: string): Promise<number> {
  const { status } = await node().raw.get(`/api/v1/namespaces/${namespace}/pods/operator`);
  return status.containerStatuses[0].restartCount;
}

beforeAll(() => Promise.all(["blocked", "revoked", "waiting"].map(install)), 10 * MINUTE_MS);

test("the kubelet restarts a controller with a blocked handler, but not one that lost a permission", SLOW, async () => {
  await kubectl(node(), "-n", "revoked", "delete", "rolebinding", "secrets");
  await pause(5_000);
  await kubectl(node(), "-n", "revoked", "create", "configmap", "secrets");
  await whenLogged("revoked", "reconciling secrets");
  await kubectl(node(), "-n", "blocked", "label", "configmap", "block", "changed=yes");
  const isRestarted = async () => (await restartsOf("blocked")) > 0;
  await eventually("it's restarted", isRestarted, { timeoutMs: 5 * MINUTE_MS, everyMs: 5_000 });
  const log = await kubectl(node(), "-n", "blocked", "logs", "operator", "--previous");
  expect(log).toMatch(/liveness.*handler.*configmaps/);
  await pause(MINUTE_MS);
  expect([await restartsOf("blocked"), await restartsOf("revoked")]).toEqual([1, 0]);
});

test("it restarts no controller whose reconcile hangs during an API server outage", SLOW, async () => {
  await kubectl(node(), "-n", "waiting", "create", "configmap", "poll");
  await whenLogged("waiting", "reconciling poll");
  // The other components would lose their leases and exit, which ends the node.
  const paused = await Promise.all(
    ["kube-controller", "kube-scheduler", "kube-apiserver"].map((name) => node().pidOf(name)),
  );
  for (const pid of paused) process.kill(pid, "SIGSTOP");
  await pause(4 * MINUTE_MS);
  for (const pid of paused.toReversed()) {
    process.kill(pid, "SIGCONT");
    await pause(5_000);
  }
  await pause(2 * MINUTE_MS);
  expect(await eventually("the API server is back", async () => [await restartsOf("waiting")])).toEqual([0]);
});
