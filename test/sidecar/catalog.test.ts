import { describe, expect, it } from "vitest";
import { catalog } from "../../src/sidecar/index.ts";

/** Names that upstream projects or the users of the library have fixed. All others start with `stalewatch_`. */
const FIXED_PREFIX = /^(workqueue|controller_runtime|rest_client|leader_election|informer)_/;
const FIXED = new Set([
  "stale_sync_skips_total",
  "stale_sync_wait_seconds",
  "store_resource_version",
  "requeues_total",
  "requeue_interval_seconds",
  "requeue_delay_seconds",
  "requeue_lateness_seconds",
]);

/** Gauges without a unit (https://prometheus.io/docs/practices/naming/#base-units). */
const UNITLESS_GAUGE =
  /(_info|_version|_objects|_depth|_workers|_reconciles|_items|_status|_state|_up|_success|_unverified|_loaded|_runs|_jobs)$/;

/** Labels with one meaning in all families. */
const CLOSED_EVERYWHERE = new Set(["check", "severity", "purpose"]);

describe("catalog", () => {
  it("has unique names", () => {
    const names = catalog.map(({ name }) => name);
    expect(names.filter((name, at) => names.indexOf(name) !== at)).toEqual([]);
  });

  it("has all families with fixed names", () => {
    const names = new Set(catalog.map(({ name }) => name));
    const fixed = [
      ...FIXED,
      "workqueue_depth",
      "workqueue_adds_total",
      "workqueue_queue_duration_seconds",
      "workqueue_work_duration_seconds",
      "workqueue_unfinished_work_seconds",
      "workqueue_longest_running_processor_seconds",
      "workqueue_retries_total",
      "controller_runtime_reconcile_total",
      "controller_runtime_reconcile_errors_total",
      "controller_runtime_reconcile_time_seconds",
      "rest_client_requests_total",
    ];
    expect(fixed.filter((name) => !names.has(name))).toEqual([]);
  });

  it.each(catalog.map((definition) => [definition.name, definition] as const))(
    "%s follows the naming rules",
    (name, definition) => {
      const { type, help, labels, buckets, perObject } = definition;
      expect(name).toMatch(/^[a-z][a-z0-9_]*[a-z0-9]$/);
      expect(FIXED_PREFIX.test(name) || FIXED.has(name) || name.startsWith("stalewatch_")).toBe(true);
      expect(name.endsWith("_total")).toBe(type === "counter");
      if (type === "histogram") expect(name).toMatch(/_(seconds|bytes)$/);
      if (type === "gauge") expect(name.endsWith("_seconds") || UNITLESS_GAUGE.test(name)).toBe(true);
      expect(help).toMatch(/^[A-Z0-9].{15,}[.]$/);
      if (type === "counter") expect(help).toMatch(/^Total /);
      expect(help).not.toContain("\n");
      expect(perObject === true && type === "histogram").toBe(false);

      expect((buckets !== undefined) === (type === "histogram")).toBe(true);
      expect(buckets?.toSorted((a, b) => a - b)).toEqual(buckets);
      expect(new Set(buckets).size).toBe(buckets?.length ?? 0);
      expect(buckets?.every(Number.isFinite)).not.toBe(false);

      for (const [label, values] of Object.entries(labels)) {
        expect(label).toMatch(/^[a-z][a-z0-9_]*$/);
        expect(["le", "quantile", "job", "instance", "kind", "bound"]).not.toContain(label);
        if (CLOSED_EVERYWHERE.has(label)) expect(values).not.toBe("open");
        if (values === "open") continue;
        expect(values.length).toBeGreaterThan(0);
        expect(new Set(values).size).toBe(values.length);
        expect(values).not.toContain("other");
      }
    },
  );
});
