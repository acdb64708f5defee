import { stripVTControlCharacters } from "node:util";
import { oneLine, withoutCredentials } from "../../base/index.ts";
import type { ExecConfig } from "./kubeconfig-entries.ts";

const MAX_LENGTH = 400;
const HIDDEN = "[hidden]";

const SECRET_NAME = /secret|token|passw|key|credential|authorization/i;
const SECRETS: readonly RegExp[] = [
  /-----BEGIN[^]*?(?:-----END[^\n]*|$)/g,
  /(?<=\b(?:Bearer|Basic) )\S+/g,
  // token=x, "token": "x" and token: x1, but not a sentence after the colon.
  /(?<=(?:secret|token|password|key)\w{0,20}(?:=|["']: ?["']|: (?=\S{0,99}\d)))\S+/gi,
];
/** Tokens are long, and have digits or capitals between their letters. */
const LONG_WORD = /[\w+/=.~-]{20,}/g;

/**
 * Returns the end of what a failed plugin has printed to standard error, which often says how to log in. Hides what may be a credential:
 * the words of its standard output, its secret arguments and variables, and all that looks like a token or a key.
 */
export function pluginComplaint(errors: string, output: string, exec: ExecConfig): string {
  const known = new Set([...(output.match(/[^\s"',:{}]{6,}/g) ?? []).slice(0, 1_000), ...secretsOf(exec)]);
  let text = withoutCredentials(stripVTControlCharacters(errors));
  for (const pattern of SECRETS) text = text.replace(pattern, HIDDEN);
  for (const secret of known) text = text.replaceAll(secret, HIDDEN);
  text = text.replace(LONG_WORD, (word) => (/\d|[A-Z].*[a-z].*[A-Z]/.test(word) ? HIDDEN : word));
  const line = oneLine(text.replaceAll(/\s+/g, " ").trim());
  return line.length > MAX_LENGTH ? `...${line.slice(-MAX_LENGTH)}` : line;
}

function secretsOf({ args, env }: ExecConfig): string[] {
  const words = (args ?? []).flatMap((argument) => String(argument).split(/(?<=^-[\w-]+)=/));
  const variables = [...Object.entries(process.env), ...(env ?? []).map(({ name, value }) => [name, value] as const)];
  return [
    ...words.filter((word, index) => !word.startsWith("-") && isSecretFlag(words[index - 1])),
    ...variables.flatMap(([name, value]) => (SECRET_NAME.test(name) ? String(value ?? "") : [])),
  ].filter((secret) => secret.length >= 6);
}

function isSecretFlag(word = ""): boolean {
  return word.startsWith("-") && SECRET_NAME.test(word);
}
