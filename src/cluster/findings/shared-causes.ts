import type { Finding } from "./finding.ts";

/** The same error from this many different owners points at what they share, rather than at one workload. */
const MIN_OWNERS = 2;

/** We only compare the ends of messages, because an error ends with its reason and a long one has lost its middle. */
const COMPARED_LENGTH = 60;
/** The API server truncates a `generateName` to this length. */
const MAX_GENERATE_NAME = 58;

/** The `cause` of findings that this node explains. */
export function nodeCause(name: string): string {
  return `node ${name}`;
}

/**
 * Decides whether a suspected node, scheduler or webhook really is a finding's `cause`.
 *
 * One pod that can't start on a node may be the pod's own fault. If another owner's pod fails there with the same
 * error, we blame the node. Pending findings don't count as evidence. An instance reflects one set of findings, so
 * build a new one when they change.
 */
export class SharedCauses {
  /** The owners by suspect and message. */
  readonly #owners: Map<string, Map<string, Set<string>>> = new Map();

  constructor(findings: Iterable<Finding>) {
    for (const finding of findings) {
      const { state, object, owner } = finding;
      const suspect = suspectedCause(finding);
      if (suspect === undefined || state === "pending") continue;
      const byText = this.#owners.getOrInsertComputed(suspect, () => new Map<string, Set<string>>());
      const owners = byText.getOrInsertComputed(normalizeText(finding), () => new Set<string>());
      owners.add(`${object.namespace} ${owner.kind} ${owner.name}`);
    }
  }

  /** Returns the finding with its current `cause`: the same object if that has not changed. */
  link(finding: Finding): Finding {
    const suspect = suspectedCause(finding);
    if (suspect === undefined) return finding;
    const isCause = this.#isCause(suspect, finding);
    if (isCause === (finding.cause !== undefined)) return finding;
    const { cause: _, ...unlinked } = finding;
    return isCause ? { ...unlinked, cause: suspect } : unlinked;
  }

  #isCause(suspect: string, finding: Finding): boolean {
    const byText = this.#owners.get(suspect);
    const agreeing = byText?.get(normalizeText(finding))?.size ?? 0;
    // A denial names its webhook, so it needs no second owner. But one webhook may enforce many unrelated rules.
    const isUncontested = finding.reason === "WebhookDenied" && (byText?.size ?? 0) <= 1;
    return agreeing >= MIN_OWNERS || isUncontested;
  }
}

/** The cause that the finding gets if others agree with it. */
export function suspectedCause({ node, suspect }: Finding): string | undefined {
  return node === undefined ? suspect : nodeCause(node);
}

/** Returns `sharedText` without the names and IDs that differ by pod. */
function normalizeText({ check, reason, sharedText = "", object }: Finding): string {
  const general = sharedText.replaceAll(/[a-z\d]+(?:[.-][a-z\d]+)*/gi, (word) =>
    differsByPod(word, object) ? "*" : word,
  );
  return `${check} ${reason} ${general.slice(-COMPARED_LENGTH)}`;
}

/** Whether a word has a digit, is the namespace, or is the name of a pod, which starts with that of its Job. */
function differsByPod(word: string, { namespace, name }: Finding["object"]): boolean {
  return /\d/.test(word) || word === namespace || `${word}-`.startsWith(`${name}-`.slice(0, MAX_GENERATE_NAME));
}
