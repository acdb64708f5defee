import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { apiModel, type EntryPoint } from "../../scripts/generate/api-model.ts";
import { matchesIn, metricsIn, namesAfter } from "./names-in.ts";
import type { Release } from "./releases.ts";
import { PACKAGE, root, type Workspace } from "./workspace.ts";

/** The suffix keeps the formatter, the linter and the type checker of this project away from frozen programs. */
export const PROGRAMS = "programs/*.{ts,cts}.txt";
/** A program may save a page of `/metrics` in such a file. */
const METRICS_FILES = "*-metrics.txt";

/** Entry points, and the values and types that they export. */
export async function exported(workspace: Workspace, promised: readonly string[]): Promise<readonly string[]> {
  const names: string[] = [];
  const types: { readonly entry: string; readonly name: string }[] = [];
  for (const entry of entryPoints(workspace)) {
    const script = `console.log(Object.keys(await import("${entry}")).join(" "))`;
    const values = (await workspace.outputOf(process.execPath, ["--input-type=module", "-e", script]))
      .trim()
      .split(" ");
    names.push(`entry point ${entry}`, ...values.map((name) => `value ${entry} ${name}`));
    const unknown = reportedTypes(entry).filter((name) => !values.includes(name));
    for (const name of new Set([...unknown, ...namesAfter(`type ${entry} `, promised)])) types.push({ entry, name });
  }
  const lines = types.map(({ entry, name }, at) => `export type { ${name} as T${at} } from "${entry}";`);
  const failed = await failingLines(workspace, lines);
  const found = types.filter((_, at) => !failed.has(at));
  await workspace.outputOf(process.execPath, ["--input-type=commonjs", "-e", 'require("stalewatch")']);
  return [...names, ...found.map(({ entry, name }) => `type ${entry} ${name}`)];
}

export function entryPoints(workspace: Workspace): readonly string[] {
  const { exports: paths } = JSON.parse(workspace.read(`${PACKAGE}/package.json`)) as { exports: object };
  return Object.keys(paths).flatMap((path) => (path.endsWith(".json") ? [] : [join("stalewatch", path)]));
}

/** Types do not exist at run time, so the API report of the checkout lists the candidates. */
export function apiReport(entry: string): string {
  return apiModel(entry as EntryPoint).report;
}

function reportedTypes(entry: string): readonly string[] {
  return matchesIn(apiReport(entry), /^export (?:type |interface |(?:abstract )?class |\{ (?:\w+ as )?)(\w+)/gm);
}

/** Compiles the lines as one file, and returns the indexes of those with an error. */
export async function failingLines(workspace: Workspace, lines: readonly string[]): Promise<ReadonlySet<number>> {
  workspace.write("types.ts", lines.join("\n"));
  const { code, stdout, stderr } = await workspace.run(...typeCheck(workspace, ["types.ts"]));
  const failed = new Set(matchesIn(stdout, /^types\.ts\((\d+),/gm).map((line) => Number(line) - 1));
  // After a syntax error, the compiler checks no types.
  const isUnchecked = (code !== 0 && failed.size === 0) || /error TS1\d{3}:/.test(stdout);
  if (isUnchecked) throw new Error(`the declarations do not compile:\n${stdout}${stderr}`);
  return failed;
}

/** Compiles and runs the programs of the release, and rejects if one fails. Also returns the metrics that they serve. */
export async function programs(workspace: Workspace): Promise<readonly string[]> {
  const files = globSync(PROGRAMS, { cwd: workspace.folder }).map((frozen) => {
    const file = frozen.slice(0, -".txt".length);
    workspace.write(file, workspace.read(frozen));
    return file;
  });
  // The declarations of client-node need types that it does not install. `exported` checks those of the product.
  await workspace.outputOf(...typeCheck(workspace, files, "--skipLibCheck"));
  for (const file of files) await workspace.outputOf(process.execPath, [file]);
  const metrics = globSync(METRICS_FILES, { cwd: workspace.folder }).flatMap((file) => metricsIn(workspace.read(file)));
  return [...files.map((file) => `${file} runs`), ...metrics.map((name) => `metric ${name}`)];
}

/** Entry points of the release that none of its programs imports. */
export function entryPointsWithoutProgram({ folder, names }: Release): readonly string[] {
  const imported = new Set(matchesIn(sourcesIn(folder).join("\n"), / from "([^"]+)"/g));
  return namesAfter("entry point ", names["exports"] ?? []).filter((entry) => !imported.has(entry));
}

function sourcesIn(folder: string): readonly string[] {
  return globSync(PROGRAMS, { cwd: folder }).map((file) => readFileSync(join(folder, file), "utf8"));
}

/** Returns the command that checks the files and the declarations that they import. */
function typeCheck(
  workspace: Workspace,
  files: readonly string[],
  ...flags: readonly string[]
): [program: string, args: readonly string[]] {
  const compilerOptions = {
    module: "nodenext",
    types: ["node"],
    typeRoots: [join(root, "node_modules/@types")],
    strict: true,
    skipLibCheck: false,
    noEmit: true,
    erasableSyntaxOnly: true,
    verbatimModuleSyntax: true,
  };
  workspace.write("tsconfig.json", JSON.stringify({ compilerOptions, files }));
  return [join(root, "node_modules/.bin/tsc"), ["--project", ".", "--pretty", "false", ...flags]];
}
