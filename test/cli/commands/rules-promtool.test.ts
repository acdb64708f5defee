// Compares the checks of `stalewatch rules` with promtool.
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { type RuleFile, ruleFile, selectorProblem, templateProblem } from "../../../src/alerting/index.ts";
import { fileOf, folderOf } from "../../cluster/sources/files.ts";
import { promtool, promtoolMissing, promtoolOn } from "../../alerting/promtool.ts";
import { stalewatch } from "../run-command.ts";

const SAMPLE = { seed: 1, numRuns: 1_000 };

const anyOf = (words: string): fc.Arbitrary<string> => fc.constantFrom(...words.trim().split(/\s+/));
const joined = (...parts: (string | fc.Arbitrary<string>)[]): fc.Arbitrary<string> =>
  fc.tuple(...parts.map((part) => (typeof part === "string" ? fc.constant(part) : part))).map((all) => all.join(""));
const several = (part: fc.Arbitrary<string>, maxLength: number, separator = ""): fc.Arbitrary<string> =>
  fc.array(part, { minLength: 1, maxLength }).map((all) => all.join(separator));

/** Half of the texts get a typing error. */
function mistyped(texts: fc.Arbitrary<string>, characters: string): fc.Arbitrary<string> {
  const typed = fc.constantFrom("", ...Array.from(characters));
  return fc.tuple(texts, fc.boolean(), fc.nat(), fc.nat(1), typed).map(([text, isKept, place, removed, added]) => {
    return isKept
      ? text
      : Array.from(text)
          .toSpliced(place % (text.length + 1), removed, added)
          .join("");
  });
}

const operand = anyOf(String.raw`
  $labels.team $labels $value $externalLabels.a.b $externalURL $ $x . .Labels.é nil true "a" "}}" "\n\x41\u00e9\"" 'a' '\'' ${"`a\\`"}
  1 -1.5 0x1F 1e3 1_000 .5 017 0b1 2i 1+2i 0x1p2 18446744073709551615 humanize printf toUpper reReplaceAll query eq (len) ($value).a
  ($labels|len) $labels.a $value "b" title`);
const rare = anyOf(String.raw`lower $y 08 1e999 18446744073709551616 "\d" 'ab' "a".b () 1__0 break end`);
const command = several(fc.oneof({ arbitrary: operand, weight: 30 }, rare), 2, " ");
const pipeline = joined(fc.constantFrom("", "", "", "$x := ", "$x = ", "$x, $y := "), several(command, 2, " | "));
const action = (content: string | fc.Arbitrary<string>): fc.Arbitrary<string> =>
  joined(fc.constantFrom("{{", "{{ ", "{{- "), content, fc.constantFrom("}}", " }}", " -}}"));
const { template } = fc.letrec<{ template: string }>((tie) => ({
  template: fc.oneof(
    { maxDepth: 2 },
    fc.oneof(action(pipeline), action(operand), anyOf("team }} {x} {{/*a*/}} {{break}} {{continue}} {{$x}}")),
    joined(tie("template"), tie("template")),
    joined(action(joined(anyOf("if range with"), " ", pipeline)), tie("template"), action("end")),
    joined(
      action(joined(anyOf("if range"), " ", operand)),
      tie("template"),
      action(fc.constantFrom("else", "else if 1")),
      tie("template"),
      action("end"),
    ),
    joined(action(fc.constantFrom('define "a"', 'block "a" .', 'block "b" 1')), tie("template"), action("end")),
    action(fc.constantFrom('template "a"', 'template "a" .')),
  ),
}));

const pattern = several(
  anyOf(String.raw`
    a b é . .* a+ a? a*? a|b (a) (?:a) (?i) (?i:a) (?P<n>a) (?s) (?U) [a-z] [^a] [[:alpha:]] []a] \d \w \b \A \z \. \- \pL \p{Greek}
    \x41 \x{1F600} \Qa.\E \101 a{2} a{2,} a{,2} { } ] ^ $
    (?=a) (?!a) (?<=a) (?<!a) (?>a) \1 \Z \C \h \e \Q a** a++ a{1001} a{3,2} [z-a] [[:none:]] \p{None} (?x) ( ) [ *`),
  3,
);
const literal = fc.oneof(
  pattern.map((text) => JSON.stringify(text)),
  joined("`", pattern, "`"),
  joined("'", pattern, "'"),
  anyOf(String.raw`"" "\xff" "\xc3\xa9" "\u00e9" "\ud800" "\400" "\'" '\'' "a,b" "}" "#"`),
);
const matcher = joined(anyOf("job job _a __name__x by on inf A1 __name__"), anyOf("= != =~ =~ =~ !~"), literal);
const selector = joined(several(matcher, 2, ", "), fc.constantFrom("", "", ",", " # a\n"));

