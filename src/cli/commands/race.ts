// The `race` command. It checks the arguments, reads the manifests and runs a trial, or hands --tests to
// ../race/suite.ts.
//
// If a trial needs a feature that its API server lacks, it runs once more on a downloaded one, if that's available.
// After Ctrl-C, it still prints what the trial had found so far.
import {
  KUBECONFIG_PLACEHOLDER,
  readInstallation,
  readTraits,
  readTrialFiles,
  runLocalTrial,
  SecretValues,
} from "../../race/local/index.ts";
import { DEFAULT_DELAY_MS, MissingFeatureError, type RaceResult } from "../../race/trial/index.ts";
import { oneLine } from "../../library/base/index.ts";
import type { Command, Context } from "./definition.ts";
import { UsageError } from "../errors.ts";
import { raceFlags, type RaceSettings } from "../race/flags.ts";
import { watchSignals } from "../race/interruption.ts";
import { downloadedPlace, placeOf } from "../race/place.ts";
import { printResult, report, reportError } from "../race/report.ts";
import { raceSuite } from "../race/suite.ts";
import { note } from "../terminal.ts";

export const command: Command<RaceSettings> = {
  flags: raceFlags,
  argument: [
    "[PROGRAM...]",
    "your controller's executable and its arguments, after --. KUBECONFIG points the controller at the test " +
      `cluster, and ${KUBECONFIG_PLACEHOLDER} in an argument is replaced with the path of that kubeconfig. ` +
      "With --tests, PROGRAM is the command that runs your tests, such as make test",
  ],
  usage: "[flags] -- PROGRAM [ARGS]",
  examples: [
    "stalewatch race --install install.yaml --apply examples/small.yaml -- ./bin/manager",
    "stalewatch race --crd crds.yaml --scenario ./scale.sh --resource pods --delay 3s -- ./bin/manager",
    "stalewatch race --tests -- make test",
  ],
  async run(settings, context) {
    const { terminal } = context;
    const program = programOf(settings, context);
    if (settings.tests) return await raceSuite(settings, program, context);
    const secrets = new SecretValues();
    const remark = (message: string): void => note(terminal, secrets.mask(message));
    // Read the files before we take over signals, so that Ctrl-C still works while we're blocked on a pipe.
    const installation =
      settings.installPaths.length > 0 ? await readInstallation(settings, program, remark) : undefined;
    const { types, samples } = await readTrialFiles(settings, remark, installation?.types);
    let place = placeOf(settings, terminal);
    const { goLibrary, variables } = readTraits(program, terminal.env);
    const started = { settings, program, variables, terminal, secrets };
    let soFar: RaceResult | undefined;
    using interruption = watchSignals(context);
    const trial = (): Promise<RaceResult> =>
      runLocalTrial({
        ...settings,
        scenario: settings.scenario,
        delayMs: settings.delayMs ?? DEFAULT_DELAY_MS,
        program,
        goLibrary,
        types,
        installation,
        samples,
        place,
        variables: terminal.env,
        signal: interruption.signal,
        secrets,
        note: remark,
        onProgress: (description) => terminal.err(`${oneLine(description)}\n`),
        onRace: (delayed) => note(terminal, `found a race with ${delayed} delayed`),
        onInterrupt: (result) => (soFar = result),
      });
    try {
      const result = await trial().catch((error: unknown) => {
        const better = error instanceof MissingFeatureError ? downloadedPlace(error.message, terminal) : undefined;
        if (!better) throw error;
        place = better;
        return trial();
      });
      return await report(result, place, started);
    } catch (error) {
      if (!interruption.signal.aborted) return reportError(error, terminal, secrets);
      if (soFar) await printResult(soFar, place, started);
      return interruption.exitCode();
    }
  },
};

function programOf(
  { tests, samplePaths, scenario, installPaths, workload, context }: RaceSettings,
  { allArguments, afterDashes = [] }: Context,
): readonly string[] {
  if (!afterDashes[0] || allArguments.length > afterDashes.length) {
    throw new UsageError(
      "missing PROGRAM, or an unexpected argument before --",
      "put the controller and its arguments after --",
    );
  }
  if (tests) return afterDashes;
  if (samplePaths.length === 0 && scenario === undefined)
    throw new UsageError("no scenario", "use --apply, --scenario or --tests");
  if (installPaths.length > 0 && context !== undefined)
    throw new UsageError("--install would affect everyone who uses the --context cluster", "use --crd there");
  if (installPaths.length === 0 && workload !== undefined)
    throw new UsageError("--workload names a Deployment in the --install manifests", "add --install");
  requireKubeconfigOfTrial("controller", afterDashes.join(" "));
  requireKubeconfigOfTrial("scenario", scenario ?? "");
  return afterDashes;
}

/**
 * Matches a kubeconfig flag or variable set to anything but `{kubeconfig}` or `$KUBECONFIG`. The program would then
 * bypass the trial, and might write to a real cluster.
 */
const OTHER_KUBECONFIG =
  /(?:^|[\s;&|(])(?:--?kubeconfig[ =]|KUBECONFIG=)(?! *["']?(?:\{kubeconfig\}|\$\{?KUBECONFIG\b))/;

function requireKubeconfigOfTrial(who: string, commandLine: string): void {
  if (!OTHER_KUBECONFIG.test(commandLine)) return;
  const remedy = `pass ${KUBECONFIG_PLACEHOLDER} instead of the path`;
  throw new UsageError(`the ${who} would not use the trial's kubeconfig`, remedy);
}
