import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { describe, expect, it } from "vitest";

const root = join(import.meta.dirname, "../..");

describe("stalewatch demo", () => {
  it("exits with 0 after --for", async () => {
    const child = spawn(process.execPath, ["bin/stalewatch.js", "demo", "--for", "1s"], { cwd: root, stdio: "pipe" });
    let output = "";
    for await (const chunk of child.stdout) output += String(chunk);
    const [code] = (await (child.exitCode === null ? once(child, "exit") : [child.exitCode])) as [number];
    expect(code).toBe(0);
    expect(output).toContain("A controller with a stale cache");
  });
});
