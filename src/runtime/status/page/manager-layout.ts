import { pluralize } from "../../base/index.ts";
import type { Layout } from "./layout.ts";
import { cachesSection, ownCacheProblem } from "./sections/caches.ts";
import { lateRequeuesSection, queuesSection } from "./sections/queues.ts";
import { syncPeriodSection } from "./sections/sync-period.ts";

/** A Manager measures no lag, so its queues come first. */
export const managerLayout: Layout = {
  name: "This process",
  sections: [queuesSection, cachesSection, lateRequeuesSection, syncPeriodSection(() => true)],
  ownProblem: (state) => ownCacheProblem(state, () => true),
  allClear({ queues }) {
    const queued = queues.reduce((sum, { depth }) => sum + depth, 0);
    return {
      headline: "No requeue is late",
      why: `${pluralize(queues.length, "controller")} with ${pluralize(queued, "queued object")}.`,
    };
  },
};
