// Prints the result of a trial, with what only the command knows.
import {
  concluded,
  type Evidence,
  formatDuration,
  isRecord,
  messageOf,
  type Conclusion,
} from "../../library/base/index.ts";
import { shellQuoted } from "../../cluster/findings/index.ts";
import { ASSET_VARIABLES, type SecretValues, type TrialPlace } from "../../race/local/index.ts";
import {
  InconclusiveError,
  isAccepted,
  type Race,
  type RaceResult,
  unmatchedPatterns,
} from "../../race/trial/index.ts";
import { invocation } from "../commands/installation.ts";
import { errorText, EXIT, EXIT_FOR } from "../errors.ts";
import { print } from "../output.ts";
import { renderRaces, renderTrial, section } from "../tables/race.ts";
import { note, type Terminal } from "../terminal.ts";
import type { RaceSettings } from "./flags.ts";

/** How the user has started a trial. */
export interface RaceInvocation {
  readonly settings: RaceSettings;
  readonly program: readonly string[];
  /** The variables that the program reads. */
  readonly variables: Terminal["env"];
  readonly terminal: Terminal;
  readonly secrets: SecretValues;
}

/** The fields of a result that quote nothing: fixed words, names of types, objects and tests, and titles for `--accept`. */
const UNMASKED_FIELDS: ReadonlySet<string> = new Set([
  "kind",
  "lateness",
  "scenario",
  "delayed",
  "unchanged",
  "alsoTried",
  "resource",
  "name",
  "test",
  "package",
  "alsoDelayed",
  "failingAnyway",
  "title",
  "unstable",
]);

/** Prints the result, and what its exit code needs to be understood. Resolves with that code. */
export async function report(result: RaceResult, place: TrialPlace, started: RaceInvocation): Promise<number> {
  const { settings, terminal, secrets } = started;
  const conclusion = await printResult(result, place, started);
  const unfinished = withMaskedTexts(result.unfinished, secrets);
  const titles = result.races.flatMap(({ differences }) => differences.map(({ title }) => title));
  // A pattern may be for a race that the trial has not reached.
  if (!unfinished) noteUnmatched(settings.accept, titles, terminal);
  if (unfinished && conclusion === "unknown")
    terminal.err(`error: the trial is unfinished: ${unfinished.reason}\n${endOfLog(unfinished.log)}`);
  return EXIT_FOR[conclusion];
}

/** Takes a trial or a suite's result, with its texts masked. */
export function raceEvidence(result: {
  readonly races: readonly { readonly accepted: boolean }[];
  readonly unfinished?: { readonly reason: string } | undefined;
  readonly provesNothing?: boolean;
}): Evidence {
  const { races, unfinished, provesNothing } = result;
  return {
    hasProblem: races.some(({ accepted }) => !accepted),
    unknowns: [
      ...(unfinished ? [`the trial is unfinished: ${unfinished.reason}`] : []),
      ...(provesNothing ? ["the controller did none of its work, even without a delay"] : []),
    ],
  };
}

/** Masks what comes from the cluster. */
export async function printResult(result: RaceResult, place: TrialPlace, started: RaceInvocation): Promise<Conclusion> {
  const { settings, terminal, secrets } = started;
  const races = result.races.map((race) => ({
    ...withMaskedTexts(race, secrets),
    command: commandToRepeat(race, result.delaySeconds * 1_000, started),
    accepted: isAccepted(race.differences, settings.accept),
  }));
  const masked = { ...withMaskedTexts(result, secrets), races, cluster: place.kind };
  const report = concluded(masked, raceEvidence(masked));
  const reports = renderRaces(
    races.filter(({ accepted }) => !accepted),
    result.delaySeconds * 1_000,
    terminal,
  );
  await print(terminal, settings, report, () => reports + renderTrial(report, settings.settleMs));
  for (const { delayed, differences } of races.filter(({ accepted }) => accepted))
    note(terminal, `accepting a known race with ${delayed} delayed: ${differences[0]?.message}`);
  return report.conclusion;
}

export function noteUnmatched(patterns: readonly string[], titles: readonly string[], terminal: Terminal): void {
  for (const pattern of unmatchedPatterns(titles, patterns))
    note(terminal, `--accept ${shellQuoted(pattern)} matches no race in this trial: remove it if that race is fixed`);
}

/** Prints an error that has a log or needs masking, and returns the exit code. Throws any other. */
export function reportError(error: unknown, terminal: Terminal, secrets: SecretValues): number {
  const isInconclusive = error instanceof InconclusiveError;
  if (!isInconclusive && secrets.mask(messageOf(error)) === messageOf(error)) throw error;
  terminal.err(secrets.mask(errorText(error, false)) + endOfLog(isInconclusive ? error.log : []));
  return EXIT.failure;
}

export function endOfLog(log: readonly string[]): string {
  return log.length > 0 ? `\n${section("The end of its log", log)}` : "";
}

export function withMaskedTexts<T>(data: T, secrets: SecretValues): T {
  if (typeof data === "string") return secrets.mask(data) as T;
  if (Array.isArray(data)) return data.map((item: unknown) => withMaskedTexts(item, secrets)) as T;
  if (!isRecord(data)) return data;
  const fields = Object.entries(data).map(([name, value]) => [
    name,
    UNMASKED_FIELDS.has(name) ? value : withMaskedTexts(value, secrets),
  ]);
  return Object.fromEntries(fields) as T;
}

function commandToRepeat(race: Race, delayMs: number, started: RaceInvocation): string {
  const { settings, program, secrets } = started;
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
    delay: formatDuration(delayMs),
    settle: settleMs === undefined ? undefined : formatDuration(settleMs),
  };
  const flags = Object.entries(values).flatMap(([name, value]) =>
    [value ?? []].flat().map((one) => {
      const flag = `--${name} ${shellQuoted(one)}`;
      return name === "workload" || name === "resource" ? flag : secrets.mask(flag);
    }),
  );
  return [...assignments(started), raceCommand(flags, program, started)].join(" ");
}

/** Masks the program and its arguments. The `flags` must be quoted for a shell. */
export function raceCommand(
  flags: readonly string[],
  program: readonly string[],
  { terminal, secrets }: Pick<RaceInvocation, "terminal" | "secrets">,
): string {
  const programText = secrets.mask(program.map(shellQuoted).join(" "));
  return [...invocation(terminal.env).map(shellQuoted), "race", ...flags, "--", programText].join(" ");
}

/** Only the paths that choose the cluster have their values. Any other variable may hold a credential. */
function assignments({ settings, variables, terminal: { env } }: RaceInvocation): readonly string[] {
  const clusterVariables: readonly string[] = settings.context === undefined ? ASSET_VARIABLES : ["KUBECONFIG"];
  const paths = clusterVariables.flatMap((name) => (env[name] ? `${name}=${shellQuoted(env[name])}` : []));
  const names = Object.keys(variables).filter(
    (name) => variables[name] && /^\w+$/.test(name) && !clusterVariables.includes(name),
  );
  return [...paths, ...names.map((name) => `${name}="$${name}"`)];
}
