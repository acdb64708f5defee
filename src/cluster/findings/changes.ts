// The suggested commands that change the cluster. Stalewatch only prints them, and never as the first step of a finding. Each says what it
// risks, and a test runs each on a real node.
import type { DeepReadonly, KubeObject } from "../../library/kube/index.ts";
import type { NextStep } from "./finding.ts";
import { identifier, jsonWord, kubectl, shell } from "./shell.ts";
import { WORKLOADS } from "./text.ts";

type ChangeTarget = DeepReadonly<KubeObject>;

export function deleteJob(job: ChangeTarget, when: string): NextStep {
  return {
    text: `${when}, delete the Job. That stops its pods, and you lose their work and logs.`,
    command: kubectl(job)`delete job ${job.metadata.name}`,
  };
}

export function suspendJob(job: ChangeTarget): NextStep {
  return patch(
    "job",
    job,
    { spec: { suspend: true } },
    "Suspend the Job. That stops its pods, and their work is lost.",
  );
}

export function resumeJob(job: ChangeTarget): NextStep {
  const text = "Resume it. It will start even if it was held back on purpose.";
  return patch("job", job, { spec: { suspend: false } }, text);
}

export function protectPods(job: ChangeTarget, annotation: string): NextStep {
  return {
    text: "Protect the running pods from the autoscaler, and add the annotation where the Job is defined. Their nodes will then keep running, which costs money.",
    command: kubectl(job)`annotate pods -l job-name=${job.metadata.name} ${identifier(annotation)}`,
  };
}

export function forceDeletion(pod: ChangeTarget): NextStep {
  return {
    text: "Or force-delete the pod, but only if none of its processes can still be running. Otherwise two copies of the work could run at once.",
    command: kubectl(pod)`delete pod ${pod.metadata.name} --force --grace-period=0`,
  };
}

export function removeFinalizers(pod: ChangeTarget): NextStep {
  const text =
    "Remove the finalizer, but only if it's the only one listed. The command removes them all, which would skip the others' cleanup.";
  return patch("pod", pod, { metadata: { finalizers: null } }, text);
}

/** `type` is that of the object, such as `widgets.example.com`. The command fails if another finalizer has moved to `index`. */
export function removeFinalizer({ metadata }: ChangeTarget, type: string, finalizer: string, index: number): NextStep {
  const path = `/metadata/finalizers/${index}`;
  const steps = jsonWord([
    { op: "test", path, value: finalizer },
    { op: "remove", path },
  ]);
  const command = metadata.namespace === undefined ? "kubectl" : shell`kubectl -n ${metadata.namespace}`;
  return {
    text: "If the operator is gone for good, remove its finalizer. That skips its cleanup, so whatever it created for this object, such as volumes or cloud resources, may stay until you delete it by hand.",
    command: `${command} ${shell`patch ${type} ${metadata.name} --type=json -p ${steps}`}`,
  };
}

export function deleteLeader(lease: ChangeTarget, pod: string): NextStep {
  return {
    text: "If it hangs, delete its pod, so that another pod can become the leader. That interrupts its work, and you lose its log.",
    command: kubectl(lease)`delete pod ${pod}`,
  };
}

export function suspendCronJob(cronJob: ChangeTarget): NextStep {
  const text = "Suspend the CronJob. It won't start any runs until you resume it.";
  return patch("cronjob", cronJob, { spec: { suspend: true } }, text);
}

export function resumeCronJob(cronJob: ChangeTarget): NextStep {
  const text = "Resume the CronJob. A missed run may start immediately.";
  return patch("cronjob", cronJob, { spec: { suspend: false } }, text);
}

export function forbidOverlap(cronJob: ChangeTarget): NextStep {
  const text = "If a run only needs more time, use Forbid. A run that hangs will then block all later ones.";
  return patch("cronjob", cronJob, { spec: { concurrencyPolicy: "Forbid" } }, text);
}

export function keepFailedJob(cronJob: ChangeTarget): NextStep {
  const text =
    "Keep the next failed Job, so that you can see why it failed. Its pods and their logs then stay in the cluster.";
  return patch("cronjob", cronJob, { spec: { failedJobsHistoryLimit: 1 } }, text);
}

export function setStartingDeadline(cronJob: ChangeTarget): NextStep {
  const text =
    "Set startingDeadlineSeconds, so that old runs no longer count as missed. A run that is ten minutes late is then skipped.";
  return patch("cronjob", cronJob, { spec: { startingDeadlineSeconds: 600 } }, text);
}

export function runByHand(cronJob: ChangeTarget, why: string): NextStep {
  const { name } = cronJob.metadata;
  return {
    text: `${why} This is a real run, and it starts even if another one is active.`,
    command: kubectl(cronJob)`create job ${name}-manual --from=cronjob/${name}`,
  };
}

