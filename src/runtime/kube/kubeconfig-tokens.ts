// The only change that Stalewatch makes to a kubeconfig. Many providers accept a refresh token once, so kubectl needs the new one.
import { dump } from "js-yaml";
import { randomUUID } from "node:crypto";
import { chmod, chown, realpath, rename, rm, stat, writeFile } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { type Clock, codesOf, isRecord, type Json, parseJson, sleep } from "../base/index.ts";
import { parseKubeconfig, readKubeconfig } from "./kubeconfig-file.ts";

type Tokens = Readonly<Record<string, string>>;

/** kubectl holds its lock for milliseconds. An older one is left over from a crash. */
const LOCK_ATTEMPTS = 20;
const LOCK_RETRY_MS = 100;

/** Sets keys in the `auth-provider` of a user. */
export async function saveTokens(file: string, user: string, tokens: Tokens, clock: Clock): Promise<void> {
  const lock = `${file}.lock`;
  const isLocked = await takeLock(lock, clock);
  try {
    await replaceFile(await realpath(file), withTokens(await readKubeconfig(file), file, user, tokens));
  } finally {
    if (isLocked) await rm(lock, { force: true });
  }
}

/** Returns false if the lock is not available, because a lost token is worse than a write without the lock. */
async function takeLock(lock: string, clock: Clock): Promise<boolean> {
  for (let attempt = 0; attempt < LOCK_ATTEMPTS; attempt += 1) {
    try {
      await writeFile(lock, "", { flag: "wx" });
      return true;
    } catch (thrown) {
      if (!codesOf(thrown).includes("EEXIST")) return false;
      await sleep(clock, LOCK_RETRY_MS);
    }
  }
  return false;
}

/** Keeps comments and layout if it is enough to replace the old tokens in the text. */
function withTokens(text: string, file: string, user: string, tokens: Tokens): string {
  const content = parseKubeconfig(text, file);
  const config = providerConfigIn(content, user);
  let edited = text;
  for (const [key, token] of Object.entries(tokens)) {
    const old = config[key];
    if (typeof old === "string" && old !== "") edited = edited.replace(old, () => token);
    config[key] = token;
  }
  try {
    if (isDeepStrictEqual(parseKubeconfig(edited, file), content)) return edited;
  } catch {
    // The new token needs quotes.
  }
  return parseJson(text) ? `${JSON.stringify(content, undefined, 2)}\n` : dump(content, { lineWidth: -1 });
}

function providerConfigIn({ users }: Json, name: string): Json {
  const entry = [users].flat().find((each) => isRecord(each) && String(each["name"]) === name);
  const config = ["user", "auth-provider", "config"].reduce((at, key) => (isRecord(at) ? at[key] : undefined), entry);
  if (!isRecord(config)) throw new Error("the user no longer has an auth-provider");
  return config;
}

/** Other programs read either the old or the new content. */
async function replaceFile(path: string, text: string): Promise<void> {
  const { mode, uid, gid } = await stat(path);
  const temporary = `${path}.${randomUUID()}`;
  try {
    await writeFile(temporary, text, { flag: "wx", mode: 0o600, flush: true });
    await chown(temporary, uid, gid);
    await chmod(temporary, mode);
    await rename(temporary, path);
  } catch (thrown) {
    await rm(temporary, { force: true }).catch(() => {});
    // A file that is mounted into a container, is in a read-only folder or has another owner can only be overwritten, as kubectl does.
    if (!codesOf(thrown).some((code) => ["EBUSY", "EACCES", "EPERM", "EROFS"].includes(code))) throw thrown;
    await writeFile(path, text);
  }
}
