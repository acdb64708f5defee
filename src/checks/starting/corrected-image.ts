// Lets `image-pull` notice that the image has already been corrected in the CronJob.
//
// Suppose that someone fixes a mistyped tag. The stuck Job keeps its old template, so it goes on failing. We can't
// simply compare the two strings, because a webhook may have pointed the pod at a mirror or pinned a digest, and that
// isn't a correction.
import type { CronJob, DeepReadonly, Pod } from "../../library/kube/index.ts";

/** Returns the image that has replaced the pod's `image` in the CronJob, if any. Webhooks may change the registry or add a digest. */
export function correctedImage(
  cronJob: DeepReadonly<CronJob>,
  pod: DeepReadonly<Pod>,
  image: string,
): string | undefined {
  const { containers = [], initContainers = [] } = cronJob.spec.jobTemplate?.spec?.template?.spec ?? {};
  const images = [...containers, ...initContainers].map((one) => one.image ?? "");
  if (images.some((one) => mayBecome(one, image))) return undefined;
  const sameName = images.find((one) => nameAndTag(one)[0] === nameAndTag(image)[0]);
  // A CronJob at generation 1 has never been edited, so a different image name must be a webhook's doing.
  if (sameName !== undefined || cronJob.metadata.generation === 1) return sameName;
  return sameIndex(image, pod.spec.containers, containers) ?? sameIndex(image, pod.spec.initContainers, initContainers);
}

type ImageList = readonly { readonly image?: string }[];

/** Returns the template's image at the position of `image` in the pod. Positions mean nothing if a webhook has added a container. */
function sameIndex(image: string, inPod: ImageList | undefined, inTemplate: ImageList): string | undefined {
  if (inPod?.length !== inTemplate.length) return undefined;
  return inTemplate[inPod.findIndex((one) => one.image === image)]?.image;
}

/** Whether both may be the same image: a mirror may put a path before the name, and a webhook may replace the tag with a digest. */
function mayBecome(inTemplate: string, inPod: string): boolean {
  const [name, tag] = nameAndTag(inTemplate);
  const [podName, podTag] = nameAndTag(inPod);
  const digest = inTemplate.split("@")[1];
  const podDigest = inPod.split("@")[1];
  if (!isMirroredName(podName, name)) return false;
  if (digest !== undefined && podDigest !== undefined) return digest === podDigest;
  return tag === podTag || (podDigest !== undefined && podTag === DEFAULT_TAG);
}

/**
 * Whether the pod's image name is the template's, perhaps with a prefix. A flat mirror turns `library/redis` into
 * `library-redis`.
 */
export function isMirroredName(inPod: string, inTemplate: string): boolean {
  return inPod.endsWith(inTemplate) && !/[a-z\d]$/.test(inPod.slice(0, inPod.length - inTemplate.length));
}

const DEFAULT_TAG = "latest";

export function nameAndTag(image: string): readonly [string, string] {
  const [name = "", tag = DEFAULT_TAG] = (image.split("@")[0]?.split("/").at(-1) ?? "").split(":");
  return [name, tag];
}
