import { basename } from "node:path";
import type { Terminal } from "../terminal.ts";

/** Where a command creates its Jobs. */
export interface CommandScope {
  readonly namespace?: string;
  readonly context?: string;
  readonly kubeconfig?: string;
}

/** For other programs, `-n` may mean anything. */
const CONTEXT_FLAGS: ReadonlyMap<string, string> = new Map([
  ["helm", "--kube-context"],
  ["kubectl", "--context"],
  ["oc", "--context"],
]);

/** Reads the flags and variables with which Helm and kubectl select a cluster and a namespace. */
export function scopeOf([program = "", ...args]: readonly string[], env: Terminal["env"]): CommandScope {
  const name = basename(program, ".exe");
  const contextFlag = CONTEXT_FLAGS.get(name);
  if (contextFlag === undefined) return {};
  const own = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
  const variables = name === "helm" ? env : {};
  const namespace = valueOf(own, ["-n", "--namespace"]) ?? variables["HELM_NAMESPACE"];
  const context = valueOf(own, [contextFlag]) ?? variables["HELM_KUBECONTEXT"];
  const kubeconfig = valueOf(own, ["--kubeconfig"]);
  return { ...(namespace && { namespace }), ...(context && { context }), ...(kubeconfig && { kubeconfig }) };
}

/** The last one counts. */
function valueOf(args: readonly string[], flags: readonly string[]): string | undefined {
  const values = args.flatMap((word, index) => {
    if (flags.includes(word)) return args[index + 1] ?? [];
    const flag = flags.find((name) => word.startsWith(name.startsWith("--") ? `${name}=` : name));
    return flag === undefined ? [] : word.slice(flag.length).replace(/^=/, "");
  });
  return values.at(-1);
}
