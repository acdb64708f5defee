// demo/: the demo.
// Start with demo.ts.
export type { WrappedProgram } from "./commands.ts";
export { runDemo } from "./demo.ts";
