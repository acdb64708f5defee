import { addAbortSignal, Readable } from "node:stream";
import { oneLine, systemClock, withTimeout } from "../../library/base/index.ts";
import { UsageError } from "../errors.ts";
import type { Terminal } from "../terminal.ts";
import { jobsInArguments, jobsInFile, jobsInInput, type NamedJob } from "./names.ts";

export interface SelectionSettings {
  readonly namespaces: readonly string[];
  readonly selector?: string;
  readonly files: readonly string[];
}

export interface Selection {
  readonly names: readonly string[];
  /** Undefined if neither a flag nor a manifest names one. */
  readonly namespace: string | undefined;
  /** The Jobs whose namespace neither a flag nor their manifest names. */
  readonly withoutNamespace: readonly string[];
  /** That of the command, which replaces that of the context. */
  readonly defaultNamespace?: string | undefined;
}

const STANDARD_INPUT = "-";
/** A script that has forgotten the name may have an input that never ends. */
const UNASKED_INPUT_MS = 30_000;

/** Collects the Jobs from arguments, files and standard input. Only a wait around a command needs none. Throws a `UsageError`. */
export async function selectionOf(
  words: readonly string[],
  { namespaces, selector, files }: SelectionSettings,
  { terminal, hasCommand }: { readonly terminal: Terminal; readonly hasCommand: boolean },
): Promise<Selection> {
  const jobs = [...jobsInArguments(words.filter((word) => word !== STANDARD_INPUT))];
  for (const file of files) if (file !== STANDARD_INPUT) jobs.push(...(await jobsInFile(file)));
  if ([...words, ...files].includes(STANDARD_INPUT)) jobs.push(...(await jobsInInput(terminal.stdin)));
  if (jobs.length === 0 && selector === undefined && !hasCommand) {
    if (words.length > 0 || terminal.isInputTerminal) throw noJob();
    jobs.push(...(await jobsInUnaskedInput(terminal)));
  }
  if (jobs.length > 0 && selector !== undefined) {
    throw new UsageError("--selector cannot be used with a name", "remove one");
  }
  const [namespace, other] = new Set([...namespaces, ...jobs.flatMap((job) => job.namespace ?? [])]);
  if (other !== undefined) {
    throw new UsageError(
      `wait supports only one namespace, but got ${oneLine(`${namespace} and ${other}`)}`,
      "select one with -n",
    );
  }
  const defaulted = namespaces.length === 0 ? jobs.filter((job) => job.takesDefaultNamespace) : [];
  return { names: namesOf(jobs), namespace, withoutNamespace: namesOf(defaulted) };
}

function namesOf(jobs: readonly NamedJob[]): readonly string[] {
  return [...new Set(jobs.map(({ name }) => name))];
}

function jobsInUnaskedInput({ stdin }: Terminal): Promise<readonly NamedJob[]> {
  return withTimeout({ clock: systemClock, ms: UNASKED_INPUT_MS, timeoutError: noJob }, (signal) =>
    jobsInInput(stdin instanceof Readable ? addAbortSignal(signal, stdin) : stdin),
  );
}

function noJob(): UsageError {
  return new UsageError("no Job", "use job/NAME, --selector, --filename, or -- COMMAND");
}
