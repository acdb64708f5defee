import { type Clock, formatDuration, pluralize, systemClock, type Timer } from "../library/base/index.ts";
import { showProgress, type Terminal } from "./terminal.ts";
import type { ListedOptions } from "../cluster/sources/index.ts";

const INTERVAL_MS = 1_000;

/** Shows how much of a cluster has been read, as soon as a list has a second page or a second has passed. */
export class ListProgress implements Disposable {
  readonly #terminal: Terminal;
  readonly #clock: Clock;
  readonly #startedAt: number;
  /** Objects by resource. */
  readonly #counts: Map<string, number> = new Map();
  /** The progress through the types that have no profile. */
  #types: string | undefined;
  #timer: Timer;
  #isShown = false;
  #hasEnded = false;

  constructor(terminal: Terminal, clock: Clock = systemClock) {
    this.#terminal = terminal;
    this.#clock = clock;
    this.#startedAt = clock.monotonic();
    this.#timer = this.#showLater();
  }

  readonly onPage: NonNullable<ListedOptions["onPage"]> = ({ resource }, { items, last }) => {
    if (items.length > 0) this.#counts.set(resource, (this.#counts.get(resource) ?? 0) + items.length);
    if (this.#isShown || !last) this.#show();
  };

  readonly onTypes: NonNullable<ListedOptions["onTypes"]> = ({ done, all, objects }) => {
    this.#types = `${done} of ${pluralize(all, "type")} with ${pluralize(objects, "object")}`;
    if (this.#isShown) this.#show();
  };

  /** Removes the progress line for good. Call it before printing anything else. */
  end(): void {
    this.#timer.cancel();
    if (this.#isShown && !this.#hasEnded) showProgress(this.#terminal, "");
    this.#hasEnded = true;
  }

  [Symbol.dispose](): void {
    this.end();
  }

  #showLater(): Timer {
    return this.#clock.setTimer(() => {
      this.#show();
      this.#timer = this.#showLater();
    }, INTERVAL_MS);
  }

  #show(): void {
    if (this.#hasEnded) return;
    const seconds = Math.floor((this.#clock.monotonic() - this.#startedAt) / 1_000);
    const time = seconds > 0 ? ` for ${formatDuration(seconds * 1_000)}` : "";
    const listed = Array.from(this.#counts, ([resource, count]) => `${count} ${resource}`);
    const counts = [this.#types ?? [], listed].flat().join(", ");
    const line = `Reading the cluster${time}${counts && `: ${counts}`}`;
    this.#isShown = true;
    // A line that wraps cannot be replaced.
    showProgress(this.#terminal, line.slice(0, this.#terminal.columns - 1));
  }
}
