import { execFile } from "node:child_process";
import { delimiter, dirname } from "node:path";
import type { NodeAccess } from "../../harness/node/index.ts";
import { requireTool } from "../../harness/suites.ts";

/** Runs the command of a step in a shell. The user defaults to the admin of the node. */
export function runAsPrinted(
  node: NodeAccess,
  command: string,
  kubeconfig = node.kubeconfig(),
): Promise<{ code: number; output: string }> {
  const PATH = [dirname(requireTool("kubectl")), dirname(requireTool("helm")), process.env["PATH"]].join(delimiter);
  const env = { PATH, HOME: node.directory, KUBECONFIG: kubeconfig };
  return new Promise((resolve) => {
    execFile("sh", ["-c", command], { env, cwd: node.directory }, (error, stdout, stderr) =>
      resolve({ code: error ? 1 : 0, output: stdout + stderr }),
    );
  });
}
