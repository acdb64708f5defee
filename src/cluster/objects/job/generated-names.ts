// Names a piece of work after its Job, with `*` for the parts that a tool makes up for each run. Silences and routes match
// these names, so they must not change. Whether Jobs with different names do the same work is up to same-work.ts.
//
// Velero's `wiki-maintain-job-1767225600000` has a timestamp that matches the Job's creation, which proves that it's
// generated. Buildkite's `buildkite-UUID` only looks generated: the UUID could just as well name a customer. So each name
// has two patterns, and callers decide how much to trust the guessed one.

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
}

/** Seconds to nanoseconds since 1970, or minutes since 1970 as in a CronJob's runs. */
const EPOCH = /(?<=^|[-.])(?:(\d{10})(?:\d{3}){0,3}|(\d{8}))(?=$|[-.])/g;
const DATE_AND_TIME = /(?<=^|[-.])(\d{4})-?(\d\d)-?(\d\d)[-t]?\d\d-?\d\d(?:-?\d\d)?z?(?=$|[-.])/g;
const DATE = /(?<=^|[-.])(\d{4})-?(\d\d)-?(\d\d)(?=$|[-.])/g;

/** A time in a name counts as generated if it is this close to the creation: a day, plus any time zone. */
const MAX_TIME_ERROR_MS = 38 * 60 * 60_000;

/** Charts end the name of a Job with the revision of the release, or with a hash. */
const HELM_SUFFIX = /(?<=-)(?:\d+|(?=[a-z]*\d)[a-z\d]{5,})$/;

/** A Git commit, a cut-off hash with its checksum, a version, or the number of a run. None of them names a subject. */
const VERSION = new RegExp(
  String.raw`(?<=-)(?:(?=[a-f]*\d)(?:[\da-f]{12,}-[\da-f]{5,6}$|(?=\d*[a-f])(?:[\da-f]{7}|[\da-f]{40}))` +
    String.raw`|v\d+(?:[-.]\d+){1,2}|\d+\.\d+\.\d+|(?<=\b(?:attempt|build|pipeline|retry|rev|revision|run|try)-)\d+(?!(?:-[\da-f]{4}){3}))(?=$|-)`,
  "g",
);

/** A volume's name has a UUID too, but keeps it. */
const UUID = /(?<=^|[-.])(?<!pvc-)[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?=$|[-.])/;
const VOLUME = /pvc-[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/;

/** A hash, letters and digits that take turns, or the characters that Kubernetes generates. */
const RANDOM = /^(?!\d+$)(?:(?=.*\d)[\da-f]{6,}|(?=.*[a-z]\d)(?=.*\d[a-z])[a-z\d]{8,}|[b-df-hj-np-tv-xz24-9]{5})$/;

/** Letters, and perhaps a short number, as in `redis` or `site12`. Random characters can come out like that too. */
export const WORD: RegExp = /^[a-z]{3,}\d{0,2}$/;

/** Returns the name with `*` for each generated part. A name without any is returned as it is. */
export function findPatterns(name: string, hints: NameHints): NamePatterns {
  const proven = replaceProvenParts(name, hints);
  // Today's date names a run, while an earlier one, as in `backfill-20250914`, names the data.
  const undated = replaceDates(proven, DATE, hints);
  // A single digit may equal an attempt's number by chance, as in the first try of `shard-1`.
  const rest = (hints.runValues ?? [])
    .filter((value) => value.length > 1 && /\d/.test(value))
    .reduce((text, value) => `${text}-`.replace(`-${value}-`, "-*-").slice(0, -1), undated)
    .replaceAll(VERSION, "*");
  // One generated part is enough to make a name unique, so with a proven one, other random words are more likely to name the subject.
  const guessed = replaceRandomWord(rest, hints, rest === name);
  return { proven, guessed: guessed.replaceAll(/\*(?:[-.]\*)+/g, "*") };
}

function replaceProvenParts(name: string, hints: NameHints): string {
  const { createdMs, generateName, isFromHelm } = hints;
  const pattern = replaceDates(generateName ? `${generateName}*` : name, DATE_AND_TIME, hints).replaceAll(
    EPOCH,
    (text: string, seconds: string | undefined, minutes: string) =>
      isNear(seconds === undefined ? Number(minutes) * 60_000 : Number(seconds) * 1_000, hints) ? "*" : text,
  );
  if (pattern !== name) return pattern;
  if (isFromHelm) return name.replace(HELM_SUFFIX, "*");
  // Percona writes 4 March 2026, 05:06:07 as `202634567`. That can't be parsed, but it starts with the day of the creation.
  return name.replace(/(?<=-)\d{9,14}(?=$|-)/, (digits) => {
    const day = new Date(createdMs);
    return digits.startsWith(`${day.getUTCFullYear()}${day.getUTCMonth() + 1}${day.getUTCDate()}`) ? "*" : digits;
  });
}

function replaceDates(name: string, date: RegExp, hints: NameHints): string {
  return name.replaceAll(date, (text: string, year: string, month: string, day: string) =>
    isNear(Date.parse(`${year}-${month}-${day}`), hints) ? "*" : text,
  );
}

function isNear(ms: number, { createdMs }: NameHints): boolean {
  return Math.abs(ms - createdMs) < MAX_TIME_ERROR_MS;
}

/** Replaces the last word if it looks random. With `isAnywhere`, it goes on to the words before it. */
function replaceRandomWord(pattern: string, hints: NameHints, isAnywhere: boolean): string {
  const { hasOwner } = hints;
  const uuid = UUID.exec(pattern);
  if (uuid && (isAnywhere || pattern.endsWith(uuid[0]))) return pattern.replace(UUID, "*");
  const words = pattern.split("-");
  const volume = VOLUME.exec(pattern)?.[0].split("-") ?? [];
  const found = words.findLastIndex((word, index) => {
    const isLast = index === words.length - 1;
    // Operators shorten a long node name to its MD5 sum, as Rook does.
    if (index === 0 || !(isLast || isAnywhere) || volume.includes(word) || (hasOwner && word.length === 32))
      return false;
    if (RANDOM.test(word) || !isLast) return RANDOM.test(word);
    // Short or padded numbers count shards, and addresses and dates are numbers too.
    const serial = hasOwner ? /(?<!(?:^|-)\d+)-[1-9]\d{4,}$/ : /(?<!(?:^|-)\d+)-[1-9]\d{2,}$/;
    const isSerial = serial.test(pattern) && !/^(?:19|20)\d\d(?:[01]\d(?:[0-3]\d)?)?$/.test(word);
    return isSerial || isExpectedSuffix(word, hints);
  });
  return found === -1 ? pattern : words.with(found, "*").join("-");
}

/** Helm's `randAlphaNum 5`, and the eight characters of a tool that labels each run, may be all letters. */
function isExpectedSuffix(word: string, { isFromHelm, runValues = [] }: NameHints): boolean {
  if (!/^(?!\d+$)[a-z\d]{5,}$/.test(word)) return false;
  return isFromHelm ? word.length === 5 : runValues.length > 0 && (word.length === 8 || !WORD.test(word));
}