export function touchCronJob(cronJob: ChangeTarget): NextStep {
  return {
    text: "Change the CronJob, so that its controller reconciles it. A run that is due may start immediately.",
    command: kubectl(cronJob)`annotate cronjob ${cronJob.metadata.name} reconcile=now --overwrite`,
  };
}

export function setSucceedWithin(cronJob: ChangeTarget, annotation: string): NextStep {
  return {
    text: "Set how long the CronJob may go without a successful run. A value shorter than the schedule's interval causes false alerts.",
    command: kubectl(cronJob)`annotate cronjob ${cronJob.metadata.name} --overwrite ${identifier(annotation)}=26h`,
  };
}

export function activateWorkload(workload: ChangeTarget): NextStep {
  const text = "Activate the Workload if the Job should run. It may then preempt other Jobs.";
  return patch(WORKLOADS, workload, { spec: { active: true } }, text);
}

export function deleteWorkload(workload: ChangeTarget): NextStep {
  return {
    text: "Delete it to release its quota. If any of the Job's pods are still running, their resources will no longer count toward the quota.",
    command: kubectl(workload)`delete ${WORKLOADS} ${workload.metadata.name}`,
  };
}

/** `type` is that of the workload, such as `deployment`. */
export function restartWorkload(workload: ChangeTarget, type: string, when: string): NextStep {
  return {
    text: `${when}, restart it. That interrupts its work, and you lose its log.`,
    command: kubectl(workload)`rollout restart ${type}/${workload.metadata.name}`,
  };
}

export function undoRollout(workload: ChangeTarget, type: string): NextStep {
  return {
    text: "If the previous revision had a working image, roll back to it. That also undoes the other changes of the last revision.",
    command: kubectl(workload)`rollout undo ${type}/${workload.metadata.name}`,
  };
}

interface HelmReleaseRef {
  readonly name: string;
  readonly namespace: string;
}

/** Without a revision, Helm takes the one before the rollback that is pending. */
export function rollBackWithoutHooks({ name, namespace }: HelmReleaseRef, revision: string | undefined): NextStep {
  const goal = revision === undefined ? "return to the revision that ran before this rollback" : "repeat the rollback";
  const target = revision === undefined ? shell`${name}` : shell`${name} ${revision}`;
  return {
    text: `If so, ${goal}, without hooks. Their work, such as undoing a migration, is skipped.`,
    command: `${shell`helm -n ${namespace} rollback`} ${target} --no-hooks`,
  };
}

export function uninstallWithoutHooks({ name, namespace }: HelmReleaseRef): NextStep {
  return {
    text: "If so, finish without hooks. That deletes the release's objects, and skips the hooks' work, such as a backup. To keep the release instead, roll back to its last revision with --no-hooks.",
    command: shell`helm -n ${namespace} uninstall ${name} --no-hooks`,
  };
}

export function raiseMemoryLimit(workload: ChangeTarget, type: string, container: string, limit: string): NextStep {
  return {
    text: "Raise its memory limit, and do the same in the workload's manifest. That replaces its pods, which may then use more of their node's memory.",
    command: kubectl(
      workload,
    )`set resources ${type}/${workload.metadata.name} -c ${container} --limits=memory=${identifier(limit)}`,
  };
}

/** The RBAC permission that a ServiceAccount lacks. */
export interface MissingPermission {
  readonly verbs: readonly string[];
  /** As kubectl names it, such as `widgets.example.com/status`. */
  readonly resource: string;
  /** Undefined for the whole cluster. */
  readonly namespace: string | undefined;
}

export function grantPermission(account: ChangeTarget, { verbs, resource, namespace }: MissingPermission): NextStep {
  const { name, namespace: home = "" } = account.metadata;
  const role = `${home}-${name}-${verbs[0]}-${resource.replace("/", "-")}`;
  const kind = namespace === undefined ? "clusterrole" : "role";
  const create = namespace === undefined ? "kubectl create" : shell`kubectl -n ${namespace} create`;
  const flags = verbs.map((verb) => shell`--verb=${verb}`).join(" ");
  const createRole = `${create} ${shell`${kind} ${role} --resource=${identifier(resource)}`} ${flags}`;
  const bind = `${create} ${shell`${kind}binding ${role} --${kind}=${role} --serviceaccount=${home}:${name}`}`;
  return {
    text: "In the meantime, this command grants the permission. Run it only if the operator should have that permission, because anyone who controls its pods gets it too.",
    command: `${createRole} && ${bind}`,
  };
}

function patch(resource: string, object: ChangeTarget, body: object, text: string): NextStep {
  return {
    text,
    command: kubectl(object)`patch ${resource} ${object.metadata.name} --type=merge -p ${jsonWord(body)}`,
  };
}
