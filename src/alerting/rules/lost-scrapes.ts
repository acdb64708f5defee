// Ways to read a series that survive a failed scrape.
//
// When a scrape fails, Prometheus marks all of the target's series as stale. A rule that read them directly would
// restart its `for`, so one lost scrape could resolve an alert, or keep it from ever firing.

/** Reads the latest value of a gauge that its process always exports, tolerating a gap of up to five minutes. */
export function last(selector: string): string {
  return `last_over_time(${selector}[5m])`;
}

/**
 * Reads series whose disappearance matters, so the range is only long enough to bridge one lost scrape at a one-minute
 * interval.
 */
export function recent(selector: string): string {
  return `last_over_time(${selector}[150s])`;
}

/**
 * Reads series that the sidecar exports only while they apply. We fall back to their last values only while the
 * sidecar's own scrapes fail, so a series that really ended is gone at once.
 */
export function fromSidecar(selector: string): string {
  return `(
  ${selector}
  or ${recent(selector)}
    unless on (cluster, job, instance) stalewatch_check_threshold_seconds
)`;
}
