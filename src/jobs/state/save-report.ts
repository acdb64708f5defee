import type { Counter, Env, Gauge, Log, MetricDefinition } from "../../library/base/index.ts";

const STORES = ["directory", "configmap"] as const;

const saveErrors: MetricDefinition<"store"> = {
  name: "stalewatch_state_save_errors_total",
  type: "counter",
  help: "Total failed attempts to save the sidecar's state. While they fail, a restart can end the alerts about deleted Jobs.",
  labels: { store: STORES },
  stability: "ALPHA",
};

const droppedEntries: MetricDefinition<"store"> = {
  name: "stalewatch_state_dropped_items",
  type: "gauge",
  help: "Number of workloads and objects whose history didn't fit into the last saved state.",
  labels: { store: STORES },
  stability: "ALPHA",
};

export const stateMetrics: readonly MetricDefinition[] = [saveErrors, droppedEntries];

/** Tells the user what one store can't read or save: in the log, in metrics, and in the notes of reports. */
export class SaveReport {
  readonly #place: string;
  readonly #log: Log;
  readonly #errors: Counter;
  readonly #dropped: Gauge;
  readonly #unread: Set<string> = new Set();
  #problem: string | undefined;

  /** `place` is a path, or the words for a ConfigMap. */
  constructor(store: (typeof STORES)[number], place: string, { log, meter }: Pick<Env, "log" | "meter">) {
    this.#place = place;
    this.#log = log;
    this.#errors = meter.counter(saveErrors).labels({ store });
    this.#dropped = meter.gauge(droppedEntries).labels({ store });
  }

  /** `fate` is a clause that says what has become of the content. */
  unreadable(place: string, fate: string, error: string): void {
    const note = `cannot read ${place}, ${fate}: ${error}`;
    if (!this.#unread.has(note)) this.#log.warn("Ignoring saved state", { place, error });
    this.#unread.add(note);
  }

  saved(dropped: number): void {
    this.#problem = undefined;
    this.#dropped.set(dropped);
  }

  failed(error: string): void {
    if (error !== this.#problem) this.#log.warn("Cannot save state", { place: this.#place, error });
    this.#problem = error;
    this.#errors.inc();
  }

  notes(): readonly string[] {
    if (this.#problem === undefined) return [...this.#unread];
    const loss = "so a restart may forget deleted Jobs and the ages of problems";
    return [...this.#unread, `cannot save to ${this.#place}, ${loss}: ${this.#problem}`];
  }
}
