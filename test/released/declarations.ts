// Turns the API reports into claims: expressions that compile as long as a declaration can be used as before. They refer to other exports by
// name, so a new member, a new optional parameter or a wider type of an option breaks none of them.
import { matchesIn, namesAfter } from "./names-in.ts";
import { apiReport, entryPoints, failingLines } from "./library.ts";
import type { Workspace } from "./workspace.ts";

/** Returns the claims that hold, each after its entry point. Without promised ones, tries those of the checkout's reports. */
export async function declarations(workspace: Workspace, promised: readonly string[]): Promise<readonly string[]> {
  const entries = entryPoints(workspace);
  const names: string[] = [];
  for (const entry of entries) {
    const claims = promised.length > 0 ? namesAfter(`${entry} `, promised) : claimsIn(apiReport(entry));
    // A name means the export of this entry point, if it has one.
    const origins = new Map([...entries, entry].flatMap((from) => exportsOf(from).map((name) => [name, from])));
    const imports = Array.from(origins, ([name, from]) => `import type { ${name} } from "${from}";`);
    const failed = await failingLines(workspace, [...claims.map((claim) => `${claim};`), ...imports]);
    names.push(...claims.filter((_, at) => !failed.has(at)).map((claim) => `${entry} ${claim}`));
  }
  return names;
}

function exportsOf(entry: string): readonly string[] {
  return matchesIn(apiReport(entry), /^export (?:\{ (?:\w+ as )?|(?:abstract )?\w+ )(\w+)/gm);
}

function claimsIn(report: string): readonly string[] {
  const code = (report.split("```")[1] ?? "")
    .replaceAll(/^ *(?:\/\/.*|\/\*\*[^]*?\*\/)\n/gm, "")
    .replaceAll(/\b([A-Za-z]+)_2\b/g, "$1");
  return code.split(/\n(?=[a-z])/).flatMap((statement) => {
    const [, kind, name = "", rest = ""] = /^(?:export )?(?:abstract )?(\w+) (\w+)([^]*)/.exec(statement.trim()) ?? [];
    if (kind === "function") return [`(it: typeof ${name}): { ${oneLine(rest)} } => it`];
    if (kind === "const") return [`(it: typeof ${name}): ${oneLine(rest).replace(/^ ?[:=] (.*);$/, "$1")} => it`];
    if (kind !== "type" && kind !== "class" && kind !== "interface") return [];
    const { declared, used, after } = typeParameters(rest);
    const type = { name, declared, self: `${name}${used}` };
    if (kind === "type") return [`${declared}(old: ${oneLine(after).slice("= ".length, -1)}): ${type.self} => old`];
    return memberClaims(type, after);
  });
}

interface Type {
  readonly name: string;
  /** Such as `<T extends KubeObject>`. */
  readonly declared: string;
  /** Such as `Lister<T>`. */
  readonly self: string;
}

function memberClaims({ name, declared, self }: Type, rest: string): readonly string[] {
  const [head = "", ...members] = rest
    .replace(/\}$/, "")
    .split(/\n {4}(?=[\w[(<"])/)
    .map(oneLine);
  const keys = new Set<string>();
  const claims = members.flatMap((member) => {
    const [, modifiers = "", key, signature = ""] =
      /^((?:(?:static|abstract|protected|readonly|get|set) )*)(\w+|\[Symbol\.\w+\])(.*)/.exec(member) ?? [];
    if (key === undefined || /protected|set/.test(modifiers)) return [];
    if (key === "constructor")
      return [`(it: typeof ${name}): (new ${declared}${signature.slice(0, -1)} => ${self}) => it`];
    const line = modifiers.includes("get") ? `${key}${signature.slice("()".length)}` : `${key}${signature}`;
    if (modifiers.includes("static")) return [`(it: typeof ${name}): { ${line} } => it`];
    if (key.startsWith("[")) return [`${declared}(it: ${self}): { ${line} } => it`];
    keys.add(`"${key}"`);
    // A method can be called as before. A property accepts the values that it did.
    if (/^\??[(<]/.test(line.slice(key.length))) return [`${declared}(it: ${self}): { ${line} } => it`];
    return [`${declared}(old: { ${line} }): Pick<${self}, "${key}"> => old`];
  });
  // A signature may name a type that is not exported, which leaves only its key to claim.
  const bases = splitAtCommas(/^extends (.*?)(?: implements .*)? \{$/.exec(head)?.[1] ?? "");
  const unions = [[...keys].join(" | "), ...bases.map((base) => `keyof ${base}`)].filter(Boolean);
  return [...claims, ...unions.map((union) => `${declared}(key: ${union}): keyof ${self} => key`)];
}

function typeParameters(text: string): { declared: string; used: string; after: string } {
  if (!text.startsWith("<")) return { declared: "", used: "", after: text };
  const end = depthsOf(text).indexOf(0);
  const parameters = splitAtCommas(oneLine(text.slice(1, end))).map((one) =>
    one.replace(/^(?:(?:in|out|const) )+/, ""),
  );
  const names = parameters.map((parameter) => parameter.split(" ")[0]);
  return { declared: `<${parameters.join(", ")}>`, used: `<${names.join(", ")}>`, after: text.slice(end + 1) };
}

/** Ignores commas in brackets. */
function splitAtCommas(text: string): readonly string[] {
  const depths = depthsOf(text);
  return text
    .replaceAll(",", (comma, at: number) => (depths[at] === 0 ? "\n" : comma))
    .split("\n")
    .flatMap((part) => part.trim() || []);
}

/** How many brackets are open after each character. */
function depthsOf(text: string): readonly number[] {
  let depth = 0;
  return text
    .replaceAll("=>", "==")
    .split("")
    .map((character) => (depth += Number("<([{".includes(character)) - Number(">)]}".includes(character))));
}

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, " ").trim();
}
