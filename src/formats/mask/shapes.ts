// The patterns that find credentials in logs and messages, and replace them with `***`. No match contains a line break. To keep the time
// linear, a repetition that can fail has a limit, or cannot run past the next start of its own pattern.

export const MASK = "***";

export type MaskRule = (text: string) => string;

/** Hides what follows the first group of the pattern. */
function after(source: string, flags: string = "gi"): MaskRule {
  const pattern = new RegExp(source, flags);
  return (text) => text.replace(pattern, `$1${MASK}`);
}

/** Applies the rule only to the matches of the pattern. */
function within(source: string, rule: MaskRule, flags: string = "g"): MaskRule {
  const pattern = new RegExp(source, flags);
  return (text) => text.replace(pattern, rule);
}

/** A quote, which may be escaped because the text is in a string of JSON. */
export const QUOTE: string = String.raw`\\{0,3}["']`;

const PASSWORD = String.raw`pass(?:word|wd|phrase)|pwd(?!=\/)|(?:[_.-]|db|ssh|store|key)pass|[_.]pw`;
const KEY = String.raw`(?:api|access|account|secret|private|encryption|signing|master|license|subscription|unseal)[-_]?key(?:[-_]base)?`;
/** Such as `shop/db`, `db-login`, `regcred`, a name before its namespace, or `tls`, which is too short for a credential. */
const OBJECT_NAME = String.raw`[a-z]{2,63}[-/][a-z][a-z\d./-]{0,253}|[a-z]{0,20}(?:certs?|creds?|credentials)|[a-z][a-z\d.-]{0,62}(?="? namespace=)|[a-z]{2,3}`;
/** The word alone, before such a name, means a Secret of Kubernetes. */
const SECRET = String.raw`secret(?!(?<![\w-]secret)"?[:=] ?"?(?:${OBJECT_NAME})(?![^\s",:]))`;
/** The value of a special token of a language model, such as `<pad>`, `</s>` or `[CLS]`. */
const SPECIAL_TOKEN = String.raw`(?:<[/|]?[a-z_]{1,20}\|?>|\[[a-z]{3,4}\])(?![^\s"'\\,)}])`;
const TOKEN = String.raw`token(?<!unexpected token)(?!(?:${QUOTE})?[=:] ?(?:${QUOTE})?${SPECIAL_TOKEN})`;
/** The end of a name whose value is a credential, such as `DB_PASSWORD` or `apiKey`. */
const NAME = String.raw`(?:${PASSWORD}|${KEY}|${SECRET}|${TOKEN}|credential|signature|_auth|client-key-data)`;

/** Values such as `null` stay visible, because a missing value is often the cause of an error. */
export const NO_VALUE: string = String.raw`(?:true|false|null|none|nil|<nil>|undefined)(?![^\s"',;)}\]])`;
/** What follows a closing quote. The quote before it therefore starts no value. */
const AFTER_STRING = String.raw`\s|[,:] ?${QUOTE}|[}\]]{1,9}(?:,|\s|$)`;
/** What Python and Rust print before the quote. */
const WRAPPER = String.raw`(?:b|Some\(|Secret\w{0,9}\()?`;
/** A stack trace quotes source code, such as `password=os.environ["PW"]`. */
const CALL = String.raw`[\w.]{1,40}[([]${QUOTE}`;
/** Ends at the quote in the second group. */
const IN_QUOTES = String.raw`(?!${AFTER_STRING})(?:(?!\2)\\?.)+`;
/** Ends at a separator only if another pair follows, because a password may contain one. */
const UNQUOTED = String.raw`(?:[^\s"'\\&;,]|[&;,](?![\w .-]{1,40}=|[\s"'\\]|$))+`;
/** A value that looks like a password. Excludes the word, path or URL in a sentence such as "invalid token: expired". */
const NO_WORD = String.raw`(?!\w{1,9}:\/\/|\/\w{1,20}\/)(?=[^\s"']{0,256}[\d!@#$%^&+])[^\s"'\\]{6,512}(?<![:,])(?=,?(?:[\s"'\\]|$))`;
/** Excludes `signature: ` before a short value, which may be the signature of a function. */
const NO_FUNCTION = String.raw`(?!(?<=signature: )(?![\w+/=%-]{16}))`;

