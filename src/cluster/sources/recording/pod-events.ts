// Keeps the Events of pods that don't belong to a Job out of a recording.
//
// A web server's failed probe can quote its response, and no check reads that. But an Event doesn't say whose its pod
// is, and a Job's pod may be long gone. So we go by name, as the checks do, and record a pod's Event once a Job, a Job's
// Event or a Job's pod has shown the same stem in that namespace. The types have separate watches, so the Event can
// come first. It's then recorded without its content, and again in full when its Job appears.
import type { DeepReadonly, Event, KubeObject } from "../../../library/kube/index.ts";
import { stemOf, stemOfPod } from "../../objects/index.ts";
import type { TypeLines } from "./record-type.ts";

/** There is one for each watch of Events. */
export class PodEvents {
  /** The lines to record the Events with. */
  readonly lines: TypeLines;
  readonly #inner: TypeLines;
  /** The stems of all Jobs so far, with their namespaces. They last until the recording ends, because Events outlive Jobs. */
  readonly #stems: Set<string> = new Set();
  /** The withheld Events by stem, then by UID. One stays until it's recorded or deleted, or until the next list. */
  readonly #withheld: Map<string, Map<string, DeepReadonly<KubeObject>>> = new Map();
  /** A list is only written when it's complete, and would overwrite what we release before that. */
  #isListing = false;

  constructor(inner: TypeLines) {
    this.#inner = inner;
    this.lines = {
      ...inner,
      recorded: (event) => inner.recorded(this.#isWithheld(event) ? { metadata: event.metadata } : event),
      startList: () => {
        this.#isListing = true;
        this.#withheld.clear();
      },
      list: async (list, pages) => {
        this.#isListing = false;
        await Promise.all([inner.list(list, pages), this.#release(this.#stems)]);
      },
    };
  }

  /** Rejects with errors of the file, like the next two methods. */
  noteJob({ metadata: { namespace, name } }: DeepReadonly<KubeObject>): Promise<void> | undefined {
    return this.#learn(keyFor(namespace, stemOf(name)));
  }

  notePodOfJob({ metadata: { namespace, name } }: DeepReadonly<KubeObject>): Promise<void> | undefined {
    return this.#learn(keyFor(namespace, stemOfPod(name)));
  }

  noteEvent(event: DeepReadonly<Event>, isDeleted: boolean): Promise<void> | undefined {
    const { metadata, involvedObject: about } = event;
    if (about?.kind === "Job") return this.#learn(keyFor(metadata.namespace, stemOf(about.name ?? "")));
    const key = this.#unknownStemOf(event);
    if (key === undefined) return undefined;
    const events = this.#withheld.getOrInsertComputed(key, () => new Map());
    if (isDeleted) events.delete(metadata.uid);
    else events.set(metadata.uid, event);
    if (events.size === 0) this.#withheld.delete(key);
    return undefined;
  }

  #isWithheld(event: DeepReadonly<Event>): boolean {
    return this.#unknownStemOf(event) !== undefined;
  }

  #unknownStemOf({ metadata, involvedObject: about }: DeepReadonly<Event>): string | undefined {
    if (about?.kind !== "Pod") return undefined;
    const key = keyFor(metadata.namespace, stemOfPod(about.name ?? ""));
    return this.#stems.has(key) ? undefined : key;
  }

  #learn(key: string): Promise<void> | undefined {
    this.#stems.add(key);
    return this.#isListing || !this.#withheld.has(key) ? undefined : this.#release([key]);
  }

  async #release(keys: Iterable<string>): Promise<void> {
    const events = [...keys].flatMap((key) => {
      const own = [...(this.#withheld.get(key)?.values() ?? [])];
      this.#withheld.delete(key);
      return own;
    });
    await Promise.all(events.map((event) => this.#inner.event("MODIFIED", { object: this.#inner.recorded(event) })));
  }
}

function keyFor(namespace: string | undefined, stem: string): string {
  return `${namespace ?? ""} ${stem}`;
}
