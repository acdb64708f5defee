import { oneLine } from "../../library/base/index.ts";
import { isForbidden } from "../../library/kube/index.ts";
import { UsageError } from "../errors.ts";
import { note } from "../terminal.ts";
import { findJob } from "./find-job.ts";
import type { WaitContext } from "./request.ts";
import type { Selection } from "./selection.ts";

interface NamespaceOptions {
  readonly fallback: string;
  readonly requestTimeoutMs: number;
}

/**
 * Returns the namespace of all selected Jobs. If only some manifests name it, kubectl may have created the other Jobs
 * there with `-n`, or in the default namespace. Throws a `UsageError` unless the cluster shows the former.
 */
export async function selectedNamespace(
  selection: Selection,
  { fallback, requestTimeoutMs }: NamespaceOptions,
  context: WaitContext,
): Promise<string> {
  const { defaultNamespace = fallback, namespace = defaultNamespace, withoutNamespace } = selection;
  if (namespace === defaultNamespace) return namespace;
  const exists = async (name: string, where: string): Promise<boolean> =>
    (await findJob(name, { namespace: where, requestTimeoutMs }, context)) !== undefined;
  const refusal = (name: string): UsageError => {
    const both = oneLine(`${namespace} and ${defaultNamespace}`);
    return new UsageError(
      `wait supports only one namespace, but got ${both}, because the manifest for Job ${name} does not specify one`,
      "pass the same -n that you passed to kubectl, or wait for each Job separately",
    );
  };
  for (const name of withoutNamespace) if (!(await exists(name, namespace))) throw refusal(name);
  try {
    for (const name of withoutNamespace) if (await exists(name, defaultNamespace)) throw refusal(name);
  } catch (error) {
    // The admin of one namespace may not look into the default one, and has hardly created a Job there.
    if (!isForbidden(error)) throw error;
    note(context.terminal, oneLine(`you cannot list Jobs in ${defaultNamespace}: waiting for those in ${namespace}`));
  }
  return namespace;
}
