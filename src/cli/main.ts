import { Command as Parser, CommanderError, type Option } from "commander";
import { oneLine } from "../library/base/index.ts";
import { isSecretFlag, withCommandFirst, withLongFlags } from "./arguments.ts";
import type { Command, CommandEntry } from "./commands/definition.ts";
import { errorText, EXIT, exitCodeOf, unknownName, UsageError } from "./errors.ts";
import { declareFlags } from "./flags/definition.ts";
import { readSettings } from "./flags/settings.ts";
import { note, systemTerminal, type Terminal, warn } from "./terminal.ts";

type AnyCommand = Command<Record<string, never>>;

/** The commands under the headings of the help. */
const COMMANDS_BY_TASK: Readonly<Record<string, readonly CommandEntry[]>> = {
  "Find stale caches": [
    {
      name: "lag",
      summary: "Show cache lag, and how long controllers take to react",
      load: () => import("./commands/lag.ts"),
    },
    {
      name: "race",
      summary: "Find out how a controller misbehaves when its cache is stale",
      load: () => import("./commands/race.ts"),
    },
  ],
  "Check controllers": [
    {
      name: "controllers",
      summary: "Show which controllers have stopped reacting to changes",
      load: () => import("./commands/controllers.ts"),
    },
    {
      name: "tune",
      summary: "Find out why a controller is busy, and which setting to change",
      load: () => import("./commands/tune.ts"),
    },
  ],
  "Check Jobs": [
    {
      name: "jobs",
      summary: "List stuck and failed Jobs in a cluster or in files",
      load: () => import("./commands/jobs.ts"),
    },
    {
      name: "cronjobs",
      summary: "List CronJobs with their last and next runs",
      load: () => import("./commands/cronjobs.ts"),
    },
    {
      name: "wait",
      summary: "Wait for Jobs, and explain any that fail or get stuck",
      load: () => import("./commands/wait.ts"),
    },
  ],
  "Monitor a cluster": [
    {
      name: "run",
      summary: "Run the sidecar, a monitor that serves metrics and a status page",
      load: () => import("./commands/run.ts"),
    },
    {
      name: "doctor",
      summary: "Check the setup: permissions, scrapes, alerts, clocks and tracing",
      load: () => import("./commands/doctor.ts"),
    },
    { name: "rules", summary: "Print the alert rules with your settings", load: () => import("./commands/rules.ts") },
    {
      name: "dashboards",
      summary: "Print the Grafana dashboards with your settings",
      load: () => import("./commands/dashboards.ts"),
    },
  ],
  "Record an incident": [
    { name: "record", summary: "Save watch events to a file, for replay", load: () => import("./commands/record.ts") },
    {
      name: "replay",
      summary: "Show when problems began and ended in a recording",
      load: () => import("./commands/replay.ts"),
    },
  ],
  "Other commands": [
    { name: "demo", summary: "Show Stalewatch at work, without a cluster", load: () => import("./commands/demo.ts") },
    { name: "explain", summary: "Explain a check, a reason or an alert", load: () => import("./commands/explain.ts") },
    { name: "version", summary: "Print version information", load: () => import("./commands/version.ts") },
    {
      name: "completion",
      summary: "Print a shell completion script",
      load: () => import("./commands/completion.ts"),
    },
  ],
};

/** All commands, in the order of the help. */
export const commands: readonly CommandEntry[] = Object.values(COMMANDS_BY_TASK).flat();

export interface MainOptions {
  readonly terminal?: Terminal;
  readonly signal?: AbortSignal;
}

/** Runs a command line and returns its exit code. Never throws and never exits the process. */
export async function main(argv: readonly string[], options: MainOptions = {}): Promise<number> {
  const terminal = options.terminal ?? systemTerminal();
  try {
    return await dispatch(argv, { ...options, terminal });
  } catch (error) {
    terminal.err(errorText(error, isDebug(argv, terminal)));
    return exitCodeOf(error);
  }
}

