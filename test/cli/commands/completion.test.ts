import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { stalewatch } from "../run-command.ts";

describe("stalewatch completion", () => {
  it.each([
    ["re", "record replay"],
    ["jobs --exit", "--exit-code"],
    ["version --exit", ""],
    ["-n shop cron", "cronjobs"],
    ["-n cron", ""],
    ["--name", "--namespace"],
    ["--context demo -A jobs --no-h", "--no-headers"],
    ["controllers --wa", "--watch"],
    ["jobs -o ''", "table wide name json yaml"],
    ["version --output ''", "table json yaml"],
    ["explain image", "image-pull"],
    ["jobs -f ''", ""], // bash then offers files
  ])("completes stalewatch %s in bash", async (typed, offered) => {
    const { out } = await stalewatch("completion", "bash");
    const tab = `COMP_WORDS=(stalewatch ${typed}); COMP_CWORD=${typed.split(" ").length}; _stalewatch; echo "\${COMPREPLY[*]}"`;
    expect(execFileSync("bash", ["-c", out + tab], { encoding: "utf8" })).toBe(`${offered}\n`);
  });

  it("names the shells that it knows", async () => {
    const err = "error: unknown shell powershell: use bash, zsh or fish\n";
    expect(await stalewatch("completion", "powershell")).toMatchObject({ code: 2, err });
  });
});
