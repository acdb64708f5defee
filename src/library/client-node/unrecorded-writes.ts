import { isDeepStrictEqual } from "node:util";
import type { Log } from "../base/index.ts";
import type { OwnedChange } from "../controller/index.ts";
import type { DeepReadonly, KubeObject } from "../kube/index.ts";
import { hasSeenWrites } from "./attribution.ts";
import { hasRecordingClients } from "./recorded-writes.ts";

type WithStatus = DeepReadonly<KubeObject> & { readonly status?: unknown };

/**
 * Warns once if the application seems to have forgotten `recordWrites`: an owned object appears or a status changes,
 * but nothing in the process records writes. We can't check that at startup, because an application may only create its
 * clients, or call `recordWrite`, once it has something to write.
 */
export class UnrecordedWrites {
  readonly #controller: string;
  readonly #log: Log;
  #hasWarned = false;

  constructor(controller: string, log: Log) {
    this.#controller = controller;
    this.#log = log;
  }

  ownedChanged({ event }: OwnedChange): void {
    if (this.#isSuspect && event.type === "add" && event.cause === "watch") this.#warn();
  }

  reconciledChanged(object: WithStatus, old: WithStatus): void {
    // Normalize timestamps, because client-node gives listed objects Dates, and watched objects strings.
    const statusOf = ({ status = null }: WithStatus): unknown =>
      JSON.parse(JSON.stringify(status).replaceAll('.000Z"', 'Z"'));
    if (this.#isSuspect && !isDeepStrictEqual(statusOf(object), statusOf(old))) this.#warn();
  }

  get #isSuspect(): boolean {
    return !this.#hasWarned && !hasRecordingClients() && !hasSeenWrites();
  }

  #warn(): void {
    this.#hasWarned = true;
    const remedy = "create the API clients from recordWrites(kubeConfig), or wrap each write in recordWrite";
    this.#log.warn("Reconciles cannot wait for their own writes", { controller: this.#controller, remedy });
  }
}
