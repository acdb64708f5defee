// Builds commands that users paste into bash, zsh or fish. Values come from files and messages, so they are validated or quoted.
import { oneLine } from "../../library/base/index.ts";
import type { KubeObject } from "../../library/kube/index.ts";

/** A value that is already safe as one word of a command, so that `shell` does not require it to be the name of an object. */
export interface ShellWord {
  readonly word: string;
}

/** Replaces a value that Kubernetes would not accept. */
const INVALID_NAME = "INVALID_NAME";

/** A DNS subdomain, which covers the names of namespaces, containers, resource types and all objects in the printed commands. */
const NAME = /^(?=.{1,253}$)[a-z0-9](?:[-a-z0-9.]*[a-z0-9])?$/;

/** A label, a reason or the name of a controller. */
const IDENTIFIER = /^\w[\w./:=-]*$/;

/** Builds a command line. A string is a name, and is replaced unless it is valid. No value becomes a flag or several words. */
export function shell(template: TemplateStringsArray, ...values: readonly (string | ShellWord)[]): string {
  return values.reduce<string>((line, value, at) => line + wordOf(value) + template[at + 1], template[0] ?? "");
}

/** Like `shell`, for the arguments of kubectl in the namespace of an object. */
export function kubectl({
  metadata: { namespace = "" },
}: {
  readonly metadata: Pick<KubeObject["metadata"], "namespace">;
}): typeof shell {
  return (...args) => `kubectl -n ${wordOf(namespace)} ${shell(...args)}`;
}

export function identifier(text: string): ShellWord {
  return { word: checked(text, IDENTIFIER) };
}

export function jsonWord(value: object): ShellWord {
  return { word: shellQuoted(oneLine(JSON.stringify(value))) };
}

/** Returns any text as one word. Backslashes stay outside the quotes, because fish reads them as escapes there too. */
export function shellQuoted(text: string): string {
  return /^[\w./-]+$/.test(text) ? text : `'${text.replaceAll(/['\\]/g, "'\\$&'")}'`;
}

function wordOf(value: string | ShellWord): string {
  return typeof value === "string" ? checked(value, NAME) : value.word;
}

function checked(text: string, valid: RegExp): string {
  if (text === "") return "''";
  return valid.test(text) ? text : INVALID_NAME;
}
