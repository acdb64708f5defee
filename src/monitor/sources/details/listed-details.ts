import { Deadline, type Env, getOrCreate } from "../../../runtime/base/index.ts";
import {
  type DeepReadonly,
  type Event,
  isFinishedPod,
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
/** Routine questions have their own lists, so that they delay no other. */
const MAX_ROUTINE_LISTS_PER_MINUTE = 60;
/** The log of a pod shows earlier that it is gone or has restarted. */
const ROUTINE_FRESH_MS = 10 * 60_000;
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
  /** When it was last asked for a problem. */
  neededAt: number;
  readAt: number;
  wasRoutine: boolean;
  /** The last list is not expected to change. */
  isSteady: boolean;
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

  pods(namespace: string, labelSelector: string, isRoutine: boolean = false): Detail<Pod> {
    return this.#ask(resources.pods, [{ namespace, labelSelector }], isRoutine);
  }

  /** Makes the lists that have this pod due, at most once a minute. */
  doubtPod(namespace: string, name: string): void {
    for (const question of this.#questions.values()) {
      const hasPod = question.detail.items.some(
        ({ metadata }) => metadata.name === name && metadata.namespace === namespace,
      );
      if (hasPod) question.isSteady = false;
    }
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
    const oldestFirst = due.toSorted((a, b) => a.readAt - b.readAt || 0);
    const needed = oldestFirst.filter(isNeeded);
    const routine = oldestFirst.filter(
      (one) => !isNeeded(one) && (!one.isSteady || now - one.readAt >= ROUTINE_FRESH_MS),
    );
    const routineLists = fresh.filter(({ wasRoutine }) => wasRoutine).length;
    return [
      ...needed.slice(0, Math.max(0, MAX_LISTS_PER_MINUTE - (fresh.length - routineLists))),
      ...routine.slice(0, Math.max(0, MAX_ROUTINE_LISTS_PER_MINUTE - routineLists)),
    ];
  }

  #ask<T extends KubeObject>(resource: Resource<T>, scopes: readonly Scope[], isRoutine: boolean = false): Detail<T> {
    const question = getOrCreate(this.#questions, JSON.stringify([resource.resource, scopes]), () => {
      const detail = { items: [], problem: "they have not been listed yet" };
      const never = Number.NEGATIVE_INFINITY;
      return {
        resource,
        scopes,
        detail,
        askedAt: 0,
        neededAt: never,
        readAt: never,
        wasRoutine: false,
        isSteady: false,
      };
    });
    question.askedAt = this.#options.env.clock.monotonic();
    if (!isRoutine) question.neededAt = question.askedAt;
    return question.detail as Detail<T>;
  }

  async #read(question: Question, stop: AbortSignal): Promise<void> {
    const { clock } = this.#options.env;
    using deadline = new Deadline(clock, stop).set(TIMEOUT_MS, () => noResponse(TIMEOUT_MS));
    question.wasRoutine = !isNeeded(question);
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
      question.isSteady = question.resource === resources.pods && areSteady(items);
    } catch (error) {
      const problem = isForbidden(error) ? "they may not be listed" : `their list fails: ${whyFailed(error)}`;
      question.detail = { items: [], problem };
      question.isSteady = isForbidden(error);
    }
  }
}

function isNeeded({ neededAt, readAt }: Question): boolean {
  return neededAt > readAt;
}

/** Whether there are pods, and none starts, crashes or leaves. */
function areSteady(pods: readonly DeepReadonly<KubeObject>[]): boolean {
  const active = (pods as readonly DeepReadonly<Pod>[]).filter((pod) => !isFinishedPod(pod));
  return active.length > 0 && active.every(runs);
}

function runs({ metadata, status }: DeepReadonly<Pod>): boolean {
  const areRunning = status.containerStatuses?.every(({ state }) => state?.running) ?? false;
  return areRunning && metadata.deletionTimestamp === undefined;
}
