// Runs `stalewatch race --tests`, and prints its result.
import { shellQuoted } from "../../cluster/findings/index.ts";
import { prepareArtifacts, SecretValues } from "../../race/local/index.ts";
import {
  DEFAULT_SUITE_DELAY_MS,
  runSuite,
  runSuiteTrial,
  type SuiteRace,
  type SuiteResult,
  titleOf,
} from "../../race/suite/index.ts";
import { fitsGlob } from "../../race/trial/index.ts";
import { concluded, formatDuration, oneLine, type Conclusion } from "../../library/base/index.ts";
import type { Context } from "../commands/definition.ts";
import { EXIT_FOR } from "../errors.ts";
import { print } from "../output.ts";
import { renderSuite } from "../tables/race-suite.ts";
import { note, type Terminal } from "../terminal.ts";
import type { RaceSettings } from "./flags.ts";
import { watchSignals } from "./interruption.ts";
import { endOfLog, noteUnmatched, raceCommand, raceEvidence, reportError, withMaskedTexts } from "./report.ts";

interface SuiteInvocation {
  readonly settings: RaceSettings;
  readonly words: readonly string[];
  readonly terminal: Terminal;
  readonly secrets: SecretValues;
}

/** Resolves with the exit code. */
export async function raceSuite(settings: RaceSettings, words: readonly string[], context: Context): Promise<number> {
  const { terminal } = context;
  const { artifacts, resource, delayMs = DEFAULT_SUITE_DELAY_MS } = settings;
  const secrets = new SecretValues();
  const started = { settings, words, terminal, secrets };
  if (artifacts !== undefined) prepareArtifacts(artifacts);
  let soFar: SuiteResult | undefined;
  using interruption = watchSignals(context);
  const { signal } = interruption;
  try {
    const result = await runSuiteTrial({
      run: (plan) => runSuite({ words, variables: terminal.env, secrets, artifacts, signal }, plan),
      delayMs,
      resource,
      signal,
      onProgress: (description) => terminal.err(`${oneLine(description)}\n`),
      onInterrupt: (partial) => (soFar = partial),
    });
    return await reportSuite(result, started);
  } catch (error) {
    if (!signal.aborted) return reportError(error, terminal, secrets);
    if (soFar) await printSuite(soFar, started);
    return interruption.exitCode();
  }
}

/** Prints the result, and what its exit code needs to be understood. Resolves with that code. */
export async function reportSuite(result: SuiteResult, started: SuiteInvocation): Promise<number> {
  const { settings, terminal, secrets } = started;
  const conclusion = await printSuite(result, started);
  const unfinished = withMaskedTexts(result.unfinished, secrets);
  const titles = result.races.flatMap(({ failures }) => failures.map(titleOf));
  if (!unfinished) noteUnmatched(settings.accept, titles, terminal);
  if (unfinished && conclusion === "unknown")
    terminal.err(
      `error: the trial is unfinished: ${unfinished.reason}: ${unfinished.remedy}\n${endOfLog(unfinished.log)}`,
    );
  return EXIT_FOR[conclusion];
}

async function printSuite(result: SuiteResult, started: SuiteInvocation): Promise<Conclusion> {
  const { settings, words, terminal, secrets } = started;
  const races = result.races.map((race) => {
    const flags = ["--tests", "--resource", race.delayed, "--delay", formatDuration(race.delaySeconds * 1_000)];
    const command = raceCommand(flags.map(shellQuoted), words, started);
    return { ...withMaskedTexts(race, secrets), command, accepted: isAccepted(race, settings.accept) };
  });
  const masked = { ...withMaskedTexts(result, secrets), races };
  const report = concluded(masked, raceEvidence(masked));
  await print(terminal, settings, report, () => renderSuite(report, terminal));
  for (const { delayed, failures } of report.races.filter(({ accepted }) => accepted))
    note(terminal, `accepting a known race with ${delayed} delayed: ${failures[0]?.test}`);
  return report.conclusion;
}

function isAccepted({ failures }: SuiteRace, patterns: readonly string[]): boolean {
  return failures.every((failure) => patterns.some((pattern) => fitsGlob(titleOf(failure), pattern)));
}
