import { afterEach, beforeEach, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import { kubeconfigText, TemporaryFiles } from "../runtime/kube/temporary-files.ts";
import { memoryTerminal } from "./memory-terminal.ts";

let files: TemporaryFiles;
beforeEach(() => {
  files = new TemporaryFiles();
});
afterEach(() => files[Symbol.dispose]());

/** Runs a command with a credential plugin that is a shell script. */
async function run(script: string, ...argv: string[]): Promise<{ code: number; err: string }> {
  const exec = { command: "sh", args: ["-c", script] };
  const kubeconfig = files.write("config", kubeconfigText({ server: "http://127.0.0.1:1", user: { exec } }));
  const terminal = memoryTerminal();
  const code = await main([...argv, "--kubeconfig", kubeconfig], { terminal });
  return { code, err: terminal.stderr() };
}

it.each(["jobs", "lag"])("--request-timeout of %s limits a credential plugin", async (command) => {
  const { code, err } = await run("sleep 1000; true", command, "--request-timeout", "100ms");
  expect(code).toBe(1);
  expect(err).toMatch(/credential plugin sh did not finish within 0\.1s: run it by hand to see why/);
});

it.each([
  ["printed more than 1 MiB", "yes s3cret"],
  ["failed (exit code 3)", "echo s3cret; echo s3cret >&2; exit 3"],
  ["printed no credential", "echo s3cret"],
  ["printed no credential", `echo '{"status": {"secret": "s3cret"}}'`],
])("an error says that the credential plugin %s, but not what", async (problem, script) => {
  const { code, err } = await run(script, "jobs");
  expect(code).toBe(1);
  expect(err).toContain(`credential plugin sh ${problem}`);
  expect(err).not.toContain("s3cret");
});
