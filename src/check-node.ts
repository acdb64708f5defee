// The build makes every entry point of the package load this file first. Otherwise an old Node fails later, at a function that it lacks.
import { StalewatchError } from "./library/base/errors.ts";

if (Number.parseInt(process.versions.node, 10) < 26) {
  throw new StalewatchError(
    "UNSUPPORTED_NODE",
    `stalewatch needs Node 26 or newer, but this is Node ${process.versions.node}`,
    "use Node 26, as in npx -p node@26 node FILE",
  );
}
