import { describe, expect, it } from "vitest";
import { autoscalerRefusal, stepsForCause } from "../../../../src/cluster/objects/index.ts";
import { job } from "../../builders.ts";
import { condition, eventAbout, findingAt, podEvent, podOf, time } from "../../../checks/scene.ts";

const pod = podOf({ spec: { serviceAccountName: "export", imagePullSecrets: [{ name: "registry" }] } });
const nodes = (obstacles: string): string =>
  `0/9 nodes are available: ${obstacles}. preemption: 0/9 nodes are available: 9 Insufficient cpu.`;
const CONTROL_PLANE = "1 node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }";
const GPU = "2 node(s) had untolerated taint {gpu: true}";
const SELECTOR = "3 node(s) didn't match Pod's node affinity/selector";
const SETUP = 'MountVolume.SetUp failed for volume "data" :';

/** By reason: a message, and a part of its first step. */
const CASES: Readonly<Record<string, readonly (readonly [string, string])[]>> = {
  CreateContainerConfigError: [
    ['secret "db" not found', "Create Secret db"],
    ['configmap "settings" not found', "Create ConfigMap settings"],
    ["couldn't find key URL in ConfigMap shop/settings", "Add key URL to ConfigMap settings"],
    ["container has runAsNonRoot and image will run as root", "runAsUser other than 0"],
    ['failed to prepare subPath for volumeMount "data" of container "main"', "mountPath or subPath"],
    ["services have not yet been read at least once, cannot construct envvars", "Check the load on the node"],
    ["grpc: error while marshaling: string field contains invalid UTF-8", "an environment variable must be text"],
    ["failed to sync secret cache: timed out waiting for the condition", "Check the load on the node"],
    ["something new", "Fix the problem that the message describes"],
  ],
  CreateContainerError: [
    ["failed to generate spec: no command specified", "set a command"],
    ['cannot load seccomp profile "/var/lib/kubelet/seccomp/a.json"', "Install the profile"],
    ["mkdir /var/lib/containerd/x: no space left on device", "Free up disk space"],
  ],
  ErrImagePull: [
    ["401 Unauthorized", "pull secret registry"],
    ['failed to resolve reference "a.example/unauthorized:1": a.example/x:1: not found', "Push the image"],
    ["x509: certificate signed by unknown authority", "trust the registry"],
    ["dial tcp: lookup a.example: no such host", "the node can reach it"],
    ["pull QPS exceeded", "registryPullQPS"],
  ],
  InvalidImageName: [["", "Correct the image name"]],
  ErrImageNeverPull: [["", "Load the image onto the node"]],
  FailedMount: [
    [`${SETUP} secret "tls" not found`, "Create Secret tls"],
    [`${SETUP} references non-existent secret key: ca.crt`, "Add key ca.crt to the volume's Secret"],
    [
      `${SETUP} driver name a.csi.example not found in the list of registered CSI drivers`,
      "Install CSI driver a.csi.example",
    ],
    [`${SETUP} SecretProviderClass.secrets-store.csi.x-k8s.io "db" not found`, "Create SecretProviderClass db"],
    [`${SETUP} failed to mount secrets store objects for pod shop/a, err: AccessDenied`, "ServiceAccount export"],
    [`${SETUP} failed to mount secrets store objects for pod shop/a, err: no such secret`, "exist in the store"],
    [`${SETUP} hostPath type check failed: /mnt/a is not a directory`, "Create /mnt/a on the node"],
    [`${SETUP} mount.nfs: access denied by server`, "file server exports"],
    [`${SETUP} rpc error: code = Internal desc = something new`, "CSI driver's log for volume data"],
    ["Unable to attach or mount volumes: unmounted volumes=[data], timed out", "source of volume data"],
  ],
  FailedAttachVolume: [
    [
      'Multi-Attach error for volume "pvc-1" Volume is already exclusively attached to one node',
      "get volumeattachments",
    ],
    ['AttachVolume.Attach failed for volume "pvc-1" : disk not found', "describe persistentvolume pvc-1"],
  ],
  FailedCreatePodSandBox: [
    ['failed to setup network for sandbox: plugin type="calico" failed (add)', "network plugin is running"],
    ['failed to get sandbox runtime: no runtime for "runsc" is configured', "Install runtime runsc"],
  ],
  Unschedulable: [
    [nodes('persistentvolumeclaim "data" not found'), "Create PersistentVolumeClaim data"],
    [nodes("pod has unbound immediate PersistentVolumeClaims"), "StorageClass must exist"],
    [nodes(`${CONTROL_PLANE}, ${GPU}, 2 Insufficient memory, ${SELECTOR}`), "Request less memory,"],
    [nodes("2 Insufficient cpu, 2 Insufficient memory"), "Request less cpu and memory"],
    [nodes(`${CONTROL_PLANE}, ${SELECTOR}`), "labels that the pod selects. "],
    [nodes(`${GPU}, ${SELECTOR}`), "selects, and that the pod tolerates taint gpu"],
    [nodes(`${CONTROL_PLANE}, ${GPU}`), "Tolerate taint gpu where"],
    [nodes(CONTROL_PLANE), "Tolerate taint node-role.kubernetes.io/control-plane"],
    [nodes("1 node(s) had untolerated taint(s), 2 node(s) didn't match Pod's required features"), "has the features"],
    [nodes("1 node(s) didn't satisfy existing pods anti-affinity rules"), "Find the pod whose anti-affinity"],
    [nodes("3 node(s) had untolerated taint(s)"), "Check the nodes' taints"],
    [nodes(`1 node(s) were unschedulable, ${SELECTOR}`), "Uncordon"],
    [nodes("1 node(s) had untolerated taint {node.kubernetes.io/disk-pressure: }"), "Relieve the disk pressure"],
    [nodes("3 node(s) didn't match PersistentVolume's node affinity"), "zones"],
    [nodes("3 node(s) didn't match pod anti-affinity rules"), "relax the affinity"],
    [nodes("3 node(s) didn't have free ports for the requested pod ports"), "hostPort"],
    [nodes("3 Too many pods"), "maxPods"],
  ],
  FailedCreate: [
    ['pods "a-" is forbidden: error looking up service account shop/export: not found', "Create ServiceAccount export"],
    ['pods "a-" is forbidden: pod rejected: RuntimeClass "kata" not found', "get runtimeclasses"],
    [
      'pods "a-" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot != true (set it)',
      "Correct runAsNonRoot in",
    ],
    [
      'Pod "a-b" is invalid: spec.containers[0].volumeMounts[0].name: Not found: "data"',
      "Correct spec.containers[0].volumeMounts[0].name",
    ],
    [
      'failed calling webhook "a.example": Post "https://a.b.svc": x509: certificate has expired',
      "Renew the webhook's certificate",
    ],
    [
      'failed calling webhook "a.example": Post "https://a.b.svc": service "a" not found',
      "Restore the webhook's Service",
    ],
  ],
  OutOfcpu: [["Node didn't have enough resource: cpu", "its kubelet rejected the pod"]],
};

