// What the sidecar says about its targets, the controllers that it watches, and the cluster.
import { copyLabel, relabel, type Relabeling } from "../alerting/index.ts";
import { WATCH_CACHE } from "../library/status/index.ts";
import { CLUSTER, CONTROLLER } from "./panels.ts";
import { withIdOfName } from "./program-names.ts";
import { API_SERVER, candidate, highest, STALEWATCH } from "./program-status.ts";

/** The sidecar calls its own caches those of the target `self`. The watch cache shares a row with the API server's alerts. */
const TARGET_AS_PROGRAM: readonly Relabeling[] = [
  copyLabel("target", "program"),
  ["program", STALEWATCH, "target", "self"],
  ["program", API_SERVER, "name", WATCH_CACHE.name],
];

/** Gives the sidecar's series about its targets the `program_id` of their rows. */
export function ofTargets(series: string): string {
  const own = relabel(`stalewatch_cache_state{${CONTROLLER}} == 1`, ...TARGET_AS_PROGRAM);
  return withIdOfName(relabel(series, ...TARGET_AS_PROGRAM), own);
}

export function measuredCaches(states: string, ...matchers: readonly string[]): string {
  return `stalewatch_cache_state{${[CLUSTER, `state=~"${states}"`, ...matchers].join(", ")}} == 1`;
}

/** The findings that the sidecar alerts about, with their messages. */
function findings(check: string, severity: string): string {
  const since = `stalewatch_controller_finding_since_timestamp_seconds{${CLUSTER}, check="${check}", severity=~"${severity}"}`;
  return `stalewatch_controller_finding_info{${CLUSTER}} and on (cluster, controller, check) ${since}`;
}

/** No filter hides these, because a missing leader in kube-system affects all other namespaces. */
const EXPIRED_LEASES = relabel(
  `stalewatch_stuck_since_timestamp_seconds{${CLUSTER}, object_namespace="kube-system", reason="LeaseNotRenewed", severity="critical"}`,
  copyLabel("owner_name", "program"),
);

/** As in the alerts, the sidecar's own caches only count if they're stalled. It repairs a rewind itself, and may lack an optional permission. */
const STALLED = `${measuredCaches("stalled|rewind|never_synced")} unless stalewatch_cache_state{${CLUSTER}, target="self", state!="stalled"}`;

const MEASURED = [
  candidate("critical", 75, "LeaderMissing", `group by (cluster, program) (${EXPIRED_LEASES})`),
  candidate("critical", 60, "stalled", relabel(STALLED, copyLabel("state", "reason"))),
  candidate("critical", 55, "ControllerNotAnswering", findings("no-answer", "critical")),
  candidate("warning", 60, "lagging", measuredCaches("lagging")),
  candidate("warning", 56, "WriteLoop", findings("write-loop", "warning|critical")),
  candidate("warning", 55, "ControllerNotAnswering", findings("no-answer", "warning")),
  candidate("info", 0, "unmeasured", `stalewatch_target_measurement_status{${CLUSTER}} == 0`),
  candidate(
    "ok",
    0,
    "running",
    `${measuredCaches("fresh|following", 'target!="self"')} or stalewatch_controller_status{${CLUSTER}, status=~"ok|idle"} == 1`,
  ),
].join(" or ");

/** The sidecar's series have its own namespace and job, so those filters hide the programs that only the sidecar knows. */
const KNOWN_TO_SIDECAR = [
  `stalewatch_cache_state{${CONTROLLER}} == 1`,
  `stalewatch_target_measurement_status{${CONTROLLER}}`,
  `stalewatch_controller_status{${CONTROLLER}}`,
  `stalewatch_controller_finding_info{${CONTROLLER}}`,
  EXPIRED_LEASES,
].join(" or ");

const OF_PROGRAMS = withIdOfName(
  relabel(MEASURED, ...TARGET_AS_PROGRAM),
  relabel(KNOWN_TO_SIDECAR, ...TARGET_AS_PROGRAM),
);

/** A few failed requests are normal while the API server restarts. */
const OUTAGE = relabel(
  candidate("critical", 90, "ApiServerUnreachable", `stalewatch_api_server_unreachable_seconds{${CLUSTER}} > 60`),
  ["program", API_SERVER, "", ""],
  copyLabel("program", "program_id"),
);

export const FROM_SIDECAR: string = highest(`${OF_PROGRAMS} or ${OUTAGE}`, "program");
