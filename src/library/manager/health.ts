import type { Clock } from "../base/index.ts";
import type { InformerStatus } from "../cache/index.ts";
import type { ControllerGroup } from "../controller/index.ts";
import type { CheckResult, HealthCheck, HealthChecks } from "../server/index.ts";
import { resourceName } from "../kube/index.ts";
import { Liveness, reconcileLimitMs } from "./liveness.ts";
import type { ManagerCheck, ManagerOptions } from "./options.ts";

/** The check of a Manager, followed by the user's. A replica on standby is ready. */
export function healthChecks(options: ManagerOptions, group: ControllerGroup, clock: Clock): HealthChecks {
  const informerSync: HealthCheck = { name: "informer-sync", check: () => checkCaches(group) };
  const liveness = options.liveness && new Liveness(group, reconcileLimitMs(options.liveness), clock);
  const stuck: HealthCheck[] = liveness ? [{ name: "stalewatch", check: () => liveness.check() }] : [];
  return { healthz: [...stuck, ...ownChecks(options.healthz)], readyz: [informerSync, ...ownChecks(options.readyz)] };
}

function checkCaches(group: ControllerGroup): CheckResult {
  const { caches } = group.status();
  if (caches.length === 0) return { ok: false, reason: "not started" };
  const missing = caches.filter(({ synced }) => !synced);
  if (!group.hasSynced) return { ok: false, reason: `not synced: ${describe(missing)}` };
  const failing = caches.filter(({ synced, lastError }) => !synced || lastError !== undefined);
  return failing.length > 0 ? { ok: true, reason: `not updated: ${describe(failing)}` } : { ok: true };
}

function describe(caches: readonly InformerStatus[]): string {
  return caches.map(({ resource, state, lastError }) => `${resourceName(resource)} (${lastError ?? state})`).join(", ");
}

function ownChecks(checks: Readonly<Record<string, ManagerCheck>> = {}): readonly HealthCheck[] {
  return Object.entries(checks).map(([name, check]) => ({
    name,
    check: async () => {
      await check();
      return { ok: true };
    },
  }));
}
