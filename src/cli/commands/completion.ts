import { allChecks } from "../../monitor/checks/index.ts";
import { alerts } from "../../monitor/mixin/index.ts";
import type { Command, CommandEntry } from "./definition.ts";
import { EXIT, unknownName } from "../errors.ts";
import { type FlagTable, nameOf } from "../flags/definition.ts";

/** The words that can follow a command. */
interface Words {
  readonly name: string;
  readonly flags: readonly string[];
  readonly args: readonly string[];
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
  const names = Object.values(flags)
    .filter(({ only }) => only !== "file")
    .map(nameOf);
  return { name, flags: [...names, "help"], args: ARGUMENTS[name] ?? [] };
}

function bash(commands: readonly Words[]): string {
  const cases = commands.map(({ name, flags, args }) => {
    return `    ${name}) flags="${flags.map((flag) => `--${flag}`).join(" ")}" names="${args.join(" ")}" ;;`;
  });
  return `_stalewatch() {
  local flags=--help names="" word="\${COMP_WORDS[COMP_CWORD]}"
  case "\${COMP_WORDS[1]}" in
${cases.join("\n")}
  esac
  [ "$COMP_CWORD" = 1 ] && names="${commands.map(({ name }) => name).join(" ")}"
  [[ $word == -* ]] && names=$flags
  COMPREPLY=($(compgen -W "$names" -- "$word"))
}
complete -o default -F _stalewatch stalewatch
`;
}

function fish(commands: readonly Words[]): string {
  const lines = commands.flatMap(({ name, flags, args }) => [
    `-f -n __fish_use_subcommand -a ${name}`,
    `-n "__fish_seen_subcommand_from ${name}" ${flags.map((flag) => `-l ${flag}`).join(" ")}`,
    ...(args.length > 0 ? [`-f -n "__fish_seen_subcommand_from ${name}" -a "${args.join(" ")}"`] : []),
  ]);
  return lines.map((line) => `complete -c stalewatch ${line}\n`).join("");
}
