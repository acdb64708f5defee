import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { decodeText, firstForeignLine, readText, readTextSync } from "../../../src/library/base/index.ts";
import { SAVED_FORMS } from "../../file-forms.ts";

const TEXT = "name: Zoë 🚀\nlist:\n- a: 1\n  b: 2\n";

describe("the text of a file", () => {
  it.each(SAVED_FORMS)("is the same with %s", (_, save) => {
    expect(decodeText(save(TEXT)).trimEnd()).toBe(TEXT.trimEnd());
    expect(decodeText(save("a\n")).trimEnd()).toBe("a");
  });

  it("has no foreign line if only its values look pasted", () => {
    const values = "script: |\n  $ kubectl get jobs\n  ```\n  \u00A0x\nk: 5$ each\nkubectl: a\nann@example.com: 5$\n";
    expect(firstForeignLine(`%YAML 1.2\n---\n${values}`)).toBeUndefined();
    expect(firstForeignLine(`${values}$ `)).toMatchObject({ line: 8 });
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
