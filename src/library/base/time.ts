interface ParsedTime {
  /** Wall time in milliseconds. */
  readonly ms: number;
  /** A date alone is read as midnight UTC, when that day begins. A time without a zone is read as UTC. */
  readonly lacks: "time" | "zone" | undefined;
}

const DATE = String.raw`(\d{4}-\d{2}-(\d{2}))`;
const CLOCK = String.raw`(\d{2}:\d{2})(?:(:\d{2})(\.\d+)?)?`;
/** Go prints the name of the zone after its offset. */
const ZONE = String.raw`(Z|UTC|GMT)|([+-]\d{2})(?::?(\d{2}))?(?: [A-Z]{3,5}| [+-]\d{2,4})?`;
const TIME = new RegExp(`^${DATE}(?:[T ]${CLOCK}(?: ?(?:${ZONE}))?)?$`, "i");
/** A time as the API server writes it, on a day that every month has. A dump has several of these in each object. */
const USUAL_TIME = /^\d{4}-\d\d-(?:[01]\d|2[0-8])T\d\d:\d\d:\d\dZ$/;

/**
 * Parses RFC 3339 and its usual variants, such as "2026-01-02 03:04:05 UTC", "2026-01-02T03:04Z" and "2026-01-02 03:04:05 +0200". Returns
 * "impossible" for a time that has the right form but does not exist, such as on June 31, and undefined for any other text.
 */
export function parseTime(text: string): ParsedTime | "impossible" | undefined {
  const usual = USUAL_TIME.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(usual) ? parseAnyTime(text) : { ms: usual, lacks: undefined };
}

function parseAnyTime(text: string): ParsedTime | "impossible" | undefined {
  const [, date, day, clock, seconds = ":00", fraction = "", utc, hours, minutes = "00"] =
    TIME.exec(text.trim().replaceAll(/\s+/g, " ")) ?? [];
  if (date === undefined) return undefined;
  const zone = hours === undefined ? "Z" : `${hours}:${minutes}`;
  const ms = Date.parse(`${date}T${clock ?? "00:00"}${seconds}${fraction.slice(0, 4)}${zone}`);
  // `Date` moves a day after the end of a month into the next month.
  if (Number.isNaN(ms) || (Number(day) > 28 && new Date(date).getUTCDate() !== Number(day))) return "impossible";
  if (clock === undefined) return { ms, lacks: "time" };
  return { ms, lacks: (utc ?? hours) === undefined ? "zone" : undefined };
}

/** Formats a wall time as the API server stores it: RFC 3339 in UTC, without fractions of a second. */
export function formatTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}
