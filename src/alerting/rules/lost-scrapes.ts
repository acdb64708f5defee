// When a scrape fails, Prometheus marks all series of the target as stale. A rule that read them directly would restart its `for`.

/** Reads the latest value of a gauge that its process always exports. */
export function last(selector: string): string {
  return `last_over_time(${selector}[5m])`;
}

/** Reads series whose end means something. The range is just long enough to bridge one lost scrape at an interval of a minute. */
export function recent(selector: string): string {
  return `last_over_time(${selector}[150s])`;
}

/** Reads series that the sidecar exports only while they apply. Their last values count only while that sidecar isn't scraped. */
export function fromSidecar(selector: string): string {
  return `(
  ${selector}
  or ${recent(selector)}
    unless on (cluster, job, instance) stalewatch_check_threshold_seconds
)`;
}
