import { Deadline, type Env, getOrCreate } from "../../../runtime/base/index.ts";
import {
  type DeepReadonly,
  type Event,
  isForbidden,
  type KubeClient,
  type KubeObject,
  type ListerWatcher,
  type Pod,
  type Resource,
  resources,
  type Scope,
  whyFailed,
} from "../../../runtime/kube/index.ts";
import { noResponse } from "../discovered/refusals.ts";
import { type Detail, type Details, type EventSubject, isAbout } from "./details.ts";

/** A list of Events is a scan in etcd. */
const FRESH_MS = 60_000;
const MAX_LISTS_PER_MINUTE = 20;
const FORGET_AFTER_MS = 5 * 60_000;
const TIMEOUT_MS = 10_000;
const MAX_ITEMS = 2_000;

interface ListedDetailsOptions {
  readonly client: Pick<KubeClient, "quiet">;
  /** Empty means all. */
  readonly namespaces: readonly string[];
  readonly env: Pick<Env, "clock">;
}

/** Times are monotonic. */
interface Question {
  readonly resource: Resource;
  readonly scopes: readonly Scope[];
  detail: Detail<KubeObject>;
  askedAt: number;
  readAt: number;
}

/** Lists what was asked for, and keeps it for as long as that is asked again. */
export class ListedDetails implements Details {
  readonly #options: ListedDetailsOptions;
  readonly #questions: Map<string, Question> = new Map();
  #client: ListerWatcher | undefined;

  constructor(options: ListedDetailsOptions) {
    this.#options = options;
  }

  events(subject: EventSubject): Detail<Event> {
    const { kind, namespace, name } = subject;
    const fieldSelector = `involvedObject.kind=${kind}${name === undefined ? "" : `,involvedObject.name=${name}`}`;
    const namespaces = namespace === undefined ? this.#options.namespaces : [namespace];
    const scopes =
      namespaces.length > 0 ? namespaces.map((one) => ({ namespace: one, fieldSelector })) : [{ fieldSelector }];
    const detail = this.#ask(resources.events, scopes);
    return { ...detail, items: detail.items.filter((event) => isAbout(event, subject)) };
  }

  pods(namespace: string, labelSelector: string): Detail<Pod> {
    return this.#ask(resources.pods, [{ namespace, labelSelector }]);
  }

  /** Whether `refresh` would list something for the first time. */
  get hasNewQuestions(): boolean {
    return this.#due().some(({ readAt }) => readAt === Number.NEGATIVE_INFINITY);
  }

  /** Lists what is due, the oldest first. Never rejects. */
  async refresh(signal: AbortSignal): Promise<void> {
    const now = this.#options.env.clock.monotonic();
    for (const [key, { askedAt }] of this.#questions) if (now - askedAt > FORGET_AFTER_MS) this.#questions.delete(key);
    await Promise.all(this.#due().map((question) => this.#read(question, signal)));
  }

  #due(): readonly Question[] {
    const now = this.#options.env.clock.monotonic();
    const all = [...this.#questions.values()];
    const fresh = all.filter(({ readAt }) => now - readAt < FRESH_MS);
    const due = all.filter((question) => !fresh.includes(question) && question.askedAt > question.readAt);
    return due.toSorted((a, b) => a.readAt - b.readAt || 0).slice(0, Math.max(0, MAX_LISTS_PER_MINUTE - fresh.length));
  }

  #ask<T extends KubeObject>(resource: Resource<T>, scopes: readonly Scope[]): Detail<T> {
    const question = getOrCreate(this.#questions, JSON.stringify([resource.resource, scopes]), () => {
      const detail = { items: [], problem: "they have not been listed yet" };
      return { resource, scopes, detail, askedAt: 0, readAt: Number.NEGATIVE_INFINITY };
    });
    question.askedAt = this.#options.env.clock.monotonic();
    return question.detail as Detail<T>;
  }

  async #read(question: Question, stop: AbortSignal): Promise<void> {
    const { clock } = this.#options.env;
    using deadline = new Deadline(clock, stop).set(TIMEOUT_MS, () => noResponse(TIMEOUT_MS));
    question.readAt = clock.monotonic();
    this.#client ??= this.#options.client.quiet();
    const items: DeepReadonly<KubeObject>[] = [];
    try {
      for (const scope of question.scopes) {
        for await (const page of this.#client.list(question.resource, { ...scope, signal: deadline.signal })) {
          items.push(...page.items.slice(0, MAX_ITEMS));
          if (items.length >= MAX_ITEMS) break;
        }
      }
      question.detail = { items };
    } catch (error) {
      const problem = isForbidden(error) ? "they may not be listed" : `their list fails: ${whyFailed(error)}`;
      question.detail = { items: [], problem };
    }
  }
}
