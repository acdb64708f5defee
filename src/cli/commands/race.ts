import { constants } from "node:os";
import { formatDuration, oneLine } from "../../runtime/base/index.ts";
import { masked, shellQuoted } from "../../monitor/findings/index.ts";
import {
  ASSET_VARIABLES,
  downloadedBinaries,
  KUBECONFIG_PLACEHOLDER,
  namedBinaries,
  readInstallation,
  readTraits,
  readTrialFiles,
  runLocalTrial,
  type TrialPlace,
} from "../../race/local/index.ts";
import {
  DEFAULT_DELAY_MS,
  InconclusiveError,
  isAccepted,
  LackError,
  type RaceResult,
  unmatchedPatterns,
} from "../../race/trial/index.ts";
import type { Command, Context } from "./definition.ts";
import { invocation } from "./installation.ts";
import { errorText, EXIT, UsageError } from "../errors.ts";
import { duration, flag, type Flags, list, text } from "../flags/definition.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";
import { renderRace, renderTrial, type ReportedRace, section } from "../tables/race.ts";
import { note, type Terminal } from "../terminal.ts";

interface RaceSettings extends OutputSettings {
  readonly installPaths: readonly string[];
  readonly workload?: string;
  readonly typePaths: readonly string[];
  readonly samplePaths: readonly string[];
  readonly scenario?: string;
  readonly delayMs: number;
  readonly resource?: string;
  readonly settleMs?: number;
  readonly context?: string;
  readonly artifacts?: string;
  readonly accept: readonly string[];
}

/** The command writes to a cluster, so no variable and no file may choose one. */
const ONLY_FLAG = { only: "flag" } as const;
const UNSPLIT = { ...ONLY_FLAG, split: (value: string): readonly string[] => [value] };

const flags: Flags<RaceSettings> = {
  installPaths: list(
    "--install PATH",
    "manifests to apply before the program starts, which replaces their Deployment; repeatable",
    text,
    UNSPLIT,
  ),
  workload: flag("--workload NAME[/CONTAINER]", "the Deployment of --install that the program replaces", text, {
    ...ONLY_FLAG,
    defaultHelp: "the one that fits the program's name",
  }),
  typePaths: list(
    "--crd PATH",
    "file or folder with the CustomResourceDefinitions to install; repeatable",
    text,
    UNSPLIT,
  ),
  samplePaths: list(
    "--apply PATH",
    "file or folder with samples, which are applied in this order; repeatable",
    text,
    UNSPLIT,
  ),
  scenario: flag("--scenario COMMAND", "shell command that changes the cluster, with KUBECONFIG set", text, ONLY_FLAG),
  delayMs: flag("--delay DURATION", "how late the events arrive", duration, {
    ...ONLY_FLAG,
    default: DEFAULT_DELAY_MS,
  }),
  resource: flag("--resource TYPE", "delay only this type, such as pods", text, {
    ...ONLY_FLAG,
    defaultHelp: "each watched type in turn",
  }),
  settleMs: flag("--settle DURATION", "how long nothing must change for a step to end", duration, {
    ...ONLY_FLAG,
    defaultHelp: "2s, or up to 8s if the program starts slowly",
  }),
  context: flag("--context NAME", "kubeconfig context of an existing cluster to write to", text, {
    ...ONLY_FLAG,
    defaultHelp: "an API server from KUBEBUILDER_ASSETS, or else the embedded one",
  }),
  artifacts: flag("--artifacts DIR", "folder that gets the masked log and the writes of each run", text, ONLY_FLAG),
  accept: list(
    "--accept PATTERN",
    "known race that does not change the exit code, such as 'created pods/web-*'; repeatable",
    text,
    UNSPLIT,
  ),
  ...outputFlags,
};

export const command: Command<RaceSettings> = {
  flags,
  argument: [
    "[PROGRAM...]",
    `after --, the controller and its arguments. It gets its cluster in KUBECONFIG, and for ${KUBECONFIG_PLACEHOLDER}`,
  ],
  usage: "[flags] -- PROGRAM [ARGS]",
  examples: [
    "stalewatch race --install install.yaml --apply examples/small.yaml -- ./bin/manager",
    "stalewatch race --crd crds.yaml --scenario ./scale.sh --resource pods --delay 3s -- ./bin/manager",
  ],
  async run(settings, context) {
    const { terminal } = context;
    const program = programOf(settings, context);
    // Ctrl-C must still end the process while it waits for a pipe.
    const remark = (message: string): void => note(terminal, message);
    const installation =
      settings.installPaths.length > 0 ? await readInstallation(settings, program, remark) : undefined;
    const { types, samples } = await readTrialFiles(settings, remark, installation?.types);
    let place = placeOf(settings, terminal);
    const { goLibrary, variables } = readTraits(program, terminal.env);
    const report = async (result: RaceResult): Promise<number> => {
      const races = result.races.map((race) => ({
        ...race,
        command: commandLineOf({ ...settings, resource: race.delayed }, program, variables, terminal),
        accepted: isAccepted(race, settings.accept),
      }));
      const notTried = result.notTried.map(({ what, reason }) => ({ what, reason: masked(reason) }));
      const answer = { ...result, races, notTried, cluster: place.kind };
      const reports = races
        .filter(({ accepted }) => !accepted)
        .map((race) => renderRace(race, settings.delayMs, terminal));
      await print(terminal, settings, answer, () => reports.join("") + renderTrial(answer));
      noteAccepted(races, settings.accept, terminal);
      return reports.length > 0 ? EXIT.found : EXIT.success;
    };
    let soFar: RaceResult | undefined;
    using interruption = watchSignals(context);
    const trial = (): Promise<RaceResult> =>
      runLocalTrial({
        ...settings,
        scenario: settings.scenario,
        program,
        goLibrary,
        types,
        installation,
        samples,
        place,
        variables: terminal.env,
        signal: interruption.signal,
        note: remark,
        onProgress: (description) => terminal.err(`${oneLine(description)}\n`),
        onRace(delayed, confirmed) {
          note(terminal, `found a race with ${delayed} delayed`);
          soFar = confirmed;
        },
      });
    try {
      const result = await trial().catch((error: unknown) => {
        const better = error instanceof LackError ? downloadedPlace(error.message, terminal) : undefined;
        if (!better) throw error;
        place = better;
        return trial();
      });
      return await report(result);
    } catch (error) {
      if (interruption.signal.aborted) {
        if (soFar && settings.output === "table") await report(soFar);
        return interruption.exitCode();
      }
      if (!(error instanceof InconclusiveError)) throw error;
      terminal.err(masked(errorText(error, false)) + section("The end of its log", error.log));
      return EXIT.failure;
    }
  },
};

