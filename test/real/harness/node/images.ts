import { execFile } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { reserveDist } from "../locks.ts";
import { requireTool } from "../suites.ts";

const exec = promisify(execFile);
const root = join(import.meta.dirname, "../../../..");

/** The architecture of this machine, as images name it. */
export const ARCHITECTURE: string = process.arch === "x64" ? "amd64" : process.arch;

/** Pushes the image of Stalewatch as the README does. */
export async function pushStalewatch(reference: string): Promise<void> {
  const PATH = [dirname(requireTool("crane")), process.env["PATH"]].join(delimiter);
  await using _dist = await reserveDist();
  await exec("npm", ["run", "image", "--", reference], { cwd: root, env: { ...process.env, PATH } });
}

/** Pushes an image of Debian's static BusyBox. */
export async function pushBusyBox(reference: string): Promise<void> {
  const busybox = requireTool("busybox");
  const applets = (await exec(busybox, ["--list"])).stdout.trim().split("\n");
  const fill = (folder: string): void => {
    for (const name of ["bin", "etc", "tmp"]) mkdirSync(join(folder, name));
    chmodSync(join(folder, "tmp"), 0o1777);
    cpSync(busybox, join(folder, "bin/busybox"), { dereference: true });
    for (const applet of applets) if (applet !== "busybox") symlinkSync("busybox", join(folder, "bin", applet));
    writeFileSync(join(folder, "etc/passwd"), "root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n");
  };
  const settings = [`--set-platform=linux/${ARCHITECTURE}`, "--env=PATH=/bin", "--cmd=sleep,2147483647"];
  await pushImage(reference, fill, settings);
}

/** Pushes an image with one new layer. `fill` writes its files into a folder, and `settings` are flags of `crane mutate`. */
export async function pushImage(
  reference: string,
  fill: (folder: string) => Promise<void> | void,
  settings: readonly string[],
  base?: string,
): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), "stalewatch-image-"));
  const files = join(work, "files");
  const layer = join(work, "layer.tgz");
  try {
    mkdirSync(files);
    await fill(files);
    await exec("tar", ["--use-compress-program=gzip -1", "--mode=a+rX", "-cf", layer, "-C", files, "."]);
    await crane(
      "append",
      base ? `--base=${base}` : "--oci-empty-base",
      `--new_layer=${layer}`,
      `--new_tag=${reference}`,
    );
    await crane("mutate", reference, ...settings, `--tag=${reference}`);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

export async function crane(...args: readonly string[]): Promise<void> {
  await exec(requireTool("crane"), args);
}
