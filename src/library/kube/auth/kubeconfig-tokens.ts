// Saves refreshed OIDC tokens, which is the only change that Stalewatch ever makes to a kubeconfig.
//
// Many providers accept a refresh token only once, so if we kept the new one to ourselves, the user's next kubectl
// command would fail. We first try to swap the tokens' bytes in place, and only then to rewrite the document. Either
// way, we parse the result, and refuse to save it if any other value would change.
import { readFile, realpath, rm, writeFile } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { type Clock, codesOf, decodeText, isRecord, type Json, parseJson, sleep } from "../../base/index.ts";
import type { ProviderConfig } from "./kubeconfig-entries.ts";
import { parseKubeconfig, readKubeconfig } from "./kubeconfig-file.ts";
import { replaceFile } from "./replace-file.ts";

type Tokens = Readonly<Record<string, string>>;

/** The new tokens, and whose they are. */
interface Refresh {
  readonly user: string;
  readonly config: ProviderConfig;
  readonly tokens: Tokens;
}

/** We wait up to 2 s for the lock. kubectl only holds it for milliseconds, so an older one was left by a crash. */
const LOCK_ATTEMPTS = 20;
const LOCK_RETRY_MS = 100;

const CONFIG_PATH = ["user", "auth-provider", "config"] as const;

/**
 * Whether two `auth-provider` configs can use the same tokens. The file may have been replaced with another cluster's.
 */
export function isSameClient(a: Json, b: Json): boolean {
  return ["idp-issuer-url", "client-id"].every((key) => String(a[key]) === String(b[key]));
}

/** Sets keys in the `auth-provider` of a user. */
export async function saveTokens(file: string, refresh: Refresh, clock: Clock): Promise<void> {
  const lock = `${file}.lock`;
  const isLocked = await takeLock(lock, clock);
  try {
    await replaceFile(await realpath(file), await withTokens(file, refresh));
  } finally {
    if (isLocked) await rm(lock, { force: true });
  }
}

/** Returns false if we can't get the lock. The caller writes anyway, because losing the token would be worse. */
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

/** Returns the new content of the file, which means the same as the old one except for the tokens. */
async function withTokens(file: string, { user, config: own, tokens }: Refresh): Promise<Buffer> {
  const text = await readKubeconfig(file);
  const content = parseKubeconfig(text, file);
  const users = [content["users"]].flat();
  const index = users.findIndex((each) => isRecord(each) && String(each["name"]) === user);
  const config = CONFIG_PATH.reduce((at, key) => (isRecord(at) ? at[key] : undefined), users[index]);
  if (!isRecord(config) || !isSameClient(config, own)) throw new Error("the user no longer has this auth-provider");
  const replaced = withReplacedTokens(await readFile(file), config, tokens);
  Object.assign(config, tokens);
  if (hasContent(replaced, content)) return replaced;
  const written = parseJson(text) ? `${JSON.stringify(content, undefined, 2)}\n` : await yamlWith(text, index, tokens);
  if (hasContent(Buffer.from(written), content)) return Buffer.from(written);
  throw new Error("the tokens cannot be set without changing other values");
}

/**
 * Swaps the tokens without touching any other byte, in UTF-8 or UTF-16. That can go wrong if a token is missing,
 * appears twice or needs quotes.
 */
function withReplacedTokens(bytes: Buffer, old: Json, tokens: Tokens): Buffer {
  const encoding = bytes.includes(0) ? "utf16le" : "utf8";
  return Object.entries(tokens).reduce((edited, [key, token]) => {
    const before = Buffer.from(typeof old[key] === "string" ? old[key] : "", encoding);
    const at = before.length > 0 ? edited.indexOf(before) : -1;
    if (at < 0) return edited;
    return Buffer.concat([edited.subarray(0, at), Buffer.from(token, encoding), edited.subarray(at + before.length)]);
  }, bytes);
}

/**
 * Rewrites the YAML, keeping comments and the spelling of values. kubectl reads YAML 1.1, in which quoting `yes` or
 * `0123` would change their meaning.
 */
async function yamlWith(text: string, userIndex: number, tokens: Tokens): Promise<string> {
  const { parseAllDocuments, Scalar } = await import("yaml");
  const documents = [...parseAllDocuments(text, { schema: "failsafe", uniqueKeys: false })];
  const document = documents.find((each) => each.has("users"));
  const path = ["users", userIndex, ...CONFIG_PATH];
  if (!document?.hasIn(path) || documents.some(({ errors }) => errors.length > 0)) return text;
  for (const [key, token] of Object.entries(tokens)) {
    document.setIn([...path, key], Object.assign(new Scalar(token), { type: Scalar.QUOTE_DOUBLE }));
  }
  const indentSeq = !/^- /m.test(text);
  return documents.map((each) => each.toString({ lineWidth: 0, indentSeq })).join("");
}

function hasContent(bytes: Buffer, content: Json): boolean {
  try {
    return isDeepStrictEqual(parseKubeconfig(decodeText(bytes), ""), content);
  } catch {
    return false;
  }
}
