import { eventually } from "../../harness/index.ts";
import { BUSYBOX, REGISTRIES } from "../../harness/node/index.ts";
import { FATAL, type Fault, mounting, NO_RETRY, withConfigMap } from "./fault.ts";
import { container, type NodeNamespace, PATIENCE, WORKS } from "../node-namespace.ts";

/** The node has room for one such pod. */
const ONLY_PORT = { ports: [{ containerPort: 9, hostPort: 31_009 }] };

const ADMISSION = "/apis/admissionregistration.k8s.io/v1";

/** Resolves when the API server rejects the pods in this namespace that fail the validation, as one without labels must. */
export async function requireOfPods({ node, name, core }: NodeNamespace, validation: object): Promise<void> {
  const metadata = { name: `rule-of-${name}` };
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }];
  const policy = { matchConstraints: { resourceRules }, validations: [validation] };
  await node.raw.post(`${ADMISSION}/validatingadmissionpolicies`, { metadata, spec: policy });
  const matchResources = { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } };
  const binding = { policyName: metadata.name, validationActions: ["Deny"], matchResources };
  await node.raw.post(`${ADMISSION}/validatingadmissionpolicybindings`, { metadata, spec: binding });
  const pod = { metadata: { name: "probe" }, spec: { containers: [container("main", "true")] } };
  const applies = async (): Promise<boolean> =>
    (await node.raw.exchange("POST", `${core}/pods?dryRun=All`, pod)).body.includes(metadata.name);
  await eventually("the policy applies", applies, PATIENCE);
}

