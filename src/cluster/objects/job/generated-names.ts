// Finds the parts of a name that a tool makes up for each run, and replaces them with `*`. Velero's `wiki-maintain-job-1767225600000` has
// a timestamp that matches the Job's creation, which proves that it's generated. Buildkite's `buildkite-UUID` only looks generated: the
// UUID could just as well name a customer. So each name has two patterns, and callers decide how much to trust the guessed one.

/** What else is known about the object whose name is read. */
export interface NameHints {
  /** Wall time in milliseconds. */
  readonly createdMs: number;
  readonly generateName?: string | undefined;
  /** An operator chose the name. It's then more likely to contain a node or a volume than a build number. */
  readonly hasOwner?: boolean;
  readonly isFromHelm?: boolean;
  /** The values of the labels that name a run, an attempt or a version. */
  readonly runValues?: readonly string[];
}

export interface NamePatterns {
  /** Only the parts that are certainly generated are replaced. */
  readonly proven: string;
  /** The parts that look generated are replaced too. */
  readonly guessed: string;
  /** A part that was replaced has only letters, so it may be an ordinary word, as in `backup-pgsql`. */
  readonly mayBeWord: boolean;
}

/** Seconds to nanoseconds since 1970, or minutes since 1970 as in a CronJob's runs. */
const EPOCH = /(?<=^|[-.])(?:(\d{10})(?:\d{3}){0,3}|(\d{8}))(?=$|[-.])/g;
const DATE_AND_TIME = /(?<=^|[-.])(\d{4})-?(\d\d)-?(\d\d)[-t]?\d\d-?\d\d(?:-?\d\d)?z?(?=$|[-.])/g;
const DATE = /(?<=^|[-.])(\d{4})-?(\d\d)-?(\d\d)(?=$|[-.])/g;

/** A time in a name counts as generated if it is this close to the creation: a day, plus any time zone. */
const MAX_TIME_ERROR_MS = 38 * 60 * 60_000;

/** Charts end the name of a Job with the revision of the release, or with a hash. */
const HELM_SUFFIX = /(?<=-)(?:\d+|(?=[a-z]*\d)[a-z\d]{5,})$/;

/** A short or whole Git commit, a version, or a number that the word before it calls a run. Such a part never names a subject. */
const VERSION =
  /(?<=-)(?:(?=[a-f]*\d)(?=\d*[a-f])(?:[\da-f]{7}|[\da-f]{40})|v\d+(?:[-.]\d+){1,2}|\d+\.\d+\.\d+|(?<=\b(?:attempt|build|pipeline|retry|rev|revision|run|try)-)\d+)(?=$|-)/g;

/** A hash that was cut off to shorten the name, followed by five digits of the whole name's hash. */
const CUT_HASH = /(?<=-)(?=[a-f]*\d)[\da-f]{12,}-[\da-f]{5,6}$/;

