// What each program's processes use, and how often they restart.
import { INSTANCE } from "../alerting/index.ts";
import { CLUSTER, type PanelSpec, PROCESS } from "./panels.ts";
import { highestOf, peakOf, rateOf } from "./programs.ts";

export const RESTARTS: string = `changes(process_start_time_seconds{${PROCESS}}[1h])`;

/** The programs with a process that has just started, unless it has only restarted in the same pod. */
export const ROLLOUTS: string = highestOf(
  `process_start_time_seconds{${PROCESS}} > time() - 150
  unless on (${INSTANCE}, pod) last_over_time(process_start_time_seconds{${CLUSTER}, pod!=""}[1h] offset 5m)`,
  "",
);

const NO_PROCESSES = "No controller exports process metrics";

export const processPanels: readonly PanelSpec[] = [
  {
    type: "graph",
    title: "Memory",
    description:
      "Resident memory of each program's largest replica. A line that climbs and then drops to a restart points to a leak, or to a limit that is too low.",
    unit: "bytes",
    width: 12,
    noValue: NO_PROCESSES,
    queries: [{ expr: highestOf(peakOf(`process_resident_memory_bytes{${PROCESS}}`), "") }],
  },
  {
    type: "graph",
    title: "CPU",
    description: "CPU time of each program's busiest replica, where 100% is one core.",
    unit: "percentunit",
    width: 12,
    softMax: 0.1,
    noValue: NO_PROCESSES,
    queries: [{ expr: highestOf(rateOf("process_cpu_seconds_total", PROCESS), "") }],
  },
  {
    type: "graph",
    title: "Restarts",
    description: "Restarts in the hour before each point, for each program's worst replica. A new pod doesn't count.",
    unit: "short",
    width: 12,
    quietUpTo: 0,
    noValue: NO_PROCESSES,
    queries: [{ expr: highestOf(RESTARTS, "") }],
  },
];
