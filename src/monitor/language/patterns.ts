/** Receives why a path, test or pattern probably matches nothing, as advice. It is still accepted, because stored files must keep opening. */
export type OnDoubt = (advice: string) => void;

/** Matches a text in which each `*` matches any characters. */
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

/** For a pattern of the names of objects or finalizers. */
export function checkPattern(pattern: string, onDoubt: OnDoubt): void {
  if (/[^\w./*-]|(?:^|[/-])\.\*/.test(pattern)) onDoubt("use one name, in which only * is special");
}

/** For a text that is compared as it is, such as the type of a condition. */
export function checkName(name: string, onDoubt: OnDoubt): void {
  if (/[,|"'“”‘’]/.test(name)) onDoubt("use one name for each item of the list, such as [One, Two]");
}
