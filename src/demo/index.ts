// `npm run demo`, which plays one fault after another on the embedded API server, and shows what Stalewatch says about
// each.
//
// Start with demo.ts.
export type { WrappedProgram } from "./commands.ts";
export { runDemo } from "./demo.ts";
