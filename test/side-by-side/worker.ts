// Runs the command lines of one version, one after the other. Arguments: its folder, and the ports that it may connect to.
import { subscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { join } from "node:path";
import { mock } from "node:test";
import type * as Cli from "../../src/cli/main.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";

export interface Request {
  readonly argv: readonly string[];
  /** The date that the command reads. */
  readonly now: number;
  readonly stdin?: string;
  /** A command that only reads its flags and their files, and then succeeds. */
  readonly skipped?: string;
}

export interface Response {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Only a command that hangs needs this long. */
const LIMIT_MS = 60_000;

const [folder = "", ...ports] = process.argv.slice(2);
const { commands, main } = (await import(join(folder, "src/cli/main.ts"))) as typeof Cli;

/** Ends the process before it connects to a server that the suite has not started. */
function allowOnlyOwnServers(): void {
  subscribe("net.client.socket", (message) => {
    (message as { socket: Socket }).socket.on("connectionAttempt", (address, port) => {
      if (address === "127.0.0.1" && ports.includes(String(port))) return;
      process.stderr.write(`refused to connect to ${address}:${port}, which is not a server of the suite\n`);
      process.exit(1);
    });
  });
}

/** Replaces a command with one that only reads its flags and their files. Returns undefined if the version lacks it. */
async function skip(command: string | undefined): Promise<{ restore(): void } | undefined> {
  const loaded = await commands.find(({ name }) => name === command)?.load();
  return loaded && mock.method(loaded.command as { run(): Promise<number> }, "run", () => Promise.resolve(0)).mock;
}

async function run({ argv, now, stdin, skipped }: Request): Promise<Response> {
  const replaced = await skip(skipped);
  // `doctor` asks the sidecar at this address.
  const terminal = memoryTerminal({ STALEWATCH_STATUS_BIND_ADDRESS: process.env["SIDECAR_ADDRESS"] ?? "" }, stdin);
  mock.timers.setTime(now);
  const code = await main(argv, { terminal, signal: AbortSignal.timeout(LIMIT_MS) });
  replaced?.restore();
  return { code, stdout: terminal.stdout(), stderr: terminal.stderr() };
}

allowOnlyOwnServers();
// `race` starts a control plane and other programs, which the check of connections does not cover.
await skip("race");
mock.timers.enable({ apis: ["Date"] });
process.on("message", (request: Request) => void run(request).then((response) => process.send?.(response)));
process.on("disconnect", () => process.exit());
