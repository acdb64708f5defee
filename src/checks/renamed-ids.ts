/** The former ids of each check, a number and a name, by its current id. Users may still type them, but output never has them. */
const OLD_IDS: Readonly<Record<string, readonly [number: string, name: string]>> = {
  "too-many-pods": ["R", "runaway"],
  "job-ignored": ["S01", "controller-has-not-touched-it"],
  "manager-inactive": ["S02", "managed-by-nobody"],
  "quota-exceeded": ["S03", "quota-refuses-pods"],
  "admission-denied": ["S04", "admission-refuses-pods"],
  "no-pods": ["S05", "no-attempt-to-create-pods"],
  "service-account-missing": ["S06", "service-account-missing"],
  suspended: ["S07", "suspended-and-forgotten"],
  "kueue-suspended": ["S08", "admitted-yet-suspended"],
  queued: ["S09", "queued"],
  "kueue-quota-leak": ["S10", "quota-held-by-ghost"],
  unschedulable: ["S11", "pod-unschedulable"],
  "volume-mount": ["S12", "volume-not-mounted"],
  "image-pull": ["S13", "image-cannot-be-pulled"],
  "container-config": ["S14", "config-error"],
  "init-container": ["S15", "init-container-holds"],
  "sidecar-not-exiting": ["S16", "sidecar-never-exits"],
  "crash-loop": ["S17", "endless-crash-loop"],
  "long-running": ["S18", "beyond-its-history"],
  "deadline-ignored": ["S19", "deadline-not-enforced"],
  "pod-not-terminating": ["S20", "pod-terminating-past-grace"],
  "pod-replacement": ["S21", "replacement-waits"],
  "failure-not-recorded": ["S22", "failure-target-never-failed"],
  "success-not-recorded": ["S23", "success-never-complete"],
  "uncounted-pods": ["S24", "uncounted-pods"],
  "stale-status": ["S25", "controller-lag"],
  "tracking-finalizer": ["S26", "orphan-tracking-finalizer"],
  "job-deletion-blocked": ["S27", "job-deletion-hangs"],
  "orphan-finalizer": ["S28", "orphan-finalizer"],
  "ttl-ignored": ["S29", "ttl-not-honoured"],
  "missing-job": ["S30", "result-lost"],
  "too-many-jobs": ["S31", "pile-up"],
  "run-blocked": ["S32", "forbid-blocked"],
  "stale-active-jobs": ["S33", "ghost-in-active"],
  "missed-runs": ["S34", "too-many-missed"],
  "run-overdue": ["S35", "never-fires"],
  "owner-status": ["S36", "parent-contradicts-job"],
  "owner-deletion-blocked": ["S37", "deletion-waits-for-destroy"],
  "stale-lock": ["S38", "held-by-the-dead"],
  "name-conflict": ["S39", "old-name-blocks"],
  "indexes-blocked": ["S40", "indexes-blocked"],
  "multikueue-sync": ["S41", "mirror-diverges"],
  "unkillable-process": ["S42", "unkillable-process"],
};

const CURRENT_IDS: ReadonlyMap<string, string> = new Map(
  Object.entries(OLD_IDS).flatMap(([id, names]) => {
    return names.filter((name) => name !== id).map((name) => [name.toLowerCase(), id] as const);
  }),
);

/** Returns the id that replaces an old one, whatever its case. Undefined for any other text. */
export function renamedCheck(oldId: string): string | undefined {
  return CURRENT_IDS.get(oldId.toLowerCase());
}