describe("the first step", () => {
  it.each(Object.entries(CASES).flatMap(([reason, cases]) => cases.map((one) => [reason, ...one] as const)))(
    "for %s: %s",
    (reason, message, expected) => {
      const [first] = stepsForCause({ reason, message }, { pod });
      expect(`${first?.text} ${first?.command}`).toContain(expected);
    },
  );

  it("prints only the keys of a Secret", () => {
    const said = { reason: "Failed", message: "Error: couldn't find key URL in Secret shop/db" };
    expect(stepsForCause(said, { pod }).map(({ command }) => command)).toEqual([
      "kubectl -n shop get secret db -o go-template='{{range $key, $_ := .data}}{{println $key}}{{end}}'",
    ]);
  });

  it("of a Job that reached its deadline without an image is about the image", () => {
    const failed = job({ status: { conditions: [condition("Failed", 300, { reason: "DeadlineExceeded" })] } });
    const events = [podEvent("export-1-abcde", "Failed", 10, 'Failed to pull image "a.example/b:1": manifest unknown')];
    expect(findingAt({ job: failed, pods: [], events }, 600)?.next[0]).toEqual({
      text: "Push the image, or change its name or tag where the Job is defined.",
      command: expect.stringContaining("get job export-1 -o jsonpath='{.spec.template.spec.") as string,
    });
  });

  it("is about the autoscaler until it adds a node", () => {
    const full = eventAbout("export-1-x", "NotTriggerScaleUp", { message: "1 max node group size reached" });
    expect(autoscalerRefusal([full], { pod })?.steps[0]?.text).toContain("Raise the autoscaler's limit");
    expect(
      autoscalerRefusal([full, eventAbout("export-1-x", "TriggeredScaleUp", { first: 9 })], { pod }),
    ).toBeUndefined();
  });

  it.each([
    ["False", "NodeLost"],
    ["True", "GracePeriodExceeded"],
  ])("after the taint manager deleted a pod with Ready=%s follows from %s", (status, reason) => {
    const conditions = [
      condition("Ready", 10, { status }),
      condition("DisruptionTarget", 310, { reason: "DeletionByTaintManager" }),
    ];
    const containerStatuses = [{ name: "main", ready: true, state: { running: {} } }];
    const pods = [podOf({ metadata: { deletionTimestamp: time(340) }, status: { conditions, containerStatuses } })];
    const found = findingAt({ job: job({ status: { active: 1, startTime: time(0) } }), pods }, 3_600);
    expect(found?.reason).toBe(reason);
    expect(found?.next[0]?.text.includes("out-of-service")).toBe(reason === "NodeLost");
  });
});
