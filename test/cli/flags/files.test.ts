import { truncateSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { fileFlags } from "../../../src/cli/flags/files.ts";
import { runFlags, type RunSettings } from "../../../src/cli/flags/run.ts";
import { readSettings } from "../../../src/cli/flags/settings.ts";
import { PASTED_FORMS, SAVED_FORMS } from "../../file-forms.ts";
import { folderOf } from "../../cluster/sources/files.ts";

type FileFlag = keyof typeof FILES;

const FILES = {
  config: "namespace:\n  - shop\ntargets:\n  - name: a\n    url: http://127.0.0.1/metrics\n",
  thresholds: "- check: image-pull\n  warning: 5m\n",
  owners: "- group: example.com\n  version: v1\n  kind: Run\n  resource: runs\n",
  controllers: "- group: '*.example.com'\n  resource: '*'\n",
};
const FLAGS = Object.keys(FILES) as FileFlag[];

async function open(flag: FileFlag, path: string): Promise<{ settings: RunSettings; warnings: string[] }> {
  const warnings: string[] = [];
  const remarks = { note: () => {}, warn: (message: string) => void warnings.push(message.replace(path, "FILE")) };
  const settings = await readSettings<RunSettings>(runFlags, { options: { [flag]: path }, env: {}, remarks });
  return { settings: { ...settings, config: "" }, warnings };
}

const read = (flag: FileFlag, content: string | Uint8Array) => open(flag, join(folderOf({ "a, b": content }), "a, b"));

const changed = (flag: FileFlag, from: string, to: string) => [flag, `#\n${FILES[flag].replace(from, to)}`] as const;

describe("a settings file", () => {
  it.each<readonly [string, (text: string) => string | Uint8Array]>([
    ...SAVED_FORMS,
    ["separators around it", (text) => `---\n# A comment\n---\n${text}---\n`],
    ["no-break spaces", (text) => text.replaceAll(" ", "\u00a0").replaceAll("\n", "\u00a0\n")],
    ["curly quotes", (text) => text.replaceAll(/: '?([^'\n]+)'?$/gm, ": “$1”")],
    ["tabs around values", (text) => text.replaceAll(/: (.*)/g, ":\t$1\t")],
  ])("means the same with %s", async (_, convert) => {
    for (const flag of FLAGS) {
      const clean = await read(flag, FILES[flag]);
      expect(clean.warnings).toEqual([]);
      expect(clean).not.toEqual(await read(flag, ""));
      expect(await read(flag, convert(FILES[flag])), flag).toEqual(clean);
    }
  });

  it.each(PASTED_FORMS.filter(([name]) => name !== "no-break spaces"))(
    "with %s gets an error that names the cause",
    async (_, save, error) => {
      for (const flag of FLAGS) await expect(read(flag, save(FILES[flag]))).rejects.toThrow(error);
    },
  );

  it("may have commas and comments next to curly quotes", async () => {
    const { settings } = await read("config", "namespace: [“a”, ‘b’] # “c”\ncontext: “it's: a, b” # d");
    expect(settings).toMatchObject({ namespaces: ["a", "b"], context: "it's: a, b" });
  });

  it.each([
    ['"“a”:\u00a0b"', "“a”:\u00a0b"],
    ["|-\n  “a”:\u00a0b", "“a”:\u00a0b"],
    ["a\u00a0b, “c”, d", "a\u00a0b, “c”, d"],
    ["“a”, b", "“a”, b"],
    ["a:\u00a0b", "a:\u00a0b"],
  ])("keeps the typography in the text %j", async (value, context) => {
    expect((await read("config", `context: ${value}`)).settings).toMatchObject({ context });
  });

  it.each(FLAGS)("for --%s names a tab that indents", async (flag) => {
    const text = FILES[flag].replace("\n  ", "\n\t");
    await expect(read(flag, text)).rejects.toThrow("line 2 is indented with a tab: use spaces");
  });

  it("loses no document", async () => {
    const { settings } = await read("thresholds", `${FILES.thresholds}---\n${FILES.thresholds}`);
    expect(settings.thresholds).toHaveLength(2);
    await expect(read("config", "context: a\n---\nmax-series: 2")).rejects.toThrow("line 3 starts a second document");
  });

  it("keeps the spelling of numbers, and the meaning of switches and zero", async () => {
    const { settings } = await read(
      "config",
      "namespace: [0123, 1e3]\ncontext: 1.10\ntrace-noop: True\nprobe-interval: 0.0",
    );
    expect(settings).toMatchObject({
      namespaces: ["0123", "1e3"],
      context: "1.10",
      traceNoop: true,
      probeIntervalMs: 0,
    });
  });

  it.each(FLAGS)("for --%s is refused by its size", async (flag) => {
    const path = join(folderOf({ large: "" }), "large");
    truncateSync(path, 2 ** 32);
    await expect(open(flag, path)).rejects.toThrow(/^cannot read .*: it is larger than 512 KiB$/);
  });

  it("may have 128 Ki characters of any size", async () => {
    await expect(read("config", "#".padEnd(128 * 1_024, "語"))).resolves.toMatchObject({ warnings: [] });
  });
});

describe("a name in a settings file", () => {
  it.each([
    ['"shop,batch"', ["shop", "batch"]],
    ["shop, batch", ["shop", "batch"]],
    ["[shop, 0123]", ["shop", "0123"]],
    ['"*"', [undefined]],
  ])("selects the namespaces %s", async (namespace, names) => {
    const { settings, warnings } = await read("thresholds", `${FILES.thresholds}  namespace: ${namespace}`);
    expect([settings.thresholds.map((rule) => rule.namespace), warnings]).toEqual([names, []]);
  });

  it.each([
    [...changed("thresholds", "5m", "5m\n  namespace: shop-*"), 'line 2: "shop-*" is not a valid namespace name'],
    [...changed("thresholds", "5m", "5m\n  namespace: []"), 'line 2: "" is not a valid namespace name'],
    [...changed("config", "shop", "'*'"), 'namespace in FILE: "*" is not a valid namespace name'],
    [...changed("owners", "Run", "run"), 'line 2: kind "run" probably matches nothing'],
    [...changed("owners", "runs", "runs.example.com"), 'line 2: resource "runs.example.com"'],
    [...changed("owners", "v1", "example.com/v1"), 'line 2: version "example.com/v1"'],
    [...changed("owners", "example.com", "'*.com'"), 'line 2: group "*.com"'],
    [...changed("owners", "group: example.com", "phase: status.a"), "line 2 matches no custom resource"],
    [...changed("owners", "runs", "runs\n  namespaced: no"), "line 2: namespaced is treated as true"],
    [...changed("controllers", "'*'", "runs,jobs"), 'line 2: resource "runs,jobs"'],
    [...changed("controllers", "'*'", "run*"), 'line 2: resource "run*"'],
  ])("of --%s %j is named in a warning", async (flag, text, warning) => {
    expect((await read(flag, text)).warnings).toEqual([expect.stringContaining(warning)]);
  });
});

it.each([
  ["one file if only that exists", ["dump, copy.yaml"]],
  ["a list if only its parts exist", ["dump", "b.yaml"]],
])("takes a path with a comma for %s", async (_, names) => {
  const folder = folderOf(Object.fromEntries(names.map((name) => [name, ""])));
  const paths = names.map((name) => join(folder, name));
  const { files } = await readSettings(fileFlags, { options: { filename: [paths.join(",")] }, env: {} });
  expect(files).toEqual(paths);
});
