// Decides which of the user's environment variables the program and the scenario get.
export type Variables = Readonly<Record<string, string | undefined>>;

/** They select a cluster, a proxy or a folder with settings, or lead to an account. */
const OF_ACCESS =
  /^(?:KUBERNETES_|KUBE_?(?:CONFIG|CONTEXT|MASTER|SERVER|TOKEN|RC)|K8S_AUTH_|QUARKUS_KUBERNETES_CLIENT_|HELM_|STALEWATCH_|XDG_|AWS_|AZURE_|ARM_|GOOGLE_|CLOUDSDK_|VAULT_|SSH_|GPG_|GNUPGHOME|NETRC|DOCKER_)|_PROXY$/i;
/** A name such as `WEBHOOK_SECRET_NAME` holds no credential. */
const OF_CREDENTIAL =
  /(?:TOKEN|SECRET|PASSWORD|PASSWD|PASSPHRASE|_PWD|(?:^|_)(?:PASS|PAT|JWT|AUTH|KEY)|APIKEY|CREDENTIALS?|KUBE_?CONFIG)(?:_?(?:FILE|PATH|DATA|BASE64|B64|V\d))?$/i;
/** A URL with a user or a password, a private key, or a whole kubeconfig. */
const WITH_CREDENTIAL = /:\/\/[^\s/@]*:[^\s/@]*@|https?:\/\/[^\s/@]+@|PRIVATE KEY-----|current-context"?:/;

function isHarmless(name: string, value = ""): boolean {
  return !OF_ACCESS.test(name) && !OF_CREDENTIAL.test(name) && !WITH_CREDENTIAL.test(value);
}

export function harmlessOf(variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).filter(([name, value]) => isHarmless(name, value)));
}

/** Returns the names of the others, except KUBECONFIG, which gets a new value. */
export function withheldNames(variables: Variables): readonly string[] {
  const names = Object.keys(variables).filter((name) => name !== "KUBECONFIG" && !isHarmless(name, variables[name]));
  return names.toSorted();
}
