// Lines of the Prometheus text format and OpenMetrics.

export interface Sample {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  /** May be NaN or infinite. */
  readonly value: number;
}

/** Matches the name and the type of a family. */
export const TYPE_LINE: RegExp = /^# TYPE ([\w:]+) ([a-z]+)/;

interface Series {
  readonly labels: ReadonlyMap<string, string>;
  /** The labels as written, to recognize duplicates. */
  readonly labelText: string;
  readonly value: number;
}

const LABEL = /[ \t]*(?:([A-Za-z_][\w.]*)|"((?:[^"\\]|\\[^])*)")[ \t]*=[ \t]*"((?:[^"\\]|\\[^])*)"[ \t]*(?:,|(?=\}))/y;
const END_OF_LABELS = /[ \t]*\}/y;
/** A value, optionally with a timestamp and an OpenMetrics exemplar, which is ignored. Takes linear time. */
const VALUE = /[ \t]*([^\s#]+)(?:[ \t]+[-+\d.eE]+)?[ \t\r]*(?:#|$)/y;
const NUMBER = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?$/;
const SPECIAL: Readonly<Record<string, number>> = {
  nan: Number.NaN,
  inf: Number.POSITIVE_INFINITY,
  "+inf": Number.POSITIVE_INFINITY,
  "-inf": Number.NEGATIVE_INFINITY,
};

/** Parses a line after its name, such as `{resource="pods"} 12 1700000000 # {trace_id="a"} 1`. */
export function parseSeries(text: string): Series | undefined {
  const labels = new Map<string, string>();
  let at = text.length - text.trimStart().length;
  if (text[at] === "{") {
    at = readLabels(text, at + 1, labels);
    if (at < 0) return undefined;
  }
  VALUE.lastIndex = at;
  const [, number = ""] = VALUE.exec(text) ?? [];
  const value = NUMBER.test(number) ? Number(number) : SPECIAL[number.toLowerCase()];
  return value === undefined ? undefined : { labels, labelText: text.slice(0, at).trim(), value };
}

/** Returns the end of the labels, or -1 if they are malformed. */
function readLabels(text: string, from: number, labels: Map<string, string>): number {
  let at = from;
  for (;;) {
    END_OF_LABELS.lastIndex = at;
    if (END_OF_LABELS.test(text)) return END_OF_LABELS.lastIndex;
    LABEL.lastIndex = at;
    const [, bare, quoted, value = ""] = LABEL.exec(text) ?? [];
    const name = bare ?? (quoted === undefined ? undefined : unescaped(quoted));
    if (name === undefined || labels.has(name)) return -1;
    labels.set(name, unescaped(value));
    at = LABEL.lastIndex;
  }
}

function unescaped(text: string): string {
  if (!text.includes("\\")) return text;
  return text.replace(/\\([\\"n])/g, (_, escaped: string) => (escaped === "n" ? "\n" : escaped));
}
