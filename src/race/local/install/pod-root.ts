// A folder with the files of a pod. In a mount namespace, it becomes the root of the program, and shows the machine's files next to them.
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { fileProblem } from "../../../runtime/base/index.ts";
import type { Scratch } from "../scratch.ts";
import type { EnvVars } from "../variables.ts";
import { badInstallation } from "./objects.ts";

/** Root needs no user namespace, in which it would lose its access to the files of others. */
const WAYS_TO_UNSHARE: readonly (readonly string[])[] = [
  ["unshare", "--mount"],
  ["unshare", "--mount", "--map-root-user"],
];
/** An entry of the machine may be gone by now, so a mount may fail. */
const ENTER = 'mount --no-mtab --all --fstab "$0" 2>/dev/null; exec unshare "$@"';

/** Returns the words that run a command in a mount namespace of its own, or undefined if the system does not allow that. */
export function findUnshare(env: EnvVars): readonly string[] | undefined {
  const probe = ["sh", "-c", 'mount --no-mtab --rbind "$0" "$0" && unshare --root=/ --wd=/ true', tmpdir()];
  return WAYS_TO_UNSHARE.find(([name = "", ...flags]) => spawnSync(name, [...flags, ...probe], { env }).status === 0);
}

export class PodRoot {
  readonly #scratch: Scratch;
  readonly #folder: string;
  readonly #contents: Map<string, Buffer> = new Map();

  constructor(scratch: Scratch) {
    this.#scratch = scratch;
    this.#folder = join(scratch.path, "root");
  }

  /** Returns where a path of the container is on this machine. That is always within the folder. */
  locate(path: string): string {
    return join(this.#folder, withoutLinks(resolve("/", path)));
  }

  /** The program never reads half of a file, and sees no change unless there is one. */
  write(path: string, content: Buffer): void {
    if (this.#contents.get(path)?.equals(content)) return;
    this.#contents.set(path, content);
    const draft = join(this.#scratch.path, "draft");
    fs.writeFileSync(draft, content);
    try {
      fs.mkdirSync(this.locate(dirname(path)), { recursive: true });
      fs.renameSync(draft, join(this.locate(dirname(path)), basename(path)));
    } catch (error) {
      throw badInstallation(`cannot mount ${path}: ${fileProblem(error)}`, "correct the volumes of the container");
    }
  }

  /** Returns the words that run a program with this root. The mounts exist only in its namespace, and end with it. */
  enter(unshare: readonly string[], mountPaths: readonly string[]): readonly string[] {
    const needed = [this.#scratch.path, process.cwd()].map((path) => `${this.locate(path)}/`);
    // A volume at /tmp must not hide the kubeconfig.
    const volumes = mountPaths
      .map((path) => this.locate(path))
      .filter((volume) => !needed.some((path) => path.startsWith(`${volume}/`)));
    const table = this.#scratch.write("fstab", this.#addMountPoints("/", new Set(volumes)).join(""));
    return [...unshare, "sh", "-c", ENTER, table, `--root=${this.#folder}`, `--wd=${process.cwd()}`, "--"];
  }

  /** Adds the entries of the machine's `folder` that the pod does not replace. Returns their lines for fstab. */
  #addMountPoints(folder: string, volumes: ReadonlySet<string>): readonly string[] {
    const own = new Set(fs.readdirSync(join(this.#folder, folder)));
    return listFolder(folder).flatMap((entry) => {
      const source = join(folder, entry.name);
      const target = join(this.#folder, source);
      if (own.has(entry.name))
        return entry.isDirectory() && !volumes.has(target) ? this.#addMountPoints(source, volumes) : [];
      if (entry.isSymbolicLink()) {
        fs.symlinkSync(fs.readlinkSync(source), target);
        return [];
      }
      if (entry.isDirectory()) fs.mkdirSync(target);
      else fs.writeFileSync(target, "");
      return `${escapeField(source)} ${escapeField(target)} none rbind\n`;
    });
  }
}

/** The user may not be allowed to list a folder on the way to a volume, such as /root. */
function listFolder(folder: string): readonly fs.Dirent[] {
  try {
    return fs.readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** /var/run leads to /run on most systems, and the pod's files must be at both. */
function withoutLinks(path: string): string {
  return fs.existsSync(path) ? fs.realpathSync(path) : join(withoutLinks(dirname(path)), basename(path));
}

function escapeField(path: string): string {
  return path.replaceAll(/[ \t\n\\]/g, (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, "0")}`);
}
