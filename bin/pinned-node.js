// Gets Node 24 through npm, for a machine whose Node is not supported. pinned-node.json repeats the pins of package-lock.json.
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import { exitWithSignal, replaceProcess, runChild } from "./child.js";

/** @typedef {{ name: string, version: string, integrity: string }} Pin */

const DOWNLOAD_PREFIX = "download-";
const ABANDONED_AFTER_MS = 3_600_000;

/**
 * Runs this command line with the pinned Node, and exits as it does. Returns only if that is turned off or not possible.
 *
 * @returns {Promise<void>}
 */
export async function runWithPinnedNode() {
  if (!["", "true", "1"].includes(process.env.STALEWATCH_DOWNLOAD_NODE ?? "")) return;
  const pins = JSON.parse(fs.readFileSync(new URL("pinned-node.json", import.meta.url), "utf8"));
  const pin = pins[`${process.platform}-${process.arch}`];
  if (!pin) return;
  console.error(
    `note: Node ${process.versions.node} is not supported, so Stalewatch uses Node ${pin.version} from npm (STALEWATCH_DOWNLOAD_NODE=false turns this off)`,
  );
  try {
    await replaceProcess(await findOrDownload(pin), [...process.execArgv, ...process.argv.slice(1)]);
  } catch (error) {
    console.error(`note: cannot get ${pin.name}@${pin.version}: ${error.message}`);
  }
}

/**
 * @param {Pin} pin
 * @returns {Promise<string>} The path of the program.
 */
async function findOrDownload(pin) {
  const inClone = fileURLToPath(new URL(`../node_modules/${pin.name}/bin/node`, import.meta.url));
  if (isNode24(inClone)) return inClone;
  const folders = cacheFolders();
  for (const folder of folders) {
    if (!createPrivateFolder(folder)) continue;
    const node = join(folder, `${pin.name}-${pin.version}`);
    const isWritable = succeeds(() => fs.accessSync(folder, fs.constants.W_OK));
    if (isWritable) succeeds(() => removeAbandonedDownloads(folder)); // another start may remove them first
    if (isNode24(node)) return node;
    if (!isWritable) continue;
    await download(pin, node);
    return node;
  }
  throw new Error(`no writable folder that belongs only to this user: tried ${folders.join(" and ")}`);
}

/** @returns {string[]} The user's cache, and a temporary folder for users without a writable home. */
function cacheFolders() {
  const { XDG_CACHE_HOME: cache = "", HOME: home = "" } = process.env;
  const base = [cache, join(home, ".cache")].find((path) => isAbsolute(path));
  return [...(base ? [join(base, "stalewatch/node")] : []), join(tmpdir(), `stalewatch-node-${process.getuid()}`)];
}

/**
 * @param {string} folder
 * @returns {boolean} False if the folder cannot be created, or if another user could put a program there.
 */
function createPrivateFolder(folder) {
  if (!succeeds(() => fs.mkdirSync(folder, { recursive: true, mode: 0o700 }))) return false;
  const stats = fs.lstatSync(folder);
  return stats.isDirectory() && stats.uid === process.getuid() && (stats.mode & 0o022) === 0;
}

/**
 * Each start downloads into its own folder and then renames the program, so no other start sees a part of it.
 *
 * @param {Pin} pin
 * @param {string} destination
 * @returns {Promise<void>}
 */
async function download(pin, destination) {
  const folder = fs.mkdtempSync(join(dirname(destination), DOWNLOAD_PREFIX));
  let interruption;
  try {
    const { code, received, stdout } = await install(pin, folder);
    interruption = received;
    if (code !== 0) throw new Error(`npm failed with ${/"code": "(\w+)"/.exec(stdout)?.[1] ?? `exit code ${code}`}`);
    const node = join(folder, "node_modules", pin.name, "bin/node");
    if (!isNode24(node)) throw new Error(`it does not run on this system, or not in ${dirname(destination)}`);
    fs.renameSync(node, destination);
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
    if (interruption) exitWithSignal(interruption);
  }
}

/**
 * Installs from a lockfile, so that npm verifies the checksum.
 *
 * @param {Pin} pin
 * @param {string} folder
 * @returns {ReturnType<typeof runChild>}
 */
function install({ name, version, integrity }, folder) {
  const manifest = { dependencies: { [name]: version } };
  const packages = { "": manifest, [`node_modules/${name}`]: { version, integrity } };
  fs.writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  fs.writeFileSync(join(folder, "package-lock.json"), JSON.stringify({ lockfileVersion: 3, packages }));
  const flags = [
    "--json",
    "--ignore-scripts",
    "--no-audit",
    "--no-update-notifier",
    "--no-global", // a script of npm install --global inherits that flag
    `--cache=${join(folder, "cache")}`, // npm's own cache may be read-only
    "--fetch-retry-mintimeout=500", // without a network, npm would retry for 70 s
    "--fetch-retry-maxtimeout=2000",
  ];
  const env = { ...process.env, PATH: [process.env.PATH, dirname(process.execPath)].filter(Boolean).join(delimiter) };
  // After any other signal, npm waits for its requests.
  const killSignal = "SIGKILL";
  return runChild("npm", ["ci", ...flags], { cwd: folder, env, killSignal, stdio: ["ignore", "pipe", "ignore"] });
}

/** @param {string} folder Contains the downloads of starts that were killed. */
function removeAbandonedDownloads(folder) {
  for (const name of fs.readdirSync(folder).filter((entry) => entry.startsWith(DOWNLOAD_PREFIX))) {
    const path = join(folder, name);
    if (Date.now() - fs.statSync(path).mtimeMs > ABANDONED_AFTER_MS) fs.rmSync(path, { recursive: true, force: true });
  }
}

/**
 * @param {string} path
 * @returns {boolean}
 */
function isNode24(path) {
  return spawnSync(path, ["--version"], { encoding: "utf8" }).stdout?.startsWith("v24.") ?? false;
}

/**
 * @param {() => unknown} action
 * @returns {boolean}
 */
function succeeds(action) {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}
