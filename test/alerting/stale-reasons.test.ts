import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile } from "../../src/alerting/index.ts";
import { adviceFor, LAGGING_REASONS, STALLED_REASONS } from "../../src/alerting/stale-reasons.ts";
import type { StaleReason } from "../../src/library/cache/index.ts";
import { staleCache } from "./cases/own-caches.ts";
import { type Labels, renderedAlerts } from "./evaluate.ts";
import { promtoolMissing } from "./promtool.ts";
import { runbookOf } from "./runbooks.ts";
import { withLabels } from "./scenarios.ts";

const ALERT = "StalewatchWatchStalled";
const REASONS = STALLED_REASONS;
const CURED_BY_RESTART: ReadonlySet<StaleReason> = new Set(["unauthorized", "silent", "rewound", "stopped"]);

const STEPS: Readonly<Record<string, RegExp>> = {
  forbidden: /list and watch/,
  unauthorized: /token/,
  not_served: /CRD/,
  undecodable: /decode/,
  conversion: /conversion webhook/,
  throttled: /limit/,
  server_error: /its log/,
  unreachable: /NetworkPolicies/,
  silent: /kubectl get jobs -A --watch .* restart the API server/,
  rewound: /etcd/,
  stopped: /informer/,
  listing: /first list/,
};

it.each(REASONS)("the runbook has a fix for the reason %s", (reason) => {
  expect(runbookOf(ALERT)).toContain(`\n- \`${reason}\`: `);
});

describe.skipIf(promtoolMissing)("the page for a stale cache", () => {
  let pages: Labels[];
  const pageOf = (name: string): Labels => pages.find(({ cluster }) => cluster === name) ?? expect.unreachable();

  beforeAll(() => {
    const unsynced = Object.values(staleCache("forbidden", {}, "never_synced"));
    const series = [
      ...REASONS.flatMap((reason) => withLabels(Object.values(staleCache(reason)), { cluster: reason })),
      ...withLabels(unsynced, { cluster: "new" }),
      ...withLabels(Object.values(staleCache("late")), { cluster: "new", resource: "cronjobs" }),
      ...withLabels(
        unsynced.filter(({ labels }) => !labels["reason"]),
        { cluster: "old" },
      ),
    ];
    pages = renderedAlerts(ruleFile({ controllerOnly: true }), series, { [ALERT]: 15 });
  });

  it.each(REASONS)("names the type, the reason %s and its first step", (reason) => {
    const { summary = "" } = pageOf(reason);
    expect(summary).toContain(` of jobs: ${reason}`);
    expect(summary).toMatch(STEPS[reason] ?? expect.unreachable());
    expect(summary).not.toContain("stalewatch");
    expect(/restart|replace the pod/i.test(summary)).toBe(CURED_BY_RESTART.has(reason));
  });

  it("says that a cache has never synced, with or without a reason", () => {
    expect(pageOf("new")["summary"]).toMatch(
      /^\[new\] operator in ops has never synced its cache of jobs: forbidden\. /,
    );
    expect(pageOf("old")["summary"]).toBe("[old] operator in ops has never synced its cache of jobs");
  });
});

it.each(LAGGING_REASONS)("the runbook for a lagging cache has the advice for the reason %s", (reason) => {
  expect(runbookOf("StalewatchWatchLagging")).toContain(`\n- \`${reason}\`: ${adviceFor(reason)}`);
});
