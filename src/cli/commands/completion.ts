import { allChecks } from "../../checks/index.ts";
import { alerts } from "../../alerting/index.ts";
import { takesValue } from "../arguments.ts";
import type { Command, CommandEntry } from "./definition.ts";
import { EXIT, unknownName } from "../errors.ts";
import { type FlagTable, nameOf } from "../flags/definition.ts";

/** The words that can follow a command. */
interface Words {
  readonly name: string;
  readonly flags: readonly string[];
  readonly args: readonly string[];
  /** The values of `--output`. */
  readonly formats: readonly string[];
  /** `-n` and `--namespace`, for each flag that takes the next word. */
  readonly withValue: readonly string[];
}

/** The scripts contain all words, so that a tab starts no process. */
const SHELLS: ReadonlyMap<string, (commands: readonly Words[]) => string> = new Map([
  ["bash", bash],
  [
    "zsh",
    (commands) =>
      `autoload -Uz compinit bashcompinit\n(( $+functions[compdef] )) || compinit\nbashcompinit\n${bash(commands)}`,
  ],
  ["fish", fish],
]);

const ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  explain: [...allChecks.map(({ id }) => id), ...alerts.map(({ name }) => name)],
  completion: [...SHELLS.keys()],
};

export const command: Command<object> = {
  argument: ["<SHELL>", "bash, zsh or fish"],
  flags: {},
  examples: ["stalewatch completion bash"],
  async run(_, { terminal, commands, argument: shell = "" }) {
    const render = SHELLS.get(shell);
    if (!render) throw unknownName("unknown shell", shell, [...SHELLS.keys()], "use bash, zsh or fish");
    terminal.out(render(await Promise.all(commands.map(wordsOf))));
    return EXIT.success;
  },
};

async function wordsOf({ name, load }: CommandEntry): Promise<Words> {
  const { flags } = (await load()).command as { flags: FlagTable };
  const offered = Object.values(flags).filter(({ only }) => only !== "file");
  return {
    name,
    flags: [...offered.map(nameOf), "help"],
    args: ARGUMENTS[name] ?? [],
    formats: offered.find((flag) => nameOf(flag) === "output")?.choices ?? [],
    withValue: offered.filter(takesValue).flatMap(({ usage }) => usage.match(/(?<!\S)-[\w-]+/g) ?? []),
  };
}

/** The flags that users put before the command, as with kubectl. */
const LEADING_FLAGS = ["namespace", "all-namespaces", "context", "kubeconfig"];

function bash(commands: readonly Words[]): string {
  const cases = commands.map(({ name, flags, args, formats }) => {
    return `      ${name}) flags="${longFlags(flags)}" names="${args.join(" ")}" formats="${formats.join(" ")}"; break ;;`;
  });
  const withValue = [...new Set(commands.flatMap((words) => words.withValue))].join("|");
  // bash makes the = of a flag a word of its own.
  return `_stalewatch() {
  local flags="${longFlags([...LEADING_FLAGS, "help"])}" names="${commands.map(({ name }) => name).join(" ")}" formats=""
  local word="\${COMP_WORDS[COMP_CWORD]}" before="\${COMP_WORDS[COMP_CWORD-1]}" i
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "\${COMP_WORDS[i-1]}" in =|${withValue}) continue ;; esac
    case "\${COMP_WORDS[i]}" in
${cases.join("\n")}
    esac
  done
  case "$before" in
    -o|--output) names=$formats ;;
    ${withValue}) names="" ;;
    *) [[ $word == -* ]] && names=$flags ;;
  esac
  COMPREPLY=($(compgen -W "$names" -- "$word"))
}
complete -o default -F _stalewatch stalewatch
`;
}

function longFlags(names: readonly string[]): string {
  return names.map((name) => `--${name}`).join(" ");
}

function fish(commands: readonly Words[]): string {
  const hasNoCommand = `-n "not __fish_seen_subcommand_from ${commands.map(({ name }) => name).join(" ")}"`;
  const lines = commands.flatMap(({ name, flags, args, formats }) => {
    const hasCommand = `-n "__fish_seen_subcommand_from ${name}"`;
    return [
      `-f ${hasNoCommand} -a ${name}`,
      `${hasCommand} ${flags.map((flag) => `-l ${flag}`).join(" ")}`,
      ...(args.length > 0 ? [`-f ${hasCommand} -a "${args.join(" ")}"`] : []),
      ...(formats.length > 0 ? [`-x ${hasCommand} -s o -l output -a "${formats.join(" ")}"`] : []),
    ];
  });
  const leading = `${hasNoCommand} ${LEADING_FLAGS.map((flag) => `-l ${flag}`).join(" ")}`;
  return [leading, ...lines].map((line) => `complete -c stalewatch ${line}\n`).join("");
}
