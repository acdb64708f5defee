/** The words of a name in any spelling, in lower case: `pauseOnFailure`, `pause-on-failure` and `PAUSE_ON_FAILURE` have the same. */
export function wordsIn(name: string): readonly string[] {
  const spaced = name.replaceAll(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})/g, " ");
  return spaced.toLowerCase().match(/[a-z\d]+/g) ?? [];
}

/** Takes words that are separated by white space. */
export function wordSet(words: string): ReadonlySet<string> {
  return new Set(words.trim().split(/\s+/));
}
