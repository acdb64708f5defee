/** Receives advice if a path, test or pattern probably matches nothing. It is still accepted, because stored files must keep opening. */
export type OnWarning = (advice: string) => void;

/** Returns a function that tests a text against the pattern, in which each `*` matches any characters. */
export function matcherOf(pattern: string): (text: string) => boolean {
  const [start = "", ...middle] = pattern.split("*");
  const end = middle.pop();
  if (end === undefined) return (text) => text === pattern;
  return (text) => {
    let from = start.length;
    for (const part of middle) {
      const at = text.indexOf(part, from);
      if (at < 0) return false;
      from = at + part.length;
    }
    return from + end.length <= text.length && text.startsWith(start) && text.endsWith(end);
  };
}

/** Warns if a pattern for names of objects or finalizers looks like a regular expression or a list. */
export function checkPattern(pattern: string, onWarning: OnWarning): void {
  if (/[^\w./*-]|(?:^|[/-])\.\*/.test(pattern)) onWarning("use a single name; * is the only supported wildcard");
}

/** Warns if a name that is compared literally, such as the type of a condition, contains separators or quotes. */
export function checkName(name: string, onWarning: OnWarning): void {
  if (/[,|"'“”‘’]/.test(name)) onWarning("use one name per list item, such as [One, Two]");
}
