import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { decodeText, FileDecoder, readText, readTextSync, withoutPaste } from "../../../src/library/base/index.ts";
import { FILE_FORMS, SAVED_FORMS } from "../../file-forms.ts";

const TEXT = "name: Zoë 🚀\nlist:\n- a: 1\n  b: 2\nmap:\n  text: long enough to be more than the start of the file\n";

describe("the text of a file", () => {
  it.each(SAVED_FORMS)("is the same with %s, however short it is and wherever its chunks end", (_, save) => {
    const decoder = new FileDecoder();
    const text = Array.from(save(TEXT), (byte) => decoder.add(Uint8Array.of(byte))).join("") + decoder.end();
    expect(text.trimEnd()).toBe(TEXT.trimEnd());
    expect(decodeText(save("a\n")).trimEnd()).toBe("a");
  });

  it.each(FILE_FORMS)("has the same YAML and JSON with %s", (_, save) => {
    const value: unknown = parse(TEXT);
    expect(parse(withoutPaste(decodeText(save(TEXT))))).toEqual(value);
    expect(JSON.parse(withoutPaste(decodeText(save(JSON.stringify(value, undefined, 2)))))).toEqual(value);
  });

  it("keeps the numbers of lines, and values that look like a paste", () => {
    const content = "script: |\n  $ kubectl get jobs\n  ```\n  Warning: old\n  # done\nk: 5$ each\n";
    expect(withoutPaste(`$ cat file\n${content}`)).toBe(`\n${content}`);
    expect(withoutPaste(content.replaceAll(/^(?=.)/gm, "   "))).toBe(content);
  });

  it("keeps errors of kubectl and quoted lines, for the parser to report", () => {
    const text = "Error from server (Forbidden): pods is forbidden\n> kind: Job\n";
    expect(withoutPaste(text)).toBe(text);
  });
});

describe.each([
  ["readText", readText],
  ["readTextSync", async (path: string, maxBytes: number) => readTextSync(path, maxBytes)],
])("%s", (_, read) => {
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-text-"));
  afterAll(() => rmSync(folder, { recursive: true }));

  it("reads a file up to the limit, and refuses one more byte", async () => {
    const path = join(folder, "file");
    writeFileSync(path, "a\r".repeat(64 * 1_024));
    expect(await read(path, 128 * 1_024)).toBe("a\n".repeat(64 * 1_024));
    truncateSync(path, 128 * 1_024 + 1);
    await expect(read(path, 128 * 1_024)).rejects.toThrow("it is larger than 128 KiB");
  });

  it.skipIf(process.platform === "win32")("refuses a file without an end", async () => {
    await expect(read("/dev/zero", 2 ** 20)).rejects.toThrow("it is larger than 1 MiB");
  });
});