/** Returns the indexes of the files that one run of promtool rejects. */
function rejected(files: readonly object[]): ReadonlySet<number> {
  const folder = folderOf(Object.fromEntries(files.map((file, index) => [`${index}.json`, JSON.stringify(file)])));
  const output = promtool(["check", "rules", "--lint=none", ...files.map((_, index) => join(folder, `${index}.json`))]);
  if (output === "") return new Set();
  const accepted = new Set(Array.from(output.matchAll(/(\d+)\.json\n\s*SUCCESS/g), ([, index]) => Number(index)));
  return new Set([...files.keys()].filter((index) => !accepted.has(index)));
}

/** Divides a sample of the texts by what promtool says about a rule with each. */
async function judged(
  texts: fc.Arbitrary<string>,
  ruleOf: (text: string) => object,
): Promise<Record<"accepted" | "refused", string[]>> {
  const sample = [...new Set(await fc.sample(texts, SAMPLE))];
  const refused = rejected(
    sample.map((text) => ({ groups: [{ name: "a", rules: [{ alert: "A", ...ruleOf(text) }] }] })),
  );
  expect(refused.size / sample.length).toBeGreaterThan(0.2);
  expect(refused.size / sample.length).toBeLessThan(0.8);
  return { accepted: sample.filter((_, at) => !refused.has(at)), refused: sample.filter((_, at) => refused.has(at)) };
}

const rules = (...argv: string[]) => stalewatch("rules", ...argv);

describe.skipIf(promtoolMissing)("stalewatch rules and promtool", () => {
  it("accept every template that promtool accepts", async () => {
    const { accepted, refused } = await judged(mistyped(template, '{}()|."`$-, \n:=1'), (a) => ({
      expr: "up",
      labels: { a },
    }));
    expect(accepted.filter((text) => templateProblem(text) !== undefined)).toEqual([]);
    expect(refused.filter((text) => templateProblem(text) !== undefined)).not.toEqual([]);
  });

  it("accept the same selectors", async () => {
    const { accepted, refused } = await judged(mistyped(selector, "\"'`\\(),= \n\u00a0"), (a) => ({
      expr: `up{${a}}`,
    }));
    expect(accepted.filter((text) => selectorProblem(text) !== undefined)).toEqual([]);
    expect(refused.filter((text) => selectorProblem(text) === undefined)).toEqual([]);
  });

  it("accept the same names for labels that queries group by", async () => {
    const names = "_site by on ON bool offset job namespace severity le without Without inf NaN 1a a.b a-b".split(" ");
    const refused = rejected(names.map((name) => ruleFile({ clusterLabel: name, namespaceLabel: name })));
    for (const [index, name] of names.entries()) {
      const { code } = await rules("--cluster-label", name, "--namespace-label", name);
      expect(code, name).toBe(refused.has(index) ? 2 : 0);
    }
  });

  it("read the same text for every label, as YAML 1.1 too", async () => {
    const odd = String.raw`yes No on y ~ null 1.10 010 0o7 0x_1 1_000 1e3 1:30 .inf -.5 2026-01-02 << = #a a:b *a &a !a | > % @ ' " \ - ?`;
    const characters = fc.constantFrom(...Array.from("a1 \t\n\r:#'\"\\,-\0\x1b\x7f\x85\xa0\u2028\ufeff\uffffé😀"));
    const values = [...odd.split(" "), "", ...(await fc.sample(several(characters, 6), { seed: 1, numRuns: 60 }))];
    const labels = { y: "a", on: "a", Null: "a", ...Object.fromEntries(values.map((value, at) => [`a${at}`, value])) };
    const escaped = JSON.stringify({ label: labels }).replaceAll("\ufeff", String.raw`\ufeff`);
    const { out } = await rules("--config", fileOf(escaped));
    expect(promtoolOn(out, ["check", "rules"])).toBe("");
    const { groups } = parse(out, { version: "1.1" }) as RuleFile;
    expect(groups.flatMap((group) => group.rules).find(({ alert }) => alert)?.labels).toMatchObject(labels);
  });
});