const NAMED_VALUES = {
  quotedValue: after(
    String.raw`((?:${NAME}|\bpass|"auth)(?:${QUOTE})?\]? {0,20}(?:=>|[=:]) {0,20}${WRAPPER}(${QUOTE}))${IN_QUOTES}`,
  ),
  quotedAssignment: after(String.raw`(\bexport '\w{0,64}${NAME}=)[^'\n]+`),
  valueInBraces: after(String.raw`((?:password|pwd)=\{)(?:[^}\n]|\}\})+`),
  assignment: after(String.raw`((?:${NAME}|[?&]sig)=)(?!${NO_VALUE}|${CALL}|\{\*{3}\})${UNQUOTED}`),
  valueAfterColon: after(String.raw`(${NAME}\]?(?::| {1,20}=>?) {1,20})${NO_FUNCTION}${NO_WORD}`),
  randomValueAfterSpace: within(String.raw`${NAME} [\w+/=-]{20,}`, within(String.raw`(?<= ).+`, hideIfRandom), "gi"),
  keyInQuery: after(String.raw`([?&]key=)[\da-f]{16,}(?![^\s"'&:])`),
  keyOfVault: after(String.raw`(\b(?:unseal|recovery) key(?: \d{1,3})?: |\boperator unseal )[\w+/=]{32,}`),
  keysOfVault: within(String.raw`(?<=keys_(?:b64|base64|hex)${QUOTE}: ?\[)[^\]\n]+`, after(String.raw`()[\w+/=]{32,}`)),
  fieldOfGo: after(
    String.raw`(${NAME}:(?<=[{[ ][\w-]{1,64}:)\[?)(?!${NO_VALUE}|[[{]|\/\/)[^\s"'}\]]{1,512}(?=[}\]]| \w{1,64}:)`,
  ),
  elementOfXml: after(String.raw`(${NAME}>)[^<\n]{1,512}(?=<\/)`),
  variableOfContainer: after(String.raw`(${NAME}${QUOTE}, ?${QUOTE}value${QUOTE}: ?(${QUOTE}))${IN_QUOTES}`),
  passwordInSql: after(String.raw`((?:IDENTIFIED (?:WITH \w{1,40} )?BY|PASSWORD) (\\?'))${IN_QUOTES}`, "g"),
};

const NUMBER_IN_JSON = new RegExp(String.raw`(${NAME}(${QUOTE}): ?)\d{4,}(?=[\s,}]|$)`, "gi");

/** The quotes keep the JSON valid, so that its level and message can still be read. */
function numberInJson(text: string): string {
  return text.replace(NUMBER_IN_JSON, `$1$2${MASK}$2`);
}

/** A header such as `DD-APPLICATION-KEY`, unless its key only identifies something. */
const KEY_HEADER = String.raw`-key(?<!(?:idempotency|cache|partition|routing|public)-key)`;
const LONG_KEY = String.raw`(?=[\w+/=-]{0,64}?(?=[a-z]{0,15}\d)[a-z\d]{16})[\w+/=-]+`;

const HEADERS = {
  keyInDictionary: after(String.raw`(${KEY_HEADER}(?:${QUOTE}: ?\[?${QUOTE}|:\[))${LONG_KEY}`),
  authorization: after(
    String.raw`(\bauthorization(?:${QUOTE})?[:=] ?\[?(?:${QUOTE})?(?:basic|bearer|token|apikey|negotiate|splunk) )[^\s"'\\\]]+`,
  ),
  bearerToken: after(String.raw`(\bbearer )(?![a-z]+\b(?![-.~+/]\w)|[a-z_]{1,40}=\w)[\w.~+/=-]{8,}`),
  cookie: after(String.raw`(\bcookie(?:${QUOTE})?: ?\[?(?:${QUOTE})?[\w.-]{1,64}=)[^\n"'\\\]]+`),
  headerAsArgument: after(String.raw`((?:-H|--header)[ =]${QUOTE}[\w-]{0,64}(?:${NAME}|-key|-auth): ?)[^\s"'\\]+`),
};

