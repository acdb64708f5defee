import { randomUUID } from "node:crypto";
import { chmod, chown, open, rename, rm, stat, writeFile } from "node:fs/promises";
import { codesOf } from "../../base/index.ts";

/** The file is mounted into a container, is in a read-only folder, has another owner, or has a name that leaves no room for a suffix. */
const NOT_REPLACEABLE: ReadonlySet<string> = new Set(["EBUSY", "EACCES", "EPERM", "EROFS", "ENAMETOOLONG"]);

/** Replaces a text file in one step if that is possible, and keeps its mode and owner. Otherwise overwrites it, as kubectl does. */
export async function replaceFile(path: string, bytes: Buffer): Promise<void> {
  const { mode, uid, gid, nlink } = await stat(path);
  // Other hard links would keep the old content.
  if (nlink > 1) return await overwrite(path, bytes);
  const temporary = `${path}.${randomUUID()}`;
  try {
    await writeFile(temporary, bytes, { flag: "wx", mode: 0o600, flush: true });
    await chown(temporary, uid, gid);
    await chmod(temporary, mode);
    await rename(temporary, path);
  } catch (thrown) {
    await rm(temporary, { force: true }).catch(() => {});
    if (!codesOf(thrown).some((code) => NOT_REPLACEABLE.has(code))) throw thrown;
    await overwrite(path, bytes);
  }
}

/** The file is never empty. It first grows by empty lines, so that a full disk leaves the old content whole. */
async function overwrite(path: string, bytes: Buffer): Promise<void> {
  await using file = await open(path, "r+");
  const { size } = await file.stat();
  const padded = Buffer.concat([bytes, Buffer.alloc(Math.max(0, size - bytes.length), "\n")]);
  await writeFile(path, Buffer.alloc(padded.length - size, "\n"), { flag: "a" });
  await file.writeFile(padded);
  await file.truncate(bytes.length);
  await file.sync();
}
