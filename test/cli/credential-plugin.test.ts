import { expect, it } from "vitest";
import { kubeconfigText } from "../library/kube/temporary-files.ts";
import { stalewatch } from "./run-command.ts";
import { fileOf } from "../cluster/sources/files.ts";

/** Runs a command with a credential plugin that is a shell script. */
function run(script: string, ...argv: string[]) {
  const exec = { command: "sh", args: ["-c", script] };
  const kubeconfig = fileOf(kubeconfigText({ server: "https://127.0.0.1:1", user: { exec } }));
  return stalewatch(...argv, "--kubeconfig", kubeconfig);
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
