import { compareText, oneLine } from "../../../library/base/index.ts";
import type { ContainerStatus, DeepReadonly, Pod } from "../../../library/kube/index.ts";
import { bySinceAndPod, latestOf, nameOf, quoted, type Since, sinceOf } from "../../findings/index.ts";
import { containerOf, isLeaving, podStart } from "./pod.ts";

/** A container that the kubelet cannot start. Names are safe to print. */
export interface WaitingContainer extends Since {
  readonly pod: DeepReadonly<Pod>;
  readonly container: string;
  readonly image: string;
  /** The reason to report. */
  readonly reason: string;
  /** The reason and the message from the container's status. The message is unshortened, and not safe to print. */
  readonly waitingReason: string;
  readonly message: string;
}

/** Returns containers that wait for one of these reasons, the oldest first. `reasons` maps the kubelet's reason to the one to report. */
export function waitingContainers(
  pods: readonly DeepReadonly<Pod>[],
  reasons: Readonly<Record<string, string>>,
): readonly WaitingContainer[] {
  return pods
    .filter((pod) => !isLeaving(pod))
    .flatMap((pod) => waitingIn(pod, reasons))
    .toSorted((a, b) => bySinceAndPod(a, b) || compareText(a.container, b.container));
}

export function waitingLine({ pod, container, waitingReason, message }: WaitingContainer): string {
  return `${nameOf("Pod", pod)}: container ${container} is waiting, ${waitingReason}${message && `: ${quoted(message)}`}`;
}

function waitingIn(pod: DeepReadonly<Pod>, reasons: Readonly<Record<string, string>>): readonly WaitingContainer[] {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  return [...initContainerStatuses, ...containerStatuses].flatMap((status) => {
    const waitingReason = status.state?.waiting?.reason ?? "";
    const reason = Object.hasOwn(reasons, waitingReason) ? reasons[waitingReason] : undefined;
    const since = reason === undefined ? undefined : estimateWaitStart(pod, status);
    if (reason === undefined || !since) return [];
    return {
      pod,
      container: oneLine(status.name),
      image: oneLine(containerOf(pod, status.name)?.image ?? ""),
      reason,
      waitingReason,
      message: status.state?.waiting?.message ?? "",
      ...since,
    };
  });
}

/**
 * Estimates when the container began to wait, because the API doesn't record that. It can't have been before the pod
 * started, before the init containers completed, or before its own last run ended.
 */
function estimateWaitStart(pod: DeepReadonly<Pod>, { lastState }: DeepReadonly<ContainerStatus>): Since | undefined {
  const { initContainerStatuses = [] } = pod.status;
  const ended = [...initContainerStatuses.map(({ state }) => state?.terminated), lastState?.terminated];
  return latestOf(
    podStart(pod),
    ...ended.map((terminated) => sinceOf(terminated?.finishedAt, "pod status: end of the container before it")),
  );
}
