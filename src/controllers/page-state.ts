import { omitUndefined, pluralize } from "../library/base/index.ts";
import { WHY_NO_LOG } from "../cluster/findings/index.ts";
import type { ServerLag } from "../cluster/sources/index.ts";
import {
  type ControllersReport,
  type ControllerView,
  type FailingGroupView,
  type FailingObjectView,
  groupKeyOf,
  hasProblem,
  needsRepair,
} from "./report.ts";
import { withShownName } from "./shown-name.ts";
import { type TypeCoverage, typeCoverage } from "./type-coverage.ts";

/** The part of the status page's state that is about controllers: their JSON without the values that change all the time. */
export interface ControllersState {
  readonly controllers: {
    /** Worst first. */
    readonly listed: readonly PageController[];
    readonly failing: readonly PageFailingGroup[];
    /** The first part that hasn't been read, and how many there are. It rules out an all-clear. */
    readonly gap: { readonly message: string; readonly count: number } | null;
    /** Only on the server: returns the rows that only the objects of one namespace give. */
    readonly inNamespace?: (namespace: string) => readonly PageController[];
    /** What is incomplete, unless a controller's own `why` says it. */
    readonly notes: readonly string[];
    readonly coverage: TypeCoverage;
    /** The API server's watch cache is behind etcd, or has only just caught up. Then no controller is checked. */
    readonly isServerLate: boolean;
  };
}

export interface PageFailingGroup extends FailingGroupView {
  readonly id: string;
  readonly needsRepair: boolean;
  readonly objects: readonly Pick<
    FailingObjectView,
    "namespace" | "name" | "since" | "lastSeenAt" | "message" | "next"
  >[];
  /** How many objects match the view, but don't fit. */
  readonly omittedMatches?: number;
}

export interface PageController extends Pick<
  ControllerView,
  | "name"
  | "program"
  | "status"
  | "why"
  | "resources"
  | "waiting"
  | "finding"
  | "evidence"
  | "log"
  | "noLog"
  | "observations"
> {
  readonly hasProblem: boolean;
  readonly usuallySeconds: number | null;
  readonly waitingObjects: readonly Omit<
    ControllerView["waitingObjects"][number],
    "ageSeconds" | "ageUpperBoundSeconds"
  >[];
  readonly loops: readonly Omit<ControllerView["loops"][number], "ageSeconds" | "writesPerSecond">[];
}

/** `reportOf` returns the report about some namespaces, or all. */
export function controllersState(
  reportOf: (namespaces: readonly string[]) => ControllersReport,
  serverLag: ServerLag,
): ControllersState {
  const report = reportOf([]);
  const { controllers, notes, unread, outage, checked, unchecked } = report;
  const gaps = unread.filter(({ required }) => required);
  const common = {
    listed: pageControllers(report),
    failing: pageFailingGroups(report),
    gap: gaps[0] && !outage ? { message: gaps[0].message, count: gaps.length } : null,
    inNamespace: (namespace: string) => pageControllers(reportOf([namespace])),
    isServerLate: serverLag.problem !== undefined,
  };
  if (outage) {
    // The page has one message about the outage.
    const unexplained = unchecked.map((type) => (type.reason === "unreadable" ? { ...type, message: "" } : type));
    return { controllers: { ...common, notes, coverage: typeCoverage({ checked, unchecked: unexplained }) } };
  }
  const said = new Set(controllers.map(({ why }) => why.toLowerCase()));
  // The list of unchecked types has their messages.
  const listed = new Set(unchecked.flatMap(({ type, reason }) => (reason === "unreadable" ? type : [])));
  const others = unread.flatMap(({ what, message }) =>
    listed.has(what) || said.has(message.toLowerCase()) ? [] : message,
  );
  const all = [...others, ...notes, ...unreadLogs(controllers)];
  return { controllers: { ...common, notes: all, coverage: typeCoverage(report) } };
}

function pageControllers({ controllers, outage }: ControllersReport): readonly PageController[] {
  return controllers.map((view) => pageController(outage && view.status === "unknown" ? { ...view, why: "" } : view));
}

function pageFailingGroups({ failingGroups, failingObjects }: ControllersReport): readonly PageFailingGroup[] {
  const byGroup = Map.groupBy(failingObjects, groupKeyOf);
  return failingGroups.map((group) => {
    const id = groupKeyOf(group);
    const objects = (byGroup.get(id) ?? []).map(({ namespace, name, since, lastSeenAt, message, next }) => ({
      namespace,
      name,
      since,
      ...omitUndefined({ lastSeenAt }),
      message,
      next,
    }));
    return { ...group, id, needsRepair: needsRepair(group), objects };
  });
}

/** Returns notes on logs that could not be read, except by the user's choice or for a reason that ends with the next list of pods. */
function unreadLogs(controllers: readonly ControllerView[]): readonly string[] {
  return (["Forbidden", "Unavailable", "Skipped"] as const).flatMap((why) => {
    const [first, ...others] = controllers.filter(({ noLog }) => noLog === why);
    const more = others.length > 0 ? ` and ${pluralize(others.length, "other")}` : "";
    return first ? `no log for controller ${first.name}${more}: ${WHY_NO_LOG[why]}` : [];
  });
}

/** Drops ages and rates, which would change the state all the time. */
function pageController(view: ControllerView): PageController {
  const { name, program, status, why, resources, waiting, finding, evidence, log, noLog, observations } =
    withShownName(view);
  return {
    name,
    program,
    status,
    why,
    resources,
    waiting,
    finding,
    // The page shows it only next to a finding or to objects.
    evidence: finding || waiting + view.loops.length > 0 ? evidence : [],
    ...(finding && omitUndefined({ log, noLog })),
    ...omitUndefined({ observations }),
    hasProblem: hasProblem(view),
    usuallySeconds: view.response?.usuallySeconds ?? null,
    waitingObjects: view.waitingObjects.map((object) => {
      const { ageSeconds: _, ageUpperBoundSeconds: __, ...rest } = object;
      return rest;
    }),
    loops: view.loops.map((loop) => {
      const { ageSeconds: _, writesPerSecond: __, ...rest } = loop;
      return rest;
    }),
  };
}
