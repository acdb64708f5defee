/** A name, and a function that turns clean text into the content of a file. */
export type FileForm = readonly [name: string, save: (text: string) => Buffer];

const utf8 = (text: string): Buffer => Buffer.from(text);
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");
const crlf = (text: string): string => text.replaceAll("\n", "\r\n");

/** How editors and shells save any text. */
export const SAVED_FORMS: readonly FileForm[] = [
  ["UTF-8", utf8],
  ["UTF-8 with a byte order mark", (text) => utf8(`\uFEFF${text}`)],
  ["CRLF", (text) => utf8(crlf(text))],
  ["CR", (text) => utf8(text.replaceAll("\n", "\r"))],
  ["UTF-16 as PowerShell writes it", (text) => utf16(`\uFEFF${crlf(text)}`)],
  ["big-endian UTF-16", (text) => utf16(`\uFEFF${text}`).swap16()],
  ["no final line break", (text) => utf8(text.trimEnd())],
  ["empty lines at the end", (text) => utf8(`${text}\n\n`)],
];

const below = (first: string): FileForm[1] => {
  return (text) => utf8(`\n${first}\n${text}`);
};

/** How YAML and JSON arrive from a terminal, a ticket or a chat, with a line that the error must name, and its cause. */
export const PASTED_FORMS: readonly (readonly [...FileForm, error: RegExp])[] = [
  ...[
    "$ kubectl get jobs -A",
    "ann@laptop:~/work$ kubectl get jobs -A",
    "(base) ann@laptop work % cat file",
    "[root@node-1 ~]# oc get jobs",
    String.raw`PS C:\Users\Ann> kubectl get jobs`,
    "kubectl get jobs -A",
  ].map((prompt) => [prompt, below(prompt), /line 2:? is a shell prompt/] as const),
  ["a fence", below("```yaml"), /line 2:? is a code fence/],
  ["colors", (text) => utf8(`\u001B[94m${text}`), /line 1:? has terminal colors/],
  ["timestamps", (text) => utf8(text.replaceAll(/^(?=.)/gm, "2026-01-02T03:04:05Z ")), /line 1:? starts with a log's/],
  ["no-break spaces", (text) => utf8(text.replaceAll(/^ +/gm, "\u00A0\u00A0")), /line \d+:? has no-break/],
  ["UTF-16 without a byte order mark", utf16, /UTF-16 without a byte order mark/],
];
