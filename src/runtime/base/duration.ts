import { StalewatchError } from "./errors.ts";

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** Parses a duration in Go syntax, such as "300ms", "1h30m" or "0". Returns milliseconds. Throws `BAD_DURATION`. */
export function parseDuration(text: string): number {
  const trimmed = text.trim();
  if (/^[+-]?0$/.test(trimmed)) return 0;
  const match = /^([+-]?)((?:\d+(?:\.\d+)?(?:ms|s|m|h))+)$/.exec(trimmed);
  if (!match) {
    throw new StalewatchError("BAD_DURATION", `"${text}" is not a duration`, 'write it as "30s", "10m" or "1h30m"');
  }
  let total = 0;
  for (const [, amount, unit] of (match[2] ?? "").matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/g)) {
    total += Number(amount) * (UNITS[unit ?? ""] ?? Number.NaN);
  }
  return match[1] === "-" ? -total : total;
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
