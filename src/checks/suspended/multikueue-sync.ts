import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { conditionOf, kueueWaitOf, MULTIKUEUE, type KueueWorkload, workloadFrom } from "../../cluster/objects/index.ts";
import {
  describeObject,
  latestOf,
  nameOf,
  printObject,
  quoted,
  type Since,
  sinceOf,
  warningAfter,
  WORKLOADS,
} from "../../cluster/findings/index.ts";

export const multikueueSync: Check<Job> = {
  id: "multikueue-sync",
  title: "MultiKueue Job is out of sync",
  description: "The Job does not match its MultiKueue copy in the worker cluster.",
  detects:
    "The Job is suspended although its Workload is `Finished`, or its Workload has quota but the MultiKueue admission check stays `Pending`.",
  healthyCase: "The Job changed seconds ago, its Workload has no quota yet, or the admission check is set to `Retry`.",
  explanation:
    "Kueue has not copied the result from the worker cluster, or could not create the Job there because the name is taken. The Job stays suspended forever.",
  remedy: [
    "Read the Workload's admission check message, and the kueue-controller-manager logs in the manager cluster.",
    "In the worker cluster, look for a Job with the same name but without the label `kueue.x-k8s.io/multikueue-origin`.",
    "After all its copies have finished, delete the Workload so that Kueue dispatches the Job again.",
  ],
  thresholds: warningAfter(5 * 60_000),
  sources: [
    "https://github.com/kubernetes-sigs/kueue/issues/5613",
    "https://github.com/kubernetes-sigs/kueue/issues/1787",
    "https://github.com/kubernetes-sigs/kueue/pull/13087",
    "https://github.com/kubernetes-sigs/kueue/pull/11877",
  ],
  reasons: {
    RemoteStatusNotSynced: "its result was not copied from the worker cluster",
    DispatchPending: "it was not created in the worker cluster",
  },
  startsAt: workloadFrom,
  evaluate(job, cluster, now) {
    const wait = kueueWaitOf(job, cluster, now);
    const workload = wait?.held === "job" ? wait.workload : undefined;
    const problem = workload && (unsyncedResult(job, workload) ?? pendingDispatch(job, workload));
    if (!problem) return undefined;
    return {
      ...problem,
      evidence: [
        `${nameOf("Job", job)}: spec.suspend true, managedBy ${quoted(job.spec.managedBy) || "not set"}`,
        `${nameOf("Workload", workload)}: ${(workload.status.conditions ?? []).map(({ type, status }) => `${quoted(type)}=${quoted(status)}`).join(", ")}`,
      ],
      next: [
        describeObject(WORKLOADS, workload, "Read the Workload's messages."),
        printObject("job", job, "Compare the Job with its copy in the worker cluster."),
      ],
    };
  },
};

interface SyncProblem extends Since {
  readonly reason: "RemoteStatusNotSynced" | "DispatchPending";
  readonly message: string;
}

/** Reason of the condition `Finished` if the copy in the worker cluster does not belong to this Job. */
const OUT_OF_SYNC = "OutOfSync";

function unsyncedResult(job: DeepReadonly<Job>, workload: DeepReadonly<KueueWorkload>): SyncProblem | undefined {
  const finished = conditionOf(workload, "Finished");
  const since = sinceOf(finished?.lastTransitionTime, "Workload condition Finished");
  const isRemote = job.spec.managedBy === MULTIKUEUE || workload.status.admissionChecks?.some(isMultikueue) === true;
  if (!finished || !since || !(finished.reason === OUT_OF_SYNC || isRemote)) return undefined;
  const message = `The Workload is finished (${quoted(finished.reason)}), but the Job is still suspended`;
  return { ...since, reason: "RemoteStatusNotSynced", message };
}

type AdmissionCheck = NonNullable<DeepReadonly<KueueWorkload["status"]>["admissionChecks"]>[number];

function isMultikueue({ name, message = "" }: AdmissionCheck): boolean {
  return /multikueue/i.test(`${name} ${message}`);
}

/** Without managedBy, the admission check stays Pending with this message while the Job runs in the worker cluster. */
const RESERVED_IN_WORKER = /got reservation on/i;

function pendingDispatch(job: DeepReadonly<Job>, workload: DeepReadonly<KueueWorkload>): SyncProblem | undefined {
  const reserved = conditionOf(workload, "QuotaReserved");
  // Other admission checks, such as one that waits for new nodes, may take long.
  const pending = workload.status.admissionChecks?.find((check) => {
    const isDispatched = RESERVED_IN_WORKER.test(check.message ?? "");
    return check.state === "Pending" && !isDispatched && (job.spec.managedBy === MULTIKUEUE || isMultikueue(check));
  });
  const since = latestOf(
    sinceOf(reserved?.lastTransitionTime, "Workload condition QuotaReserved"),
    sinceOf(pending?.lastTransitionTime, "Workload status.admissionChecks"),
  );
  if (!reserved || !pending || !since) return undefined;
  const message = `Admission check ${quoted(pending.name)} is pending: ${quoted(pending.message) || "no message"}`;
  return { ...since, reason: "DispatchPending", message };
}