/** Separates two arguments, in a shell or in a printed list. */
const GAP = String.raw`(?:${QUOTE}, ?${QUOTE}| (?:${QUOTE})?)`;
const ARGUMENT = String.raw`(?!-)(?:(?<='|'-p)[^'\n]+|(?<="|"-p)[^"\\\n]+|[^\s"'\\]+)`;
/** What follows a flag in a sentence about it, or in a help text. */
const NO_ARGUMENT = String.raw`(?:is|was|must|or|and|not|for|to|via|on|flag|option|argument|requires?|string|needs|cannot|can|with|without)\s`;
/** An error that starts with a flag, or calls it one, continues with a word. A help text has a placeholder. */
const IN_SENTENCE = String.raw`(?<=\b(?:error:|flag|option|argument|use) --?[\w-]{1,64} )[a-z]{1,12}[,.:]?(?:\s|$)|<[\w-]{1,40}>`;

/** Applies the rule from the name of one of the programs to the end of its command. */
function inCommand(programs: string, rule: MaskRule): MaskRule {
  return within(String.raw`(?<=^|[\s"'\`([]|bin\/)(?:${programs})(?=[ "'\\])(?:(?! \|\|? | && |; ).)*`, rule);
}

/** A short flag means a password only to some programs. */
function shortFlag(programs: string, flag: string): MaskRule {
  return inCommand(programs, after(String.raw`([ "']${flag}${GAP}?)(?!${NO_ARGUMENT}|${QUOTE})${ARGUMENT}`, "g"));
}

const ARGUMENTS = {
  longFlag: after(
    String.raw`((?<![\w-])--?[\w-]{0,40}${NAME}${GAP})(?!${NO_ARGUMENT}|${IN_SENTENCE}|${AFTER_STRING})${ARGUMENT}`,
  ),
  // After a space follows the name of the database.
  mysql: inCommand(
    "mysql(?:dump|admin|import|check|pump|binlog|sh)?|mariadb(?:-dump|-admin|-import|-check)?",
    after(String.raw`( -p["']?(?!\s)|["']-p(?!["']))${ARGUMENT}`, "g"),
  ),
  userWithPassword: inCommand(
    "curl|etcdctl|smbclient",
    after(
      String.raw`([ "'](?:-[a-zA-Z]{0,9}[uU]|--(?:proxy-)?user)(?:${GAP}|=)?[\w.@+-]{0,256}[:%](?!\/\/))[^\s"'\\]+`,
      "g",
    ),
  ),
  redis: shortFlag("(?:redis|valkey)-cli", "-a"),
  mongo: shortFlag("mongo(?:sh|dump|restore|export|import)?|cqlsh", "-p(?!ort)"),
  login: shortFlag("(?:docker|podman|buildah|skopeo|crane|oras|registry|az|oc) login", "-p"),
  sqlServer: shortFlag("sqlcmd|bcp", "-P"),
  ldap: shortFlag("ldap(?:search|add|modify|delete|whoami)", "-w"),
  // A later `-p` is the port of ssh.
  sshpass: after(String.raw`(\bsshpass${GAP}-p${GAP}?)(?!${QUOTE})${ARGUMENT}`, "g"),
  openssl: inCommand("openssl", after(String.raw`([ "']pass:)[^\s"'\\]+`, "g")),
  oracle: inCommand("sqlplus|expdp|impdp|sqlldr|rman", after(String.raw`([ "'=]\w{1,64}\/)[^\s"'@]{1,128}(?=@)`, "g")),
};

/** A port and a path, unless a host with a port follows. */
const PORT = String.raw`\d{1,5}[/?,](?![^\s@]{0,128}@[\w.-]{1,253}:\d)`;
const NO_DIGEST = String.raw`@(?!sha\d{3}:)`;

const URL_WITH_PATH = String.raw`(?:https?:\/\/[^\s/"']{0,512}|\burl: )\/[^\s"']*`;

