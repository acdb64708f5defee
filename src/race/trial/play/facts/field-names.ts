// Guesses from a field's name whether to skip it in comparisons, and whether to hide its value.
//
// For example, `status.lastSyncTime` and `status.retryCount` differ between runs of a correct program, so they're
// skipped. `spec.maxRetries` is a setting, so it's compared. The skip rules match whole words, which keeps `runtime`
// from counting as a time. When you add a rule, a test requires a similar name that it must not match.

/** Matches the words of a name, in lower case with spaces between them, such as `last sync time`. */
function words(source: string): RegExp {
  return new RegExp(String.raw`\b(?:${source})\b`);
}

/** Skips a field that records how a result was reached, and not the result. */
interface SkipRule {
  /** The names that are skipped in a status, and in the labels and annotations of a template. */
  readonly inStatus: RegExp;
  /**
   * Outside a status, the same word usually names a setting, so the name must match more narrowly or the value must fit
   * too.
   */
  readonly elsewhere?: { readonly name: RegExp; readonly value?: RegExp };
}

const INSTANT = /\d\d:\d\d:\d\d|^\d{10}/;

function always(source: string): SkipRule {
  return { inStatus: words(source), elsewhere: { name: words(source) } };
}

function time(source: string): SkipRule {
  return { inStatus: words(source), elsewhere: { name: words(source), value: INSTANT } };
}

function counter(source: string): SkipRule {
  const name = words(String.raw`(?<!\b(?:max|min|maximum|minimum) .*)(?:${source})(?: count)?$`);
  return { inStatus: words(source), elsewhere: { name, value: /^\d+$/ } };
}

function digest(source: string): SkipRule {
  return { inStatus: words(source), elsewhere: { name: words(`(?:${source})$`) } };
}

export const SKIP_RULES: Readonly<Record<string, SkipRule>> = {
  conditions: { inStatus: words("conditions") },
  message: { inStatus: words("messages?") },
  reason: { inStatus: words("reasons?") },
  error: { inStatus: words("errors?") },
  history: { inStatus: words("history") },
  events: { inStatus: words("events$") },
  duration: { inStatus: words("durations?") },
  uid: { inStatus: words("uid$") },
  time: time("times?|timestamps?|uptime"),
  since: time("since"),
  at: time("(?<= )at$"),
  elapsed: always("elapsed"),
  last: always("^last(?! name$)"),
  generation: counter("generations?"),
  revision: counter("revisions?"),
  resourceversion: counter("resource ?versions?"),
  attempt: counter("attempt(?:s|ed)?"),
  retr: counter("retry|retrie[sd]|retrying"),
  reconcil: counter("reconcile[sd]?|reconciling|reconciliations?"),
  hash: digest("hash|hashes"),
  checksum: digest("checksums?"),
};

/** Fields that the trial writes itself, at times that depend on the delay. */
export const TRIAL_NAMES: Readonly<Record<string, RegExp>> = {
  stalewatch: words("stalewatch"),
  nodename: words("node ?name$"),
};

/** The labels and annotations that a correct program may set only after a failed attempt. */
export const ATTEMPT_KEYS: readonly string[] = ["attempt", "retr", "error"];

/**
 * Most of these also match the end of a word, as in `PGPASSWORD`. Hiding too much does little harm, because the field
 * is still compared.
 */
export const CREDENTIAL_NAMES: Readonly<Record<string, RegExp>> = {
  password: /pass(?:word|wd|phrase)s?\b/,
  pass: words("pass|pwd?"),
  secret: /secrets?\b/,
  token: /tokens?\b/,
  cred: /credentials?\b|\bcreds\b/,
  auth: words("auth|authorization"),
  key: /(?:api|access|account|secret|private|encryption|signing|master|license|unseal|client|tls|ssh) ?keys?\b/,
};

/** The prefix of a label or annotation key, which names its owner and says nothing about the value. */
const DOMAIN = /^[^/]*\.[^/]*\//;

/** Whether the field `key` records how a result was reached. `text` is its value, unless it is a list or an object. */
export function isIncidental(key: string, text: string | undefined, isInStatus: boolean): boolean {
  const name = wordsOf(key.replace(DOMAIN, ""));
  return Object.values(SKIP_RULES).some(({ inStatus, elsewhere }) => {
    if (isInStatus) return inStatus.test(name);
    return elsewhere?.name.test(name) === true && (elsewhere.value?.test(text ?? "") ?? true);
  });
}

export function isAttemptKey(key: string): boolean {
  const name = wordsOf(key.replace(DOMAIN, ""));
  return ATTEMPT_KEYS.some((rule) => SKIP_RULES[rule]?.inStatus.test(name));
}

export function isOfTrial(key: string): boolean {
  const name = wordsOf(key);
  return Object.values(TRIAL_NAMES).some((pattern) => pattern.test(name));
}

/**
 * Whether a path such as `data.password`, or a variable's name, suggests a credential. `secretName` doesn't, because it
 * only says where one is stored.
 */
export function namesCredential(path: string): boolean {
  const name = wordsOf(path);
  return !/ (?:name|namespace|path)$/.test(name) && Object.values(CREDENTIAL_NAMES).some((rule) => rule.test(name));
}

/** Splits at punctuation, digits and capitals: `podUIDRange` has the words `pod uid range`. */
export function wordsOf(name: string): string {
  return (name.match(/[A-Z]+s?(?![a-z])|[A-Z]?[a-z]+/g) ?? []).join(" ").toLowerCase();
}
