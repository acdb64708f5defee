// A Job keeps the template with which it was created, so a correction of its CronJob does not reach it.
import type { CronJob, DeepReadonly, Pod } from "../../../runtime/kube/index.ts";

/** Returns the image that the CronJob now has in place of this one of the pod. Webhooks may change the registry or add a digest. */
export function correctedImage(
  cronJob: DeepReadonly<CronJob>,
  pod: DeepReadonly<Pod>,
  image: string,
): string | undefined {
  const { containers = [], initContainers = [] } = cronJob.spec.jobTemplate?.spec?.template?.spec ?? {};
  const images = [...containers, ...initContainers].map((one) => one.image ?? "");
  if (images.some((one) => mayBecome(one, image))) return undefined;
  const sameName = images.find((one) => nameAndTag(one)[0] === nameAndTag(image)[0]);
  // A CronJob of the first generation has never been changed.
  if (sameName !== undefined || cronJob.metadata.generation === 1) return sameName;
  return inPlaceOf(image, pod.spec.containers, containers) ?? inPlaceOf(image, pod.spec.initContainers, initContainers);
}

type Containers = readonly { readonly image?: string }[];

/** Positions mean nothing if a webhook has added a container. */
function inPlaceOf(image: string, ofPod: Containers | undefined, ofTemplate: Containers): string | undefined {
  if (ofPod?.length !== ofTemplate.length) return undefined;
  return ofTemplate[ofPod.findIndex((one) => one.image === image)]?.image;
}

/** A mirror may put the path in front of the name, and a webhook may replace the tag with its digest. */
function mayBecome(ofTemplate: string, ofPod: string): boolean {
  const [name, tag] = nameAndTag(ofTemplate);
  const [podName, podTag] = nameAndTag(ofPod);
  const digest = ofTemplate.split("@")[1];
  const podDigest = ofPod.split("@")[1];
  if (!podName.endsWith(name)) return false;
  if (digest !== undefined && podDigest !== undefined) return digest === podDigest;
  return tag === podTag || (podDigest !== undefined && podTag === DEFAULT_TAG);
}

const DEFAULT_TAG = "latest";

export function nameAndTag(image: string): readonly [string, string] {
  const [name = "", tag = DEFAULT_TAG] = (image.split("@")[0]?.split("/").at(-1) ?? "").split(":");
  return [name, tag];
}
