// Reads when a line was written: from the kubelet's prefix, or else from what the logger has put into it.

const KUBELET = /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)(?: |$)/;

/** Such as 2026-03-10T12:00:00.123Z, 2026/03/10 12:00:00 and 2026-03-10 12:00:00,123 +0100. */
const DATE = String.raw`(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))?(?: ?([+-]\d\d):?(\d\d)\b)?`;
/** A level may come first. */
const LEADING_DATE = new RegExp(String.raw`^(?:\[?[A-Za-z]{1,8}\]?:? {0,3})?\[?${DATE}`);
/** Of JSON or logfmt. */
const FIELD = String.raw`(?:^|[{,\s])"?(?:ts|time|[Tt]imestamp|@timestamp|@t|asctime)"?(?:=|: ?)"?`;
const DATE_FIELD = new RegExp(FIELD + DATE);
/** Seconds or milliseconds since 1970. zap writes them with an exponent in its console format. */
const EPOCH = new RegExp(String.raw`(?:^(?=\S+\t)|${FIELD})(\d{13}|\d{10}(?:\.\d+)?|\d\.\d+e\+09)\b`);
const KLOG = /^[IWEF](\d\d)(\d\d) (\d\d:\d\d:\d\d(?:\.\d+)?) /;

const DAY_MS = 86_400_000;
/** As milliseconds, a smaller number would be before 1973. */
const MIN_EPOCH_MS = 1e11;

export function withoutKubeletTime(line: string): string {
  return line.replace(KUBELET, "");
}

/** Parses the prefix that `withoutKubeletTime` has removed from a line. NaN if that is empty. */
export function kubeletTime(prefix: string): number {
  return Date.parse(prefix.trimEnd());
}

/** Returns the time that the logger has written, or NaN. A time without a zone counts as UTC, the zone of most containers. */
export function loggerTime(text: string, now: number): number {
  const klog = KLOG.exec(text);
  if (klog) return timeWithoutYear(`${klog[1]}-${klog[2]}T${klog[3]}Z`, now);
  const date = LEADING_DATE.exec(text) ?? (hasFields(text) ? DATE_FIELD.exec(text) : null);
  if (date) {
    const [, year, month, day, time, fraction = "0", zoneHours = "+00", zoneMinutes = "00"] = date;
    return Date.parse(`${year}-${month}-${day}T${time}.${fraction}${zoneHours}:${zoneMinutes}`);
  }
  const epoch = hasFields(text) || /^\d/.test(text) ? Number(EPOCH.exec(text)?.[1]) : Number.NaN;
  return Math.round(epoch < MIN_EPOCH_MS ? epoch * 1_000 : epoch);
}

/** Whether the line is JSON or logfmt. In other lines, a field with a time belongs to an object that the program prints. */
function hasFields(text: string): boolean {
  return /^(?:\{|\w{1,20}=)/.test(text);
}

/**
 * Adds the year that klog omits: the latest one that doesn't put the time in the future. We allow a day for clock and
 * time zone differences.
 */
function timeWithoutYear(rest: string, now: number): number {
  const year = new Date(now + DAY_MS).getUTCFullYear();
  const at = Date.parse(`${year}-${rest}`);
  return at <= now + DAY_MS ? at : Date.parse(`${year - 1}-${rest}`);
}
