// The build makes every entry point of the package load this file first. Otherwise an old Node fails later, at a function that it lacks.
import { StalewatchError } from "./library/base/errors.ts";

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
if (major < 22 || (major === 22 && minor < 19)) {
  throw new StalewatchError(
    "UNSUPPORTED_NODE",
    `stalewatch needs Node 22.19 or newer, but this is Node ${process.versions.node}`,
    "use Node 24, as in npx -p node@24 node FILE",
  );
}
