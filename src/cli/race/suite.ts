// Runs `stalewatch race --tests`, and prints its result.
import { shellQuoted } from "../../monitor/findings/index.ts";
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
import { formatDuration, oneLine } from "../../runtime/base/index.ts";
import type { Context } from "../commands/definition.ts";
import { invocation } from "../commands/installation.ts";
import { EXIT } from "../errors.ts";
import { print } from "../output.ts";
import { renderSuite } from "../tables/race-suite.ts";
import { note, type Terminal } from "../terminal.ts";
import type { RaceSettings } from "./flags.ts";
import { watchSignals } from "./interruption.ts";
import { noteUnmatched, reportError, withMaskedTexts } from "./report.ts";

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
    await printSuite(result, started);
    const titles = result.races.flatMap(({ failures }) => failures.map(titleOf));
    noteUnmatched(settings.accept, titles, terminal);
    return result.races.every((race) => isAccepted(race, settings.accept)) ? EXIT.success : EXIT.found;
  } catch (error) {
    if (!signal.aborted) return reportError(error, terminal, secrets);
    if (soFar) await printSuite(soFar, started);
    return interruption.exitCode();
  }
}

async function printSuite(result: SuiteResult, started: SuiteInvocation): Promise<void> {
  const { settings, words, terminal, secrets } = started;
  const races = result.races.map((race) => {
    const flags = ["--tests", "--resource", race.delayed, "--delay", formatDuration(race.delaySeconds * 1_000)];
    const command = [...invocation(terminal.env), "race", ...flags, "--", ...words].map(shellQuoted).join(" ");
    return { ...race, command, accepted: isAccepted(race, settings.accept) };
  });
  const answer = withMaskedTexts({ ...result, races }, secrets);
  await print(terminal, settings, answer, () => renderSuite(answer, terminal));
  for (const { delayed, failures } of answer.races.filter(({ accepted }) => accepted))
    note(terminal, `accepting a known race with ${delayed} delayed: ${failures[0]?.test}`);
}

function isAccepted({ failures }: SuiteRace, patterns: readonly string[]): boolean {
  return failures.every((failure) => patterns.some((pattern) => fitsGlob(titleOf(failure), pattern)));
}
