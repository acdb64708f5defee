// Builds the file system that the program would see in its pod, without a container runtime.
//
// Suppose that an operator reads its certificate from /tmp/k8s-webhook-server. We write the pod's files into a scratch
// folder, bind-mount the rest of the machine's files around them, and make that folder the program's root in a mount
// namespace. The machine's own /tmp is untouched. The mounts end with the namespace, and the files with the scratch
// folder.
import fs from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileProblem } from "../../../library/base/index.ts";
import type { Scratch } from "../scratch.ts";
import { listFolder } from "./needed-paths.ts";
import { badInstallation } from "./objects.ts";

/** Mount errors are ignored, because one of the machine's files may have disappeared by now. */
const ENTER = 'mount --no-mtab --all --fstab "$0" 2>/dev/null; exec unshare "$@"';
/** Where the program can still reach the machine's files that one of the pod's folders hides. */
const MACHINE = "/stalewatch-machine";

export class PodRoot {
  readonly #scratch: Scratch;
  readonly #folder: string;
  readonly #contents: Map<string, Buffer> = new Map();
  readonly #owned: Set<string> = new Set();

  constructor(scratch: Scratch) {
    this.#scratch = scratch;
    this.#folder = join(scratch.path, "root");
  }

  /** Returns where a path of the container is on this machine. That is always within the folder. */
  locate(path: string): string {
    return join(this.#folder, withoutLinks(resolve("/", path)));
  }

  /** Writes a file atomically, and only if its content changed. */
  write(path: string, content: Buffer, mode: number = 0o644): void {
    if (this.#contents.get(path)?.equals(content)) return;
    this.#contents.set(path, content);
    const draft = join(this.#scratch.path, "draft");
    fs.rmSync(draft, { force: true });
    fs.writeFileSync(draft, content);
    fs.chmodSync(draft, mode);
    try {
      fs.mkdirSync(this.locate(dirname(path)), { recursive: true });
      fs.renameSync(draft, join(this.locate(dirname(path)), basename(path)));
    } catch (error) {
      throw badInstallation(`cannot mount ${path}: ${fileProblem(error)}`, "fix the container's volumes");
    }
  }

  /** Removes a file that `write` has written. */
  remove(path: string): void {
    if (this.#contents.delete(path))
      fs.rmSync(join(this.locate(dirname(path)), basename(path)), { force: true, recursive: true });
  }

  hasWritten(path: string): boolean {
    return this.#contents.has(path);
  }

  /** Makes a folder belong to the pod, so that the machine's files below it are hidden. */
  own(path: string): void {
    this.#owned.add(withoutLinks(path));
    if (!fs.existsSync(this.locate(path))) fs.mkdirSync(this.locate(path), { recursive: true });
  }

  /** Returns the path by which the program reaches a file of the machine, even if a folder of the pod hides it. */
  reach(path: string): string {
    return this.#isOwned(path) ? join(MACHINE, withoutLinks(path)) : path;
  }

  /**
   * Makes these paths from the machine visible inside the pod's own folders, unless the pod has a file there. We use
   * symlinks rather than mounts, so a program that empties such a folder only removes the links.
   */
  link(paths: readonly string[]): void {
    const hidden = paths
      .map((path) => join(withoutLinks(dirname(path)), basename(path)))
      .filter((path) => this.#isOwned(dirname(path)) && !fs.existsSync(join(this.#folder, path)));
    const outermost = hidden.filter((path) => !hidden.some((other) => path !== other && isWithin(path, other)));
    for (const path of new Set(outermost)) {
      fs.mkdirSync(join(this.#folder, dirname(path)), { recursive: true });
      fs.symlinkSync(join(MACHINE, path), join(this.#folder, path));
    }
  }

  /** Returns the words that run a program with this root. The mounts exist only in its namespace, and end with it. */
  enter(unshare: readonly string[], workingFolder: string): readonly string[] {
    const machine = join(this.#folder, MACHINE);
    fs.mkdirSync(machine);
    const table = this.#scratch.write(
      "fstab",
      [
        // This folder is itself on the machine, so make it unbindable, or its mounts would appear again inside it.
        mountLine(this.#folder, this.#folder, "bind,unbindable"),
        mountLine("/", machine, "rbind"),
        ...this.#addMountPoints("/"),
      ].join(""),
    );
    return [...unshare, "sh", "-c", ENTER, table, `--root=${this.#folder}`, `--wd=${this.reach(workingFolder)}`, "--"];
  }

  #isOwned(path: string): boolean {
    const real = withoutLinks(path);
    return [...this.#owned].some((folder) => isWithin(real, folder));
  }

  /** Adds the entries of the machine's `folder` that the pod does not replace. Returns their lines for fstab. */
  #addMountPoints(folder: string): readonly string[] {
    const own = new Set(fs.readdirSync(join(this.#folder, folder)));
    return listFolder(folder).flatMap((entry) => {
      const source = join(folder, entry.name);
      const target = join(this.#folder, source);
      if (own.has(entry.name))
        return entry.isDirectory() && !this.#owned.has(source) ? this.#addMountPoints(source) : [];
      if (entry.isSymbolicLink()) {
        fs.symlinkSync(fs.readlinkSync(source), target);
        return [];
      }
      if (entry.isDirectory()) fs.mkdirSync(target);
      else fs.writeFileSync(target, "");
      return mountLine(source, target, "rbind");
    });
  }
}

export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

function mountLine(source: string, target: string, options: string): string {
  return `${escapeField(source)} ${escapeField(target)} none ${options}\n`;
}

/**
 * Resolves symlinks in the part of the path that exists. /var/run usually links to /run, and the pod's files must be at
 * both.
 */
function withoutLinks(path: string): string {
  return fs.existsSync(path) ? fs.realpathSync(path) : join(withoutLinks(dirname(path)), basename(path));
}

function escapeField(path: string): string {
  return path.replaceAll(/[ \t\n\\]/g, (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, "0")}`);
}
