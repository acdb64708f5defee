import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import { constants } from "node:os";
import { basename } from "node:path";
import {
  codesOf,
  endsWithin,
  fileProblem,
  oneLine,
  StalewatchError,
  systemClock,
} from "../../../library/base/index.ts";
import type { Terminal } from "../../terminal.ts";

/** A command that has started. */
export interface Child {
  readonly name: string;
  /** Resolves with its exit code, or as in a shell with 128 plus the number of the signal that has ended it. */
  readonly ended: Promise<number>;
  /** Resolves with its standard output after it has ended, if that is read. */
  readonly output?: Promise<string>;
  /** Sends SIGTERM. We never kill the command, because Helm would leave its release pending. */
  stop(): void;
}

export class CannotStartError extends StalewatchError {
  override readonly name: string = "CannotStartError";
  /** As in a shell. */
  readonly exitCode: 126 | 127;

  constructor(program: string, thrown: unknown) {
    const isMissing = codesOf(thrown).includes("ENOENT");
    const message = `cannot run ${oneLine(program)}: ${isMissing ? "command not found" : fileProblem(thrown)}`;
    super("CANNOT_START", message, "check its name, its permissions and PATH. It runs without a shell");
    this.exitCode = isMissing ? 127 : 126;
  }
}

const PASSED_SIGNALS = ["SIGINT", "SIGQUIT", "SIGTERM", "SIGHUP"] as const;
/**
 * A terminal already sends these to the command, so we don't forward them there. Some programs skip their cleanup on a
 * second one.
 */
const FROM_KEYBOARD: ReadonlySet<NodeJS.Signals> = new Set<NodeJS.Signals>(["SIGINT", "SIGQUIT"]);

/**
 * How long we wait for the output to close after the exit, because a process that the command left behind can keep it
 * open.
 */
const LAST_OUTPUT_MS = 2_000;

/**
 * Runs a command without a shell, with the standard streams of this process. Passes on signals until it has ended. With `readsOutput`, its
 * standard output is a pipe that is copied to the terminal.
 */
export async function startChild(
  words: readonly string[],
  terminal: Terminal,
  { readsOutput }: { readonly readsOutput: boolean },
): Promise<Child> {
  const { interactive } = terminal;
  const [program = "", ...args] = words;
  const child = spawn(program, args, { stdio: ["inherit", readsOutput ? "pipe" : "inherit", "inherit"] });
  const pass = (signal: NodeJS.Signals): void => {
    if (!interactive || !FROM_KEYBOARD.has(signal)) child.kill(signal);
  };
  const stopPassing = (): void => {
    for (const signal of PASSED_SIGNALS) process.off(signal, pass);
  };
  for (const signal of PASSED_SIGNALS) process.on(signal, pass);
  const ended = new Promise<number>((resolve) => {
    child.once("exit", (code, signal) => resolve(signal ? 128 + constants.signals[signal] : (code ?? 0)));
  });
  try {
    await once(child, "spawn");
  } catch (thrown) {
    stopPassing();
    throw new CannotStartError(program, thrown);
  }
  return {
    name: basename(program),
    ended: ended.finally(stopPassing),
    ...(child.stdout && { output: copyOutput(child.stdout as Socket, terminal, ended) }),
    stop: () => void child.kill("SIGTERM"),
  };
}

async function copyOutput(pipe: Socket, terminal: Terminal, ended: Promise<number>): Promise<string> {
  let output = "";
  pipe.setEncoding("utf8").on("data", (text: string) => {
    output += text;
    terminal.out(text);
  });
  const closed = new Promise((resolve) => pipe.once("close", resolve).on("error", resolve));
  await ended;
  if (!(await endsWithin(closed, LAST_OUTPUT_MS, systemClock))) pipe.unref();
  return output;
}
