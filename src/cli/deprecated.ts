// Deprecated names that the commands still accept. Help, completion, suggestions and docs never show them.

/** A deprecated flag, with its variable and its key in the configuration file. */
export type DeprecatedFlag = {
  readonly name: string;
  /** It needs no value. */
  readonly isSwitch?: boolean;
  readonly commands: readonly string[];
  /** Those of `commands` that read only the variable and the key, because the flag has or will have another meaning. */
  readonly withoutFlag?: readonly string[];
} & ({ readonly renamedTo: string } | { readonly ignoredBecause: string });

const NO_ELECTION = "the sidecar never writes to the cluster, so it needs no leader";

const FLAGS: readonly DeprecatedFlag[] = [
  { name: "limits", renamedTo: "thresholds", commands: ["run", "jobs", "replay"] },
  { name: "parents", renamedTo: "owners", commands: ["run", "jobs", "doctor", "record", "replay"] },
  { name: "watch", renamedTo: "watch-resource", commands: ["run", "lag", "doctor"], withoutFlag: ["doctor"] },
  { name: "output", renamedTo: "output", commands: ["record"], withoutFlag: ["record"] },
  {
    name: "server",
    ignoredBecause: "use --sidecar or STALEWATCH_SIDECAR to query a running sidecar",
    commands: ["jobs", "lag"],
    withoutFlag: ["jobs", "lag"],
  },
  {
    name: "heartbeat-interval",
    ignoredBecause: "the sidecar measures lag with probes instead of writing heartbeats",
    commands: ["run", "doctor"],
  },
  { name: "leader-elect", isSwitch: true, ignoredBecause: NO_ELECTION, commands: ["run", "doctor"] },
  { name: "leader-election-id", ignoredBecause: NO_ELECTION, commands: ["run", "doctor"] },
  { name: "leader-election-namespace", ignoredBecause: NO_ELECTION, commands: ["run", "doctor"] },
  ...["lease-duration", "renew-deadline", "retry-period"].map((period) => {
    return { name: `leader-elect-${period}`, ignoredBecause: NO_ELECTION, commands: ["run"] };
  }),
  ...["metrics", "health-probe", "status"].map((listener) => ({
    name: `${listener}-bind-address`,
    ignoredBecause: "the demo picks free ports and prints them",
    commands: ["demo"],
  })),
];

export function deprecatedFlagsOf(command: string): readonly DeprecatedFlag[] {
  return FLAGS.filter(({ commands }) => commands.includes(command));
}

/** The deprecated keys that the file in `--config` may have. Three commands share the file of `run`. */
export function deprecatedKeysOf(command: string): readonly string[] {
  return ["run", "lag", "doctor"].includes(command) ? deprecatedFlagsOf("run").map(({ name }) => name) : [];
}

/** The deprecated key of a thresholds file that `check` replaces. */
export const DEPRECATED_CHECK_KEY = "kind";

/** Deprecated alerts, and the alert that reports their problem now. */
const ALERTS: Readonly<Record<string, string>> = {
  StalewatchAbsent: "StalewatchDown",
  StalewatchCacheNotCatchingUp: "StalewatchStaleSkips",
  StalewatchCacheNotMoving: "StalewatchCacheStalled",
  StalewatchListsFailing: "StalewatchWatchFailing",
  StalewatchSharedCause: "StalewatchJobsBlocked",
  StalewatchWatchFlapping: "StalewatchWatchFailing",
};

/** Returns the alert that replaces a deprecated one, whatever its case. */
export function renamedAlert(deprecatedName: string): string | undefined {
  return Object.entries(ALERTS).find(([name]) => name.toLowerCase() === deprecatedName.toLowerCase())?.[1];
}
