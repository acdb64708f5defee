// Decides which of the user's environment variables the program and the scenario get, and says which they lose.

export type EnvVars = Readonly<Record<string, string | undefined>>;

/** The variables that select a cluster, a proxy or a folder with settings, or lead to an account. */
const OF_ACCESS =
  /^(?:KUBERNETES_|KUBE_?(?:CONFIG|CONTEXT|MASTER|SERVER|TOKEN|RC)|K8S_AUTH_|QUARKUS_KUBERNETES_CLIENT_|HELM_|STALEWATCH_|XDG_|AWS_|AZURE_|ARM_|GOOGLE_|CLOUDSDK_|VAULT_|SSH_|GPG_|GNUPGHOME|NETRC|DOCKER_)|_PROXY$/i;
/** The names of credentials. Only the end counts, because a name such as `WEBHOOK_SECRET_NAME` holds none. */
const OF_CREDENTIAL =
  /(?:TOKEN|SECRET|PASSWORD|PASSWD|PASSPHRASE|_PWD|(?:^|_)(?:PASS|PAT|JWT|AUTH|KEY)|APIKEY|CREDENTIALS?|KUBE_?CONFIG)(?:_?(?:FILE|PATH|DATA|BASE64|B64|V\d))?$/i;
/** A URL with a user or a password, a private key, or a whole kubeconfig. */
const WITH_CREDENTIAL = /:\/\/[^\s/@]*:[^\s/@]*@|https?:\/\/[^\s/@]+@|PRIVATE KEY-----|current-context"?:/;

/** The variables that keep the SDK of a cloud at an emulator, or away from the role of the machine. */
const OF_RESTRICTION = /^(?:AWS|AZURE|ARM|GOOGLE|CLOUDSDK)_.*(?:ENDPOINT|EMULATOR|DISABLE)/i;

/** Whether a variable restricts the program, which would reach more without it. */
function takesAccessAway(name: string, value: string): boolean {
  const refusesTokenOfPod = name === "KUBERNETES_AUTH_TRYSERVICEACCOUNT" && value === "false";
  return value === "/dev/null" || refusesTokenOfPod || (OF_RESTRICTION.test(name) && !OF_CREDENTIAL.test(name));
}

function isHarmless(name: string, value = ""): boolean {
  if (WITH_CREDENTIAL.test(value)) return false;
  return takesAccessAway(name, value) || (!OF_ACCESS.test(name) && !OF_CREDENTIAL.test(name));
}

export function safeVariables(variables: EnvVars): EnvVars {
  return Object.fromEntries(Object.entries(variables).filter(([name, value]) => isHarmless(name, value)));
}

/** Returns the names of the variables that are not passed on, except KUBECONFIG, which gets a new value. */
function withheldNames(variables: EnvVars): readonly string[] {
  const names = Object.keys(variables).filter((name) => name !== "KUBECONFIG" && !isHarmless(name, variables[name]));
  return names.toSorted();
}

export const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Names the variables that the program won't get, if there are any. */
export function withheldNote(variables: EnvVars): string | undefined {
  const withheld = withheldNames(variables).join(", ");
  if (withheld === "") return undefined;
  return `these environment variables are not passed on: ${withheld}. To pass one, use -- env NAME=VALUE PROGRAM`;
}
