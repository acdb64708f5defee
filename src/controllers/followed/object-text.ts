// Names an object that waits for a controller: in a sentence, and in the kubectl command of a next step.
import { oneLine } from "../../library/base/index.ts";
import { type NextStep, shell } from "../../cluster/findings/index.ts";
import type { Digest, ProfiledType } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";

export function stepFor(type: ProfiledType, { metadata }: Digest, text: string, verb: "describe" | "get"): NextStep {
  return stepForResource(pluralOf(type), metadata, text, verb);
}

export function stepForResource(
  resource: string,
  { namespace, name }: { readonly namespace?: string | undefined; readonly name: string },
  text: string,
  verb: "describe" | "get",
): NextStep {
  const where = namespace === undefined ? "" : shell` -n ${namespace}`;
  const watch = verb === "get" ? " --watch -o yaml --show-managed-fields" : "";
  return { text, command: `kubectl${where} ${shell`${verb} ${resource} ${name}`}${watch}` };
}

export function objectText(kind: string, { metadata: { namespace, name } }: Digest): string {
  return oneLine(`${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`);
}
