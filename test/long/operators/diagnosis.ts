import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ControllersAnswer } from "../../../src/monitor/controllers/index.ts";
import { stalewatch } from "../../real/harness/index.ts";
import type { RealNode } from "../../real/harness/node/index.ts";

/** A healthy operator answers much sooner. */
export const THRESHOLD_SECONDS = 15;

const THRESHOLDS = [{ check: "no-answer", warning: `${THRESHOLD_SECONDS}s` }];
/** A profile that says nothing replaces the built-in one. The other two operators have none. */
const PROFILES = [{ group: "cluster.x-k8s.io", resource: "*" }];

/** Runs `stalewatch controllers -o json` for the whole cluster, with a short threshold and without profiles of the operators. */
export async function askControllers(node: RealNode): Promise<ControllersAnswer> {
  const flag = (name: string, content: object): string => {
    const path = join(node.directory, `${randomUUID()}.yaml`);
    writeFileSync(path, JSON.stringify(content));
    return `--${name}=${path}`;
  };
  const flags = [`--kubeconfig=${node.kubeconfig()}`, flag("thresholds", THRESHOLDS), flag("controllers", PROFILES)];
  const { stdout, stderr } = await stalewatch("controllers", "-o=json", ...flags);
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout) as ControllersAnswer;
}
