import { codesOf, messageOf, oneLine, readText } from "../../base/index.ts";
import { looksLikeContent } from "./kubeconfig-input.ts";

/** What a credential plugin or an OIDC provider returns. */
export interface Credential {
  readonly token?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** Wall time in milliseconds. */
  readonly expiresAt?: number | undefined;
}

const MAX_MESSAGE_LENGTH = 300;
/** All public CAs together have about 200 KiB. */
export const MAX_PEM_BYTES: number = 16 << 20;

/** Reads a certificate or a key that a kubeconfig has as a file or in base64. */
export async function pemOf(file: string | undefined, data: string | undefined): Promise<Buffer | undefined> {
  if (!file) return data ? Buffer.from(data, "base64") : undefined;
  try {
    return Buffer.from(await readText(file, MAX_PEM_BYTES));
  } catch (thrown) {
    // An error of the file system names the file.
    throw codesOf(thrown).length > 0 ? thrown : new Error(`cannot read ${oneLine(file)}: ${messageOf(thrown)}`);
  }
}

/** Hides a file system error if a token or a key is in place of a path. */
export function problemOf(thrown: unknown): string {
  if (thrown instanceof Error && "path" in thrown && looksLikeContent(String(thrown.path))) {
    return "cannot read a file whose path looks like a certificate, a key or a token";
  }
  return messageOf(thrown).slice(0, MAX_MESSAGE_LENGTH);
}