function noteAccepted(races: readonly ReportedRace[], patterns: readonly string[], terminal: Terminal): void {
  for (const { delayed, differences } of races.filter(({ accepted }) => accepted))
    note(terminal, `accepting a known race with ${delayed} delayed: ${differences[0]?.message}`);
  for (const pattern of unmatchedPatterns(races, patterns))
    note(terminal, `--accept ${shellQuoted(pattern)} matches no race of this trial: remove it if that race is fixed`);
}

function programOf(
  { samplePaths, scenario, installPaths, workload, context }: RaceSettings,
  { allArguments, afterDashes = [] }: Context,
): readonly string[] {
  if (!afterDashes[0] || allArguments.length > afterDashes.length) {
    throw new UsageError("no program, or a word before --", "put the controller and its arguments after --");
  }
  if (samplePaths.length === 0 && scenario === undefined)
    throw new UsageError("no scenario", "use --apply or --scenario");
  if (installPaths.length > 0 && context !== undefined)
    throw new UsageError("--install would change the cluster of --context for all its users", "use --crd there");
  if (installPaths.length === 0 && workload !== undefined)
    throw new UsageError("--workload names a Deployment of --install", "add --install");
  requireKubeconfigOfTrial("program", afterDashes.join(" "));
  requireKubeconfigOfTrial("scenario", scenario ?? "");
  return afterDashes;
}

const OTHER_KUBECONFIG =
  /(?:^|[\s;&|(])(?:--?kubeconfig[ =]|KUBECONFIG=)(?! *["']?(?:\{kubeconfig\}|\$\{?KUBECONFIG\b))/;

function requireKubeconfigOfTrial(who: string, commandLine: string): void {
  if (!OTHER_KUBECONFIG.test(commandLine)) return;
  const remedy = `pass ${KUBECONFIG_PLACEHOLDER} instead of the path`;
  throw new UsageError(`the ${who} would use another kubeconfig than that of the trial`, remedy);
}

function downloadedPlace(reason: string, terminal: Terminal): TrialPlace | undefined {
  const binaries = downloadedBinaries(terminal.env);
  if (binaries) note(terminal, `${reason}, so using ${binaries["kube-apiserver"]} from setup-envtest`);
  return binaries && { kind: "control-plane", binaries };
}

function placeOf({ context, installPaths }: RaceSettings, terminal: Terminal): TrialPlace {
  const binaries = namedBinaries(terminal.env);
  if (context !== undefined) return { kind: "existing", context };
  if (binaries) return { kind: "control-plane", binaries };
  const downloaded =
    installPaths.length > 0 &&
    downloadedPlace("the embedded API server would skip the roles and webhooks of --install", terminal);
  if (downloaded) return downloaded;
  const how = "export KUBEBUILDER_ASSETS=$(setup-envtest use -p path)";
  note(
    terminal,
    `using the embedded API server, which has few built-in types and sets no defaults of CRDs. For a real one: ${how}`,
  );
  return { kind: "embedded" };
}

/** `ofProgram` are the variables that the program reads. */
function commandLineOf(
  settings: RaceSettings,
  program: readonly string[],
  ofProgram: Terminal["env"],
  { env }: Terminal,
): string {
  const { typePaths, samplePaths, scenario, context, resource, delayMs, settleMs } = settings;
  const times = {
    delay: formatDuration(delayMs),
    settle: settleMs === undefined ? undefined : formatDuration(settleMs),
  };
  const installation = { install: settings.installPaths, workload: settings.workload };
  const values = { ...installation, crd: typePaths, apply: samplePaths, scenario, context, resource, ...times };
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

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

interface Interruption extends Disposable {
  readonly signal: AbortSignal;
  /** As in a shell. */
  exitCode(): number;
}

/** A second signal must not end this process before it has stopped the others, which the terminal does not reach. */
function watchSignals({ signal, terminal }: Context): Interruption {
  const controller = new AbortController();
  let received: NodeJS.Signals | undefined;
  const stop = (name: NodeJS.Signals): void => {
    if (received) return;
    received = name;
    note(terminal, "stopping, and removing what the trial has created");
    controller.abort();
  };
  // Ctrl-C also ends the reader of `2>&1 | tee`. The next note must not end this process.
  const stopOnClosedPipe = (): void => stop("SIGPIPE");
  if (!signal) {
    for (const name of SIGNALS) process.on(name, stop);
    process.stderr.on("error", stopOnClosedPipe);
  }
  return {
    signal: signal ?? controller.signal,
    exitCode: () => 128 + constants.signals[received ?? "SIGINT"],
    [Symbol.dispose]() {
      for (const name of SIGNALS) process.off(name, stop);
      process.stderr.off("error", stopOnClosedPipe);
    },
  };
}
