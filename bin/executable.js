// The entry point of the single executable. Its assets are files of the package, of which it compiles only those that a command needs.
import { posix } from "node:path";
import { getAsset } from "node:sea";
import { compileFunction } from "node:vm";
import { configureV8 } from "./v8-flags.js";

/** @type {Map<string, { exports: object }>} */
const modules = new Map();

/**
 * @param {string} path The name of an asset that is a CommonJS module.
 * @returns {object} Its exports.
 */
function load(path) {
  const known = modules.get(path);
  if (known) return known.exports;
  const loaded = { exports: {} };
  modules.set(path, loaded);
  const folder = posix.dirname(path);
  const scope = {
    module: loaded,
    exports: loaded.exports,
    // In a single executable, `require` knows only the modules of Node.
    require: (name) => (name.startsWith(".") ? load(posix.join(folder, name)) : require(name)),
    // No file can exist below the executable.
    __filename: posix.join(process.execPath, path),
    __dirname: posix.join(process.execPath, folder),
  };
  compileFunction(getAsset(path, "utf8"), Object.keys(scope), { filename: path })(...Object.values(scope));
  return loaded.exports;
}

if (process.argv[2] !== "version") configureV8(process.argv[2]);
// As with a top-level await, a command that never ends must not look successful.
process.exitCode = 13;
void load("dist/cli/main.cjs")
  .main(process.argv.slice(2))
  .then((code) => (process.exitCode = code));
