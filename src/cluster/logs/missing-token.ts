import { type ContainerLog, type NextStep, shell } from "../findings/index.ts";

/** Without a token, kubectl falls back to localhost:8080, and other clients miss the file. Applications use that port too. */
const WITHOUT_TOKEN: readonly RegExp[] = [
  /\bThe connection to the server localhost:8080 was refused/,
  /\bKubernetes cluster unreachable: Get \\?"http:\/\/localhost:8080\//i,
  /"http:\/\/localhost:8080\/(?:apis?|version|openapi\/v[23])\?timeout=32s\\?"/,
  /\/kubernetes\.io\/serviceaccount\/token'?: no such file/i,
];

/** Returns the step for a container that has ended because it had no credentials for the API server. */
export function stepsForMissingToken(namespace: string, { pod, line }: ContainerLog): readonly NextStep[] {
  if (!line || !WITHOUT_TOKEN.some((pattern) => pattern.test(line.text))) return [];
  const fields = "jsonpath='{.spec.serviceAccountName} {.spec.automountServiceAccountToken}'";
  const text =
    "The pod doesn't seem to have a token. Check automountServiceAccountToken in the pod and in its ServiceAccount.";
  return [{ text, command: `${shell`kubectl -n ${namespace} get pod ${pod}`} -o ${fields}` }];
}