/** A volume's name has a UUID too, but keeps it. */
const UUID = /(?<=^|[-.])(?<!pvc-)[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?=$|[-.])/;
const VOLUME = /pvc-[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/;

/** The characters that Kubernetes generates. */
const KUBERNETES_SUFFIX = /^[b-df-hj-np-tv-xz24-9]{5}$/;

/** Letters, and perhaps a short number, as in `redis` or `site12`. Random characters can come out like that too. */
const WORD = /^[a-z]{3,}\d{0,2}$/;

/** Returns the name with `*` for each generated part. A name without any is returned as it is. */
export function findPatterns(name: string, hints: NameHints): NamePatterns {
  const proven = replaceProvenParts(name, hints);
  const withoutVersions = replaceVersions(proven, hints);
  // One generated part is enough to make a name unique, so with a proven one, other random words are more likely to name the subject.
  const guessed = replaceRandomWord(withoutVersions, hints, withoutVersions === name);
  const kept = guessed.split("-");
  const mayBeWord = withoutVersions.split("-").some((word) => WORD.test(word) && !kept.includes(word));
  return { proven, guessed: guessed.replaceAll(/\*(?:[-.]\*)+/g, "*"), mayBeWord };
}

function replaceProvenParts(name: string, { createdMs, generateName, isFromHelm }: NameHints): string {
  const start = generateName ? `${generateName}*` : name;
  const replace = (text: string, ms: number): string => (isNear(ms, createdMs) ? "*" : text);
  const pattern = start
    .replaceAll(DATE_AND_TIME, (text: string, year: string, month: string, day: string) =>
      replace(text, Date.parse(`${year}-${month}-${day}`)),
    )
    .replaceAll(EPOCH, (text: string, seconds: string | undefined, minutes: string) =>
      replace(text, seconds === undefined ? Number(minutes) * 60_000 : Number(seconds) * 1_000),
    );
  if (pattern !== name) return pattern;
  return isFromHelm ? name.replace(HELM_SUFFIX, "*") : replaceUnpaddedTime(name, createdMs);
}

/** Percona writes 4 March 2026, 05:06:07 as `202634567`. That can't be parsed, but it starts with the day of the creation. */
function replaceUnpaddedTime(name: string, createdMs: number): string {
  const created = new Date(createdMs);
  const day = `${created.getUTCFullYear()}${created.getUTCMonth() + 1}${created.getUTCDate()}`;
  return name.replace(/(?<=-)\d{9,14}(?=$|-)/, (digits) => (digits.startsWith(day) ? "*" : digits));
}

function isNear(ms: number, createdMs: number): boolean {
  return Math.abs(ms - createdMs) < MAX_TIME_ERROR_MS;
}

/** Today's date names a run, while an earlier one, as in `backfill-20250914`, names the data. */
function replaceVersions(pattern: string, { createdMs, runValues = [] }: NameHints): string {
  const undated = pattern.replaceAll(DATE, (text: string, year: string, month: string, day: string) =>
    isNear(Date.parse(`${year}-${month}-${day}`), createdMs) ? "*" : text,
  );
  // A single digit may equal an attempt's number by chance, as in the first try of `shard-1`.
  const labelled = runValues.filter((value) => value.length > 1 && /\d/.test(value));
  const unlabelled = labelled.reduce((rest, value) => `${rest}-`.replace(`-${value}-`, "-*-").slice(0, -1), undated);
  return unlabelled.replace(CUT_HASH, "*").replaceAll(VERSION, "*");
}

/** Replaces the last word if it looks random. With `isAnywhere`, it goes on to the words before it. */
function replaceRandomWord(pattern: string, hints: NameHints, isAnywhere: boolean): string {
  const uuid = UUID.exec(pattern);
  if (uuid && (isAnywhere || pattern.endsWith(uuid[0]))) return pattern.replace(UUID, "*");
  const words = pattern.split("-");
  const volume = VOLUME.exec(pattern)?.[0].split("-") ?? [];
  const found = words.findLastIndex((word, index) => {
    const before = words[index - 1];
    const isLast = index === words.length - 1;
    if (before === undefined || !(isLast || isAnywhere)) return false;
    if (volume.includes(word)) return false;
    return (
      looksRandom(word, hints) || (isLast && (isSerialNumber(word, before, hints) || isExpectedSuffix(word, hints)))
    );
  });
  return found === -1 ? pattern : words.with(found, "*").join("-");
}

/** Whether a word is a hash, a suffix that Kubernetes generates, or alternates letters and digits. */
function looksRandom(word: string, { hasOwner }: NameHints): boolean {
  // Operators shorten a long node name to its MD5 sum, as Rook does.
  if (/^\d*$/.test(word) || (hasOwner && word.length === 32)) return false;
  const isHash = /^[\da-f]{6,}$/.test(word) && /\d/.test(word);
  const takesTurns = /^[a-z\d]{8,}$/.test(word) && /[a-z]\d/.test(word) && /\d[a-z]/.test(word);
  return isHash || takesTurns || KUBERNETES_SUFFIX.test(word);
}

/** Whether a number counts runs, as in `e2e-48210`. Short or padded ones count shards, and addresses and dates are numbers too. */
function isSerialNumber(word: string, before: string, { hasOwner }: NameHints): boolean {
  const isDate = /^(?:19|20)\d\d(?:[01]\d(?:[0-3]\d)?)?$/.test(word);
  return (hasOwner ? /^[1-9]\d{4,}$/ : /^[1-9]\d{2,}$/).test(word) && !isDate && !/^\d+$/.test(before);
}

/** Whether a word is where a tool puts random characters: five for Helm's `randAlphaNum 5`, and eight if each run has a label. */
function isExpectedSuffix(word: string, { isFromHelm, runValues = [] }: NameHints): boolean {
  if (!/^[a-z\d]*[a-z][a-z\d]*$/.test(word)) return false;
  if (isFromHelm) return word.length === 5;
  return runValues.length > 0 && (word.length === 8 || (word.length >= 5 && !WORD.test(word)));
}
