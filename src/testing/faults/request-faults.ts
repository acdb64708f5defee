import { type Clock, sleep } from "../../runtime/base/index.ts";
import type { Target, Verb } from "../api/request.ts";
import { connectionReset, type StatusError } from "../errors.ts";
import type { Replica } from "../watching/replica.ts";

/** Matches requests in which every given field has this value. */
export interface RequestMatch {
  readonly verb?: Verb | readonly Verb[];
  readonly group?: string;
  readonly resource?: string;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
  /** Index of the API server that received the request. */
  readonly replica?: number;
}

/** An active fault. `hits` is the number of requests that it affected. */
export interface RequestFault {
  readonly hits: number;
  stop(): void;
}

interface Armed {
  readonly match: RequestMatch;
  readonly error?: StatusError;
  readonly delayMs?: number;
  readonly losesAnswer?: boolean;
  left: number;
  hits: number;
}

/** Delays or fails requests, before or after they are executed. */
export class RequestFaults {
  readonly #clock: Clock;
  readonly #indexOf: (replica: Replica) => number;
  readonly #armed: Set<Armed> = new Set();

  constructor(clock: Clock, indexOf: (replica: Replica) => number) {
    this.#clock = clock;
    this.#indexOf = indexOf;
  }

  arm(fault: Omit<Armed, "hits">): RequestFault {
    const armed: Armed = { ...fault, hits: 0 };
    this.#armed.add(armed);
    return {
      get hits(): number {
        return armed.hits;
      },
      stop: () => void this.#armed.delete(armed),
    };
  }

  /** Waits if the request must be slow. Returns an error if it must fail. */
  async before(target: Target, replica: Replica): Promise<StatusError | undefined> {
    if (this.#armed.size === 0) return undefined;
    let error: StatusError | undefined;
    let delayMs = 0;
    for (const fault of this.#matching(target, replica, (candidate) => !candidate.losesAnswer)) {
      error ??= fault.error;
      delayMs += fault.delayMs ?? 0;
    }
    if (delayMs > 0) await sleep(this.#clock, delayMs);
    return error;
  }

  /** Breaks the connection if the response must be lost. The request has been executed. */
  after(target: Target, replica: Replica): void {
    if (this.#armed.size === 0) return;
    for (const _ of this.#matching(target, replica, (candidate) => candidate.losesAnswer === true))
      throw connectionReset();
  }

  *#matching(target: Target, replica: Replica, wanted: (fault: Armed) => boolean): Iterable<Armed> {
    for (const fault of this.#armed) {
      if (!wanted(fault) || !fits(fault.match, target, this.#indexOf(replica))) continue;
      fault.hits += 1;
      fault.left -= 1;
      if (fault.left <= 0) this.#armed.delete(fault);
      yield fault;
    }
  }
}

function fits(match: RequestMatch, { path, verb }: Target, replica: number): boolean {
  const { verb: verbs, ...rest } = match;
  if (verbs !== undefined && !(Array.isArray(verbs) ? verbs.includes(verb) : verbs === verb)) return false;
  const actual: Record<string, unknown> = { ...path, replica };
  return Object.entries(rest).every(([field, value]) => actual[field] === value);
}
