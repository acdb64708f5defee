// Runs a command of `stalewatch`, and prints the CPU seconds that it took, without the start of Node. Arguments: those of the command.
import { main, type Terminal } from "../../src/cli/index.ts";

const terminal: Terminal = {
  out: () => {},
  err: () => {},
  stdin: process.stdin,
  env: {},
  color: false,
  interactive: false,
  columns: 100,
};

const argv = process.argv.slice(2);
// Loads the code of the command.
await main([argv[0] ?? "", "--help"], { terminal });
const before = process.cpuUsage();
const code = await main(argv, { terminal });
if (code !== 0) throw new Error(`stalewatch ${argv.join(" ")} exited with code ${code}`);
const { user, system } = process.cpuUsage(before);
process.stdout.write(`${(user + system) / 1e6}\n`);
