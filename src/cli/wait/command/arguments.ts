// Reads a command line as Helm and kubectl do.

/** The flags of a program, without their dashes. */
export interface Syntax {
  /** Long flags that take the next word. Any other one has a value only after `=`. */
  readonly withValue: ReadonlySet<string>;
  /** Long flags that are known not to take the next word. */
  readonly switches?: ReadonlySet<string>;
  /** The long names of letters. A letter that is not here hides the rest of its word. */
  readonly letters: Readonly<Record<string, string>>;
}

export interface Arguments {
  /** The subcommand and its operands. */
  readonly operands: readonly string[];
  /** The positions in `operands` of those that follow an unknown flag, and may be its value. */
  readonly ambiguous: ReadonlySet<number>;
  /** The values of each flag by its long name, in their order. A switch has the value `true`. */
  readonly flags: ReadonlyMap<string, readonly string[]>;
}

export function parseArguments(args: readonly string[], { withValue, switches, letters }: Syntax): Arguments {
  const words = [...args];
  const operands: string[] = [];
  const flags = new Map<string, readonly string[]>();
  const ambiguous = new Set<number>();
  const markNextWordAmbiguous = (): void => {
    if (words[0]?.startsWith("-") === false) ambiguous.add(operands.length);
  };
  const add = (name: string, attached: string | undefined): void => {
    if (attached === undefined && !withValue.has(name) && !switches?.has(name)) markNextWordAmbiguous();
    const value = attached ?? (withValue.has(name) ? words.shift() : "true");
    if (value !== undefined) flags.set(name, [...(flags.get(name) ?? []), value]);
  };
  /** `-in shop` is `-i -n shop`. */
  const addLetters = (joined: string): void => {
    const name = letters[joined.charAt(0)];
    const rest = joined.slice(1);
    if (name === undefined) return markNextWordAmbiguous();
    if (rest !== "" && (withValue.has(name) || rest.startsWith("="))) return add(name, rest.replace(/^=/, ""));
    add(name, undefined);
    if (rest !== "") addLetters(rest);
  };
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, name, attached] = /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (word === "--") operands.push(...words.splice(0));
    else if (name !== undefined) add(name, attached);
    else if (/^-./.test(word)) addLetters(word.slice(1));
    else operands.push(word);
  }
  return { operands, ambiguous, flags };
}
