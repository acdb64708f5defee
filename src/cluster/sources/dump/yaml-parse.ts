// Parses the YAML of dumps with js-yaml, because the `yaml` package takes about six times as much CPU time. That package
// stays for what js-yaml drops: the positions in a settings file, and the comments in the rules and in a kubeconfig.
import {
  boolYaml11Tag,
  CORE_SCHEMA,
  EVENT_ID,
  intCoreTag,
  intYaml11Tag,
  load,
  type LoadOptions,
  mapTag,
  mergeTag,
  NOT_RESOLVED,
  parseEvents,
  type Schema,
  seqTag,
  type YAMLException,
} from "js-yaml";
import { yamlProblem } from "../../../library/base/index.ts";
import { MAX_DEPTH } from "../../expressions/index.ts";
import { ELLIPSIS, MAX_OBJECT_LENGTH, type Parsed, SHORTENED, TOO_DEEP } from "./format.ts";

/**
 * Reads `yes`, `on`, `010`, `<<` and times as kubectl does, which differs from both YAML 1.1 and 1.2. The exceptions are `y` and `n`: they
 * remain text, because many programs write such text without quotes.
 */
const SCHEMA: Schema = CORE_SCHEMA.withTags(
  mergeTag,
  {
    ...boolYaml11Tag,
    resolve: (text, ...more) => (text.length === 1 ? NOT_RESOLVED : boolYaml11Tag.resolve(text, ...more)),
  },
  {
    ...intYaml11Tag,
    resolve: (text, ...more) => {
      // In YAML 1.1, 1:20 is 80.
      const value = text.includes(":") ? NOT_RESOLVED : intYaml11Tag.resolve(text, ...more);
      return value === NOT_RESOLVED ? intCoreTag.resolve(text, ...more) : value;
    },
  },
  // Rejects an anchor that contains itself.
  { ...mapTag, carrierIsResult: false },
  { ...seqTag, carrierIsResult: false },
);

/**
 * The most aliases per object. kubectl writes none, and nested ones grow exponentially. With ten, an object can become
 * at most 40 times as large.
 */
const MAX_ALIASES = 10;

/** `json` accepts duplicate keys. */
const OPTIONS: LoadOptions = { schema: SCHEMA, json: true, maxAliases: MAX_ALIASES, maxDepth: MAX_DEPTH };

