const MASK = "***";

/** The end of a name whose value is a credential, such as `DB_PASSWORD` or `apiKey`. */
const NAME = String.raw`(?:pass(?:word|wd|phrase)|pwd|secret|token|(?:api|access|account|secret|private)[-_]?key|credential|signature)`;

/** The first group of each stays. */
const CREDENTIALS: readonly RegExp[] = [
  /(:\/\/[^\s/:@]{0,256}:)[^\s/]{1,512}(?=@)/g,
  /(:\/\/)[\w-]{20,512}(?=@)/g,
  /(\bauthorization"?[:=] ?"?(?:basic|bearer|token) )[^\s"']+/gi,
  /(\bbearer )(?![a-z]+\b(?![-.~+/]\w))[\w.~+/=-]{8,}/gi,
  new RegExp(String.raw`(${NAME}\\?["']?(?:=|: ?| = | => )\\?["'])[^"'\\]+`, "gi"),
  new RegExp(String.raw`((?:${NAME}|[?&]sig)=)[^\s"'\\&;,]+`, "gi"),
  // In a sentence such as "invalid token: expired", a plain word follows.
  new RegExp(String.raw`(${NAME}: )(?=[^\s"']{0,256}\d)[^\s"']{6,}(?<!:)(?=\s|$)`, "gi"),
  /(--(?:password|token) )[^\s-]\S*/g,
  /()\beyJ[\w-]{8,2048}\.[\w-]{8,}\.[\w-]*/g,
  /()\b(?:(?:AKIA|ASIA)[A-Z\d]{16}|(?:gh[pousr]_|github_pat_|glpat-|xox[abprs]-|hvs\.)[\w-]{16,})/g,
  // A line of a key in PEM format.
  /^()[A-Za-z\d+/]{64}$/g,
];

/** Hides what is plainly a credential. A secret that looks like any other word stays. */
export function masked(line: string): string {
  return CREDENTIALS.reduce((text, pattern) => text.replace(pattern, `$1${MASK}`), line);
}
