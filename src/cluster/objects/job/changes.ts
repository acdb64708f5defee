// Says what has changed in a Job's pod template since the work last succeeded, which is the first thing that someone on call asks.
import { crc32 } from "node:zlib";
import { oneLine } from "../../../library/base/index.ts";
import { type DeepReadonly, type Job, splitTemplateDigest } from "../../../library/kube/index.ts";
import { isHook } from "../causes/hooks.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { hashesOf, type TemplateHashes } from "./finished-run.ts";
import { createdMs } from "./job.ts";

const PARTS = {
  command: "the command",
  environment: "the environment",
  references: "the Secrets or volumes",
  resources: "the resources",
  node: "the node selector",
} as const;

const UNCHANGED = "Its image, command, environment, volumes and resources are the same as in the last success";

/**
 * Compares a Job with the last success before it. Returns undefined if none is known, or if that shows nothing.
 *
 * Jobs with generated names may back up one tenant each, or have the date as an argument. So such a Job is unchanged if any recent
 * success is like it, and a part that also differs among the successes isn't news.
 */
export function findChange(job: DeepReadonly<Job>, cluster: ClusterView): string | undefined {
  const own = hashesOf(job);
  const { key, pattern } = cluster.workloadOf(job);
  const earlier = own ? cluster.recordOf(job, key).successes.filter((run) => run.createdMs < createdMs(job)) : [];
  const last = earlier.at(-1)?.template;
  if (!own || !last) return undefined;
  const mayHaveSubjects = pattern !== undefined && earlier.some((run) => run.job !== job.metadata.name) && !isHook(job);
  const compared = mayHaveSubjects ? earlier.flatMap(({ template }) => template ?? []) : [last];
  if (compared.some((success) => listChanges(success, own).length === 0)) return UNCHANGED;
  const usual = new Set(compared.flatMap((success) => listChanges(success, last)));
  const changes = listChanges(last, own).filter((part) => part === "the image" || !usual.has(part));
  const { images } = splitTemplateDigest(job.spec.templateDigest ?? "");
  const added = oneLine([...new Set(images.filter((image) => !last.images.includes(crc32(image))))].join(", "));
  const named = changes.map((part) => (part === "the image" && added ? `the image (now ${added})` : part));
  return named.length > 0 ? `Changed since the last success: ${named.join(", ")}` : undefined;
}

function listChanges(before: TemplateHashes, after: TemplateHashes): readonly string[] {
  const changed = (Object.keys(PARTS) as (keyof typeof PARTS)[]).filter((part) => before[part] !== after[part]);
  const isUnexplained = before.input !== after.input && changed.every((part) => part === "resources");
  return [
    ...(String(before.images) === String(after.images) ? [] : ["the image"]),
    ...changed.map((part) => PARTS[part]),
    ...(isUnexplained ? ["a value in the command or the environment"] : []),
  ];
}
