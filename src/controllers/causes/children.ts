// Finds an operator's faults in the Events of the workloads that it created.
//
// Suppose that an operator creates a StatefulSet, and its own pod webhook is down. The operator's requests all succeed:
// it's the StatefulSet controller that gets refused, and says so in a Warning Event. We count that Event while it keeps
// repeating, until the StatefulSet's status changes or the next retry is overdue.
import { keyOf } from "../../library/kube/index.ts";
import { LONGEST_RETRY_MS } from "../../cluster/logs/index.ts";
import { firstMs, lastMs } from "../../cluster/objects/index.ts";
import { type Digest, type ApiRefusal, refusalIn } from "../../cluster/profiles/index.ts";
import { distinctWords } from "../process/names.ts";
import type { ControllerProcess } from "../process/processes.ts";
import { accountOf } from "../process/proof.ts";
import type { AppsWorkload } from "../process/workloads.ts";
import type { QueryContext } from "../row.ts";

/** A refusal in an Event about a child workload. Times are wall time in milliseconds. */
export interface RefusalOfChild {
  readonly refusal: ApiRefusal;
  readonly since: number;
}

/** An Event must have repeated for this long to count. Kubernetes retries with a backoff, so a lasting fault does. */
const MIN_SPAN_MS = 60_000;

/**
 * Finds repeated Warning Events on the workloads that `object` owns, and keeps those that blame the webhook or the
 * ServiceAccount of `object`'s controller.
 */
export function refusalsOfChildren(
  object: Digest,
  process: ControllerProcess,
  context: QueryContext,
): readonly RefusalOfChild[] {
  const { details, workloads, now } = context;
  return workloads.ownedBy(object.metadata.uid).flatMap((child) => {
    // The ReplicaSet of a Deployment creates its pods.
    const kind = child.kind === "Deployment" ? "ReplicaSet" : child.kind;
    return details.events({ group: "apps", kind }).items.flatMap((event) => {
      const { namespace, name = "" } = event.involvedObject ?? {};
      const owner = kind === "ReplicaSet" ? name.slice(0, name.lastIndexOf("-")) : name;
      if (event.type !== "Warning" || `${namespace}/${owner}` !== keyOf(child.object.metadata)) return [];
      const [firstAt, lastAt] = [firstMs(event), lastMs(event)];
      const isRepeated =
        lastAt - firstAt >= MIN_SPAN_MS && now - lastAt <= Math.min(LONGEST_RETRY_MS, 2 * (lastAt - firstAt));
      if (!isRepeated || event.metadata.namespace !== namespace || hasProgressed(child, lastAt)) return [];
      const refusal = refusalIn(event.message ?? "");
      return refusal && process.workload && blames(refusal, process.workload) ? { refusal, since: firstAt } : [];
    });
  });
}

/** Whether the workload's status was written after `sinceMs`, as happens when a pod is created. */
function hasProgressed({ object }: AppsWorkload, sinceMs: number): boolean {
  return (object.statusWrite?.at ?? 0) > sinceMs + 1_000;
}

function blames(refusal: ApiRefusal, workload: AppsWorkload): boolean {
  if (refusal.cause === "forbidden") return refusal.account === accountOf(workload);
  if (refusal.cause !== "webhook-failed") return false;
  const [namespace, service = ""] = refusal.service?.split("/") ?? [];
  if (namespace !== workload.object.metadata.namespace) return false;
  // Several operators may share a namespace, so the Service's name must also resemble the workload's.
  const own = distinctWords(workload.object.metadata.name);
  const named = distinctWords(service).filter(
    (word) => !["webhook", "webhooks", "service", "admission"].includes(word),
  );
  return own.length === 0 || named.length === 0 || named.some((word) => own.includes(word));
}