/** Matches a redaction such as `***HIDDEN***`, which looks like an alias at the start of a value. */
const REDACTION = /(?<![^\s[{,])\*{3,}(?:\w+\*+)?/g;
const ELLIPSIS_LINE = new RegExp(`^ *${ELLIPSIS} *$`, "m");

/** Parses one YAML document of a dump as kubectl would. `line` is where it starts in its file. Invalid YAML is returned as a problem. */
export function parseYaml(text: string, line: number): Parsed {
  try {
    return { line, json: load(text, OPTIONS) };
  } catch (error) {
    const repaired = text.includes("***") ? text.replaceAll(REDACTION, "REDACTED") : text;
    if (repaired !== text) return parseYaml(repaired, line);
    const dots = text.search(ELLIPSIS_LINE);
    if (dots >= 0) return { line: line + text.slice(0, dots).split("\n").length - 1, problem: SHORTENED };
    const { reason = error, mark } = error as Partial<YAMLException>;
    const problem = String(reason).includes("maxDepth") ? TOO_DEEP : `is not valid YAML: ${yamlProblem(reason)}`;
    return { line: line + (mark?.line ?? 0), problem };
  }
}

/** Where an anchor or an alias can be. Text in a value may look the same. */
const MAY_HAVE_NAMES = /(?:^|[:,[-]) *[&*][\w-]/m;
/** A longer item is parsed without sharing anchors, because its aliases could make those very large. */
const MAX_SHARING_LENGTH = 256 * 1_024;
/** Aliases may expand the list by at most this multiple of the text read so far. */
const MAX_GROWTH = 20;

/**
 * Parses the items of one list separately, although they may share anchors.
 *
 * PyYAML writes a repeated value once, as `&id001`, and refers to it from later items as `*id001`. So we remember each
 * anchor's value, and put the ones that an item needs in front of it before parsing. The anchors last until the list
 * ends. Beyond the size limits, an alias is reported as unidentified.
 */
export class ItemParser {
  /** Values as JSON, which is also YAML. */
  readonly #anchors: Map<string, string> = new Map();
  /** How much memory is left for remembering anchors. */
  #room: number = MAX_OBJECT_LENGTH;
  /** How much text aliases may still add. */
  #credit: number = MAX_SHARING_LENGTH;

  /** Parses the next item. `text` has a space in place of the item's dash, which was in `column`. */
  parse(text: string, line: number, column: number): Parsed {
    this.#credit += MAX_GROWTH * text.length;
    const hasNames = (text.includes("&") || text.includes("*")) && MAY_HAVE_NAMES.test(text);
    const { anchors, aliases } = hasNames ? namesIn(text) : NO_NAMES;
    const values = this.#valuesOf(aliases);
    const isSharing = text.length + values.length <= MAX_SHARING_LENGTH;
    for (const name of anchors) this.#anchors.delete(name);
    if (!isSharing || (values === "" && anchors.length === 0)) return parseYaml(text, line);
    const dash = `${" ".repeat(column)}-`;
    const both = `${dash} [${values}]\n${dash}${text.slice(column + 1)}`;
    const parsed = parseYaml(both, line - 1);
    if ("problem" in parsed) return parsed;
    if (anchors.length > 0) this.#keep(anchors, `${both}${dash} [${anchors.map((name) => `*${name} `).join(",")}]`);
    return { line, json: (parsed.json as readonly unknown[])[1] };
  }

  #valuesOf(aliases: readonly string[]): string {
    const known = aliases.slice(0, MAX_ALIASES).filter((name) => this.#anchors.has(name));
    const length = known.reduce((sum, name) => sum + (this.#anchors.get(name)?.length ?? 0), 0);
    if (length > Math.min(this.#credit, MAX_SHARING_LENGTH)) return "";
    this.#credit -= length;
    return known.map((name) => `&${name} ${this.#anchors.get(name)}`).join(",");
  }

  /** The third item of `text` lists the values of the anchors. */
  #keep(anchors: readonly string[], text: string): void {
    const [, , values = []] = load(text, { ...OPTIONS, maxAliases: MAX_ALIASES + anchors.length }) as unknown[][];
    for (const [index, name] of anchors.entries()) {
      if (this.#room <= 0) return;
      const json = JSON.stringify(values[index]);
      this.#room -= json.length + ANCHOR_OVERHEAD;
      // A slice would keep the whole item in memory.
      this.#anchors.set(structuredClone(name), json);
    }
  }
}

/** Memory for an entry of a map. */
const ANCHOR_OVERHEAD = 100;

interface AnchorNames {
  readonly anchors: readonly string[];
  /** The aliases whose anchor is not in the text. */
  readonly aliases: readonly string[];
}

const NO_NAMES: AnchorNames = { anchors: [], aliases: [] };

function namesIn(text: string): AnchorNames {
  const [anchors, aliases] = [new Set<string>(), new Set<string>()];
  try {
    for (const event of parseEvents(text, { maxDepth: MAX_DEPTH })) {
      if (!("anchorStart" in event) || event.anchorStart < 0) continue;
      const name = text.slice(event.anchorStart, event.anchorEnd);
      if (event.type !== EVENT_ID.ALIAS) anchors.add(name);
      else if (!anchors.has(name)) aliases.add(name);
    }
  } catch {
    return NO_NAMES; // `parseYaml` reports the problem
  }
  return { anchors: [...anchors], aliases: [...aliases] };
}
