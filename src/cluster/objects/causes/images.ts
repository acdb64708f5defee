// Classifies the error of a failed image pull, and chooses the next steps for it.
//
// The kubelet reports ImagePullBackOff for a mistyped tag, a missing pull secret and a rate limit alike. Only the text
// from the registry or the container runtime tells them apart, so we match it against `PROBLEMS`.
import { type Finding, type NextStep, quoted } from "../../findings/index.ts";
import {
  atOrigin,
  inNamespace,
  onNode,
  printNode,
  printSpec,
  type MessageRule,
  stepsByRules,
  type PodOrJob,
} from "./rule.ts";

function image(subject: PodOrJob, text: string): NextStep {
  return printSpec(subject, text, "initContainers[*].image", "containers[*].image");
}

function pullSecret(subject: PodOrJob): NextStep {
  const names = subject.pod?.spec.imagePullSecrets?.flatMap(({ name }) => name ?? []) ?? [];
  if (names.length === 0) {
    const text = "Give the pod a valid pull secret for this registry, or let its node pull the image.";
    return printSpec(subject, text, "imagePullSecrets");
  }
  return {
    text: `Check that pull secret ${quoted(names.join(" or "))} exists, and is valid for this registry.`,
    command: inNamespace(subject)`get secrets`,
  };
}

/**
 * Known pull errors. The first match wins, so the order matters: "does not exist or may require" must come before the
 * general "access denied". `why` is shown instead of the registry's message, and `detail` goes into the finding.
 */
const PROBLEMS: readonly (readonly [...MessageRule, why?: string, detail?: Finding["detail"]])[] = [
  [
    /pull QPS exceeded/i,
    (subject) => [onNode(subject, "Start fewer pods at once, or raise the kubelet's registryPullQPS.")],
    "pulls are rate limited",
  ],
  [
    /toomanyrequests|too many requests|rate limit/i,
    (subject) => [
      printSpec(subject, "Add a pull secret for an account with a higher limit, or use a mirror.", "imagePullSecrets"),
    ],
    "pulls are rate limited",
  ],
  [
    /does not exist or may require/i,
    (subject) => [
      image(subject, "Check the image name. If it is right, the pod needs a valid pull secret."),
      pullSecret(subject),
    ],
    "the repository does not exist, or the pod is unauthorized",
    "Unauthorized",
  ],
  [
    /unauthorized|403 Forbidden|authorization failed|authentication required|no basic auth|access (?:to .* is )?denied|denied: /i,
    (subject) => [pullSecret(subject)],
    "the registry returns unauthorized",
    "Unauthorized",
  ],
  [
    /no match for platform|no matching manifest|no image found in .* for architecture/i,
    (subject) => [
      printNode(
        subject,
        "Build the image for the node's platform, or select other nodes.",
        ".status.nodeInfo.architecture",
      ),
    ],
    "it was not built for the node's platform",
    "WrongPlatform",
  ],
  [
    /(?:snapshot|content digest|lease|blob) \S+ (?:does not exist: )?not found|(?:snapshot|content digest|lease) \S+: not found/,
    (subject) => [
      onNode(
        subject,
        "Wait for the next pull: the node's container runtime lost part of the image. If that pull fails too, check the runtime.",
      ),
    ],
  ],
  [
    /manifest unknown|name unknown|[:"] not found$|404 Not Found|code = NotFound/i,
    (subject) => [image(subject, `Push the image, or change its name or tag ${atOrigin(subject)}.`)],
    "it was not found in the registry",
    "NotFound",
  ],
  [
    /invalid reference format|couldn't parse image|InvalidImageName|short.name/i,
    (subject) => [image(subject, `Correct the image name ${atOrigin(subject)}.`)],
  ],
  [
    /pull policy of Never|ErrImageNeverPull/,
    (subject) => [onNode(subject, `Load the image onto the node, or change imagePullPolicy ${atOrigin(subject)}.`)],
  ],
  [
    /x509:|HTTP response to HTTPS client/,
    (subject) => [onNode(subject, "Make the node's container runtime trust the registry, or renew its certificate.")],
  ],
  [
    /no space left on device/,
    (subject) => [onNode(subject, "Free up disk space on the node, or use a smaller image.")],
  ],
  [
    /no such host|server misbehaving|i\/o timeout|connection (?:refused|reset)|unreachable|no route to host|deadline exceeded|handshake timeout|Client\.Timeout|\bEOF$|\b50[234] /,
    (subject) => [
      onNode(subject, "Check the registry's address, and that the node can reach it: DNS, proxy, firewall."),
    ],
  ],
  [
    /signature|Source image rejected/i,
    (subject) => [image(subject, "Sign the image, or change the nodes' signature policy.")],
  ],
  [
    /schema ?1|manifest\.v1\+prettyjws|unsupported media ?type/i,
    (subject) => [image(subject, "Use an image in a format that the container runtime supports.")],
  ],
];

/** Returns a short reason why a pull fails. Undefined if the error itself should be shown. */
export function pullProblem(error: string): string | undefined {
  return PROBLEMS.find(([pattern]) => pattern.test(withoutNames(error)))?.[2];
}

/**
 * Matches errors from before the layers are downloaded. After that, "not found" refers to a layer or to the node's own
 * store, and doesn't mean that the image is missing.
 */
const BEFORE_LAYERS = /manifest|name unknown|failed to resolve|^: not found$/i;

export function pullDetail(error: string): Finding["detail"] {
  const detail = PROBLEMS.find(([pattern]) => pattern.test(withoutNames(error)))?.[3];
  return detail === "NotFound" && !BEFORE_LAYERS.test(error) ? undefined : detail;
}

export function imageSteps(error: string, subject: PodOrJob): readonly NextStep[] | undefined {
  return stepsByRules(
    PROBLEMS.map(([pattern, steps]) => [pattern, steps]),
    withoutNames(error),
    subject,
  );
}

export function checkImage(subject: PodOrJob): NextStep {
  return image(subject, "Check that the image exists, and that the pod is allowed to pull it.");
}

/**
 * Removes the parts of an error that could cause a false match: image names, URL queries and the responses of mirrors.
 * An image called `signature-service`, for example, must not look like a signature error.
 */
function withoutNames(error: string): string {
  return error
    .replace(/\(Mirrors also failed: \[.*\]\): /s, "")
    .replaceAll(/\b(image|reference) "[^"\s]*"/g, '$1 ""')
    .replaceAll(/\?[^"\s]+"/g, '"');
}

/**
 * Maps the kubelet's reason to ours. The kubelet alternates between ErrImagePull (a pull failed) and ImagePullBackOff (it waits for the
 * next one), so both get the same reason (https://kubernetes.io/docs/concepts/containers/images/#imagepullbackoff).
 */
export const PULL_REASONS: Readonly<Record<string, string>> = {
  ErrImagePull: "ImagePullBackOff",
  ImagePullBackOff: "ImagePullBackOff",
  RegistryUnavailable: "ImagePullBackOff",
  SignatureValidationFailed: "ImagePullBackOff",
  ImageInspectError: "ImageInspectError",
  InvalidImageName: "InvalidImageName",
  ErrImageNeverPull: "ErrImageNeverPull",
};
