// Finds the host's files and folders that the program needs in order to start.
//
// Suppose that the command is `.venv/bin/python op.py`. We need the script, the whole virtual environment, and the real
// interpreter that `python` links to. We can't know what a program opens, so we collect every path in its arguments and
// variables, and follow their links.
import fs from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import type { LaunchSpec } from "../program.ts";

/** An absolute path in a flag, in a list such as PATH, or in a script for a shell. */
const ABSOLUTE_PATH = /(?<=^|[=,:\s"'<>])\/[^,:;\s"']*/g;
/** Variables in which a shell or npm records the user's current or previous folder. They don't name anything needed. */
const OF_PLACE = /^(?:PWD|OLDPWD|INIT_CWD|npm_config_local_prefix)$/;

/** Returns what the user's command line and variables name, and where their links lead. All of these exist. */
export function neededPaths({ words, env }: LaunchSpec, workingFolder: string): readonly string[] {
  const values = Object.entries(env).flatMap(([name, value]) => (OF_PLACE.test(name) ? [] : (value ?? [])));
  const texts = [...words, ...values];
  const named = [
    ...words.filter((word) => isFile(resolve(workingFolder, word))),
    ...texts.filter((text) => text.startsWith("/")),
    ...texts.flatMap((text) => text.match(ABSOLUTE_PATH) ?? []),
    ...(env["PATH"] ?? "").split(delimiter).flatMap(targetsOfLinksIn),
  ];
  const paths = new Set(named.map((path) => resolve(workingFolder, path)));
  // The loop also visits what it adds, so it follows a chain of links.
  for (const path of paths) {
    for (const next of [linkTarget(path) ?? path, ...linksAbove(path)]) paths.add(next);
  }
  return [...new Set([...paths].flatMap(neededFor))];
}

function neededFor(path: string): readonly string[] {
  // A virtual environment of Python works only as a whole.
  const above = [dirname(path), dirname(dirname(path))];
  const environment = above.find((folder) => fs.existsSync(join(folder, "pyvenv.cfg")));
  // If the file is missing, the program may be about to create it, so it needs the folder.
  const existing = [environment ?? path, dirname(path)].find((candidate) => fs.existsSync(candidate));
  return existing === undefined ? [] : [existing];
}

function isFile(path: string): boolean {
  return fs.existsSync(path) && fs.statSync(path).isFile();
}

function linksAbove(path: string): readonly string[] {
  const folder = dirname(path);
  if (folder === path) return [];
  return [...(linkTarget(folder) === undefined ? [] : [folder]), ...linksAbove(folder)];
}

function targetsOfLinksIn(folder: string): readonly string[] {
  const links = listFolder(folder).filter((entry) => entry.isSymbolicLink());
  return links.flatMap(({ name }) => linkTarget(join(folder, name)) ?? []);
}

/** Returns undefined unless the path is a symbolic link. */
function linkTarget(path: string): string | undefined {
  try {
    return resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path));
  } catch {
    return undefined;
  }
}

/** Returns no entries if the folder can't be listed, as with /root for most users. */
export function listFolder(folder: string): readonly fs.Dirent[] {
  try {
    return fs.readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
