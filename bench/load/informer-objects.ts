// A pod and a custom resource as a real API server stores them, with its defaults and its managedFields.
import { persistently, type RawClient } from "../../test/real/harness/raw-client.ts";
import { podOf } from "./objects.ts";

/** The texts that differ between the copies of an object. Times differ too. */
export const MARKS = {
  owner: "ownername",
  ownerUid: "00000000-1111-2222-3333-444444444444",
  suffix: "x7k2p",
  namespace: "teamname",
  node: "nodename",
  hostIP: "10.0.3.7",
  podIP: "10.1.2.3",
  id: "idofrun",
} as const;

export const CUSTOM = { group: "bench.example.com", version: "v1", plural: "backups" } as const;

const TIME = "2030-01-01T00:00:00Z";
const NAME = `${MARKS.owner}-${MARKS.suffix}`;

function conditions(types: readonly string[], more: object = {}): object[] {
  return types.map((type) => ({ type, status: "True", lastTransitionTime: TIME, ...more }));
}

/** Creates a Job's running pod, with the field managers that a real one has. */
export async function realPod(raw: RawClient): Promise<object> {
  const { owner, ownerUid, namespace, node, hostIP, podIP, id } = MARKS;
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const pod = podOf(owner, 0, ownerUid, { spec: { nodeName: node }, status: {} });
  await raw.post(`/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: "export" } });
  const container = pod["spec"] as { containers: { volumeMounts: unknown[] }[] };
  // Admission adds the token's mount, and its volume.
  container.containers[0]?.volumeMounts.pop();
  const metadata = { ...pod.metadata, name: NAME, namespace };
  await persistently(() => raw.post(`${path}?fieldManager=kube-controller-manager`, { ...pod, metadata }));
  const main = {
    name: "main",
    image: "registry.example/export:1.2.3",
    imageID: `registry.example/export@sha256:${"5c".repeat(32)}`,
    containerID: `containerd://${id}`,
    ready: true,
    started: true,
    state: { running: { startedAt: TIME } },
  };
  const status = {
    phase: "Running",
    conditions: conditions(["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"]),
    hostIP,
    hostIPs: [{ ip: hostIP }],
    podIP,
    podIPs: [{ ip: podIP }],
    startTime: TIME,
    containerStatuses: [main],
  };
  await raw.patch(`${path}/${NAME}/status?fieldManager=kubelet`, { status });
  const text = JSON.stringify(await raw.get(`${path}/${NAME}`));
  return JSON.parse(text.replaceAll(/(?<=kube-api-access-)\w{5}/g, MARKS.suffix)) as object;
}

/** Creates a custom resource that Helm has installed, and whose operator has written its status. */
export async function realCustomObject(raw: RawClient): Promise<object> {
  const { group, version, plural } = CUSTOM;
  const { owner, namespace, id } = MARKS;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: version, served: true, storage: true, schema, subresources: { status: {} } }];
  await raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: `${plural}.${group}` },
    spec: { group, names: { kind: "Backup", plural }, scope: "Namespaced", versions },
  });
  const path = `/apis/${group}/${version}/namespaces/${namespace}/${plural}`;
  const metadata = {
    name: NAME,
    labels: { "app.kubernetes.io/instance": owner, "app.kubernetes.io/managed-by": "Helm" },
    annotations: { "meta.helm.sh/release-name": owner, "meta.helm.sh/release-namespace": namespace },
    finalizers: [`${group}/cleanup`],
  };
  const spec = {
    schedule: "0 3 * * *",
    source: { claimName: `data-${NAME}`, paths: ["/var/lib/data", "/etc/config"] },
    target: { bucket: `backups-${namespace}`, prefix: NAME, secretRef: { name: `${owner}-credentials` } },
    retention: { daily: 7, weekly: 4 },
  };
  const object = { apiVersion: `${group}/${version}`, kind: "Backup", metadata, spec };
  await persistently(() => raw.post(`${path}?fieldManager=helm`, object));
  const done = { reason: "Succeeded", message: `Uploaded a snapshot of ${NAME}`, observedGeneration: 1 };
  const status = { conditions: conditions(["Ready", "Uploaded"], done), lastRun: { id, at: TIME, bytes: 123_456 } };
  await raw.patch(`${path}/${NAME}/status?fieldManager=backup-operator`, { status });
  return raw.get<object>(`${path}/${NAME}`);
}
