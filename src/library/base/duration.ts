// Parses and formats durations. parse-duration can't be trusted with a threshold: it reads `1,5h` as 15 hours, and
// accepts `abc5m`.
import { StalewatchError } from "./errors.ts";

const SPELLINGS: readonly (readonly [ms: number, spellings: string])[] = [
  [0.000_001, "ns"],
  // The micro sign and the Greek letter look the same.
  [0.001, "us \u00b5s \u03bcs"],
  [1, "ms msec msecs millisecond milliseconds"],
  [1_000, "s sec secs second seconds"],
  [60_000, "m min mins minute minutes"],
  [3_600_000, "h hr hrs hour hours"],
  [86_400_000, "d day days"],
  [604_800_000, "w week weeks"],
];
const UNITS: ReadonlyMap<string, number> = new Map(
  SPELLINGS.flatMap(([ms, spellings]) => spellings.split(" ").map((unit) => [unit, ms])),
);

const PART = /(\d+(?:\.\d+)?)\s*([a-z\u00b5\u03bc]+)(?:,?\s*(?:and\s+)?(?=\d))?/giy;
const GO_PART = /(\d+(?:\.\d+)?)(ms|s|m|h)/gy;

/** Parses a duration such as "300ms", "1h30m", "2d3h", "3 h 5 min", "24H", "1 day" or "0". Returns milliseconds. Throws `BAD_DURATION`. */
export function parseDuration(text: string): number {
  // Without hours or seconds next to it, a capital M may mean months.
  if (/M(?![a-zA-Z])/.test(text) && !/\d\s*[hs]/i.test(text)) throw invalid(text);
  return sumOf(text, PART);
}

/** For text that a Go program interprets, such as a field of an object. Go has no days. */
export function parseGoDuration(text: string): number {
  return sumOf(text, GO_PART);
}

function sumOf(text: string, part: RegExp): number {
  const trimmed = text.trim();
  const unsigned = trimmed.replace(/^[+-]/, "");
  if (unsigned === "0") return 0;
  let [total, length] = [0, 0];
  for (const [whole, amount, unit = ""] of unsigned.matchAll(part)) {
    total += Number(amount) * (UNITS.get(unit.toLowerCase()) ?? Number.NaN);
    length += whole.length;
  }
  if (length === 0 || length < unsigned.length || !Number.isFinite(total)) throw invalid(text);
  return trimmed.startsWith("-") ? -total : total;
}

function invalid(text: string): StalewatchError {
  return new StalewatchError("BAD_DURATION", `"${text}" is not a duration`, 'write it as "30s", "10m" or "1h30m"');
}

/** Formats milliseconds with at most two units: "350ms", "1.5s", "12m5s", "2d4h". */
export function formatDuration(ms: number): string {
  if (ms < 0) return `-${formatDuration(-ms)}`;
  if (ms < 1_000) return `${Math.round(ms)}ms`;
  if (ms < 10_000 && ms % 1_000 !== 0) return `${Number((ms / 1_000).toFixed(1))}s`;
  const seconds = Math.round(ms / 1_000);
  if (seconds < 60) return `${seconds}s`;
  if (seconds < 3_600) return pair(Math.floor(seconds / 60), "m", seconds % 60, "s");
  const minutes = Math.floor(seconds / 60);
  if (minutes < 1_440) return pair(Math.floor(minutes / 60), "h", minutes % 60, "m");
  return pair(Math.floor(minutes / 1_440), "d", Math.floor((minutes % 1_440) / 60), "h");
}

function pair(large: number, largeUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large}${largeUnit}` : `${large}${largeUnit}${small}${smallUnit}`;
}

/** For estimates: one unit and two or three digits, such as "2.5h". Go and `parseDuration` can parse it. */
export function roundedDuration(seconds: number): string {
  if (seconds === 0) return "0";
  const inUnit = (size: number, unit: string): string =>
    `${Number((seconds / size).toPrecision(seconds / size < 100 ? 2 : 3))}${unit}`;
  if (seconds >= 7_200 || seconds === 3_600) return inUnit(3_600, "h");
  if (seconds >= 120 || seconds === 60) return inUnit(60, "m");
  return seconds >= 1 ? inUnit(1, "s") : inUnit(0.001, "ms");
}

/** For settings: one unit and no rounding, such as "150m". */
export function exactDuration(seconds: number): string {
  if (seconds % 60 !== 0 || seconds === 0) return `${Number(seconds.toFixed(3))}s`;
  return seconds % 3_600 === 0 ? `${seconds / 3_600}h` : `${seconds / 60}m`;
}

/** For the status page: such as "3 h 3 min". Below an hour, the seconds appear only if `isExact`. */
export function spacedDuration(seconds: number, isExact = true): string {
  if (seconds < 10 && isExact) return `${Number(seconds.toFixed(1))}\u00a0s`;
  const units = {
    d: seconds / 86_400,
    h: (seconds / 3_600) % 24,
    min: (seconds / 60) % 60,
    s: isExact || seconds < 60 ? seconds % 60 : 0,
  };
  const parts = Object.entries(units).map(([unit, count]) => (count >= 1 ? `${Math.floor(count)}\u00a0${unit}` : ""));
  const first = parts.findIndex(Boolean);
  return (
    parts
      .slice(first, first + 2)
      .filter(Boolean)
      .join("\u00a0") || "0\u00a0s"
  );
}
