/** Splits a name into words in lower case: `pauseOnFailure`, `pause-on-failure` and `PAUSE_ON_FAILURE` give the same. */
export function splitWords(name: string): readonly string[] {
  const spaced = name.replaceAll(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})/g, " ");
  return spaced.toLowerCase().match(/[a-z\d]+/g) ?? [];
}

/** Returns the set of the words in a text, which white space separates. */
export function wordSet(words: string): ReadonlySet<string> {
  return new Set(words.trim().split(/\s+/));
}
