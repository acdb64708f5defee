import { counterName } from "./format.ts";

interface TextFamily {
  type: string;
  help: string;
  readonly samples: string[];
}

const METADATA = /^# (HELP|TYPE) ([\w:]+)(?: (.*))?$/s;
const LABEL = String.raw`[a-z_]\w*="(?:[^"\\]|\\[\\"n])*"`;
/** A line that means the same in both formats. A timestamp does not: its unit differs. */
const SAMPLE = new RegExp(String.raw`^([\w:]+)(?:\{(?:${LABEL}(?:,${LABEL})*)?\})? (?:[-+\d.e]+|[-+]?inf|nan)$`, "i");

/** OpenMetrics reserves these names for a family of each type. */
const SUFFIXES: ReadonlyMap<string, readonly string[]> = new Map([
  ["counter", ["", "_total", "_created"]],
  ["gauge", [""]],
  ["histogram", ["", "_bucket", "_sum", "_count", "_created"]],
  ["summary", ["", "_sum", "_count", "_created"]],
]);

/** Converts the Prometheus text format without changing a series, or returns why it cannot. Adds no EOF marker. */
export function toOpenMetrics(text: string): string | { readonly problem: string } {
  const families = familiesIn(text);
  if ("problem" in families) return families;
  const reserved = new Set<string>();
  let converted = "";
  for (const [textName, family] of families) {
    const type = typeOf(textName, family);
    const name = type === "counter" ? counterName(textName) : textName;
    for (const suffix of SUFFIXES.get(type) ?? [""]) {
      if (reserved.has(name + suffix)) return { problem: `two metrics need the name ${name}${suffix}` };
      reserved.add(name + suffix);
    }
    if (family.help) converted += `# HELP ${name} ${family.help.replaceAll('"', '\\"')}\n`;
    converted += `# TYPE ${name} ${type}\n${family.samples.join("")}`;
  }
  return converted;
}

/** The series of a counter must end in `_total`. Any other counter keeps its name and loses its type. */
function typeOf(name: string, { type }: TextFamily): string {
  return !SUFFIXES.has(type) || (type === "counter" && !/._total$/.test(name)) ? "unknown" : type;
}

function familiesIn(text: string): Map<string, TextFamily> | { readonly problem: string } {
  const families = new Map<string, TextFamily>();
  const named = (name: string): TextFamily =>
    families.getOrInsertComputed(name, () => ({ type: "", help: "", samples: [] }));
  for (const line of text.split("\n")) {
    const [, keyword, family, value = ""] = METADATA.exec(line) ?? [];
    if (family) named(family)[keyword === "HELP" ? "help" : "type"] = value;
    if (line === "" || line.startsWith("#")) continue;
    const name = SAMPLE.exec(line)?.[1];
    if (!name) return { problem: `a sample of ${line.trim().split(/[\s{]/)[0]} has a timestamp or unusual syntax` };
    const owner = families.get(name.replace(/_(bucket|sum|count)$/, ""));
    const isPart = owner?.type === "histogram" || owner?.type === "summary";
    (isPart && !families.has(name) ? owner : named(name)).samples.push(`${line}\n`);
  }
  return families;
}
