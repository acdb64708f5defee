import { type Env, noopLog } from "../../../runtime/base/index.ts";
import { type ObjectRef, resources } from "../../../runtime/kube/index.ts";
import { createdMs, type ReadGap } from "../../objects/index.ts";
import { LookupReader, type LookupReaderOptions } from "../evaluation/lookups.ts";

export interface InstallationOptions extends Pick<LookupReaderOptions, "client"> {
  /** The Deployment that runs this process. */
  readonly deployment: ObjectRef | undefined;
  /** What an earlier process has saved. */
  readonly savedMs: number | undefined;
  readonly env: Env;
}

/**
 * Knows when Stalewatch was installed: the earliest of its Deployment's creation, the time in its state directory, and the start of this
 * process. A restart or an upgrade must not move that time, or the problems that have alerts would suddenly count as old.
 */
export class Installation {
  readonly #lookups: LookupReader;
  /** Undefined once it has been read. */
  #deployment: ObjectRef | undefined;
  #earliestMs: number;

  constructor({ client, deployment, savedMs = Number.POSITIVE_INFINITY, env }: InstallationOptions) {
    this.#deployment = deployment;
    // The timestamps of the API have whole seconds.
    this.#earliestMs = Math.min(savedMs, Math.floor(env.clock.now() / 1_000) * 1_000);
    // A sidecar for other namespaces may not read its own Deployment, so a refusal is expected.
    this.#lookups = new LookupReader({ client, env: { ...env, log: noopLog } });
    this.#lookups.addUser({ hasSuspect: () => this.#deployment !== undefined, changed: () => void this.timeMs() });
  }

  run(options: { signal: AbortSignal }): Promise<void> {
    this.timeMs();
    return this.#lookups.run(options);
  }

  /** Returns wall time in milliseconds, or undefined for the few seconds in which the Deployment is being read. */
  timeMs(): number | undefined {
    if (!this.#deployment) return this.#earliestMs;
    const { namespace, name } = this.#deployment;
    const gaps: ReadGap[] = [];
    const found = this.#lookups.read({ resource: resources.deployments, namespace, by: "name", value: name }, gaps);
    if (gaps.some(({ waitUntil }) => waitUntil !== undefined)) return undefined;
    if (found) this.#deployment = undefined;
    for (const deployment of found ?? []) this.#earliestMs = Math.min(this.#earliestMs, createdMs(deployment));
    return this.#earliestMs;
  }
}
