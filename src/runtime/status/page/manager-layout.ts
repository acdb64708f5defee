import { pluralize } from "../../base/index.ts";
import type { Layout } from "./layout.ts";
import { cachesSection, ownCacheProblem } from "./sections/caches.ts";
import { queuesSection } from "./sections/queues.ts";
import { syncPeriodSection } from "./sections/sync-period.ts";

export const managerLayout: Layout = {
  name: "This process",
  sections: [cachesSection, queuesSection, syncPeriodSection(() => true)],
  ownProblem: (state) => ownCacheProblem(state, () => true),
  allClear({ queues }) {
    const queued = queues.reduce((sum, { depth }) => sum + depth, 0);
    return {
      headline: "No requeue is late",
      why: `${pluralize(queues.length, "controller")} with ${pluralize(queued, "queued object")}.`,
    };
  },
};
