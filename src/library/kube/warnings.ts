import { type Env, oneLine, redactSecretText, withoutCredentials } from "../base/index.ts";
import { type Subject, writesSecret } from "./errors.ts";

/** Groups: code and quoted text of one warning (RFC 7234, section 5.5). The transport joins several headers with commas. */
const WARNING = /(?:^|,) ?(\d{3}) [^\s,]+ "((?:[^"\\]|\\.)*)"/g;
/** Other codes come from HTTP caches. */
const API_SERVER_CODE = "299";
const MAX_TEXT_LENGTH = 1_000;
const MAX_PER_PERIOD = 100;
const PERIOD_MS = 3_600_000;

/**
 * Logs each distinct `Warning` header once per hour, so that a deprecated API doesn't add a line to every request.
 * Admission webhooks can send a different text for each object, so we also limit the length and the number of texts.
 * The set of logged texts is cleared when the hour is over.
 */
export class WarningLog {
  readonly #env: Env;
  readonly #logged: Set<string> = new Set();
  #periodEndsAt: number = Number.NEGATIVE_INFINITY;

  constructor(env: Env) {
    this.#env = env;
  }

  record(header: string | undefined, subject: Subject): void {
    for (const warning of parseWarnings(header)) {
      this.#log(writesSecret(subject) ? redactSecretText(warning) : warning, `${subject.verb} ${subject.name}`);
    }
  }

  #log(warning: string, request: string): void {
    const { clock, log } = this.#env;
    if (clock.monotonic() >= this.#periodEndsAt) {
      this.#logged.clear();
      this.#periodEndsAt = clock.monotonic() + PERIOD_MS;
    }
    if (this.#logged.has(warning) || this.#logged.size === MAX_PER_PERIOD) return;
    this.#logged.add(warning);
    log.warn("API server warning", { warning, request });
    if (this.#logged.size === MAX_PER_PERIOD) {
      log.warn("Suppressing further API server warnings", { limitPerHour: MAX_PER_PERIOD });
    }
  }
}

/** Returns the texts of the API server in a `Warning` header. */
export function parseWarnings(header: string = ""): readonly string[] {
  const matches = [...header.matchAll(WARNING)];
  return matches.flatMap(([, code, quoted]) => (code === API_SERVER_CODE && quoted ? textOf(quoted) : []));
}

function textOf(quoted: string): string {
  // Node reads headers as Latin-1, but the API server sends UTF-8.
  const text = Buffer.from(quoted.replace(/\\(.)/g, "$1"), "latin1").toString();
  return oneLine(withoutCredentials(text)).slice(0, MAX_TEXT_LENGTH);
}
