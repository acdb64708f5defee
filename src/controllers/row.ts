// The inputs for evaluating one controller. A row is one line of `stalewatch controllers`: it joins the objects that a
// controller reconciles, possibly of several types, with the process that runs it. controller-view.ts evaluates it.
import type { Finding, ThresholdRules } from "../cluster/findings/index.ts";
import type { ControllerLogs, WantedLog } from "../cluster/logs/index.ts";
import type { ProfiledType } from "../cluster/profiles/index.ts";
import type {
  DigestCoverage,
  DetailReader,
  RbacLinks,
  ScrapedProcess,
  Unchecked,
  UnreadableType,
} from "../cluster/sources/index.ts";
import type { CommandInputs } from "./causes/command-inputs.ts";
import type { ControllerProcess, Processes } from "./process/processes.ts";
import type { Workloads } from "./process/workloads.ts";
import type { FailingObject } from "./failing/failing-object.ts";
import type { ObjectFailures } from "./failing/object-failures.ts";
import type { Schedules } from "./failing/schedules.ts";
import type { Waits } from "./followed/waits.ts";
import type { WriteLoops } from "./followed/write-loops.ts";

/** The objects of one type that one controller is responsible for. */
export interface ControllerObjects {
  /** The name of the controller: from the profile, the kind, or the objects. */
  readonly controller: string;
  readonly waits: Waits;
  readonly loops: WriteLoops;
  readonly failures: ObjectFailures;
  readonly schedules: Schedules;
  /** The name of its row. Without a profile, it follows from what writes the status. */
  row: string;
}

/** One controller in the output, with its objects and its process, before it is evaluated. */
export interface ControllerRow {
  readonly name: string;
  readonly program: string;
  /** Its objects by type, the types with a profile first. Empty for a process whose types are not known. */
  readonly byType: readonly ControllerObjects[];
  readonly process: ControllerProcess;
  /** The types that were assigned to this row by a guess alone. */
  readonly guessed?: readonly string[];
  /** A type whose status it may write, if the API server serves none of them. */
  readonly lostType?: string;
  /** Its types whose lists fail. */
  readonly unreadable?: readonly UnreadableType[];
  /**
   * Set if its types have no objects, so that only its RBAC role shows that it's a controller. The report normally
   * leaves out such a row unless it has a finding.
   */
  readonly isWithoutObjects?: boolean;
  /** Its types, if we can't read any of them. Only its process and its log are checked then. */
  readonly unchecked?: readonly Unchecked[];
}

/** All that is needed to evaluate the rows for one query: its filters, and the state of the cluster at one moment. */
export interface QueryContext {
  /** Wall time in milliseconds. */
  readonly now: number;
  readonly limit: number;
  readonly isOnce: boolean;
  /** Empty means all. */
  readonly namespaces: readonly string[];
  readonly isSelected: (object: Pick<FailingObject, "metadata">) => boolean;
  readonly coverageOf: (type: ProfiledType) => DigestCoverage;
  /** The findings of the selected objects that blame a controller, including pending ones. */
  readonly findings: readonly Finding[];
  readonly targets: readonly ScrapedProcess[];
  readonly processes: Processes;
  readonly workloads: Workloads;
  readonly links: RbacLinks;
  readonly details: DetailReader;
  /** The types whose objects the source does not deliver. */
  readonly unchecked: readonly Unchecked[];
  /** Extra inputs of a command. The sidecar has none. */
  readonly inspection: CommandInputs | undefined;
  /** Undefined unless the command or the sidecar reads logs. */
  readonly logs: ControllerLogs | undefined;
  /** Called with each log that a row needs, whether it has been read or not. */
  readonly onWantedLog?: (wanted: WantedLog) => void;
  readonly thresholds: ThresholdRules;
  /** When the API server was last seen to be unavailable. */
  readonly lastOutageAt: number;
  /** Evidence from before this wall time may be that of a controller that was uninstalled. */
  readonly recentFrom: number;
}
