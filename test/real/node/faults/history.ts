// Jobs with two problems or a history, each with a healthy twin that differs in one thing.
import { eventually } from "../../harness/index.ts";
import { type JobDraft, type NodeNamespace, PATIENCE, WORKS } from "../node-namespace.ts";
import { ALLOCATES, FATAL, type Fault, NO_RETRY } from "./fault.ts";
import { requireOfPods } from "./slow.ts";

const THREE_INDEXES = { completionMode: "Indexed", completions: 3, parallelism: 3 };

/** As JobSet does for followers, until its leader has a node. */
function admitOnlyLeader(namespace: NodeNamespace): Promise<void> {
  const expression = "object.metadata.labels[?'batch.kubernetes.io/job-completion-index'].orValue('') == '0'";
  return requireOfPods(namespace, { expression, message: "the leader has no node" });
}

function isFinished(namespace: NodeNamespace, name: string): Promise<unknown> {
  const hasEnded = async (): Promise<boolean> =>
    (await namespace.jobs()).some(
      (job) => job.metadata.name === name && /"type":"(?:Failed|Complete)"/.test(JSON.stringify(job["status"])),
    );
  return eventually(`${name} has finished`, hasEnded, PATIENCE);
}

/** Plays an owner that replaces its Job after each end, and leaves one that runs. */
function replaced(name: string, script: string): Fault {
  return {
    name,
    script: `echo step 1; ${WORKS}`,
    async before(namespace) {
      for (let run = 0; run < 5; run += 1) {
        await namespace.createJob("work", { script, spec: NO_RETRY });
        await isFinished(namespace, "work");
        await namespace.deleteJob("work");
        await eventually("the Job is gone", async () => (await namespace.jobs()).length === 0, PATIENCE);
      }
    },
  };
}

/** Plays an owner that creates one Job after the other for the same work. Only the last one runs `script`. */
function afterTwoFailures(name: string, script: string): Fault {
  const metadata: Record<string, unknown> = { annotations: { "stalewatch.dev/workload": "nightly" } };
  return {
    name,
    script,
    spec: NO_RETRY,
    metadata,
    async before(namespace) {
      const owner = await namespace.node.raw.post(`${namespace.core}/configmaps`, { metadata: { name: "nightly" } });
      const reference = { apiVersion: "v1", kind: "ConfigMap", name: "nightly", uid: owner.metadata.uid };
      metadata["ownerReferences"] = [{ ...reference, controller: true }];
      for (const run of ["first", "second"]) {
        await namespace.createJob(run, { script: FATAL, spec: NO_RETRY, metadata });
        await isFinished(namespace, run);
      }
    },
    mayWarn: async (namespace) => !(await namespace.jobs()).some((job) => job["status"].completionTime),
  };
}

/** The container needs 100 MiB once the test has resized it. */
function resized(name: string, memory: string): Fault {
  return {
    name,
    script: `until [ -s /tmp/code ]; do sleep 0.5; done; sleep 1; exec ${ALLOCATES}`,
    main: { resources: { limits: { memory: "32Mi" } } },
    spec: NO_RETRY,
    async after(namespace) {
      const pod = await namespace.podIn("Running");
      const resources = { requests: { memory }, limits: { memory } };
      const path = `${namespace.core}/pods/${pod.metadata.name}`;
      await namespace.node.raw.patch(
        `${path}/resize`,
        { spec: { containers: [{ name: "main", resources }] } },
        "strategic-merge",
      );
      const hasReport = async (): Promise<boolean> =>
        new RegExp(`PodResizePending|"limits":\\{"memory":"${memory}"`).test(
          JSON.stringify((await namespace.node.raw.get(path))["status"]),
        );
      await eventually("the kubelet answers the resize", hasReport, PATIENCE);
      await namespace.exit(pod, 0);
    },
  };
}

const inIndexOne = (script: string): JobDraft => ({
  script: `if [ $JOB_COMPLETION_INDEX = 1 ]; then ${script}; fi; ${WORKS}`,
  spec: { ...THREE_INDEXES, backoffLimit: 20 },
});

const claiming = (template: string): JobDraft => ({
  pod: { resourceClaims: [{ name: "gpu", resourceClaimTemplateName: template }] },
});

function createEmptyTemplate({ node, name }: NodeNamespace): Promise<unknown> {
  const template = { metadata: { name: "gpu" }, spec: { spec: { devices: {} } } };
  return node.raw.post(`/apis/resource.k8s.io/v1/namespaces/${name}/resourceclaimtemplates`, template);
}

export const withHistory: readonly Fault[] = [
  {
    name: "leader-unplaced",
    before: admitOnlyLeader,
    main: { resources: { limits: { "example.com/tpu": "4" } } },
    spec: THREE_INDEXES,
    report: /^admission-denied: .*Insufficient example.com\/tpu.* 1 of 3 .* Next: /,
    shows: /example.com\/tpu/,
  },
  { name: "ok-leader-placed", spec: THREE_INDEXES, healthyWith: /("phase":"Succeeded".*){3}/ },
  {
    ...replaced("replaced-after-failures", FATAL),
    report: /^job-recreated: 5 .*BackoffLimitExceeded/,
    reportIfWatched: /^job-failed: .* 5 runs\b.*code 1/,
    shows: /step 1/,
  },
  { ...replaced("ok-replaced-after-successes", "true"), healthyWith: /"phase":"Running"/ },
  {
    ...afterTwoFailures("owner-keeps-failing", FATAL),
    report: /^job-failed: .* 3 runs\b.*\bmain\b.*code 1\b/,
    shows: /FATAL/,
  },
  { ...afterTwoFailures("ok-owner-recovers", "true"), healthyWith: /"phase":"Succeeded"/ },
  {
    name: "one-index",
    ...inIndexOne(FATAL),
    report: /^crash-loop: .*\bindex 1\b.*\bmain\b.*code 1\b/,
    shows: /FATAL/,
  },
  { name: "ok-one-index", ...inIndexOne("exit 0"), healthyWith: /"phase":"Succeeded"/ },
  {
    ...resized("resize-infeasible", "900Gi"),
    report: /^job-failed: .*\bmain\b.*\b32Mi\b/,
    ids: { reason: "OOMKilled" },
    shows: /OOMKilled/,
  },
  { ...resized("ok-resize", "256Mi"), healthyWith: /"phase":"Succeeded"/ },
  {
    name: "claim-template-missing",
    before: createEmptyTemplate,
    ...claiming("gpus"),
    report: /^no-progress: .*"gpus" not found.* Next: .*\bgpus\b/,
    shows: /^gpu /m,
  },
  { name: "ok-claim-template", before: createEmptyTemplate, ...claiming("gpu"), healthyWith: /"phase":"Succeeded"/ },
];
