// The `stalewatch` command. commands/ has one file per subcommand, flags/ declares their flags, and tables/ prints
// their results. The larger commands have their own folders: doctor/, wait/ and race/.
//
// Start with main.ts, and then read any file in commands/.
export { main } from "./main.ts";
export type { Terminal } from "./terminal.ts";
