import type { Clock } from "../../library/base/index.ts";
import type { Store } from "./store.ts";

export interface LogLine {
  /** Wall time in milliseconds. */
  readonly at: number;
  readonly text: string;
}

/** The logs that a kubelet would keep. They are deleted with their pod. */
export class ContainerLogs {
  readonly #clock: Clock;
  /** By the UID of the pod, and the name of the container. */
  readonly #pods: Map<string, Map<string, LogLine[]>> = new Map();

  constructor(store: Store, clock: Clock) {
    this.#clock = clock;
    store.onChange(({ type, object }) => {
      if (type === "DELETED") this.#pods.delete(object.metadata.uid);
    });
  }

  /** A line break at the end of `text` is optional. */
  append(podUid: string, container: string, text: string): void {
    const containers = this.#pods.getOrInsertComputed(podUid, () => new Map<string, LogLine[]>());
    const lines = containers.getOrInsertComputed(container, () => []);
    const at = this.#clock.now();
    for (const line of text.replace(/\n$/, "").split("\n")) lines.push({ at, text: line });
  }

  linesOf(podUid: string, container: string): readonly LogLine[] {
    return this.#pods.get(podUid)?.get(container) ?? [];
  }
}
