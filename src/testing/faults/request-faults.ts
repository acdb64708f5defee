// Delays or fails requests, either before or after they're executed.
//
// For example, a fault that loses one response lets a create succeed, and then resets the connection. Each match uses
// up one of a fault's `left`, and it ends at zero or with `stop`. If several match before execution, their delays add
// up, and the first error wins.
import { type Clock, sleep } from "../../library/base/index.ts";
import type { ResourceRequest, Verb } from "../api/request.ts";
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
  readonly losesResponse?: boolean;
  left: number;
  hits: number;
}

/** Delays or fails requests, before or after they are executed. */
export class RequestFaults {
  readonly #clock: Clock;
  readonly #replicas: readonly Replica[];
  readonly #armed: Set<Armed> = new Set();

  constructor(clock: Clock, replicas: readonly Replica[]) {
    this.#clock = clock;
    this.#replicas = replicas;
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

  /** Waits if the request must be slow, and rejects if it must fail. */
  async before(request: ResourceRequest): Promise<void> {
    let error: StatusError | undefined;
    let delayMs = 0;
    for (const fault of this.#matching(request, (candidate) => !candidate.losesResponse)) {
      error ??= fault.error;
      delayMs += fault.delayMs ?? 0;
    }
    if (delayMs > 0) await sleep(this.#clock, delayMs);
    if (error) throw error;
  }

  /** Breaks the connection if the response must be lost. The request has been executed. */
  after(request: ResourceRequest): void {
    for (const _ of this.#matching(request, (candidate) => candidate.losesResponse === true)) throw connectionReset();
  }

  *#matching(request: ResourceRequest, wanted: (fault: Armed) => boolean): Iterable<Armed> {
    for (const fault of this.#armed) {
      if (!wanted(fault) || !fits(fault.match, request, this.#replicas.indexOf(request.replica))) continue;
      fault.hits += 1;
      fault.left -= 1;
      if (fault.left <= 0) this.#armed.delete(fault);
      yield fault;
    }
  }
}

function fits(match: RequestMatch, { path, verb }: ResourceRequest, replica: number): boolean {
  const { verb: verbs, ...rest } = match;
  if (verbs !== undefined && !(Array.isArray(verbs) ? verbs.includes(verb) : verbs === verb)) return false;
  const actual: Record<string, unknown> = { ...path, replica };
  return Object.entries(rest).every(([field, value]) => actual[field] === value);
}
