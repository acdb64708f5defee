import { getOrCreate } from "../../runtime/base/index.ts";
import type { Finding } from "./finding.ts";

const MIN_OWNERS = 2;

/** The `cause` of findings that this node explains. */
export function nodeCause(name: string): string {
  return `node ${name}`;
}

/** One slow pod does not prove that its node is at fault. Pods of different owners that make no progress there in the same way are. */
export class NodeBlame {
  readonly #owners: Map<string, Set<string>> = new Map();

  constructor(findings: Iterable<Finding>) {
    for (const finding of findings) {
      const { node, state, object, owner } = finding;
      if (node === undefined || state === "pending") continue;
      const owners = getOrCreate(this.#owners, symptomOf(finding), () => new Set<string>());
      owners.add(`${object.namespace} ${owner.kind} ${owner.name}`);
    }
  }

  /** Returns the finding with its current `cause`: the same object if that has not changed. */
  link(finding: Finding): Finding {
    if (finding.node === undefined) return finding;
    const isShared = (this.#owners.get(symptomOf(finding))?.size ?? 0) >= MIN_OWNERS;
    if (isShared === (finding.cause !== undefined)) return finding;
    const { cause: _, ...unlinked } = finding;
    return isShared ? { ...unlinked, cause: nodeCause(finding.node) } : unlinked;
  }
}

function symptomOf({ node, check, reason }: Finding): string {
  return `${node} ${check} ${reason}`;
}
