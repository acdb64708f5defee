import { sep } from "node:path";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import { oneLine, withoutCredentials } from "./safe-text.ts";
import { withoutQuotedSecret } from "./secret-text.ts";

/** The message of each `StalewatchError` without its remedy. */
const problems: WeakMap<object, string> = new WeakMap();

/**
 * Base class of all errors of Stalewatch. docs/reference/errors.md lists the codes, which are stable. The message names the object or flag, and
 * ends with the remedy. Errors never contain tokens, headers or the contents of Secrets.
 */
export class StalewatchError extends Error {
  override readonly name: string = "StalewatchError";
  readonly code: string;
  /** Tells the user what to do. Empty if nothing helps. */
  readonly remedy: string;

  constructor(code: string, message: string, remedy = "", options?: { cause?: unknown }) {
    super(remedy ? `${message}: ${remedy}` : message, options);
    this.code = code;
    this.remedy = remedy;
    problems.set(this, message);
  }
}

/** Returns the message of any thrown value on one line, followed by causes that add information. URLs lack credentials. */
export function messageOf(thrown: unknown): string {
  return withoutQuotedSecret(fullMessageOf(thrown));
}

/** Like `messageOf`, for a caller that redacts Secrets itself. */
export function fullMessageOf(thrown: unknown): string {
  return withoutCredentials(messagesOf(thrown));
}

/** Like `messageOf`, for a caller that shows the remedy in another place. */
export function messageWithoutRemedy(thrown: unknown): string {
  return withoutCredentials(messagesOf(thrown, thrown instanceof Error ? problems.get(thrown) : undefined));
}

/** `first` replaces the message of the error itself. */
function messagesOf(thrown: unknown, first?: string): string {
  if (typeof thrown === "string") return oneLine(thrown);
  if (!(thrown instanceof Error)) return oneLine(inspect(thrown, { depth: 0, breakLength: Infinity }));
  let last = oneLine(thrown.message || thrown.name);
  const messages = [first === undefined ? last : oneLine(first)];
  const seen = new Set([thrown]);
  for (let { cause } = thrown; cause instanceof Error && !seen.has(cause); cause = cause.cause) {
    seen.add(cause);
    if (last.includes(withoutCall(cause))) continue;
    last = oneLine(cause.message || cause.name);
    messages.push(last);
  }
  return messages.join(" (") + ")".repeat(messages.length - 1);
}

/** Returns the message of a file system error without the system call and the path, for messages that name the file. */
export function fileProblem(thrown: unknown): string {
  return thrown instanceof Error && "syscall" in thrown ? withoutCall(thrown) : messageOf(thrown);
}

/** Returns the message of a YAML parser without the text that it quotes, which may contain a token. */
export function yamlProblem(thrown: unknown): string {
  return messageOf(thrown).replace(/(?<=\S): .*| *"[^"]*".*| *!<.*|(?<=sequence) .*/s, "");
}

function withoutCall(error: Error): string {
  const text = oneLine(error.message);
  return "syscall" in error ? text.replace(/, [a-z]+(?: '.*')?$/, "") : text;
}

/** Yields an error, its causes, and the errors in an AggregateError: everything that `errors.Is` in Go searches. */
export function* errorTree(thrown: unknown, seen: Set<unknown> = new Set()): Generator<unknown, void, void> {
  if (seen.has(thrown)) return;
  seen.add(thrown);
  yield thrown;
  if (thrown instanceof AggregateError) for (const error of thrown.errors) yield* errorTree(error, seen);
  if (thrown instanceof Error && thrown.cause !== undefined) yield* errorTree(thrown.cause, seen);
}

/** Returns the codes of an error and its causes. An AggregateError has one error per address that Node tried. */
export function codesOf(thrown: unknown): string[] {
  return [...errorTree(thrown)].flatMap((error) => {
    return error instanceof Error && "code" in error && typeof error.code === "string" ? [error.code] : [];
  });
}

/** Returns the log fields of an error: its message and, unless Stalewatch threw it on purpose, where it was thrown. */
export function errorFields(thrown: unknown): { readonly error: string; readonly thrownAt?: string } {
  const thrownAt = thrown instanceof StalewatchError ? undefined : originOf(thrown);
  return { error: messageOf(thrown), ...(thrownAt && { thrownAt }) };
}

/** Returns the stack frames of an error. The message before them may contain credentials, and text that looks like a frame. */
export function stackOf({ stack = "", message }: Error): string {
  return stack.slice(stack.indexOf(message) + message.length).replace(/^\n/, "");
}

/**
 * Returns where an error was created, such as `src/run.ts:12:5`: the first stack frame that is not in Node or in an installed package.
 * The path is relative to the working directory if the file is inside.
 */
function originOf(thrown: unknown): string | undefined {
  if (!(thrown instanceof Error)) return undefined;
  for (const [, file = "", position = ""] of stackOf(thrown).matchAll(/^\s+at (?:.* \()?(.+)(:\d+:\d+)\)?$/gm)) {
    if (/^node:|[\\/]node_modules[\\/]/.test(file)) continue;
    const path = (file.startsWith("file:") ? fileURLToPath(file) : file) + position;
    const folder = process.cwd() + sep;
    return oneLine(path.startsWith(folder) ? path.slice(folder.length) : path);
  }
  return undefined;
}

/** Returns true if an abort caused this error. */
export function isAbort(thrown: unknown, signal?: AbortSignal): boolean {
  if (signal?.aborted) return true;
  return thrown instanceof Error && thrown.name === "AbortError";
}
