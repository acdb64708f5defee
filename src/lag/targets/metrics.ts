import type { MetricDefinition } from "../../library/base/index.ts";
import { SCRAPE_REASONS } from "./scrape/errors.ts";

export const targetUp: MetricDefinition<"target"> = {
  name: "stalewatch_target_up",
  type: "gauge",
  help: "1 if the last scrape of the target succeeded, otherwise 0. Absent before the first scrape.",
  labels: { target: "open" },
  stability: "BETA",
};

export const targetMeasured: MetricDefinition<"target"> = {
  name: "stalewatch_target_measurement_status",
  type: "gauge",
  help: "1 if the target is up and Stalewatch knows the state of all its caches, apart from Secret caches. Also 1 for a standby replica whose leader is a target. Otherwise 0. Absent before the first scrape.",
  labels: { target: "open" },
  stability: "ALPHA",
};

export const targetProgramInfo: MetricDefinition<"target" | "program" | "program_id"> = {
  name: "stalewatch_target_program_info",
  type: "gauge",
  help: "Always 1. Carries the name that the target exports in stalewatch_program_info, and the namespace and workload of its program. Absent if neither is known.",
  labels: { target: "open", program: "open", program_id: "open" },
  stability: "ALPHA",
};

export const targetScrapeFailuresTotal: MetricDefinition<"target" | "reason"> = {
  name: "stalewatch_target_scrape_failures_total",
  type: "counter",
  help: "Total failed scrapes of the target by reason.",
  labels: { target: "open", reason: SCRAPE_REASONS },
  stability: "ALPHA",
};

export const targetRestartsTotal: MetricDefinition<"target"> = {
  name: "stalewatch_target_restarts_total",
  type: "counter",
  help: "Total restarts or replica switches of the process behind the target's address.",
  labels: { target: "open" },
  stability: "ALPHA",
};

export const targetStaleSyncSkipsTotal: MetricDefinition<"target" | "controller" | "group" | "resource"> = {
  name: "stalewatch_target_stale_sync_skips_total",
  type: "counter",
  help: "Total reconciles that the target's controllers skipped because a cache did not yet contain their latest writes.",
  labels: { target: "open", controller: "open", group: "open", resource: "open" },
  stability: "BETA",
};

export const targetMetrics: readonly MetricDefinition[] = [
  targetUp,
  targetMeasured,
  targetProgramInfo,
  targetScrapeFailuresTotal,
  targetRestartsTotal,
  targetStaleSyncSkipsTotal,
];
