// cli/: commands, flags and tables.
// Start with main.ts and commands/.
export { main } from "./main.ts";
export type { Terminal } from "./terminal.ts";
