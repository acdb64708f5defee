import { decodeText, isRecord } from "../../../library/base/index.ts";
import { apiVersionOf, groupVersionOf, type Resource, withFallbacks } from "../../../library/kube/index.ts";
import { MAX_DEPTH } from "../../expressions/index.ts";
import type { Bytes } from "./bytes.ts";

/** An object in a file of a dump, as parsed JSON or YAML. */
export interface FileObject {
  readonly json: unknown;
  /** The number of its first line, from 1. */
  readonly line: number;
  /** Fields of the List that contains the object. Those after `items` are added when the parser gets to them. */
  readonly list?: unknown;
  /** It comes from `JSON.parse`. Otherwise its strings are slices, each of which keeps a chunk of the file in memory. */
  readonly isDetached?: boolean;
}

/** Text that cannot be parsed. The reader continues after it if possible. */
interface ParseProblem {
  readonly line: number;
  /** Continues a sentence that starts with the name of the file. */
  readonly problem: string;
}

export type Parsed = FileObject | ParseProblem;

/** The maximum length of an object in characters. The API server accepts at most 3 MiB. */
export const MAX_OBJECT_LENGTH: number = 16 << 20;
/** The maximum number of values in an object. A short value, such as `{}`, needs twenty times more memory than its text. */
export const MAX_VALUES = 1_000_000;

export const TOO_LONG: string = `contains an object larger than ${MAX_OBJECT_LENGTH >> 20} MiB, which is skipped`;
export const TOO_MANY_VALUES = "contains an object with more than a million values, which is skipped";
export const TOO_DEEP: string = `contains an object nested deeper than ${MAX_DEPTH} levels, which is skipped`;

/** What people put in place of the lines that they leave out, such as `...`, `[...]` and `<snip>`. */
export const ELLIPSIS: string = String.raw`(?:\.{3,}|…|[[({<] ?(?:\.{3,}|…|snip(?:ped)?) ?[\])}>])`;
export const SHORTENED =
  'was shortened with "...", so findings can be wrong or missing: ask for the full kubectl output';

/** The remedy for a file that is not a dump. */
export const CREATE_DUMP = "create a dump with kubectl get jobs,pods,cronjobs,events,leases -A -o yaml";

/** A recording on disk, in an archive or on standard input. */
export interface Recording {
  /** The name of the file in messages. */
  readonly name: string;
  readonly bytes: Bytes;
  /** Opens the file again. Only a file on disk has it. */
  readonly reopen?: (() => Bytes) | undefined;
}

/** Whether a file is a recording, and not a dump. `start` has its first bytes, one character each. */
export function isRecording(start: string): boolean {
  return /^\s*\{[ \t]*"at"\s*:/.test(decodeText(Buffer.from(start, "latin1")));
}

export interface BodyLines {
  readonly text: string;
  readonly count: number;
}

/** Parses one section of a file, and passes on each object as soon as it is complete. */
export interface ObjectParser {
  /** Whether this line starts a section in another format. */
  endsBefore(line: string): boolean;
  /** Adds a line including its "\n", or part of a line. */
  add(piece: string): void;
  /** Whether the last token was the opening brace of a top-level object, or of an item in a list. */
  readonly isAtObjectStart?: boolean;
  /** Offers the whole lines between that brace and the closing one. Returns false if they must go through `add`. */
  addBody?(lines: BodyLines): boolean;
  end(): void;
}

/** Finds resource types by the apiVersion and kind of an object. */
export class TypeIndex {
  readonly #types: Map<string, Resource>;

  constructor(types: readonly Resource[]) {
    this.#types = new Map(types.map((resource) => [`${resource.group}/${resource.kind}`, resource]));
  }

  /** Returns the type, even for another version of it: the fields that the checks read are the same in all versions. */
  find(apiVersion: string, kind: string): { resource: Resource; isOtherVersion: boolean } | undefined {
    const resource = this.#types.get(`${groupVersionOf(apiVersion).group}/${kind}`);
    if (!resource) return undefined;
    return { resource, isOtherVersion: withFallbacks(resource).every((known) => apiVersionOf(known) !== apiVersion) };
  }
}

/** Returns the type of the items in a typed list, such as a JobList. Undefined for a List, whose items name their own types. */
export function itemTypeOf(list: unknown): { apiVersion: string; kind: string } | undefined {
  if (!isRecord(list)) return undefined;
  const { apiVersion = list["api_version"], kind } = list;
  if (typeof apiVersion !== "string" || typeof kind !== "string") return undefined;
  return kind !== "List" && kind.endsWith("List") ? { apiVersion, kind: kind.slice(0, -4) } : undefined;
}