export const slow: readonly Fault[] = [
  {
    name: "secret-volume",
    ...mounting({ secret: { secretName: "tls" } }),
    report: /^volume-mount: .*secret "tls" not found.* Next: .*Secret tls\b/,
    shows: /No resources found/,
  },
  {
    name: "configmap-key-volume",
    before: withConfigMap("settings", { data: { "app.yml": "x" } }),
    ...mounting({ configMap: { name: "settings", items: [{ key: "app.yaml", path: "app.yaml" }] } }),
    report: /^volume-mount: .*non-existent config key: app.yaml.* Next: .*app.yaml/,
    shows: /app.yaml/,
  },
  {
    name: "hostpath-missing",
    ...mounting({ hostPath: { path: "/srv/no-such-exports", type: "Directory" } }, { readOnly: true }),
    report: /^volume-mount: .*is not a directory.* Next: .*\/srv\/no-such-exports/,
    shows: /no-such-exports/,
  },
  {
    name: "runtime-handler",
    before: ({ node }) =>
      node.raw.post("/apis/node.k8s.io/v1/runtimeclasses", { metadata: { name: "gvisor" }, handler: "runsc" }),
    pod: { runtimeClassName: "gvisor" },
    report: /no runtime for "runsc" is configured.* Next: .*\brunsc\b/,
    shows: /handler: runsc/,
  },
  {
    name: "emptydir-limit",
    script: `dd if=/dev/zero of=/v/f bs=1M count=20; ${WORKS}`,
    ...mounting({ emptyDir: { sizeLimit: "5Mi" } }),
    spec: NO_RETRY,
    report: /^job-failed: .*"v" exceeds the limit "5Mi".* Next: .*storage limit/,
    ids: { reason: "Evicted" },
    shows: /exceeds the limit/,
  },
  {
    name: "ephemeral-limit",
    script: `dd if=/dev/zero of=/tmp/f bs=1M count=20; ${WORKS}`,
    main: { resources: { limits: { "ephemeral-storage": "5Mi" } } },
    spec: NO_RETRY,
    report: /^job-failed: .*5Mi.* Next: .*storage limit/,
    ids: { reason: "Evicted" },
    shows: /5Mi/,
  },
  {
    name: "job-deadline",
    script: WORKS,
    spec: { activeDeadlineSeconds: 120 },
    report: /^job-failed: .* 2m Next: .*activeDeadlineSeconds/,
    ids: { reason: "DeadlineExceeded" },
    shows: /DeadlineExceeded/,
  },
  {
    name: "deadline-no-image",
    main: { image: `${BUSYBOX}:v8` },
    spec: { activeDeadlineSeconds: 120 },
    report: /^job-failed: .*Failed to pull image .* Next: .*\.image\b/,
    ids: { reason: "DeadlineExceeded" },
    shows: /busybox:v8/,
  },
  {
    name: "admission-policy",
    shows: /pods need the label team/,
    before: (namespace) =>
      requireOfPods(namespace, { expression: "'team' in object.metadata.labels", message: "pods need the label team" }),
    report: /^admission-denied: .*rule-of-admission-policy/,
  },
  {
    name: "namespace-terminating",
    script: WORKS,
    metadata: { finalizers: ["example.com/archive"] },
    async after(namespace) {
      await namespace.podIn("Running");
      await namespace.node.raw.delete(namespace.core);
    },
    report: /^job-deletion-blocked: .*example.com\/archive/m,
    shows: /example.com\/archive/,
  },
  {
    name: "cron-forbid-hangs",
    script: `echo waiting for lock; ${WORKS}`,
    cronJob: { concurrencyPolicy: "Forbid" },
    report: /^run-blocked: .*\bwork-\d+.* Next: .* logs /,
    shows: /waiting for lock/,
  },
  {
    name: "cron-fails",
    script: FATAL,
    spec: NO_RETRY,
    cronJob: { concurrencyPolicy: "Forbid" },
    report: /^job-failed: .* (?:[2-9]|\d\d) runs\b.*\bmain\b.*code 1\b.* Next: .* logs work-/,
    shows: /FATAL/,
  },
  {
    name: "memory-unit",
    main: { resources: { limits: { memory: "128m" } } },
    report: /\b128m\b.* Next: .*\.resources\b/,
    shows: /"memory":"128m"/,
  },
  {
    name: "registry-hangs",
    main: { image: `${REGISTRIES.hanging}/app:v1` },
    report: /^no-progress: .*\bpull\b.* Next: .*\bregistry\b/,
    shows: /Pulling image/,
  },
  {
    name: "poststart-hangs",
    script: WORKS,
    main: { lifecycle: { postStart: { exec: { command: ["sleep", "7200"] } } } },
    report: /^no-progress: .*\bmain\b.*postStart hook/,
    shows: /postStart.*7200/,
  },
  {
    name: "cron-replace-hangs",
    script: `echo waiting for lock; ${WORKS}`,
    cronJob: { concurrencyPolicy: "Replace" },
    report: /^no-success: .*\bReplace\b.* Next: .* logs /,
    shows: /waiting for lock/,
  },
  {
    name: "preemption",
    script: WORKS,
    main: ONLY_PORT,
    spec: NO_RETRY,
    async after(namespace) {
      await namespace.podIn("Running");
      const { raw } = namespace.node;
      await raw.post("/apis/scheduling.k8s.io/v1/priorityclasses", { metadata: { name: "urgent" }, value: 1_000 });
      const spec = { priorityClassName: "urgent", containers: [container("main", WORKS, ONLY_PORT)] };
      const create = (): Promise<unknown> => raw.post(`${namespace.core}/pods`, { metadata: { name: "urgent" }, spec });
      await eventually("the class applies", create, PATIENCE);
    },
    report: /^job-failed: .*[Pp]reempt.* Next: /,
    shows: /Preempted/,
  },
  {
    name: "ok-late-secret",
    script: WORKS,
    ...mounting({ secret: { secretName: "tls" } }),
    async after(namespace) {
      const hasFailed = async (): Promise<boolean> =>
        (await namespace.events()).some((event) => event["reason"] === "FailedMount");
      await eventually("the mount fails", hasFailed, PATIENCE);
      await namespace.kubectl("create", "secret", "generic", "tls");
    },
    healthyWith: /"phase":"Running"/,
  },
  {
    name: "ok-slow-init",
    pod: { initContainers: [container("download", "sleep 120")] },
    healthyWith: /"phase":"Succeeded"/,
  },
  {
    name: "ok-sequential",
    script: "sleep 20",
    spec: { completionMode: "Indexed", completions: 5, parallelism: 1 },
    healthyWith: /("phase":"Succeeded".*){5}/,
  },
];
