import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { ApiServer } from "../api-server.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { ControllerManager } from "../controller-manager.ts";
import { Daemon } from "../daemon.ts";
import { requireTool, type Tool } from "../suites.ts";
import {
  API_SERVICE_ADDRESS,
  BUSYBOX,
  NODE_ADDRESS,
  NODE_NAME,
  POD_RANGE,
  portOf,
  REGISTRIES,
  SERVICE_RANGE,
} from "./network.ts";

/** Where Debian installs the plugins of CNI. */
export const CNI_PLUGINS = "/usr/lib/cni";

const ETCD = "http://127.0.0.1:2379";
const CONTAINERD_SOCKET = "/run/containerd/containerd.sock";
/** A busy machine can keep a leader from renewing a shorter lease. */
const LEASE_SECONDS = 60;
const READY_MS = 90_000;

/** Starts the programs of a node inside its namespaces. Resolves when a pod can run. Each error has the end of a program's log. */
export async function startComponents(access: ClusterAccess): Promise<void> {
  const { raw } = access;
  const etcd = start(access, "etcd", ["--data-dir=/var/lib/etcd", "--unsafe-no-fsync", "--log-level=warn"]);
  const registry = startRegistry(access);
  const containerd = startContainerd(access);
  await etcd.whenReady(() => responds(`${ETCD}/health`), READY_MS);
  await registry.whenReady(() => responds(`http://${REGISTRIES.working}/v2/`), READY_MS);
  await containerd.whenReady(async () => containerd.tail(200).includes("successfully booted"), READY_MS);
  await startApiServer(access);

  const kubelet = startKubelet(access);
  const scheduler = startScheduler(access);
  const proxy = startProxy(access);
  const { daemon: manager } = await ControllerManager.start(access, {
    leaderElect: true,
    leaseSeconds: LEASE_SECONDS,
    args: ["--use-service-account-credentials", "--flex-volume-plugin-dir=/run/flex"],
  });
  const node = `/api/v1/nodes/${NODE_NAME}`;
  const exists = async (path: string): Promise<boolean> => (await raw.exchange("GET", path)).status === 200;
  const isReady = async (): Promise<boolean> => {
    const conditions = (await raw.get(node))["status"].conditions as { type: string; status: string }[];
    return conditions.some(({ type, status }) => type === "Ready" && status === "True");
  };
  await kubelet.whenReady(isReady, READY_MS);
  await scheduler.whenReady(() => exists("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler"));
  await proxy.whenReady(() => responds("http://127.0.0.1:10256/healthz"), READY_MS);
  await manager.whenReady(() => exists("/api/v1/namespaces/default/serviceaccounts/default"), READY_MS);
  await manager.whenReady(async () => (await raw.get(node))["spec"].taints === undefined, READY_MS);
}

function startRegistry(access: ClusterAccess): Daemon {
  mkdirSync("/var/lib/registry");
  return start(access, "crane", ["registry", "serve", `--address=${REGISTRIES.working}`, "--disk=/var/lib/registry"]);
}

function startContainerd(access: ClusterAccess): Daemon {
  const ipam = { type: "host-local", subnet: POD_RANGE, routes: [{ dst: "0.0.0.0/0" }] };
  const bridge = { type: "bridge", bridge: "cni0", isGateway: true, hairpinMode: true, ipam };
  const network = { cniVersion: "0.4.0", name: "pods", plugins: [bridge] };
  const networkFile = written("/run/cni/pods.conflist", JSON.stringify(network));
  const settings = [
    "version = 2",
    '[plugins."io.containerd.grpc.v1.cri"]',
    `sandbox_image = "${BUSYBOX}:latest"`,
    "restrict_oom_score_adj = true", // lowering the score needs CAP_SYS_RESOURCE
    "disable_apparmor = true", // it would load a profile into the kernel
    `cni = { bin_dir = "${CNI_PLUGINS}", conf_dir = "${dirname(networkFile)}" }`,
    '[plugins."io.containerd.internal.v1.opt"]',
    'path = "/run/opt"',
  ];
  return start(access, "containerd", [`--config=${written("/run/containerd.toml", settings.join("\n"))}`]);
}

async function startApiServer(access: ClusterAccess): Promise<void> {
  access.authority.issue("server", "stalewatch", [NODE_ADDRESS, API_SERVICE_ADDRESS]);
  const args = [
    "--bind-address=0.0.0.0",
    `--advertise-address=${NODE_ADDRESS}`,
    "--endpoint-reconciler-type=lease",
    `--service-cluster-ip-range=${SERVICE_RANGE}`,
    "--authorization-mode=Node",
    `--kubelet-client-certificate=${access.admin.certFile}`,
    `--kubelet-client-key=${access.admin.keyFile}`,
    "--kubelet-preferred-address-types=InternalIP",
  ];
  const place = { name: "kube-apiserver", port: portOf(access.server), etcd: ETCD };
  await new ApiServer(access, place, { checksServiceAccounts: true, args }).start();
}

function startKubelet(access: ClusterAccess): Daemon {
  const credentials = access.authority.issue(`system:node:${NODE_NAME}`, "system:nodes");
  const settings = {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    containerRuntimeEndpoint: `unix://${CONTAINERD_SOCKET}`,
    authentication: { x509: { clientCAFile: access.authority.ca.certFile } },
    cgroupDriver: "cgroupfs",
    failSwapOn: false,
    maxPods: 250, // suites share a node, and POD_RANGE has 253 addresses
    oomScoreAdj: 0,
    // There is no DNS server, so each lookup fails immediately. Without an address, each pod would get a warning.
    clusterDNS: ["127.0.0.1"],
    resolvConf: written("/run/resolv.conf", "nameserver 127.0.0.1\n"),
    volumePluginDir: "/run/flex",
    // Otherwise a pull that hangs or fails delays those of other tests.
    serializeImagePulls: false,
    registryPullQPS: 0,
    // The disk belongs to the machine, and may be almost full.
    imageGCHighThresholdPercent: 100,
    evictionHard: { "memory.available": "100Mi", "nodefs.available": "100Mi", "imagefs.available": "100Mi" },
  };
  return start(access, "kubelet", [
    `--config=${written("/run/kubelet.json", JSON.stringify(settings))}`,
    `--kubeconfig=${access.kubeconfig({ credentials })}`,
    `--node-ip=${NODE_ADDRESS}`,
  ]);
}

function startScheduler(access: ClusterAccess): Daemon {
  const credentials = access.authority.issue("system:kube-scheduler");
  return start(access, "kube-scheduler", [
    `--kubeconfig=${access.kubeconfig({ credentials })}`,
    "--secure-port=0",
    `--leader-elect-lease-duration=${LEASE_SECONDS}s`,
    `--leader-elect-renew-deadline=${(LEASE_SECONDS * 2) / 3}s`,
  ]);
}

function startProxy(access: ClusterAccess): Daemon {
  return start(access, "kube-proxy", [
    `--kubeconfig=${access.kubeconfig({ credentials: access.authority.issue("system:kube-proxy") })}`,
    `--cluster-cidr=${POD_RANGE}`,
    "--oom-score-adj=0",
    // The settings of conntrack belong to the machine.
    "--conntrack-max-per-core=0",
    "--conntrack-tcp-timeout-established=0",
    "--conntrack-tcp-timeout-close-wait=0",
  ]);
}

function start({ directory }: ClusterAccess, tool: Tool, args: readonly string[]): Daemon {
  return new Daemon({ name: tool, command: requireTool(tool), args, directory });
}

function written(path: string, text: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

async function responds(url: string): Promise<boolean> {
  return (await fetch(url)).ok;
}
