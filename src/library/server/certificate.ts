import { createPrivateKey, X509Certificate } from "node:crypto";
import { join } from "node:path";
import { createSecureContext, type SecureContextOptions, type Server } from "node:tls";
import { fileProblem, messageOf, readText, StalewatchError, type Timer } from "../base/index.ts";
import type { AppEnv } from "./api.ts";
import { type KeyPair, selfSignedPair } from "./self-signed.ts";

export interface CertificateOptions {
  /** Folder with `tls.crt` and `tls.key`. Undefined for a self-signed certificate. */
  readonly directory: string | undefined;
  /** The flag or option that sets the folder. Errors name it. */
  readonly setBy: string;
  readonly env: AppEnv;
}

/**
 * We poll, because watching the files is unreliable: the kubelet updates them by swapping a symlink to their folder.
 */
const RELOAD_MS = 10_000;

/**
 * The certificate that our HTTPS servers present.
 *
 * When cert-manager renews the Secret and the kubelet updates the files, new connections get the new certificate at the
 * next reload. If the files are missing or don't match, we keep the last valid pair until they're fixed, and log that
 * once.
 */
export class ServingCertificate {
  readonly #options: CertificateOptions;
  readonly #servers: Server[] = [];
  #pair: KeyPair;
  #failures = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  private constructor(options: CertificateOptions, pair: KeyPair) {
    this.#options = options;
    this.#pair = pair;
    if (options.directory !== undefined) this.#reloadLater(options.directory);
  }

  /** Rejects with `BAD_CERTIFICATE`. */
  static async open(options: CertificateOptions): Promise<ServingCertificate> {
    const { directory, setBy, env } = options;
    if (directory === undefined) return new ServingCertificate(options, selfSignedPair(env.clock.now()));
    return new ServingCertificate(options, await readPair(directory, setBy));
  }

  /** Makes the server use this certificate for new connections, including after each reload. */
  addTo(server: Server): void {
    this.#servers.push(server);
    server.setSecureContext(contextOf(this.#pair));
  }

  /** Stops reading the files. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #reloadLater(directory: string): void {
    const reload = (): void => {
      void this.#reload(directory).finally(() => this.#isClosed || this.#reloadLater(directory));
    };
    this.#timer = this.#options.env.clock.setTimer(reload, RELOAD_MS, { unref: true });
  }

  async #reload(directory: string): Promise<void> {
    const { setBy, env } = this.#options;
    try {
      const pair = await readPair(directory, setBy);
      this.#failures = 0;
      if (pair.cert === this.#pair.cert && pair.key === this.#pair.key) return;
      this.#pair = pair;
      for (const server of this.#servers) server.setSecureContext(contextOf(pair));
      env.log.info("Reloaded certificate", { directory });
    } catch (error) {
      this.#failures += 1;
      // Only log the second failure in a row. The first may just mean that we read the files while they were changing.
      if (this.#failures === 2) env.log.error("Keeping old certificate", { error: messageOf(error) });
    }
  }
}

function contextOf(pair: KeyPair): SecureContextOptions {
  return { ...pair, minVersion: "TLSv1.2" };
}

/** The size limit of a Kubernetes Secret. */
const MAX_FILE_BYTES = 1 << 20;

async function readPair(directory: string, setBy: string): Promise<KeyPair> {
  const file = async <T>(name: string, parse: (text: string) => T): Promise<{ text: string; parsed: T }> => {
    const path = join(directory, name);
    try {
      const text = await readText(path, MAX_FILE_BYTES);
      return { text, parsed: parse(text) };
    } catch (error) {
      throw badCertificate(`${setBy}: cannot use ${path}: ${fileProblem(error)}`);
    }
  };
  const cert = await file("tls.crt", (text) => new X509Certificate(text));
  const key = await file("tls.key", (text) => createPrivateKey(text));
  const pair = { cert: cert.text, key: key.text };
  if (!cert.parsed.checkPrivateKey(key.parsed)) {
    throw badCertificate(`${setBy}: ${join(directory, "tls.key")} is not the key of tls.crt`);
  }
  try {
    createSecureContext(contextOf(pair));
  } catch (error) {
    throw badCertificate(`${setBy}: cannot use ${join(directory, "tls.crt")}: ${messageOf(error)}`);
  }
  return pair;
}

function badCertificate(message: string): StalewatchError {
  return new StalewatchError("BAD_CERTIFICATE", message, "the folder needs tls.crt and tls.key in PEM format");
}
