// Builds the Jobs report from an evaluation's findings.
//
// Having no finding isn't enough to call a Job healthy. If its pods couldn't be listed, for example, the Job counts as
// unread, and the report says what is missing.
import { oneLine } from "../library/base/index.ts";
import { type DeepReadonly, type Job, resources } from "../library/kube/index.ts";
import { blamesController, type Finding } from "../cluster/findings/index.ts";
import { inOtherCase, ownerTypesOf, typeKey } from "../cluster/objects/index.ts";
import { reportFrom, countsPods, type ObjectSource, type Unread, type UnreadParts } from "../cluster/sources/index.ts";
import type { JobsReport, JobsQuery } from "./report.ts";
import type { WorkloadAlert } from "./alerts/workload-alert.ts";
import type { CachedCounts } from "./cached-counts.ts";
import type { JobsEvaluation } from "./evaluation/evaluation.ts";
import { pageFindings } from "./page-state.ts";
import type { JobsState } from "./page/state.ts";
import { countObjects, select } from "./selection.ts";

/** Limits the warnings about invalid annotations, because one mistake in a template repeats in each of its Jobs. */
const MAX_WARNINGS = 5;

/** Serves the Jobs report and the status page's Jobs state for one source. */
export class Jobs {
  readonly #source: ObjectSource;
  readonly #evaluation: JobsEvaluation;

  constructor(source: ObjectSource, evaluation: JobsEvaluation) {
    this.#source = source;
    this.#evaluation = evaluation;
  }

  /** Returns the findings, worst first. Without `areAged`, ages are not updated, so unchanged findings keep their identity. */
  findings({ all = false, areAged = true }: { all?: boolean; areAged?: boolean }): readonly Finding[] {
    return this.#evaluation.findings.list(areAged ? this.#now() : undefined, { all });
  }

  /** The findings that blame a controller or a lease, in any order and including pending ones. */
  findingsOfControllers(): readonly Finding[] {
    return this.#evaluation.findings.filter(blamesController, this.#now());
  }

  /** Returns undefined for a source that was read once, whose findings keep the age that they had then. */
  #now(): number | undefined {
    return this.#source.isOnce ? undefined : this.#source.now();
  }

  /**
   * Returns the report for the objects that `query` selects. `findings` must include the pending ones, already linked
   * to their root causes. With `cached`, counting doesn't have to visit every Job. Throws `BAD_SELECTOR`.
   */
  report(query: JobsQuery, findings: readonly Finding[], cached?: CachedCounts): JobsReport {
    const source = this.#source;
    const unread = this.#unread();
    const knowsPods = source.count(resources.pods, []) !== undefined;
    const parts = unread.list();
    const hasReadAll = !unread.mayHideJobs && knowsPods && query.uncertain === undefined;
    const isUnread = (job: DeepReadonly<Job>): boolean =>
      query.uncertain?.has(job.metadata.uid) === true ||
      unread.hides(job, () => source.podsOf(job.metadata.uid, job.metadata.namespace).length) ||
      (!knowsPods && countsPods(job));
    const selected = select(
      source,
      {
        findings,
        isUnread: hasReadAll ? () => false : isUnread,
        keptJobs: () => this.#evaluation.keptJobs(),
        heldBack: this.#evaluation.heldBack?.() ?? [],
        cached: hasReadAll ? cached : undefined,
      },
      query,
    );
    return reportFrom(source, query, {
      ...selected,
      notes: this.#notes(),
      unread: [...parts, ...this.#misspelledOwners()],
    });
  }

  /** Returns what the status page shows about Jobs. Visits no healthy Job. */
  pageState(findings: readonly Finding[], alerts: readonly WorkloadAlert[]): JobsState {
    const unread = this.#unread().list();
    return {
      findings: pageFindings(findings, alerts),
      jobs: {
        objects: countObjects(this.#source, []),
        notes: this.#source.describe().outage ? [] : this.#notes().slice(0, 10),
        young: this.#evaluation.findings.filter(({ state }) => state === "pending", undefined).length,
        unread: unread.filter(({ required }) => required).slice(0, 1),
      },
    };
  }

  #unread(): UnreadParts {
    const unread = this.#source.unread();
    if (this.#evaluation.isStarting && unread.list().every(({ required }) => !required))
      unread.addType(resources.jobs, undefined, "the sidecar has not evaluated all objects yet");
    this.#evaluation.addUnread?.(unread);
    return unread;
  }

  /**
   * Reports owner types whose kind is miscapitalized, such as `backup` for `Backup`. Listing them works, because that
   * uses the plural, but no Job's owner reference would ever match.
   */
  #misspelledOwners(): readonly Unread[] {
    const { ownerRules } = this.#source;
    const owners = ownerRules.length > 0 ? ownerTypesOf(this.#source.list(resources.jobs)) : [];
    return ownerRules.flatMap(({ resource }) => {
      const meant = inOtherCase(typeKey(resource), owners);
      if (meant === undefined) return [];
      const message = oneLine(`the owner ${typeKey(resource)} does not control any Jobs: did you mean ${meant}?`);
      return { what: "owners", namespace: null, required: false, message };
    });
  }

  #notes(): readonly string[] {
    const warnings = [...this.#evaluation.findings.annotationWarnings.values()].toSorted().slice(0, MAX_WARNINGS);
    return [...this.#source.notes(), ...(this.#evaluation.notes?.() ?? []), ...warnings];
  }
}
