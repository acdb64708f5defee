// Names and helpers for the scripts that write the files of a release.
import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import manifest from "../../package.json" with { type: "json" };

export const root: string = join(import.meta.dirname, "../..");
export const version: string = manifest.version;

/** In the words of Go, which krew and registries use. */
export interface Platform {
  readonly os: string;
  readonly arch: string;
}

export const thisPlatform: Platform = { os: process.platform, arch: process.arch === "x64" ? "amd64" : process.arch };

export function archiveName({ os, arch }: Platform): string {
  return `stalewatch-${version}-${os}-${arch}.tar.gz`;
}

export function sha256(data: Uint8Array | string): string {
  return hash("sha256", data);
}

/** Resolves a path that the user has typed. npm runs scripts in the root of the repository. */
export function typedPath(path: string): string {
  return resolve(process.env["INIT_CWD"] ?? ".", path);
}

export function fail(message: string, exitCode: number = 1): never {
  console.error(`error: ${message}`);
  process.exit(exitCode);
}

/** Runs a program in the root of the repository, and returns its output. If it fails, prints that and exits. */
export function run(command: string, ...args: readonly string[]): string {
  return runIn(root, command, ...args);
}

export function runIn(cwd: string, command: string, ...args: readonly string[]): string {
  const { status, error, stdout, stderr } = spawnSync(command, args, { cwd, encoding: "utf8", maxBuffer: Infinity });
  if (status !== 0) fail(`${[command, ...args].join(" ")} failed:\n${error?.message ?? stdout + stderr}`);
  return stdout;
}

/** Returns a folder that is removed when the script exits. */
export function workFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-release-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
