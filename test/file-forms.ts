/** A name, and a function that turns clean text into the content of a file. */
export type FileForm = readonly [name: string, save: (text: string) => Buffer];

const utf8 = (text: string): Buffer => Buffer.from(text);
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");
const crlf = (text: string): string => text.replaceAll("\n", "\r\n");
const indented = (text: string, margin: string): string => text.replaceAll(/^(?=.)/gm, margin);

/** How editors and shells save any text. */
export const SAVED_FORMS: readonly FileForm[] = [
  ["UTF-8", utf8],
  ["UTF-8 with a byte order mark", (text) => utf8(`\uFEFF${text}`)],
  ["CRLF", (text) => utf8(crlf(text))],
  ["CR", (text) => utf8(text.replaceAll("\n", "\r"))],
  ["UTF-16 as PowerShell writes it", (text) => utf16(`\uFEFF${crlf(text)}`)],
  ["UTF-16 without a byte order mark", utf16],
  ["big-endian UTF-16", (text) => utf16(`\uFEFF${text}`).swap16()],
  ["big-endian UTF-16 without a byte order mark", (text) => utf16(text).swap16()],
  ["no final line break", (text) => utf8(text.trimEnd())],
  ["empty lines at the end", (text) => utf8(`${text}\n\n`)],
];

const below = (first: string, last = ""): FileForm[1] => {
  return (text) => utf8(`${first}\n${text.trimEnd()}\n${last}`);
};

/** How YAML and JSON arrive from a terminal, a ticket or a chat. */
const PASTED_FORMS: readonly FileForm[] = [
  ["empty lines at the start", below("\n")],
  ["a prompt", below("$ kubectl get jobs -A", "$ ")],
  ["a prompt of bash", below("ann@laptop:~/work$ kubectl get jobs -A", "ann@laptop:~/work$ ")],
  ["a prompt of zsh", below("(base) ann@laptop work % cat file", "(base) ann@laptop work % ")],
  ["a prompt of root", below("[root@node-1 ~]# oc get jobs", "[root@node-1 ~]#")],
  ["a prompt of PowerShell", below(String.raw`PS C:\Users\Ann> kubectl get jobs`, String.raw`PS C:\Users\Ann> `)],
  ["a command without a prompt", below("kubectl get jobs -A")],
  ["a comment", below("# kubectl get jobs -A")],
  ["a comment with slashes", below("// from the cluster")],
  ["a warning", below("Warning: v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice")],
  ["a log line of kubectl", below("I0601 10:00:00.123456   4711 request.go:697] Waited for 1.1s")],
  ["a fence", below("```yaml", "```\n")],
  ["indentation", (text) => utf8(indented(text, "    "))],
  ["indentation with a tab", (text) => utf8(indented(text, "\t"))],
  ["no-break spaces", (text) => utf8(text.replaceAll(/^ +/gm, ({ length }) => "\u00A0".repeat(length)))],
  ["spaces at the ends of lines", (text) => utf8(text.replaceAll("\n", "  \n"))],
  ["all of a ticket", (text) => utf8(crlf(indented(`~~~\n$ cat file\nWarning: old\n${text.trimEnd()}\n~~~\n`, "  ")))],
];

/** Every form that a file with YAML or JSON may have. */
export const FILE_FORMS: readonly FileForm[] = [...SAVED_FORMS, ...PASTED_FORMS];
