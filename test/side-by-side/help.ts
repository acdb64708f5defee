import { matchesIn } from "../released/matches-in.ts";
import type { Version } from "./version.ts";

interface CommandHelp {
  /** By long and short name: the placeholder of the value, such as `FILE`, or "" for a switch. */
  readonly flags: ReadonlyMap<string, string>;
  readonly text: string;
}

/** By the name of the command. */
export type Help = ReadonlyMap<string, CommandHelp>;

/** Reads the commands and flags that a version offers. */
export async function helpOf(version: Version): Promise<Help> {
  const print = async (...argv: readonly string[]): Promise<string> => (await version.run({ argv, now: 0 })).stdout;
  const help = new Map<string, CommandHelp>();
  for (const name of matchesIn(await print("--help"), /^ {2}([a-z]+) {2}/gm)) {
    const text = await print(name, "--help");
    const flags = new Map<string, string>();
    for (const [, short, long = "", value = ""] of text.matchAll(/^ {2}(?:(-\w), )?(--[\w-]+)(?: (\S+))?/gm)) {
      flags.set(long, value);
      if (short !== undefined) flags.set(short, value);
    }
    help.set(name, { flags, text });
  }
  return help;
}
