import { constants } from "node:os";
import type { Context } from "../commands/definition.ts";
import { note } from "../terminal.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

export interface Interruption extends Disposable {
  readonly signal: AbortSignal;
  /** As in a shell. */
  exitCode(): number;
}

/** A second signal must not end this process before it has stopped the others, which the terminal does not reach. */
export function watchSignals({ signal, terminal }: Context): Interruption {
  const controller = new AbortController();
  let received: NodeJS.Signals | undefined;
  const stop = (name: NodeJS.Signals): void => {
    if (received) return;
    received = name;
    note(terminal, "stopping, and removing what the trial created");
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
