import { markdownTable } from "../lag-proof/proof.ts";
import { type Place, PLACES, placesOf, type Sample, saysStale } from "./places.ts";
import type { Observations, Phase } from "./scene.ts";
import { type Program, PROGRAMS } from "./stage.ts";

/** The time that all places have to notice a lag. */
const NOTICE_MS = 120_000;
/** The time that they have to notice its end. */
const RECOVERY_MS = 90_000;

/** StalewatchStaleReads averages over four minutes. The rest is for a scrape and an evaluation. */
const READ_WAIT_RANGE_MS = 270_000;

const GRACE_MS: Readonly<Record<Phase, number>> = {
  healthy: 0,
  late: NOTICE_MS,
  frozen: 0,
  recovered: RECOVERY_MS,
  quiet: 0,
};

/** The samples in which all places must say the same about a program. */
export interface Row {
  readonly program: Program;
  readonly name: string;
  readonly phases: readonly Phase[];
  readonly isStale: boolean;
}

export const ROWS: readonly Row[] = PROGRAMS.flatMap((program): Row[] => {
  if (program.isTwin)
    return [{ program, name: "all", phases: ["healthy", "late", "frozen", "recovered", "quiet"], isStale: false }];
  return [
    { program, name: "healthy", phases: ["healthy"], isStale: false },
    { program, name: "45 s late", phases: ["late"], isStale: true },
    { program, name: "frozen", phases: ["frozen"], isStale: true },
    { program, name: "healthy again", phases: ["recovered"], isStale: false },
    { program, name: "no changes", phases: ["quiet"], isStale: false },
  ];
});

export function samplesOf(observed: Observations, { program, phases }: Row): readonly Sample[] {
  return phases.flatMap((phase) => {
    const { from, samples } = observed.phases[phase];
    return samples.filter(({ at }) => program.isTwin || at >= from + GRACE_MS[phase]);
  });
}

/** Returns the samples in which a place calls the delayed cache stale, or any cache of a healthy program. */
export function alarmsOf(observed: Observations, row: Row, place: Place): readonly Sample[] {
  const { program, isStale } = row;
  const resource = isStale ? program.resource : String.raw`\w+`;
  return samplesOf(observed, row).filter((sample) =>
    saysStale(withoutPastReadWaits(sample, observed.phases.recovered.from), place, program, resource),
  );
}

/** Leaves out the alert about reads while its average still includes the waits from before the recovery. */
function withoutPastReadWaits(sample: Sample, recoveredAt: number): Sample {
  if (sample.at < recoveredAt || sample.at > recoveredAt + READ_WAIT_RANGE_MS) return sample;
  return { ...sample, alerts: sample.alerts.filter(({ labels }) => labels["alertname"] !== "StalewatchStaleReads") };
}

/** Each cell has the number of samples that say stale. */
export function verdictTable(observed: Observations): string {
  const rows = ROWS.map((row) => [
    row.program.name,
    row.name,
    String(samplesOf(observed, row).length),
    ...PLACES.map((place) =>
      placesOf(row.program).includes(place) ? String(alarmsOf(observed, row, place).length) : "",
    ),
  ]);
  return markdownTable(["program", "phase", "samples", ...PLACES], rows);
}
