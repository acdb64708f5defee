import type { ControllerStatus } from "../controller/index.ts";
import { resourceText, type ManagerState, type OwnController, type PageState } from "./page/state.ts";
import type { StatusPart } from "./status-app.ts";
import { intervalView } from "./views.ts";

/** What only the page of a Manager shows: the skipped reconciles and the intervals of its controllers. */
export function managerStatus(controllers: () => readonly ControllerStatus[]): StatusPart {
  return {
    pageState: (): Omit<ManagerState, keyof PageState> => ({
      ownControllers: controllers().map(ownController),
    }),
  };
}

function ownController(status: ControllerStatus): OwnController {
  const { name, reconciles, waitsForOwnWrites, waitingForCache, skips = [] } = status;
  const byType = Map.groupBy(skips, ({ resource }) => resourceText(resource));
  return {
    name,
    reconciles: Object.values(reconciles).reduce((sum, count) => sum + count, 0),
    skipped: reconciles.skipped,
    waitsForOwnWrites,
    waitingForCache,
    skips: Array.from(byType, ([resource, caches]) => ({
      resource,
      count: caches.reduce((sum, { count }) => sum + count, 0),
      waitSeconds: Math.max(...caches.map(({ longestWaitMs }) => longestWaitMs)) / 1_000,
    })).filter(({ count }) => count > 0),
    intervals: status.intervals.map(intervalView),
  };
}
