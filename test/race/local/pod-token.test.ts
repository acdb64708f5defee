import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { findUnshare } from "../../../src/race/local/unshare.ts";
import { hidingPodToken } from "../../../src/race/local/pod-token.ts";
import { TemporaryFiles } from "../../library/kube/temporary-files.ts";

const canHide = findUnshare(process.env) !== undefined || process.env["STALEWATCH_REQUIRE_REAL"] !== undefined;

test("outside a pod, the program starts as it is", () => {
  using files = new TemporaryFiles();
  expect(hidingPodToken({ PATH: "" }, files.directory)).toEqual([]);
});

test.runIf(canHide)("in a pod, only the program loses the token", () => {
  using files = new TemporaryFiles();
  const token = files.write("token", "made-up");
  const [command = "", ...words] = hidingPodToken(process.env, files.directory);
  const { stdout } = spawnSync(command, [...words, "sh", "-c", 'test -e "$0" || echo hidden', token]);
  expect(String(stdout)).toBe("hidden\n");
  expect(existsSync(token)).toBe(true);
});

test("a pod without mount namespaces is refused", () => {
  using files = new TemporaryFiles();
  files.write("token", "made-up");
  expect(() => hidingPodToken({ PATH: files.directory }, files.directory)).toThrow(
    expect.objectContaining({ code: "RACE_CLUSTER", remedy: expect.stringContaining("automountServiceAccountToken") }),
  );
});
