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
  isInDoubt,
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
  readonly objects: readonly Pick<FailingObjectView, "namespace" | "name" | "since" | "message" | "next">[];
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
  /** Whether its state is unknown although its types are covered. A type that the role doesn't cover leaves no doubt. */
  readonly isInDoubt: boolean;
  readonly usuallySeconds: number | null;
  readonly waitingObjects: readonly Omit<
    ControllerView["waitingObjects"][number],
    "ageSeconds" | "ageUpperBoundSeconds"
  >[];
  readonly loops: readonly Omit<ControllerView["loops"][number], "ageSeconds" | "writesPerSecond">[];
}

/** `forbidden` are the types that the sidecar tries to watch, but that its role doesn't cover. */
export function controllersState(report: ControllersReport, serverLag: ServerLag): ControllersState {
  const isServerLate = serverLag.problem !== undefined;
  const { controllers, notes, unread, outage, checked, unchecked } = report;
  const failing = pageFailingGroups(report);
  if (outage) {
    // The page has one message about the outage.
    const unexplained = unchecked.map((type) => (type.reason === "unreadable" ? { ...type, message: "" } : type));
    const coverage = typeCoverage({ checked, unchecked: unexplained });
    const listed = controllers.map((view) =>
      pageController(view.status === "unknown" ? { ...view, why: "" } : view, unchecked),
    );
    return { controllers: { listed, failing, notes, coverage, isServerLate } };
  }
  const coverage = typeCoverage(report);
  const said = new Set(controllers.map(({ why }) => why.toLowerCase()));
  const others = unread.map(({ message }) => message).filter((message) => !said.has(message.toLowerCase()));
  return {
    controllers: {
      listed: controllers.map((view) => pageController(view, unchecked)),
      failing,
      notes: [...others, ...notes, ...unreadLogs(controllers)],
      coverage,
      isServerLate,
    },
  };
}

function pageFailingGroups({ failingGroups, failingObjects }: ControllersReport): readonly PageFailingGroup[] {
  const byGroup = Map.groupBy(failingObjects, groupKeyOf);
  return failingGroups.map((group) => {
    const id = groupKeyOf(group);
    const objects = (byGroup.get(id) ?? []).map(({ namespace, name, since, message, next }) => ({
      namespace,
      name,
      since,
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
function pageController(view: ControllerView, unchecked: ControllersReport["unchecked"]): PageController {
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
    isInDoubt: isInDoubt(view, unchecked),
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
