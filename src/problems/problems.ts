// Decides when a problem opens and ends. Judges only say what they see: that a subject is failing, is fine or is gone.
//
// Suppose that a Certificate starts to fail at 09:00. Its problem is pending, and opens when the Certificate is seen to
// be still failing an hour later. From then on, only these four things end it:
//
// 1. The subject is seen without the problem (`fine`). If it fails again within five minutes, it has its old age.
// 2. The subject is seen to be gone (`gone`). A subject that a judge can't find only counts if `canSee` says so.
// 3. The user ends it. A silence or a smaller scope makes the judge say one of the above.
// 4. It expires, because for a day we haven't been allowed to read what shows it.
//
// So a restart, an outage or a failing list ends nothing. An open problem stays open meanwhile, and a pending one keeps
// its start but doesn't open, because its age only counts until it was last seen. All times are wall time in
// milliseconds.
import { type AgeThresholds, type Severity, severityAt } from "../cluster/findings/index.ts";
import { Coverage } from "./coverage.ts";

/** An object that works for one minute in every forty is still broken. */
const RELAPSE_MS = 5 * 60_000;
/** Long enough for someone to notice and restore a permission that was removed by mistake. */
const REFUSED_FOR_MS = 24 * 3_600_000;

export interface ProblemSubject {
  /** Unique among the subjects of its kind. */
  readonly id: string;
  /** Empty if it has none. */
  readonly namespace: string;
  /** The resource types that show how it's doing. Not empty. */
  readonly parts: readonly string[];
}

export interface ProblemEntry<D> extends ProblemSubject {
  readonly state: "pending" | "open" | "recovering" | "expired";
  /** Undefined below all thresholds. */
  readonly severity: Severity | undefined;
  /** Since when the subject hasn't succeeded. */
  readonly sinceMs: number;
  /** When it was last seen failing. */
  readonly seenMs: number;
  /** When we were last unable to see it, if that was after `seenMs`. */
  readonly unseenMs: number | undefined;
  /** It comes from the saved state, and this process has yet to see it. */
  readonly isRestored: boolean;
  /** The latest cause, in the judge's own terms. Undefined until the judge has rated it. */
  readonly detail: D | undefined;
}

export interface Rating<D> {
  /** The ages at which the problem gets a severity. It's open from `warning` on. */
  readonly thresholds: AgeThresholds;
  readonly detail: D;
}

/** Returns the thresholds for a finding whose check has waited already. */
export function atOnce(severity: Severity): AgeThresholds {
  return { warningMs: Infinity, criticalMs: Infinity, [`${severity}Ms`]: -Infinity };
}

export function isOpen<D>(problem: ProblemEntry<D>): problem is ProblemEntry<D> & { readonly detail: D } {
  return problem.state === "open";
}

/** The problems of one kind of subject. */
export class Problems<D> {
  readonly #problems: Map<string, ProblemEntry<D>> = new Map();
  #coverage: Coverage = Coverage.NONE;

  get isEmpty(): boolean {
    return this.#problems.size === 0;
  }

  get(id: string): ProblemEntry<D> | undefined {
    return this.#problems.get(id);
  }

  /** In the order in which they began. */
  all(): readonly ProblemEntry<D>[] {
    return [...this.#problems.values()];
  }

  /** Whether everything that shows the subject is current, so that finding nothing wrong with it means something. */
  canSee({ parts, namespace }: ProblemSubject): boolean {
    return parts.every((part) => this.#coverage.isRead(part, namespace));
  }

  /** Without a rating, the problem keeps the one it has. What a stale cache still shows doesn't count as seeing it. */
  failing(subject: ProblemSubject, sinceMs: number, now: number, rating?: Rating<D>): ProblemEntry<D> {
    const { id, namespace, parts } = subject;
    const known = this.#remembered(id, now);
    const since = Math.min(sinceMs, known?.sinceMs ?? sinceMs);
    const isSeen = !known || parts.some((part) => this.#coverage.isRead(part, namespace));
    const { seenMs, unseenMs } = isSeen ? { seenMs: now, unseenMs: undefined } : known;
    const { severity, detail } = rating
      ? { severity: severityAt(seenMs - since, rating.thresholds), detail: rating.detail }
      : (known ?? { severity: undefined, detail: undefined });
    const isDue = severity === "warning" || severity === "critical";
    const state = this.#hasExpired(subject, seenMs, now) ? "expired" : isDue ? "open" : "pending";
    const times = { sinceMs: since, seenMs, unseenMs };
    return this.#set({ id, namespace, parts, state, severity, ...times, isRestored: false, detail });
  }

  /** `at` is when the failure ended. */
  fine(id: string, at: number): void {
    const known = this.#problems.get(id);
    if (known && known.state !== "recovering") this.#set({ ...known, state: "recovering", seenMs: at });
  }

  gone(id: string): void {
    this.#problems.delete(id);
  }

  /** Takes note of what can be seen now. Call it before the judges speak. */
  review(coverage: Coverage, now: number): void {
    this.#coverage = coverage;
    for (const problem of this.#problems.values()) {
      if (!this.#remembered(problem.id, now)) this.gone(problem.id);
      else if (!this.canSee(problem)) {
        const state = this.#hasExpired(problem, problem.seenMs, now) ? "expired" : problem.state;
        this.#set({ ...problem, state, unseenMs: now });
      }
    }
  }

  /** Takes over a problem from an earlier process. If we have it too, only the earlier start counts. */
  restore(saved: ProblemEntry<D>): void {
    const known = this.#problems.get(saved.id);
    this.#set(known ? { ...known, sinceMs: Math.min(known.sinceMs, saved.sinceMs) } : saved);
  }

  #remembered(id: string, now: number): ProblemEntry<D> | undefined {
    const known = this.#problems.get(id);
    return known?.state === "recovering" && now - known.seenMs > RELAPSE_MS ? undefined : known;
  }

  #hasExpired({ parts, namespace }: ProblemSubject, seenMs: number, now: number): boolean {
    return now - seenMs >= REFUSED_FOR_MS && parts.some((part) => this.#coverage.isRefused(part, namespace));
  }

  #set(problem: ProblemEntry<D>): ProblemEntry<D> {
    this.#problems.set(problem.id, problem);
    return problem;
  }
}
