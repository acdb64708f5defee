import { messageOf, oneLine, similarName, stackOf, StalewatchError, type Conclusion } from "../library/base/index.ts";

/** Exit codes of all commands. */
export const EXIT: { readonly success: 0; readonly failure: 1; readonly usage: 2; readonly found: 10 } = {
  success: 0,
  failure: 1,
  usage: 2,
  /** With `--exit-code`, and for `wait`: something is stuck or stale. */
  found: 10,
};

export const EXIT_FOR: Readonly<Record<Conclusion, number>> = {
  problem: EXIT.found,
  fine: EXIT.success,
  unknown: EXIT.failure,
};

/** The user has to change the command line, a variable or a file. */
export class UsageError extends StalewatchError {
  override readonly name: string = "UsageError";

  constructor(message: string, remedy?: string) {
    super("USAGE", message, remedy);
  }
}

/** `unknown command verzion: did you mean version?` */
export function unknownName(what: string, typed: string, names: readonly string[], otherwise: string): UsageError {
  return new UsageError(`${what} ${oneLine(typed)}`, didYouMean(typed, names) ?? otherwise);
}

/** Returns undefined if no name is similar. */
export function didYouMean(typed: string, names: readonly string[]): string | undefined {
  const similar = similarNames(typed, names);
  return similar.length === 0 ? undefined : `did you mean ${similar.join(" or ")}?`;
}

const MIN_PART = 3;
const MAX_SUGGESTIONS = 5;

/** Names that differ by a typing error, or else that contain the typed text. */
function similarNames(typed: string, names: readonly string[]): readonly string[] {
  const nearest = similarName(typed, names, Math.max(2, Math.floor(typed.length / 3)));
  if (nearest !== undefined) return [nearest];
  const part = typed.toLowerCase();
  const matches = part.length < MIN_PART ? [] : names.filter((name) => name.toLowerCase().includes(part));
  return matches.length > MAX_SUGGESTIONS ? [] : matches;
}

/** Codes of errors about values that the command line passes on unchecked. */
const USAGE_CODES: ReadonlySet<string> = new Set(["USAGE", "BAD_ADDRESS", "BAD_FEATURE_GATE"]);

export function exitCodeOf(error: unknown): number {
  return error instanceof StalewatchError && USAGE_CODES.has(error.code) ? EXIT.usage : EXIT.failure;
}

/** One line, followed by the stack with `--log-level debug`. */
export function errorText(error: unknown, withStack: boolean): string {
  const line = `error: ${messageOf(error)}\n`;
  return withStack && error instanceof Error ? `${line}${stackOf(error)}\n` : line;
}
