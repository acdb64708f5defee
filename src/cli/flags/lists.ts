// Splits lists whose values may contain commas.
import { existsSync } from "node:fs";

/** `dump, copy.yaml` is one file if it exists, unless each part exists too. */
export function splitPaths(text: string): readonly string[] {
  const parts = text.split(",").filter(Boolean);
  return existsSync(text) && !parts.every((part) => existsSync(part)) ? [text] : parts;
}

/** An action of a Go template, whose strings may contain braces. */
const ACTION = /\{\{(?:"(?:[^"\\]|\\.)*"|`[^`]*`|[^"`]){0,1000}?\}\}/s;
const PAIR = new RegExp(String.raw`(?=[^,])(?:${ACTION.source}|[^,]|,(?![,\s]*[-.\w]+=|,*$))+`, "gs");

/** Splits at each comma before another NAME=, so `teams=a,b` is one pair. Never splits an action of a template. */
export function splitPairs(text: string): readonly string[] {
  return text.match(PAIR)?.map((pair) => pair.trimStart()) ?? [];
}
