// Chooses the next steps for a volume that can't be bound, attached or mounted.
//
// A FailedMount event can mean anything from a missing Secret to an unreachable NFS server, so we match its message. In
// each list, the first match wins. That's why the catch-all rules for attach and CSI errors come last.
import { type NextStep, quoted, shell } from "../../findings/index.ts";
import { REFERENCES } from "./references.ts";
import {
  atOrigin,
  unitOf,
  inNamespace,
  onNode,
  podsOnNode,
  printSpec,
  type MessageRule,
  type PodOrJob,
} from "./rule.ts";

/** Returns the steps for a message that is about the pod's claims, but does not name them. */
export function claimSteps(subject: PodOrJob, text: string, command?: string): readonly NextStep[] {
  return [
    { text, command: command ?? inNamespace(subject)`describe persistentvolumeclaims` },
    printSpec(subject, "List the claims that the pod uses.", "volumes[*].persistentVolumeClaim.claimName"),
  ];
}

export const CLAIMS: readonly MessageRule[] = [
  [
    /waiting for ephemeral volume controller/,
    (subject) =>
      claimSteps(subject, "Check what is keeping the ephemeral volume's claim from being created, such as a quota."),
  ],
  [
    /persistentvolumeclaims? "([a-z0-9.-]+)" not found/,
    (subject, name) => [
      {
        text: `Create PersistentVolumeClaim ${quoted(name)}, or correct its name ${atOrigin(subject)}.`,
        command: inNamespace(subject)`get persistentvolumeclaims`,
      },
    ],
  ],
  [
    /persistentvolumeclaim "([a-z0-9.-]+)" (is being deleted|bound to non-existent)/,
    (subject, name, state) => [
      {
        text: `Create PersistentVolumeClaim ${quoted(name)} again, ${state === "is being deleted" ? "after the pods that still use it are gone" : "or restore its PersistentVolume"}.`,
        command: inNamespace(subject)`describe persistentvolumeclaim ${name}`,
      },
    ],
  ],
  [
    /unbound (?:immediate )?PersistentVolumeClaims|binding volumes:|PVC is not bound/,
    (subject) =>
      claimSteps(
        subject,
        "Check why the claim is not bound: its StorageClass must exist, and its provisioner must be running.",
      ),
  ],
];

/** How secret stores say that access was denied. AADSTS is the prefix of Microsoft Entra's error codes. */
const DENIED = /denied|forbidden|unauthori[sz]ed|not authorized|\b40[13]\b|IAM role|identity not found|AADSTS/i;

function volume(subject: PodOrJob, text: string): NextStep {
  return printSpec(subject, text, "volumes");
}

function grantAccess(subject: PodOrJob): NextStep {
  const account = subject.pod?.spec.serviceAccountName;
  const text = `Give the identity of ${account ? `ServiceAccount ${quoted(account)}` : "the pod's ServiceAccount"} permission to read the secret in the store, but only if everyone who can create pods in its namespace is allowed to see that secret.`;
  return account
    ? { text, command: inNamespace(subject)`describe serviceaccount ${account}` }
    : printSpec(subject, text, "serviceAccountName");
}

export const VOLUMES: readonly MessageRule[] = [
  [
    /driver name (\S+) not found|CSINode \S+ does not contain driver (\S+)/,
    (subject, driver) => [
      podsOnNode(subject, `Install CSI driver ${quoted(driver)}, or check why it isn't running on the node.`),
    ],
  ],
  [
    /SecretProviderClass\S* "([a-z0-9.-]+)" not found/i,
    (subject, name) => [
      {
        text: `Create SecretProviderClass ${quoted(name)} in the pod's namespace, or correct its name in the volume.`,
        command: inNamespace(subject)`get secretproviderclasses`,
      },
    ],
  ],
  [
    /error connecting to provider "([^"]+)"/,
    (subject, name) => [
      podsOnNode(subject, `Check that secrets store provider ${quoted(name)} is running on the node.`),
    ],
  ],
  [
    /failed to mount secrets store objects(.*)/s,
    (subject, error = "") => [
      ...(DENIED.test(error) ? [grantAccess(subject)] : []),
      {
        text: "Check that the secrets listed in the SecretProviderClass exist in the store.",
        command: inNamespace(subject)`describe secretproviderclasses`,
      },
    ],
  ],
  ...REFERENCES,
  ...CLAIMS,
  [
    /(?:Multi-Attach error|Waiting for detach).* used by pod\(s\) ([a-z0-9.-]*[a-z0-9])/,
    (subject, other) => [
      {
        text: `Run the ${unitOf(subject)} on the same node as pod ${quoted(other)}, which holds the volume, or use a ReadWriteMany volume.`,
        command: inNamespace(subject)`get pod ${other} -o wide`,
      },
    ],
  ],
  [
    /Multi-Attach error|Waiting for detach|VolumeInUse|already attached|RESOURCE_IN_USE/,
    () => [
      {
        text: "Find the node that holds the volume, and stop the pod that uses it there.",
        command: "kubectl get volumeattachments",
      },
      {
        text: "If that node is lost and you have confirmed that it is shut down, add the node.kubernetes.io/out-of-service taint to it.",
      },
    ],
  ],
  [
    /hostPath type check failed: (\S+)/,
    (subject, path) => [onNode(subject, `Create ${quoted(path)} on the node, or correct the hostPath volume.`)],
  ],
  [
    /path "([^"]+)" does not exist/,
    (subject, path) => [onNode(subject, `Create ${quoted(path)} on the node, or correct the local PersistentVolume.`)],
  ],
  [
    /helper program|unknown filesystem type/,
    (subject) => [onNode(subject, "Install the client for the volume's file system on the node.")],
  ],
  [
    /mount\.(?:nfs|cifs)|mount error|mount -t nfs/,
    (subject) => [
      volume(
        subject,
        "Check that the file server exports the path, and that the node can reach it and is allowed to mount it.",
      ),
    ],
  ],
  [
    /fsck|bad superblock|needs cleaning/,
    (subject) => [volume(subject, "Repair the volume's file system, or correct its fsType.")],
  ],
  [
    /failed to fetch token|failed to sync \w+ cache|not registered$/,
    (subject) => [
      onNode(subject, "Check that the kubelet can reach the API server, and that the pod's ServiceAccount exists."),
    ],
  ],
  [
    /AttachVolume\.\w+ failed for volume "([a-z0-9.-]+)"/,
    (_, name) => [
      {
        text: `Check that the disk of PersistentVolume ${quoted(name)} exists, and that its CSI driver is running and is allowed to attach it.`,
        command: shell`kubectl describe persistentvolume ${name}`,
      },
    ],
  ],
  [
    /for volume "([^"]+)".*(?:rpc error|kubernetes\.io\/csi)/s,
    (subject, name) => [podsOnNode(subject, `Read the CSI driver's log for volume ${quoted(name)} on the node.`)],
  ],
];

/** Returns general advice for a volume, for use when no rule matches the message. */
export function checkVolume(message: string, subject: PodOrJob): NextStep {
  const [, one, several] = /volume "([^"]+)"|unmounted volumes=\[([^\]]+)\]/.exec(message) ?? [];
  const name = quoted(one ?? several);
  return volume(
    subject,
    `Check that the source of ${name ? `volume ${name}` : "each volume"} exists, and that the node can reach it.`,
  );
}
