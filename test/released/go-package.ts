// The names of the Go package, read from its source. scripts/ci/check-go.sh checks its types, by compiling the Go programs of each release.
import { globSync } from "node:fs";
import { matchesIn } from "./names-in.ts";
import { PACKAGE, type Workspace } from "./workspace.ts";

/** The first group of a pattern is the name. */
const PATTERNS: Readonly<Record<string, RegExp>> = {
  package: /^package (\w+)/gm,
  func: /^func ([A-Z]\w*)/gm,
  type: /^type ([A-Z]\w*)/gm,
  attribute: /\battribute\.\w+\("([\w.]+)"/g,
};

const EXPORTED_STRUCT = /^type ([A-Z]\w*)[^\n]* struct \{\n(.*?)^\}/gms;
const EXPORTED_METHOD = /^func \(\w+ \*?([A-Z]\w*)[^)]*\) ([A-Z]\w*)/gm;
const METRIC = /\b(counter|gauge|histogram|NewDesc)\("(\w+)",\s*"[^"]*",([^)]*)\)/g;
const LIST_OF_LABELS = /^\t(\w+) += \[\]string\{(.*)\}$/gm;

/** Exported names, metrics with their labels, and attributes of spans. */
export function goPackage(workspace: Workspace): readonly string[] {
  const files = globSync(`${PACKAGE}/go/stalewatch/*.go`, { cwd: workspace.folder });
  const source = files.map((file) => workspace.read(file)).join("\n");
  const plain = Object.entries(PATTERNS).flatMap(([kind, pattern]) =>
    matchesIn(source, pattern).map((name) => `${kind} ${name}`),
  );
  const methods = Array.from(source.matchAll(EXPORTED_METHOD), ([, type, name]) => `method ${type}.${name}`);
  return [...plain, ...methods, ...exportedFields(source), ...metrics(source)];
}

function exportedFields(source: string): readonly string[] {
  return [...source.matchAll(EXPORTED_STRUCT)].flatMap(([, type, body = ""]) =>
    matchesIn(body, /^\t([A-Z]\w*) /gm).map((name) => `field ${type}.${name}`),
  );
}

/** Returns for example `metric requeues_total counter` and `metric requeues_total{outcome}`. */
function metrics(source: string): readonly string[] {
  const lists = new Map(Array.from(source.matchAll(LIST_OF_LABELS), ([, name, labels]) => [name, labels]));
  return [...source.matchAll(METRIC)].flatMap(([, maker, name, rest = ""]) => {
    const type = maker === "NewDesc" ? "gauge" : maker;
    const expanded = rest.replaceAll(/\w+/g, (word) => lists.get(word) ?? word);
    const labels = matchesIn(expanded, /"(\w+)"/g);
    return [`metric ${name} ${type}`, ...labels.map((label) => `metric ${name}{${label}}`)];
  });
}
