// The status page's script, which runs in the browser. Start with start.ts.
export { startPage } from "./start.ts";
