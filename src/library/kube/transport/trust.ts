import { readdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type ConnectionOptions, createSecureContext, getCACertificates } from "node:tls";
import { readTextSync } from "../../base/index.ts";
import { MAX_PEM_BYTES } from "../auth/credential-values.ts";

export interface TlsOptions {
  ca?: string | Buffer;
  cert?: string | Buffer;
  key?: string | Buffer;
  pfx?: string | Buffer;
  passphrase?: string;
  servername?: string;
  rejectUnauthorized?: boolean;
}

/** Returns the options of a TLS connection. As in Go, any trusted certificate ends a chain, also an intermediate one. Throws for a bad key. */
export function secureOptions(
  { ca, cert, key, pfx, passphrase, ...others }: TlsOptions,
  alsoSystem = false,
): ConnectionOptions {
  const trusted = [...(ca ? [ca] : []), ...(!ca || alsoSystem ? systemAuthorities() : [])];
  return {
    ...others,
    secureContext: createSecureContext({ ca: trusted, cert, key, pfx, passphrase, allowPartialTrustChain: true }),
  };
}

/** The CAs of Node, of the operating system, and in SSL_CERT_FILE and SSL_CERT_DIR. */
function systemAuthorities(): Set<string> {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: folders = "" } = process.env;
  // Node reads these variables only on Linux, and SSL_CERT_DIR not as a list.
  const files = folders.split(delimiter).flatMap((folder) => {
    return unlessUnreadable(() => readdirSync(folder).map((name) => join(folder, name)));
  });
  const texts = [...(file ? [file] : []), ...files].flatMap((path) => {
    return unlessUnreadable(() => [readTextSync(path, MAX_PEM_BYTES)]);
  });
  // The stores overlap, and each certificate takes time to parse.
  const all = [...getCACertificates("default"), ...getCACertificates("system"), ...texts];
  return new Set(all.map((text) => text.trim()));
}

/** Like Go, skips what is missing. If the CA was there, the connection fails with `API_TLS_UNTRUSTED`. */
function unlessUnreadable(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    return [];
  }
}
