// Turns the words of a command line into one that ends soon, and that reaches only the stage.
import { basename, join } from "node:path";
import { releases } from "../released/releases.ts";
import type { Help } from "./help.ts";
import type { Input } from "./inputs.ts";
import type { Stage } from "./stage.ts";
import type { Request } from "./worker.ts";
import { COMPUTED, type Words } from "./written-lines.ts";

export interface Line extends Request {
  /** The same in each run, so without ports. */
  readonly text: string;
}

/** These commands listen, measure time or run until they are interrupted. */
const ENDLESS: ReadonlySet<string> = new Set(["run", "demo", "record", "lag"]);
/** A dump from the future would be evaluated at the current time. */
const AFTER_ALL_DUMPS = Date.parse("2040-01-01T00:00:00Z");
const MANIFEST = JSON.stringify({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "seed" } });
const DUMP = "test/field/reports/non-root-blocks-schedule/dump.yaml";
const RECORDING = "test/field/recordings/image-never-pulled.ndjson";
/** The cluster does not change, so a longer wait has the same result. */
const WAIT_TIMEOUT = ["--timeout", "100ms"];

/** Values by the placeholder in the help or the docs. */
const SAMPLES: Readonly<Record<string, string>> = {
  ALERT: "StalewatchTargetDown",
  CHECK: "image-pull",
  COMMAND: "helm",
  DURATION: "30s",
  FORMAT: "json",
  LEVEL: "6",
  N: "5",
  NAME: "export",
  NAMESPACE: "shop",
  NUMBER: "5",
  RATE: "5",
  SELECTOR: "team!=a",
  TIME: "2026-09-15T13:00:00Z",
  ZONE: "Europe/Berlin",
};

export class Lines {
  readonly #stage: Stage;
  readonly #help: Help;
  readonly #inputs: ReadonlySet<string>;
  readonly #files: Readonly<Record<string, string>>;
  readonly #empty: string;

  constructor(stage: Stage, help: Help, inputs: readonly Input[]) {
    this.#stage = stage;
    this.#help = help;
    this.#inputs = new Set(["-", "captf", "generic", ...inputs.map(({ path }) => path)]);
    this.#empty = stage.write("empty.yaml", "{}\n");
    stage.write("manifest.json", MANIFEST);
    const config = join("test/released", releases().at(-1)?.name ?? "", "config");
    this.#files = {
      "--kubeconfig": "kubeconfig",
      "--owners": join(config, "owners.yaml"),
      "--thresholds": join(config, "thresholds.yaml"),
      "--controllers": join(config, "profiles.yaml"),
    };
  }

  /** Replaces the addresses, files and placeholders in words that were written for another place. */
  confined(words: Words): Words {
    const command = this.#commandOf(words);
    const flags = this.#help.get(command)?.flags ?? new Map<string, string>();
    const confined: string[] = [];
    for (const [index, word] of words.entries()) {
      const previous = words[index - 1] ?? "";
      const [, flag = "", value = ""] = /^(--?[\w-]+)=(.*)$/s.exec(word) ?? [];
      if (flags.get(previous)) confined.push(this.#valueOf(command, previous, word));
      else if (flags.get(flag)) confined.push(`${flag}=${this.#valueOf(command, flag, value)}`);
      else if (previous === "replay" && !word.startsWith("-")) confined.push(this.#inputs.has(word) ? word : RECORDING);
      else if (word !== COMPUTED) confined.push(this.#otherWord(word));
    }
    return confined;
  }

  /** Adds the flags for JSON and for the exit code, if the command has them. */
  forPrograms(words: Words): Words {
    const flags = this.#help.get(this.#commandOf(words))?.flags;
    const json = flags?.get("-o") === "FORMAT" ? ["-o", "json"] : [];
    const exitCode = flags?.has("--exit-code") && !isWatch(words) ? ["--exit-code"] : [];
    return withFlags(words, [...json, ...exitCode]);
  }

  /** Returns the forms that print only rows, if the command has them. */
  asRows(words: Words): readonly Words[] {
    if (!this.#help.get(this.#commandOf(words))?.flags.has("--no-headers")) return [];
    return [withFlags(words, ["-o", "name"]), withFlags(words, ["--no-headers"])];
  }

  /** The words must be confined, or name only what is on the stage. */
  lineOf(words: Words): Line {
    const command = this.#commandOf(words);
    const argv = command === "wait" ? withFlags(words, WAIT_TIMEOUT) : words;
    const readsFiles =
      command === "replay" || (command !== "wait" && words.some((word) => /^(-f|--filename)/.test(word)));
    const isEndless = (ENDLESS.has(command) && !words.includes("--sidecar")) || isWatch(words);
    let text = argv.join(" ");
    for (const [name, url] of Object.entries(this.#stage.urls)) text = text.replaceAll(new URL(url).host, name);
    return {
      text,
      argv,
      now: readsFiles ? AFTER_ALL_DUMPS : this.#stage.now,
      stdin: MANIFEST,
      ...(isEndless && { skipped: command }),
    };
  }

  #commandOf(words: Words): string {
    const takesValue = (flag: string): boolean => [...this.#help.values()].some(({ flags }) => flags.get(flag));
    return words.find((word, index) => this.#help.has(word) && !takesValue(words[index - 1] ?? "")) ?? "";
  }

  #valueOf(command: string, flag: string, value: string): string {
    const placeholder = this.#help.get(command)?.flags.get(flag) ?? "";
    const { urls } = this.#stage;
    if (placeholder === "NAME=URL") return `orders=${urls.prometheus}/metrics`;
    if (placeholder === "URL" && flag === "--sidecar") return urls.sidecar;
    if (placeholder === "URL") return flag === "--prometheus" ? urls.prometheus : urls.cluster;
    if (placeholder === "ADDRESS") return new URL(urls.sidecar).host;
    if (placeholder.endsWith("FILE")) return this.#fileOf(command, flag, value);
    return /^\$?[A-Z_]+$/.test(value) ? (SAMPLES[placeholder] ?? value) : this.#otherWord(value);
  }

  #fileOf(command: string, flag: string, value: string): string {
    if (this.#inputs.has(value)) return value;
    if (flag !== "-f" && flag !== "--filename") return this.#files[flag] ?? this.#empty;
    if (command === "wait") return "manifest.json";
    return value.includes(".ndjson") ? RECORDING : DUMP;
  }

  /** A path after `--` would start a program outside the stage. */
  #otherWord(word: string): string {
    if (/^[/~]|\.\./.test(word)) return basename(word);
    return word
      .replaceAll(/\w+:\/\/\S*/g, this.#stage.urls.cluster)
      .replace(/(?<=^|\/)[A-Z]+$/, (placeholder) => SAMPLES[placeholder] ?? placeholder.toLowerCase());
  }
}

function isWatch(words: Words): boolean {
  return words.some((word) => /^(-w|--watch(=true)?)$/.test(word));
}

/** The last value of a flag counts, and the flags end at `--`. */
function withFlags(words: Words, flags: Words): Words {
  return words.toSpliced(words.includes("--") ? words.indexOf("--") : words.length, 0, ...flags);
}
