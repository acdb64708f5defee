import { type Json, recordOf } from "../../library/base/index.ts";
import { type FieldCause, required } from "../causes.ts";
import type { ResourceRules, StoredObject } from "../storage/served-resource.ts";
import { defaults, fieldsOf, itemsOf, mapAt, numberOf, textAt, textOf } from "./fields.ts";

const DEFAULT_GRACE_SECONDS = 30;

/** Applies the defaults of a pod spec, in a pod or in a template. */
export function defaultPodSpec(spec: Json): void {
  for (const container of [...itemsOf(spec["containers"]), ...itemsOf(spec["initContainers"])]) {
    defaults(container, {
      resources: {},
      terminationMessagePath: "/dev/termination-log",
      terminationMessagePolicy: "File",
      imagePullPolicy: pullPolicy(textOf(container["image"])),
    });
  }
  defaults(spec, {
    restartPolicy: "Always",
    terminationGracePeriodSeconds: DEFAULT_GRACE_SECONDS,
    dnsPolicy: "ClusterFirst",
    securityContext: {},
    schedulerName: "default-scheduler",
  });
}

function pullPolicy(image: string): string {
  const tag = /:([^:/@]+)$/.exec(image)?.[1] ?? "latest";
  return tag === "latest" ? "Always" : "IfNotPresent";
}

export function validatePodSpec(spec: Json, path: string): FieldCause[] {
  return itemsOf(spec["containers"]).length === 0 ? [required(`${path}.containers`)] : [];
}

/** A pod without a node, or a finished one, is deleted immediately (pkg/registry/core/pod/strategy.go). */
function graceSeconds(pod: StoredObject, asked: number | undefined): number {
  const spec = fieldsOf(pod["spec"]);
  const phase = textOf(fieldsOf(pod["status"])["phase"]);
  if (textOf(spec["nodeName"]) === "" || phase === "Succeeded" || phase === "Failed") return 0;
  return asked ?? numberOf(spec["terminationGracePeriodSeconds"], DEFAULT_GRACE_SECONDS);
}

function readyCount(pod: StoredObject): string {
  const statuses = itemsOf(fieldsOf(pod["status"])["containerStatuses"]);
  const ready = statuses.filter((status) => status["ready"] === true).length;
  return `${ready}/${itemsOf(fieldsOf(pod["spec"])["containers"]).length}`;
}

/** The STATUS column of `kubectl get pods`: the reason of a waiting or terminated container, or else the phase. */
function statusWord(pod: StoredObject): string {
  if (pod.metadata.deletionTimestamp) return "Terminating";
  for (const status of itemsOf(fieldsOf(pod["status"])["containerStatuses"])) {
    const state = fieldsOf(status["state"]);
    const reason = textOf(fieldsOf(state["waiting"])["reason"]) || textOf(fieldsOf(state["terminated"])["reason"]);
    if (reason) return reason;
  }
  return textAt("status.reason")(pod) || textAt("status.phase")(pod);
}

function restarts(pod: StoredObject): number {
  const statuses = itemsOf(fieldsOf(pod["status"])["containerStatuses"]);
  return statuses.reduce((sum, status) => sum + numberOf(status["restartCount"], 0), 0);
}

export const podRules: ResourceRules = {
  prepareCreate(pod) {
    const spec = mapAt(pod, "spec");
    defaultPodSpec(spec);
    defaults(spec, { enableServiceLinks: true, preemptionPolicy: "PreemptLowerPriority", priority: 0 });
    defaults(mapAt(pod, "status"), { phase: "Pending", qosClass: "BestEffort" });
  },
  validate: (pod) => validatePodSpec(fieldsOf(pod["spec"]), "spec"),
  selectable: {
    ...recordOf(["spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName"], textAt),
    ...recordOf(["status.phase", "status.podIP", "status.nominatedNodeName"], textAt),
  },
  graceSeconds,
  returnsDeleted: true,
  columns: [
    { name: "Ready", cell: readyCount },
    { name: "Status", cell: statusWord },
    { name: "Restarts", cell: restarts },
  ],
};
