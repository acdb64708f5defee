// Converts failed Jobs to and from the state file.
//
// A Job with a short ttlSecondsAfterFinished may be gone by the time the sidecar restarts, so its finding survives only
// if we save the Job. The file outlives the process, so we keep secrets out of it, and validate what we read back.
import { hasFields, isRecord } from "../../library/base/index.ts";
import { JsonObjects, resources } from "../../library/kube/index.ts";
import { withMaskedMessages } from "../../formats/mask/index.ts";
import { annotationNames, type FailureEvent, type PodFailure } from "../../cluster/objects/index.ts";
import type { KeptFailure } from "../evaluation/run-memory.ts";

const READ_AFTER_FAILURE: ReadonlySet<string> = new Set([
  annotationNames.silence,
  annotationNames.workload,
  annotationNames.helmHook,
  annotationNames.argoHook,
]);

/**
 * Prepares a failed Job for the state file. Drops the termination message and the annotations that no check reads,
 * because they may contain secrets, and masks secrets in the other messages.
 */
export function withoutSecrets({ job, failure, ...others }: KeptFailure): KeptFailure {
  const read = Object.entries(job.metadata.annotations ?? {}).filter(([name]) => READ_AFTER_FAILURE.has(name));
  const annotations = Object.fromEntries(read);
  const container = failure?.container && { ...failure.container, terminationMessage: "" };
  return withMaskedMessages({
    job: { ...job, metadata: { ...job.metadata, annotations } },
    failure: failure && { ...failure, container },
    ...others,
  });
}

/** Decodes the failed Jobs of the state file, and throws if they are invalid. Masks them again, because an older file may have unmasked text. */
export function failuresIn(saved: unknown): readonly KeptFailure[] {
  const objects = new JsonObjects();
  return (Array.isArray(saved) ? saved : [saved]).map((entry: unknown) => {
    const { job, failure, words, sawOwner } = isRecord(entry) ? withMaskedMessages(entry) : {};
    const decoded = objects.read(resources.jobs, job);
    const isValid = (failure === undefined || isFailure(failure)) && (words === undefined || isWords(words));
    if ("why" in decoded || !isValid) throw new Error("it contains an invalid failed Job");
    return { job: decoded.object, failure, words, sawOwner: sawOwner === true };
  });
}

function isFailure(value: unknown): value is PodFailure {
  if (!hasFields(value, { pod: "string", atMs: "number" })) return false;
  const { stopped, container } = value;
  return (
    (stopped === undefined || hasFields(stopped, { reason: "string", message: "string" })) &&
    (container === undefined || hasFields(container, { name: "string", exitCode: "number", reason: "string" }))
  );
}

function isWords(value: unknown): value is FailureEvent {
  return hasFields(value, { fate: "string", about: "string", reason: "string", message: "string" });
}
