// Removes the text that must stay out of the ConfigMap. More people can read a ConfigMap than a volume, so it only gets
// what the metrics show anyway: the names of failed work, and as much of a message as its label has.
import type { Condition, DeepReadonly, Job } from "../../library/kube/index.ts";
import { messageLabel } from "../../cluster/findings/index.ts";
import { type FinishedRun, identifyingLabels, type SavedRuns } from "../../cluster/objects/index.ts";
import type { KeptFailure } from "../evaluation/run-memory.ts";
import { hiddenKey } from "../evaluation/workloads.ts";
import type { SavedState } from "./format.ts";

export interface PublicTexts {
  /** The keys of the labels that owner labels and thresholds read. Without them, a restored alert would be another one. */
  readonly labelKeys: readonly string[];
  /** Returns the message of a Job's finding, if it has one. */
  readonly messageOf: (job: DeepReadonly<Job>) => string | undefined;
}

export function publicState(state: SavedState, texts: PublicTexts): SavedState {
  return {
    ...state,
    failures: state.failures.map((failure) => publicFailure(failure, texts)),
    runs: state.runs.map(publicRuns),
  };
}

function publicFailure({ job, failure, words, sawOwner }: KeptFailure, texts: PublicTexts): KeptFailure {
  const label = messageLabel(texts.messageOf(job) ?? "");
  const clip = <T extends { readonly message?: string }>(part: T): T => ({
    ...part,
    message: shownPart(part.message ?? "", label),
  });
  const { finalizers: _, ownerReferences, labels = {}, ...metadata } = job.metadata;
  const keys = new Set([...identifyingLabels(job), ...texts.labelKeys]);
  const { selector: _selector, ...spec } = job.spec;
  const { container, stopped } = failure ?? {};
  return {
    job: {
      metadata: {
        ...metadata,
        labels: Object.fromEntries(Object.entries(labels).filter(([key]) => keys.has(key))),
        ownerReferences: ownerReferences?.filter(({ controller }) => controller) ?? [],
      },
      spec,
      status: { ...job.status, conditions: job.status.conditions?.map(clip<DeepReadonly<Condition>>) ?? [] },
    },
    failure: failure && {
      ...failure,
      stopped: stopped && clip(stopped),
      container: container && {
        ...container,
        ...(container.startError !== undefined && { startError: shownPart(container.startError, label) }),
      },
    },
    words: words && clip(words),
    sawOwner,
  };
}

/** Returns the text if the label has all of it. Otherwise, returns the start and the end that the label has kept. */
function shownPart(text: string, label: string): string {
  const whole = messageLabel(text);
  if (label.includes(whole)) return whole;
  const words = whole.split(" ");
  const start = words.findIndex((_, index) => !label.includes(words.slice(0, index + 1).join(" ")));
  const end = words.findLastIndex((_, index) => !label.includes(words.slice(index).join(" ")));
  return [...words.slice(0, start), "...", ...words.slice(Math.max(start, end + 1))].join(" ");
}

/** No metric names a Job that has succeeded, or work that has never failed. */
function publicRuns(record: SavedRuns): SavedRuns {
  const { key, recent, failures, lastSuccess } = record;
  const hasFailed = failures.length > 0 || recent.some((run) => run.hasFailed);
  return {
    ...record,
    key: hasFailed ? key : hiddenKey(key),
    recent: recent.map(unnamed),
    lastSuccess: lastSuccess && unnamed(lastSuccess),
  };
}

function unnamed(run: FinishedRun): FinishedRun {
  return run.hasFailed ? run : { ...run, job: "" };
}
