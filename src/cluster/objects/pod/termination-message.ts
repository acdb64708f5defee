import { oneLine } from "../../../library/base/index.ts";
import { masked } from "../../../formats/mask/index.ts";
import type { DeepReadonly, Pod } from "../../../library/kube/index.ts";
import type { RawFinding } from "../../findings/index.ts";
import type { ContainerFailure } from "../cluster/cluster-view.ts";

/** How much of the end is kept. With `terminationMessagePolicy: FallbackToLogsOnError`, the message is a log, whose last lines matter. */
const MAX_LENGTH = 250;

/** The kubelet keeps the last 2,048 bytes of a log, and the last 4,096 of a file. */
const CUT_FROM_BYTES = 2_048;

/** The rest of the line or word in which the kubelet has cut. A credential there may have lost its name. */
const BROKEN_START = /^(?:.{0,256}\n(?=\s*\S)|\S{0,256})/;

/** A logger may put color codes between a name and its value, which would hide a credential from the masking. */
// oxlint-disable-next-line no-control-regex -- colors start with ESC
const COLORS = /\u001B\[[\d;]{0,40}m/g;

/** Returns the end of a container's termination message on one line, with credentials masked. */
export function quotedTerminationMessage(message: string = ""): string {
  const text = masked(message.replace(COLORS, ""));
  const mayBeCut = Buffer.byteLength(message) >= CUT_FROM_BYTES;
  const intact = (mayBeCut ? text.replace(BROKEN_START, "") : text).trim();
  const isWhole = !mayBeCut && intact.length <= MAX_LENGTH;
  return oneLine(isWhole ? intact : `...${intact.slice(-MAX_LENGTH)}`);
}

/** Whether the kubelet uses the end of this container's log if it writes no message. The status doesn't say which it did. */
export function fallsBackToLog({ spec }: DeepReadonly<Pod>, container: string): boolean {
  return [...(spec.initContainers ?? []), ...(spec.containers ?? [])].some(
    ({ name, terminationMessagePolicy }) => name === container && terminationMessagePolicy === "FallbackToLogsOnError",
  );
}

export type TerminationFields = Pick<RawFinding, "terminationMessage" | "terminationMessageMayBeLog">;

/** Returns what a finding has of a failed container's termination message. */
export function terminationFields(failure: ContainerFailure | undefined): TerminationFields {
  if (!failure?.terminationMessage) return {};
  const { terminationMessage, terminationMessageMayBeLog } = failure;
  return { terminationMessage, ...(terminationMessageMayBeLog && { terminationMessageMayBeLog }) };
}
