// Converts settings and thresholds files from earlier releases as they're read, so that no other code knows their keys.
import { renamedCheck } from "../../checks/index.ts";
import type { Json } from "../../library/base/index.ts";
import { UsageError } from "../errors.ts";
import type { Remarks } from "./definition.ts";

/** Returns a map with today's keys. `where` is its position, such as `thresholds.yaml line 3`. */
export type Migration = (stored: Json, where: string) => Json;

const RENAMED_SETTINGS: ReadonlyMap<string, string> = new Map([
  ["limits", "thresholds"],
  ["parents", "owners"],
  ["watch", "watch-resource"],
]);

/** Keys that no longer have an effect. The chart's schema accepts those that its values could have. */
const RETIRED_SETTINGS: ReadonlySet<string> = new Set([
  "concurrency",
  "feature-gates",
  "heartbeat-interval",
  "leader-elect",
  "leader-elect-lease-duration",
  "leader-elect-renew-deadline",
  "leader-elect-retry-period",
  "leader-election-id",
  "leader-election-namespace",
  "unused-rules",
]);

/** Migrates the file in `--config`. If it has both the old and the current name of a key, the current one wins. */
export function settingsMigration({ note, warn }: Remarks): Migration {
  return (stored, where) => {
    const entries = Object.entries(stored).flatMap(([key, value]) => {
      const current = RENAMED_SETTINGS.get(key);
      if (RETIRED_SETTINGS.has(key)) note(`${key} in ${where} no longer has an effect: remove it`);
      else if (current === undefined) return [[key, value]];
      else if (current in stored) warn(`${key} in ${where} has no effect, because ${current} is set: remove it`);
      else {
        note(`${key} in ${where} is now called ${current}`);
        return [[current, value]];
      }
      return [];
    });
    return Object.fromEntries(entries) as Json;
  };
}

/** Migrates an entry of a thresholds file, which used to name its check in `kind`, and with another id. */
export function thresholdsMigration(file: string, note: Remarks["note"]): Migration {
  return ({ kind, ...entry }, where) => {
    if (kind !== undefined && kind !== null) {
      if (entry["check"]) throw new UsageError(`${where}: invalid kind`, "remove it, because check is set");
      note(`kind in ${file} is now called check`);
    }
    const stored = entry["check"] ?? kind;
    const current = typeof stored === "string" ? renamedCheck(stored) : undefined;
    if (current !== undefined) note(`${String(stored)} in ${file} is now called ${current}`);
    return { ...entry, check: current ?? stored };
  };
}
