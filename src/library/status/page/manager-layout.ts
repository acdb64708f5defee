import { pluralize } from "../../base/index.ts";
import type { Layout } from "./layout.ts";
import { unsyncedCacheProblem } from "./sections/caches.ts";
import { intervalsSection } from "./sections/intervals.ts";
import { ownCachesSection } from "./sections/own-caches.ts";
import { queuesSection } from "./sections/queues.ts";
import { skipsSection } from "./sections/skips.ts";
import { syncPeriodSection } from "./sections/sync-period.ts";
import type { ManagerState } from "./state.ts";

/** The page of a Manager. */
export const managerLayout: Layout<ManagerState> = {
  name: "This process",
  sections: [ownCachesSection, skipsSection, queuesSection, intervalsSection, syncPeriodSection(() => true)],
  ownProblem: ({ caches }) => unsyncedCacheProblem(caches),
  allClear({ queues, caches }) {
    const queued = queues.reduce((sum, { depth }) => sum + depth, 0);
    const checked = `${pluralize(queues.length, "controller")} with ${pluralize(queued, "queued object")} and ${pluralize(caches.length, "synced cache")}`;
    const sentences = [
      `This covers ${checked}.`,
      "The process notices a stale cache only when its watches fail or fall silent, or one of its own writes arrives late.",
      "To measure how late other changes arrive, add it to the sidecar with --target.",
    ];
    return { headline: "No cache is known to be stale, and no requeue is late", why: sentences.join(" ") };
  },
};
