import { describe, expect, it } from "vitest";
import { resources } from "../../../../src/library/kube/index.ts";
import { CREATED } from "../../builders.ts";
import { dumpOf } from "../files.ts";

/** A Job that ends with this text, and an empty status unless that has one. */
function job(name: string, rest: string): string {
  const status = /^status:/m.test(rest) ? "" : "status: {}\n";
  return `apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: ${name}\n  uid: uid-of-${name}\n  namespace: shop\n${rest}${status}`;
}

function listOf(...items: readonly string[]): string {
  const indented = items.map((item) => `- ${item.trimEnd().replaceAll(/\n(?=.)/g, "\n  ")}\n`);
  return `apiVersion: v1\nitems:\n${indented.join("")}kind: List\n`;
}

async function read(text: string): Promise<{ jobs: readonly unknown[]; notes: readonly string[] }> {
  const dump = await dumpOf(text);
  return { jobs: [...dump.snapshot.list(resources.jobs)], notes: dump.notes().map(({ message }) => message) };
}

describe("YAML means the same as in kubectl:", () => {
  it.each([
    ["yes", "spec:\n  suspend: yes\n", { spec: { suspend: true } }],
    ["off", "spec:\n  suspend: off\n", { spec: { suspend: false } }],
    ["octal", "spec:\n  parallelism: 010\n", { spec: { parallelism: 8 } }],
    ["octal of YAML 1.2", "spec:\n  parallelism: 0o10\n", { spec: { parallelism: 8 } }],
    ["underscores", "spec:\n  parallelism: 1_000\n", { spec: { parallelism: 1_000 } }],
    ["a time without quotes", `status:\n  startTime: ${CREATED}\n`, { status: { startTime: CREATED } }],
    ["a date in a text field", "  annotations:\n    on-call: 2026-01-02\n", onCall("2026-01-02")],
    ["colons in a text field", "  annotations:\n    on-call: 12:30\n", onCall("12:30")],
    ["quotes", '  annotations:\n    on-call: "yes"\n', onCall("yes")],
    ["the last of two equal keys", "spec:\n  parallelism: 1\n  parallelism: 2\n", { spec: { parallelism: 2 } }],
    [
      "merge keys",
      "x: &x {parallelism: 2}\nspec:\n  <<: *x\n  completions: 3\n",
      { spec: { parallelism: 2, completions: 3 } },
    ],
  ])("%s", async (_, rest, expected) => {
    for (const text of [job("a", rest), listOf(job("a", rest))]) {
      expect(await read(text)).toMatchObject({ jobs: [expected], notes: [] });
    }
  });
});

describe("output that was appended without a separator is read whole:", () => {
  const [a, b] = [job("a", ""), job("b", "")];
  it.each([
    ["objects", a + b],
    ["Lists", listOf(a) + listOf(b)],
    ["an object after a List", listOf(a) + b],
    ["a List after an object", a + listOf(b)],
    ["objects that start with their kind", [a, b].map((text) => text.replace(/^(.*\n)(.*\n)/, "$2$1")).join("")],
  ])("%s", async (_, text) => {
    expect(await read(text)).toMatchObject({
      jobs: [{ metadata: { name: "a" } }, { metadata: { name: "b" } }],
      notes: [],
    });
  });
});

function onCall(text: string): object {
  return { metadata: { annotations: { "on-call": text } } };
}

describe("an object in a YAML dump", () => {
  it.each([
    ["Unix", "\n"],
    ["Windows", "\r\n"],
  ])("can contain text that looks like YAML, with %s line ends", async (_, newline) => {
    const script = "items:\n- kind: Pod\nstatus:\n  active: 7\n---\n# no comment\n\n...\n- x\n";
    const block = script.replaceAll(/^(?=.)/gm, "      ");
    const full = job("a", `  annotations:\n    script: |\n${block}status:\n  active: 1\n`);
    for (const text of [full, listOf(full, job("b", ""))]) {
      const { jobs, notes } = await read(text.replaceAll("\n", newline));
      expect(notes).toEqual([]);
      expect(jobs[0]).toMatchObject({ metadata: { annotations: { script } }, status: { active: 1 } });
    }
  });

  it.each([
    ["is read if it has ten aliases", aliases(10), ["a", "b"], []],
    [
      "is skipped if it has more aliases, which could grow exponentially",
      aliases(11),
      ["b"],
      ["is not valid YAML: aliases exceeded maxAliases (10)"],
    ],
    ["is skipped if a list contains itself", "x: &x [*x]\n", ["b"], ["is not valid YAML: recursive alias"]],
    ["is skipped if a field contains itself", "status: &x {a: *x}\n", ["b"], ["is not valid YAML: recursive alias"]],
  ])("%s", async (_, rest, names, expected) => {
    for (const text of [`${job("a", rest)}---\n${job("b", "")}`, listOf(job("a", rest), job("b", ""))]) {
      const { jobs, notes } = await read(text);
      expect(notes).toEqual(expected);
      expect(jobs).toMatchObject(names.map((name) => ({ metadata: { name } })));
    }
  });
});

function aliases(count: number): string {
  return `x: &x 2\ny: [${"*x,".repeat(count)}]\n`;
}
