// Prints the result of a trial, with what only the command knows.
import { formatDuration } from "../../runtime/base/index.ts";
import { masked, shellQuoted } from "../../monitor/findings/index.ts";
import { ASSET_VARIABLES, type TrialPlace } from "../../race/local/index.ts";
import { isAccepted, type Race, type RaceResult, unmatchedPatterns } from "../../race/trial/index.ts";
import { invocation } from "../commands/installation.ts";
import { EXIT } from "../errors.ts";
import { print } from "../output.ts";
import { renderRace, renderTrial, type ReportedRace } from "../tables/race.ts";
import { note, type Terminal } from "../terminal.ts";
import type { RaceSettings } from "./flags.ts";

/** How the user has started a trial. */
export interface RaceInvocation {
  readonly settings: RaceSettings;
  readonly program: readonly string[];
  /** The variables that the program reads. */
  readonly variables: Terminal["env"];
  readonly terminal: Terminal;
}

/** Masks what comes from the cluster. Resolves with the exit code. */
export async function report(result: RaceResult, place: TrialPlace, started: RaceInvocation): Promise<number> {
  const { settings, terminal } = started;
  const races = result.races.map((race) => ({
    ...race,
    differences: race.differences.map((difference) => ({ ...difference, message: masked(difference.message) })),
    command: commandToRepeat(race, started),
    accepted: isAccepted(race, settings.accept),
  }));
  const notTried = result.notTried.map(({ what, reason }) => ({ what, reason: masked(reason) }));
  const answer = { ...result, races, notTried, unconfirmed: result.unconfirmed.map(masked), cluster: place.kind };
  const reports = races.filter(({ accepted }) => !accepted).map((race) => renderRace(race, settings.delayMs, terminal));
  await print(terminal, settings, answer, () => reports.join("") + renderTrial(answer, settings.settleMs));
  noteAccepted(races, settings.accept, terminal);
  return reports.length > 0 ? EXIT.found : EXIT.success;
}

function noteAccepted(races: readonly ReportedRace[], patterns: readonly string[], terminal: Terminal): void {
  for (const { delayed, differences } of races.filter(({ accepted }) => accepted))
    note(terminal, `accepting a known race with ${delayed} delayed: ${differences[0]?.message}`);
  for (const pattern of unmatchedPatterns(races, patterns))
    note(terminal, `--accept ${shellQuoted(pattern)} matches no race of this trial: remove it if that race is fixed`);
}

function commandToRepeat(
  race: Race,
  { settings, program, variables: ofProgram, terminal: { env } }: RaceInvocation,
): string {
  const { context, settleMs } = settings;
  const values = {
    install: settings.installPaths,
    workload: settings.workload,
    crd: settings.typePaths,
    apply: settings.samplePaths,
    scenario: settings.scenario,
    context,
    resource: race.delayed,
    // `--try late` would leave out the further scenarios.
    try: race.lateness === "late" ? undefined : race.lateness,
    delay: formatDuration(settings.delayMs),
    settle: settleMs === undefined ? undefined : formatDuration(settleMs),
  };
  const words = Object.entries(values).flatMap(([name, value]) =>
    [value ?? []].flat().flatMap((one) => [`--${name}`, one]),
  );
  const ofCluster = context === undefined ? ASSET_VARIABLES : ["KUBECONFIG"];
  const variables = Object.entries({ ...Object.fromEntries(ofCluster.map((name) => [name, env[name]])), ...ofProgram });
  const assignments = variables.flatMap(([name, value]) =>
    value && /^\w+$/.test(name) ? `${name}=${shellQuoted(value)}` : [],
  );
  const command = [...invocation(env), "race", ...words, "--", ...program].map(shellQuoted);
  return masked([...assignments, ...command].join(" "));
}