const ADDRESSES = {
  // A password may contain `@` and `/`, so it ends at the last `@` before the query or the next URL.
  passwordInUrl: after(
    String.raw`(:\/\/[^\s/:"[]{0,256}:)(?!\/\/|${PORT})(?:(?!:\/\/|\?\w{1,40}=)[^\s"]){1,2048}(?=${NO_DIGEST})`,
  ),
  tokenAsUser: after(String.raw`(:\/\/)[\w-]{20,512}(?=:?@)`),
  passwordWithoutScheme: after(
    String.raw`((?<![^\s"'=(])(?!jdbc:)[\w.-]{1,64}:)(?!\/\/)(?:(?!:\/\/)[^\s"]){1,128}(?=@(?:tcp\d?|unix)\(|${NO_DIGEST}[\w.-]{1,253}:\d{2,5}\b)`,
  ),
  passwordOfOracle: after(
    String.raw`(jdbc:oracle:\w{1,9}:[\w$#]{1,64}\/|(?<![^\s"'=])\w{1,64}\/(?=[^\s@/]{1,128}@(?:\/\/)?[\w.-]{1,253}:\d{2,5}\/))[^\s@]{1,128}(?=@)`,
  ),
  randomPartOfUrl: within(URL_WITH_PATH, within(String.raw`[\w-]{20,}`, hideIfRandom)),
  oneCaseTokenInUrl: within(URL_WITH_PATH, hideOneCaseTokens),
};

const CHANGE_OF_CLASS = /[a-z](?=[A-Z])|[a-zA-Z](?=\d)|\d(?=[a-zA-Z])/g;

/** Masks a word that often changes between lower case, capitals and digits. Names rarely do, and digests and UIDs have one case. */
function hideIfRandom(text: string): string {
  const hasBothCases = /[a-z]/.test(text) && /[A-Z][^A-Z]*[A-Z]/.test(text);
  const changes = text.match(CHANGE_OF_CLASS)?.length ?? 0;
  return hasBothCases && changes >= text.length / 5 ? MASK : text;
}

/** A whole part of a path or query that is a UUID, or a long word of letters and digits. A digest follows a colon instead. */
const WORD_IN_URL = /(?<=[/=@])(?:[a-z\d]{20,}|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})(?![\w-])/gi;
/** Anyone who knows such an address can post to it, so the address itself is the credential. */
const WEBHOOK = /hook|(?<![a-z])(?:ping|push|notify)(?![a-z])/i;
/** Elsewhere, words of these lengths are usually a Git commit or a SHA-256 digest, which help to find a fault. */
const LENGTHS_OF_HASHES: ReadonlySet<number> = new Set([40, 64]);
/** A resource name such as `route53resolverendpoints` changes between letters and digits only twice. */
const MIN_CHANGES_IN_TOKEN = 3;

/** Masks the lowercase and hexadecimal tokens that `hideIfRandom` can't tell from an identifier. */
function hideOneCaseTokens(url: string): string {
  const isWebhook = WEBHOOK.test(url);
  return url.replace(WORD_IN_URL, (word) => {
    if (isWebhook) return /\d/.test(word) ? MASK : word;
    const isIdentifier = word.includes("-") || LENGTHS_OF_HASHES.has(word.length);
    const hasOneCase = word === word.toLowerCase() || word === word.toUpperCase();
    const changes = word.match(CHANGE_OF_CLASS)?.length ?? 0;
    return hasOneCase && !isIdentifier && changes >= MIN_CHANGES_IN_TOKEN ? MASK : word;
  });
}

const PREFIXES = String.raw`gh[pousr]_|github_pat_|glpat-|xox[abprs]-|hvs\.|[sr]k_(?:live|test)_|sk-(?:proj|ant)-|AIza|GOCSPX-|dckr_pat_|pypi-Ag|AGE-SECRET-KEY-`;

const TOKENS = {
  jsonWebToken: after(String.raw`()(?<![\w-])eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*`, "g"),
  accessKeyOfAws: after(String.raw`()\b(?:AKIA|ASIA)[A-Z\d]{16}`, "g"),
  tokenWithPrefix: after(String.raw`()\b(?:(?:${PREFIXES})[\w-]{16,}|(?:npm_|hf_|sk-)[A-Za-z\d]{32,})`, "g"),
  tokenOfGoogle: after(String.raw`()\b(?:ya29\.[\w.-]{19,}[\w-]|1\/\/0[\w-]{30,})`, "g"),
  keyOnOneLine: after(String.raw`(PRIVATE KEY----- ?)[A-Za-z\d+/=]{16,}(?: [A-Za-z\d+/=]+)*`, "g"),
};

/** All rules by name, in the order in which they apply. */
export const SHAPES: Readonly<Record<string, MaskRule>> = {
  ...TOKENS,
  ...ADDRESSES,
  ...HEADERS,
  ...ARGUMENTS,
  ...NAMED_VALUES,
  numberInJson,
};
