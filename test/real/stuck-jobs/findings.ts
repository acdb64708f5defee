import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { parseAllDocuments } from "yaml";
import { type ClusterAccess, type Json, requireTool, type Rule, stalewatch } from "../harness/index.ts";

const root = join(import.meta.dirname, "../../..");
const run = promisify(execFile);

/** The tested fields of a finding. Defined here, so that a changed format fails the test. */
export interface Finding {
  readonly check: string;
  readonly reason: string;
  readonly state: string;
  readonly object: { readonly kind: string; readonly namespace: string; readonly name: string };
  readonly owner: { readonly kind: string; readonly name: string };
  readonly since: string;
  readonly sinceSource: string;
  readonly message: string;
}

export interface Report {
  readonly at: string;
  readonly findings: readonly Finding[];
}

/** Returns the permissions in deploy/. */
export function deployedPermissions(): Rule[] {
  const text = readFileSync(join(root, "deploy/stalewatch.yaml"), "utf8");
  const objects = parseAllDocuments(text).map((document) => document.toJS() as Json);
  return objects.find(({ kind }) => kind === "ClusterRole")?.["rules"] as Rule[];
}

/** Dumps the cluster with kubectl, optionally with more resource types. */
export async function dumpOf(access: ClusterAccess, ...more: readonly string[]): Promise<string> {
  const kinds = ["jobs", "pods", "cronjobs", "events", "leases", ...more].join(",");
  const args = [`--kubeconfig=${access.kubeconfig()}`, "get", kinds, "-A", "-o", "yaml"];
  const { stdout } = await run(requireTool("kubectl"), args, { maxBuffer: 64 << 20 });
  return stdout;
}

/** Returns the output of `stalewatch jobs -f` with --all. */
export async function jobsInFile(file: string, ...args: readonly string[]): Promise<Report> {
  const { code, stdout, stderr } = await stalewatch("jobs", "-f", file, "-o", "json", "--all", ...args);
  if (code !== 0) throw new Error(`stalewatch jobs exited with ${code}: ${stderr}`);
  return JSON.parse(stdout) as Report;
}

/** Returns one line per finding, without age and severity. A time that is `observed` in a cluster is `unknown` in a dump. */
export function linesOf({ findings }: Report): string[] {
  return findings
    .map(({ check, reason, object, owner, since, sinceSource, message }) => {
      const what = `${object.namespace} ${object.kind}/${object.name} of ${owner.kind}/${owner.name}`;
      const when = ["observed", "unknown"].includes(sinceSource) ? "no timestamp" : `since ${since} ${sinceSource}`;
      return `${what}: ${check} ${reason}, ${when}: ${message}`;
    })
    .toSorted();
}
