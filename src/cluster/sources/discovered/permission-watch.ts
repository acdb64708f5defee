import type { Clock } from "../../../library/base/index.ts";
import type { KubeClient } from "../../../library/kube/index.ts";

/** How soon a new permission takes effect. */
const INTERVAL_MS = 120_000;

export type RulesReviewer = Pick<KubeClient, "reviewRules">;

/**
 * Notices when this process is granted a permission.
 *
 * Suppose that 200 types are forbidden, and someone adds one of them to the sidecar's role. Retrying them all every few
 * minutes would fill the audit log with 403s. Instead, we ask for our own rules, which takes one request per namespace.
 */
export class PermissionWatch {
  readonly #client: RulesReviewer;
  readonly #namespaces: readonly string[];
  readonly #clock: Clock;
  #rules: string | undefined;
  #dueAt: number = Number.NEGATIVE_INFINITY;

  constructor(client: RulesReviewer, namespaces: readonly string[], clock: Clock) {
    this.#client = client;
    // The review needs a namespace, and includes the cluster-wide rules.
    this.#namespaces = namespaces.length > 0 ? namespaces : ["default"];
    this.#clock = clock;
  }

  /** Whether the rules differ from those of the last review. Sends a request only if one is due. Never rejects. */
  async hasChanged(signal: AbortSignal): Promise<boolean> {
    if (this.#clock.monotonic() < this.#dueAt) return false;
    this.#dueAt = this.#clock.monotonic() + INTERVAL_MS;
    try {
      const reviews = await Promise.all(this.#namespaces.map((name) => this.#client.reviewRules(name, signal)));
      const [before, rules] = [
        this.#rules,
        reviews
          .flat()
          .map((rule) => JSON.stringify(rule))
          .toSorted()
          .join(),
      ];
      this.#rules = rules;
      return before !== undefined && before !== rules;
    } catch {
      return false; // Each type is still retried about hourly.
    }
  }
}
