// Recognizes a program that restarts by creating a new informer in its `error` handler.
//
// client-node's informer is dead after an error, so such a program never stops it. Ours keeps retrying, and each retry
// would create another informer that does the same: hundreds within half a minute, each of which delivers every event.
// So an informer that's created in the asynchronous context of an `error` event, for the same objects, stops its
// predecessor when it starts.
import { AsyncLocalStorage } from "node:async_hooks";
import { resourceName } from "../kube/index.ts";
import type { InformerTarget } from "./informer-run.ts";

/** Informers that have replaced one another. Several errors of the first may each create one, but only the latest runs. */
interface Line {
  stopLatest: () => void;
}

/** One `error` event. It allows one successor, because a program may well create two informers for the same objects. */
interface Vacancy {
  readonly objects: string;
  claim(): Line | undefined;
}

const context: AsyncLocalStorage<Vacancy> = new AsyncLocalStorage();

/** One informer's place in its line. Create it along with the informer. */
export class Succession {
  readonly #objects: string;
  readonly #stop: () => void;
  readonly #line: Line;
  readonly #isSuccessor: boolean;
  #starts = 0;
  #hasReported = false;

  constructor({ resource, scope }: Pick<InformerTarget, "resource" | "scope">, stop: () => void) {
    this.#objects = JSON.stringify([resourceName(resource), scope.namespace, scope.labelSelector, scope.fieldSelector]);
    this.#stop = stop;
    const vacancy = context.getStore();
    const line = vacancy?.objects === this.#objects ? vacancy.claim() : undefined;
    this.#isSuccessor = line !== undefined;
    this.#line = line ?? { stopLatest: stop };
  }

  /** Call this on each `start`. An informer that the program has started again isn't being replaced. */
  started(): void {
    this.#starts += 1;
    this.#hasReported = false;
    if (!this.#isSuccessor || this.#starts > 1) return;
    this.#line.stopLatest();
    this.#line.stopLatest = this.#stop;
  }

  /** Call this when an object has changed, which shows that the informer works. */
  worked(): void {
    this.#hasReported = false;
  }

  /** Calls the `error` handlers. A successor only does so once per outage, since each call creates another informer. */
  report(callHandlers: () => void): void {
    if (this.#isSuccessor && this.#hasReported) return;
    this.#hasReported = true;
    const starts = this.#starts;
    let isClaimed = false;
    const claim = (): Line | undefined => {
      if (isClaimed || starts !== this.#starts) return undefined;
      isClaimed = true;
      return this.#line;
    };
    context.run({ objects: this.#objects, claim }, callHandlers);
  }
}
