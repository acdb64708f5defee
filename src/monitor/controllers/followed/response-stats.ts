import { noAnswer } from "../../checks/index.ts";
import { type Digest, needOf, type ProfiledType } from "../../profiles/index.ts";

const MAX_SAMPLES = 15;
const MAX_FIELDS = 20;
const MAX_CONTROLLERS = 100;
/** A later write of the status is a new event, and not the answer to the last change. */
const MAX_ANSWER_MS = 3_600_000;
/** For a type that only the conventions describe: while its usual time is unknown, at least, and at most. */
const GRACE_MS = { unknown: 8 * 60_000, min: 3 * 60_000, max: 30 * 60_000 };
/** An answer may take this many times as long as usual. */
const MARGIN = 3;
/** A controller that usually answers within this time needs no more than the threshold. */
const PROMPT_MS = 20_000;

/** What the objects of one type show about their controller: which conventions it follows, and how long it usually takes. */
export class ResponseStats {
  /** Some object has an observed generation or a handled spec. */
  acknowledges = false;
  /** Some object has had a change acknowledged, and not only its creation. */
  acknowledgesChanges = false;
  /** Some object has been reconciled, and is not in progress. */
  finishesWork = false;
  /** Some object names the time of its next run. */
  hasRuns = false;
  /** The fields whose status equals their spec in some object. */
  readonly copiedFields: Set<string> = new Set();
  /** The controllers that reconciled objects ask for. */
  readonly answeringControllers: Set<string> = new Set();
  /** The field manager of the latest write of a status. */
  manager: string | undefined;
  readonly #type: ProfiledType;
  readonly #samples: number[] = [];
  #managerAt: number = Number.NEGATIVE_INFINITY;

  constructor(type: ProfiledType) {
    this.#type = type;
  }

  /** `isListed`: this is all that is known about its past. */
  observe(object: Digest, isListed: boolean): void {
    const { wanted, handled, run, statusWrite } = object;
    this.acknowledges ||= handled !== undefined;
    this.acknowledgesChanges ||= wanted === handled && wanted !== undefined && wanted !== 1;
    this.finishesWork ||= object.isReconciled && object.work === undefined;
    this.hasRuns ||= run !== undefined;
    this.#addCopied(object);
    this.#addController(object);
    if (statusWrite?.at !== undefined && statusWrite.at > this.#managerAt)
      [this.#managerAt, this.manager] = [statusWrite.at, statusWrite.managers.split("\n")[0]];
    if (isListed && object.isReconciled && needOf(object) === undefined) this.#addListed(timeOfAnswer(object));
  }

  #addCopied({ copies }: Digest): void {
    for (const field of copies?.equal ?? []) if (this.copiedFields.size < MAX_FIELDS) this.copiedFields.add(field);
  }

  #addController({ isReconciled, namedController }: Digest): void {
    if (!isReconciled || namedController === undefined) return;
    if (this.answeringControllers.size < MAX_CONTROLLERS) this.answeringControllers.add(namedController);
  }

  /** Timers move the time of the write that has the handled spec, so only a short time proves something. */
  #addListed(tookMs: number): void {
    if (!this.#answersLast || tookMs <= PROMPT_MS) this.#addSample(tookMs);
  }

  /** An answer that ends a finding is not a habit: one outage would delay the report of the next. */
  addAnswer(tookMs: number): void {
    // Only the first answer shows how long a controller works before it writes anything.
    const isFirstWork = this.#answersLast && this.usualMs === undefined;
    if (isFirstWork || tookMs <= this.graceMs + noAnswer.thresholds.warningMs) this.#addSample(tookMs);
  }

  #addSample(tookMs: number): void {
    if (!(tookMs >= 0 && tookMs <= MAX_ANSWER_MS)) return;
    if (this.#samples.push(tookMs) > MAX_SAMPLES) this.#samples.shift();
  }

  /** The lower median. For a controller that writes only after its work, the shortest, so that one slow handler excuses no others. Undefined before the first answer. */
  get usualMs(): number | undefined {
    const [first = 0, second] = this.#samples;
    // One listed object may show the end of an outage.
    if (second === undefined && !this.#answersLast && first > GRACE_MS.unknown + noAnswer.thresholds.warningMs)
      return undefined;
    return this.#samples.toSorted((a, b) => a - b)[this.#answersLast ? 0 : (this.#samples.length - 1) >> 1];
  }

  /** It writes nothing until it has finished. */
  get #answersLast(): boolean {
    return this.#type.profile.handledSpec !== undefined;
  }

  /** Whether a silence of this length may still be work, because nothing shows how long that takes. */
  mayBeWork(silentMs: number): boolean {
    return this.#answersLast && this.usualMs === undefined && silentMs < GRACE_MS.max;
  }

  /** How long an answer may take before the threshold starts. A profile names what its controller writes at once. */
  get graceMs(): number {
    const { usualMs } = this;
    const learnedMs = Math.min(GRACE_MS.max, MARGIN * (usualMs ?? 0));
    if (!this.#type.policy.answersAtOnce)
      return usualMs === undefined ? GRACE_MS.unknown : Math.max(GRACE_MS.min, learnedMs);
    return this.#answersLast && (usualMs ?? 0) > PROMPT_MS ? learnedMs : 0;
  }
}

/** NaN without managedFields. A handled spec is in the metadata. */
function timeOfAnswer({ handled, specWrite, otherWrite, statusWrite }: Digest): number {
  const answer = typeof handled === "string" ? otherWrite : statusWrite;
  return (answer?.at ?? Number.NaN) - (specWrite?.at ?? Number.NaN);
}