async function dispatch(argv: readonly string[], { terminal, signal }: MainOptions & { terminal: Terminal }) {
  const isVersion = argv[0] === "--version" || argv[0] === "-V";
  let args = isVersion ? ["version", ...argv.slice(1)] : await withCommandFirst(argv, commands);
  const selected = args[0] === "help" ? args[1] : args[0];
  const program = programOf(terminal);
  let exitCode: number = EXIT.success;
  const entry = commands.find(({ name }) => name === selected);
  const parser = program.commands.find((other) => other.name() === selected);
  if (entry && parser) {
    const command = (await entry.load()).command as AnyCommand;
    declare(parser, command);
    args = withLongFlags(args, command.flags);
    parser.action(async () => {
      if (parser.args.length > 0 && args.some((word) => /^--token=bearer$/i.test(word))) throw strayCredential();
      const settings = await settingsOf(command, parser, terminal);
      const { args: allArguments } = parser;
      const afterDashes = args.includes("--") ? args.slice(args.indexOf("--") + 1) : undefined;
      const context = { terminal, commands, argument: allArguments[0], allArguments, afterDashes, signal };
      exitCode = await command.run(settings, context);
    });
  }
  try {
    await program.parseAsync(args.length === 0 ? ["--help"] : args, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return EXIT.success;
    if (args.length > 1 && selected?.startsWith("-")) throw new UsageError("no command", "see stalewatch --help");
    if (error.code === "commander.excessArguments" && args.some(isSecretFlag)) throw strayCredential();
    throw usageError(error, program, selected, terminal);
  }
  return exitCode;
}

/** Returns a parser with all commands but without their flags, so that no command is loaded. */
function programOf(terminal: Terminal): Parser {
  const program = strict(new Parser("stalewatch"), terminal)
    .description("Finds stale caches, stopped controllers and stuck Jobs in Kubernetes.")
    .usage("COMMAND [flags]")
    .addHelpText("after", '\nNew here? Start with "stalewatch demo".')
    .addHelpText("after", 'Use "stalewatch COMMAND --help" for the flags and examples of a command.');
  for (const [task, entries] of Object.entries(COMMANDS_BY_TASK)) {
    program.commandsGroup(`${task}:`);
    for (const { name, summary } of entries) strict(program.command(name), terminal).description(summary);
  }
  // This command joins the last group.
  return program.helpCommand("help [COMMAND]", "Show help for a command");
}

/** The argument may be the end of a value such as `Bearer TOKEN`, so no message must quote it. */
function strayCredential(): UsageError {
  return new UsageError("unexpected argument, which may be a credential", "put quotes around a value with spaces");
}

/** Reads the settings of a command, and prints each remark about them once. */
async function settingsOf(command: AnyCommand, parser: Parser, terminal: Terminal): Promise<Record<string, never>> {
  const { flags, fileFlags } = command;
  const [notes, warnings] = [new Set<string>(), new Set<string>()];
  const settings = await readSettings(flags, {
    options: parser.opts(),
    env: terminal.env,
    fileFlags,
    remarks: { note: (message) => notes.add(message), warn: (message) => warnings.add(message) },
  });
  const log = command.openLog?.(settings, terminal);
  for (const message of notes) {
    if (log) log.info(`note: ${message}`);
    else note(terminal, message);
  }
  for (const message of warnings) {
    if (log) log.warn(message);
    else warn(terminal, message);
  }
  return settings;
}

function declare(parser: Parser, { flags, argument, usage, examples }: AnyCommand): void {
  if (argument) parser.argument(...argument);
  parser.usage(usage ?? `${argument ? `${argument[0].replace(/^<(.*)>$/, "$1")} ` : ""}[flags]`);
  declareFlags(parser, flags);
  const title = examples.length === 1 ? "Example" : "Examples";
  parser.addHelpText("after", `\n${title}:\n${examples.map((example) => `  ${example}`).join("\n")}`);
}

/** Makes commander throw errors instead of exiting, and reject unknown arguments. */
function strict(parser: Parser, terminal: Terminal): Parser {
  return parser
    .exitOverride()
    .showSuggestionAfterError(false)
    .allowExcessArguments(false)
    .helpOption("-h, --help", "show this help")
    .configureHelp({
      minWidthToWrap: 30, // the longest flag leaves 35 of 80 columns
      styleTitle: (title) => (title === "Options:" ? "Flags:" : title),
      optionTerm: ({ flags }) => flags.replace(" [true|false]", "").replace(/<(.*)>/, "$1"),
    })
    .configureOutput({
      writeOut: (text) => terminal.out(text),
      writeErr: () => {}, // main prints the error
      getOutHelpWidth: () => terminal.columns,
      getOutHasColors: () => terminal.color,
    });
}

function usageError(
  error: CommanderError,
  program: Parser,
  selected: string | undefined,
  { env }: Terminal,
): UsageError {
  const parser = program.commands.find((other) => other.name() === selected);
  const help = `see stalewatch ${parser ? `${parser.name()} ` : ""}--help`;
  if (error.code === "commander.unknownOption") return unknownFlag(error, parser ?? program, help);
  if (!parser && selected !== undefined && !selected.startsWith("-")) {
    return unknownName(
      "unknown command",
      selected,
      commands.map(({ name }) => name),
      help,
    );
  }
  if (parser && error.code === "commander.excessArguments") {
    const argument = oneLine(parser.args.at(-1) ?? "");
    const hasNamespace = parser.options.some(({ long }) => long === "--namespace");
    const isNamespace = hasNamespace && parser.registeredArguments.length === 0 && /^[a-z0-9-]+$/.test(argument);
    let remedy = isNamespace ? `did you mean -n ${argument}?` : help;
    // npm drops the name of a flag and passes its value.
    if (env["npm_lifecycle_event"] !== undefined) remedy = "put -- before the flags, so that npm passes them on";
    return new UsageError(`unexpected argument ${argument}`, remedy);
  }
  return new UsageError(oneLine(reworded(error.message)), help);
}

function unknownFlag({ message }: CommanderError, { options }: Parser, help: string): UsageError {
  const typed = /'([^'=]*)/.exec(message)?.[1] ?? "";
  const flags = options.map((option: Option) => option.long ?? "");
  return unknownName("unknown flag", typed, [...flags, "--help"], help);
}

/** Returns a message of commander in the style of Stalewatch's own, such as `--namespace requires a value`. */
function reworded(message: string): string {
  return message
    .replace(/^error: /, "")
    .replace(/\.$/, "")
    .replaceAll(/option '(?:-\w, )?(--[\w-]+)[^']*'/g, "$1")
    .replace(/ argument missing$/, " requires a value")
    .replace(/required argument '(\w+)'/, "argument $1");
}

/** The settings themselves may be wrong, so this does not read them. */
function isDebug(argv: readonly string[], { env }: Terminal): boolean {
  const at = argv.indexOf("--log-level");
  return argv.includes("--log-level=debug") || (at >= 0 ? argv[at + 1] : env["STALEWATCH_LOG_LEVEL"]) === "debug";
}
