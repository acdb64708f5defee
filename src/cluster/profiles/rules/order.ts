import { changeWhileFailing } from "./change-while-failing.ts";
import { blockedDeletion, unhandledDeletion } from "./deletion.ts";
import { newObject } from "./new-object.ts";
import { noChildren } from "./no-children.ts";
import { outdatedCopy } from "./outdated-copy.ts";
import { outdatedCount } from "./outdated-count.ts";
import { overdueRun } from "./overdue-run.ts";
import { overdueWork } from "./overdue-work.ts";
import type { WaitRule } from "./rule.ts";
import { staleTime } from "./stale-time.ts";
import { unreconciledChange } from "./unreconciled-change.ts";
import { unfinishedReconcile } from "./unfinished-reconcile.ts";
import { unhandledRequest } from "./unhandled-request.ts";

/** All rules. If several apply to an object, the wait with the earliest deadline counts, and of equal ones the first in this list. */
export const rules: readonly WaitRule[] = [
  unreconciledChange,
  newObject,
  unhandledDeletion,
  overdueRun,
  unhandledRequest,
  overdueWork,
  changeWhileFailing,
  blockedDeletion,
  unfinishedReconcile,
  outdatedCopy,
  outdatedCount,
  staleTime,
  noChildren,
];
