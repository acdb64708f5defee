// Searches the files on the program's command line for strings that show its Go library, and the environment variables that it may read.
import { readFileSync, statSync } from "node:fs";
import type { GoLibrary } from "../trial/index.ts";
import { safeVariables, type EnvVars } from "./variables.ts";

export interface ProgramTraits {
  readonly goLibrary: GoLibrary | undefined;
  /** The user's variables that the program gets, and whose names are in its files. */
  readonly variables: EnvVars;
}

const MAX_FILE_BYTES = 2 ** 30;
const MAX_ENTRY_BYTES = 500;
const MODULES: Readonly<Record<GoLibrary["name"], string>> = {
  "controller-runtime": "sigs.k8s.io/controller-runtime",
  "client-go": "k8s.io/client-go",
};
/** The names that prove nothing in a file: every runtime has those of a shell or a toolchain, and any binary has a short name. */
const OF_ANY_PROGRAM =
  /^(?:.{1,3}|PATH|HOME|USER|LOGNAME|SHELL|SHLVL|OLDPWD|HOSTNAME|TERM|LANG|LANGUAGE|LC_\w+|TMPDIR|EDITOR|PAGER|COLUMNS|LINES|MAIL|DISPLAY|GO[A-Z\d]+|SSL_CERT_\w+)$|^[^A-Z]/;

export function readTraits(words: readonly string[], variables: EnvVars): ProgramTraits {
  const files = words.flatMap((word) => contentOf(word) ?? []);
  const mentions = (text: string): boolean => files.some((file) => file.includes(text));
  const candidates = Object.entries(safeVariables(variables)).filter(([variable]) => !OF_ANY_PROGRAM.test(variable));
  const hasClientGo = mentions("k8s.io/client-go/rest.");
  const hasManager = mentions("sigs.k8s.io/controller-runtime/pkg/manager.");
  const name = hasManager ? "controller-runtime" : "client-go";
  const minorVersion = files.map((file) => minorVersionIn(file, MODULES[name])).find(Boolean);
  return {
    goLibrary: hasClientGo ? { name, minorVersion } : undefined,
    variables: Object.fromEntries(candidates.filter(([variable]) => mentions(variable))),
  };
}

/** Reads the list of modules that Go puts into a binary. The line after that of a module may name its replacement. */
function minorVersionIn(file: Buffer, module: string): number | undefined {
  const start = file.indexOf(`\ndep\t${module}\t`);
  if (start < 0) return undefined;
  const [, own = "", next = ""] = file.toString("latin1", start, start + MAX_ENTRY_BYTES).split("\n");
  const minor = /\tv0\.(\d+)\./.exec(next.startsWith("=>") ? next : own)?.[1];
  return minor === undefined ? undefined : Number(minor);
}

/** Returns undefined for a word that is not the path of a readable file. */
function contentOf(path: string): Buffer | undefined {
  try {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= MAX_FILE_BYTES ? readFileSync(path) : undefined;
  } catch {
    return undefined;
  }
}
