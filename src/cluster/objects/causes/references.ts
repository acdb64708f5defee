// Recognizes messages about a missing object or key that a pod refers to, such as a Secret or ConfigMap, and chooses the next steps.
import { type NextStep, quoted } from "../../findings/index.ts";
import { atOrigin, inNamespace, printSpec, type MessageRule, type PodOrJob } from "./rule.ts";

/** Prints keys without values. `kubectl describe` would print the token of a ServiceAccount's Secret. */
const ONLY_KEYS = "-o go-template='{{range $key, $_ := .data}}{{println $key}}{{end}}'";

export const REFERENCES: readonly MessageRule[] = [
  [
    /couldn't find key (\S+) in (Secret|ConfigMap) [^\s/]+\/([a-z0-9.-]+)/,
    (subject, key, kind, name) => [
      {
        text: `Add key ${quoted(key)} to ${kind} ${quoted(name)}, or refer to one of its existing keys.`,
        command: `${inNamespace(subject)`get ${kind.toLowerCase()} ${name}`} ${ONLY_KEYS}`,
      },
    ],
  ],
  [/\b[Ss]ecrets? "([a-z0-9.-]+)" not found/, (subject, name) => [createStep(subject, "Secret", name)]],
  [/\bconfig[Mm]aps? "([a-z0-9.-]+)" not found/, (subject, name) => [createStep(subject, "ConfigMap", name)]],
  [
    /references non-existent (secret|config) key:? ?(\S*)/,
    (subject, kind, key = "") => {
      const text = `Add ${key ? `key ${quoted(key)}` : "the key"} to the volume's ${kind === "secret" ? "Secret" : "ConfigMap"}, or correct the volume's items.`;
      return [printSpec(subject, text, "volumes")];
    },
  ],
];

export function isMissingReference(message: string): boolean {
  return REFERENCES.some(([pattern]) => pattern.test(message));
}

/** `type` is spelled as in the message, such as `podgroups.scheduling.x-k8s.io`. */
type MissingObject = Readonly<Record<"type" | "name", string>>;

export const LACKS_OBJECT = "The pod needs an object that does not exist";

const NOT_FOUND = /\b([a-z][a-z\d.-]{2,200}) \\?"([a-z\d][a-z\d.-]{0,252})\\?" not found/i;
/**
 * Matches "not found" errors that the pod's author can't fix. A pod doesn't choose its node or its Lease, the words
 * from `container` to `link` aren't API types, and an object named `default` usually holds a node agent's own settings.
 */
const NOT_OF_POD =
  /^(?:\w*nodes?|pods?|namespaces?|leases?|services?|volumeattachments?|container|sandbox|file|image|key|link)(?:\.\S+)? \\?"|"default\\?"/i;

/** Returns the object in the API server's `TYPE "NAME" not found`, for any type that a pod may refer to. */
export function missingObjectIn(message: string): MissingObject | undefined {
  const [words = "", type, name = ""] = NOT_FOUND.exec(message) ?? [];
  return type === undefined || NOT_OF_POD.test(words) ? undefined : { type, name };
}

export function stepForMissing({ type, name }: MissingObject, subject: PodOrJob): NextStep {
  const text = `If the pod refers to ${quoted(type)} ${quoted(name)}, create it, or correct the name ${atOrigin(subject)}.`;
  return { text, command: inNamespace(subject)`get ${type.toLowerCase()}` };
}

function createStep(subject: PodOrJob, kind: "Secret" | "ConfigMap", name: string): NextStep {
  return {
    text: `Create ${kind} ${quoted(name)} in the pod's namespace, or correct its name ${atOrigin(subject)}.`,
    command: inNamespace(subject)`get ${`${kind.toLowerCase()}s`}`,
  };
}
