// The rules that read the name of a field: which fields are not compared, and which values are not printed.
// Each matches whole words, so `runtime` is not a time. A test demands an innocent name for each rule.

/** Matches the words of a name, in lower case with spaces between them, such as `last sync time`. */
function words(source: string): RegExp {
  return new RegExp(String.raw`\b(?:${source})\b`);
}

/** Skips a field that records how a result was reached, and not the result. */
interface SkipRule {
  /** The names that are skipped in a status, and in the labels and annotations of a template. */
  readonly inStatus: RegExp;
  /** Elsewhere, the same word usually names a setting. So it needs a narrower name, or a value that fits. */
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

/** What the trial itself writes into objects, at times that a delay changes. */
export const TRIAL_NAMES: Readonly<Record<string, RegExp>> = {
  stalewatch: words("stalewatch"),
  nodename: words("node ?name$"),
};

/** The labels and annotations that a correct program may set only after a failed attempt. */
export const ATTEMPT_KEYS: readonly string[] = ["attempt", "retr", "error"];

/** Most may also end a word, as in `PGPASSWORD`. To hide too much does little harm: the field is still compared. */
export const CREDENTIAL_NAMES: Readonly<Record<string, RegExp>> = {
  password: /pass(?:word|wd|phrase)s?\b/,
  pass: words("pass|pwd?"),
  secret: /secrets?\b/,
  token: /tokens?\b/,
  cred: /credentials?\b|\bcreds\b/,
  auth: words("auth|authorization"),
  key: /(?:api|access|account|secret|private|encryption|signing|master|license|unseal|client|tls|ssh) ?keys?\b/,
};

/** The domain of a label or an annotation names its owner, and says nothing about its value. */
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

/** Whether a path such as `data.password`, or the name of a variable, announces a credential and not its place. */
export function namesCredential(path: string): boolean {
  const name = wordsOf(path);
  return !/ (?:name|namespace|path)$/.test(name) && Object.values(CREDENTIAL_NAMES).some((rule) => rule.test(name));
}

/** Splits at punctuation, digits and capitals: `podUIDRange` has the words `pod uid range`. */
export function wordsOf(name: string): string {
  return (name.match(/[A-Z]+s?(?![a-z])|[A-Z]?[a-z]+/g) ?? []).join(" ").toLowerCase();
}
