// Finds the names of Jobs in what the users of kubectl type and pipe.
import { itemsOfList, parseManifests } from "../../formats/manifests/index.ts";
import {
  decodeText,
  fileProblem,
  isRecord,
  type Json,
  oneLine,
  readText,
  recordsIn,
} from "../../library/base/index.ts";
import { readBody } from "../../library/kube/index.ts";
import { UsageError } from "../errors.ts";

export interface NamedJob {
  readonly name: string;
  /** Only a manifest has one. */
  readonly namespace?: string;
  /** Its manifest names no namespace, so kubectl creates it in that of its `-n`, or in the default one. */
  readonly takesDefaultNamespace?: true;
}

/** `job/NAME` and `job NAME` in the spellings of kubectl. */
const TYPE = /^jobs?(?:\.v1)?(?:\.batch)?(?:\/|$)/i;
const NAME = /^[a-z\d](?:[-.a-z\d]*[a-z\d])?$/;
/** What `kubectl create`, `apply` and `replace` print after `TYPE/NAME`. */
const APPLIED = "created|configured|unchanged|replaced|serverside-applied";
/** What other subcommands print. People write `job/a labeled` for two Jobs, but kubectl always writes `job.batch/a`. */
const CHANGED = String.raw`patched(?: \(no change\))?|annotated|(?:not |un)?labeled|edited|scaled|condition met|(?:image|env|resource requirements|serviceaccount) updated`;
const REMOVED = "pruned|deleted";
const REPORT = new RegExp(String.raw`(?<!\S)([^\s/]+/\S+) (?:(${APPLIED})|${CHANGED}|(${REMOVED}))(?: |$)`, "g");
const MAX_BYTES = 64 * 2 ** 20;

/** Whether the words after `--` name Jobs instead of a command. */
export function startsWithJob([first = ""]: readonly string[]): boolean {
  return TYPE.test(first);
}

export function isJobName(word: string): boolean {
  return NAME.test(word);
}

/** Also takes the output of `kubectl create`. Throws a `UsageError`, also for a name that no Job can ever have. */
export function jobsInArguments(args: readonly string[]): readonly NamedJob[] {
  const words = withoutVerbs(args.flatMap((word) => word.trim().split(/\s+/)));
  const [first = ""] = words;
  const isType = TYPE.exec(first)?.[0] === first && !first.endsWith("/");
  return words.slice(isType ? 1 : 0).map((word): NamedJob => {
    const name = word.includes("/") ? word.replace(TYPE, "") : word;
    if (NAME.test(name)) return { name };
    throw new UsageError(`"${oneLine(word)}" is not the name of a Job`, "use job/NAME, and -n for the namespace");
  });
}

/** Reads what kubectl reports as an object and a verb, and keeps only the Jobs that still exist. */
function withoutVerbs(words: readonly string[]): readonly string[] {
  const text = words.join(" ").replaceAll(REPORT, (report, object: string, applied?: string, removed?: string) => {
    if (!applied && /^jobs?\//i.test(object)) return report;
    return TYPE.test(object) && !removed ? `${object} ` : "";
  });
  // An empty word stays, because it is a variable that a script has not set.
  return [...text.split(" ").filter(Boolean), ...words.filter((word) => word === "")];
}

/** Takes manifests, or what `kubectl create`, `apply` or `get -o name` prints. Throws a `UsageError` if there is no Job. */
function jobsInText(text: string, source: string): readonly NamedJob[] {
  const isManifest = /(?:^|[{,])\s{0,9}"?kind"? ?:/m.test(text);
  const jobs = isManifest ? jobsInManifests(text, source) : jobsInLines(text, source);
  if (jobs.length === 0) throw new UsageError(`no Job in ${source}`, "use job/NAME, --selector, or -- COMMAND");
  return jobs;
}

function jobsInLines(text: string, source: string): readonly NamedJob[] {
  return text.split("\n").flatMap((line, index) => {
    const words = line.split(/\s+/).filter(Boolean);
    const [first = ""] = words;
    const isOtherKind = first.includes("/") && !TYPE.test(first);
    // kubectl also reports deletions, as in `job.batch "migrate" deleted`.
    if (words.length === 0 || isOtherKind || words[2] === "deleted" || first === "Warning:") return [];
    try {
      return jobsInArguments(words);
    } catch {
      // The line may be from another file, and contain a secret.
      throw new UsageError(
        `line ${index + 1} of ${source} does not name a Job`,
        "pass the output of kubectl create, or job/NAME",
      );
    }
  });
}

function jobsInManifests(text: string, source: string): readonly NamedJob[] {
  const errorFor = (problem: string, remedy: string): Error => new UsageError(`${source} ${problem}`, remedy);
  const documents = recordsIn(parseManifests(text, errorFor, true));
  const objects = documents.flatMap((one) => ("items" in one ? recordsIn(itemsOfList(one)) : one));
  return objects.filter(isJob).map(({ metadata }) => {
    const { name, namespace } = isRecord(metadata) ? metadata : {};
    if (typeof name !== "string" || !NAME.test(name)) {
      const remedy = "for generateName, use kubectl create -f FILE | stalewatch wait";
      throw new UsageError(`a Job in ${source} has no valid name`, remedy);
    }
    return typeof namespace === "string" && namespace !== ""
      ? { name, namespace }
      : { name, takesDefaultNamespace: true };
  });
}

function isJob({ kind, apiVersion }: Json): boolean {
  return kind === "Job" && typeof apiVersion === "string" && apiVersion.startsWith("batch/");
}

export async function jobsInFile(path: string): Promise<readonly NamedJob[]> {
  const text = await readText(path, MAX_BYTES).catch((thrown: unknown) => {
    throw new UsageError(`cannot read ${oneLine(path)}: ${fileProblem(thrown)}`, "pass the Job's manifest");
  });
  return jobsInText(text, oneLine(path));
}

export async function jobsInInput(stdin: AsyncIterable<Uint8Array>): Promise<readonly NamedJob[]> {
  const bytes = await readBody(stdin, MAX_BYTES);
  if (bytes.length >= MAX_BYTES) throw new UsageError("standard input is larger than 64 MiB", "pass only the Jobs");
  return jobsInText(decodeText(bytes), "standard input");
}
