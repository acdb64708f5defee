// Applies kubectl's policy for credential plugins (https://kubernetes.io/docs/reference/kubectl/kuberc/). Someone who
// has told kubectl not to run the commands in a downloaded kubeconfig doesn't expect us to run them either.
import { existsSync, statSync } from "node:fs";
import { basename, delimiter, join, resolve } from "node:path";
import { loadAll } from "js-yaml";
import { fileProblem, isRecord, type Json, readText, recordsIn } from "../../base/index.ts";
import { homeFolder } from "./select-cluster.ts";

const MAX_BYTES = 1 << 20;

/** Says why the command may not run, or returns undefined if it may. A policy that we can't read forbids every plugin. */
export async function whyForbidden(command: string): Promise<string | undefined> {
  const { KUBERC: named, KUBECTL_KUBERC: isOn } = process.env;
  const file = named || join(homeFolder(), ".kube", "kuberc");
  if (named === "off" || isOn === "false" || (!named && !existsSync(file))) return undefined;
  let preference: Json;
  try {
    const text = await readText(file, MAX_BYTES);
    // kubectl accepts some YAML that we don't, and a file with only aliases must not prevent a login.
    if (!text.includes("credentialPlugin")) return undefined;
    // kubectl skips a document whose apiVersion it doesn't know, so the policy may be in a later one.
    preference = loadAll(text, { json: true }).filter(isRecord).find(hasPolicy) ?? {};
  } catch (thrown) {
    const problem = thrown instanceof Error && "mark" in thrown ? "it isn't YAML" : fileProblem(thrown);
    return `can't be checked against ${file}: ${problem}`;
  }
  const policy = preference["credentialPluginPolicy"] || "AllowAll";
  const allowed = recordsIn(preference["credentialPluginAllowlist"]).map((entry) => entry["command"] || entry["name"]);
  const isListed = allowed.some((one) => typeof one === "string" && pathOf(one) === pathOf(command));
  // A list without its policy is a mistake that kubectl rejects too.
  const isAllowed = policy === "Allowlist" ? isListed : policy === "AllowAll" && allowed.length === 0;
  return isAllowed ? undefined : `isn't allowed by the credentialPluginPolicy in ${file}`;
}

function hasPolicy(document: Json): boolean {
  return Object.keys(document).some((key) => key.startsWith("credentialPlugin"));
}

/** An entry for `aws` also allows `/usr/bin/aws`, if that's where PATH leads. */
function pathOf(command: string): string {
  if (basename(command) !== command) return resolve(command);
  const candidates = (process.env["PATH"] ?? "").split(delimiter).map((folder) => resolve(folder, command));
  return candidates.find((path) => existsSync(path) && statSync(path).isFile()) ?? command;
}
