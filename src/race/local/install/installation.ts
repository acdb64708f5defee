// Turns the manifests of --install into the objects that each run creates. start.ts creates them, and starts the program.
import { type Json, recordsIn } from "../../../runtime/base/index.ts";
import { type KeyPair, selfSignedPair } from "../../../runtime/server/index.ts";
import { fieldsAt, type NotTried, notTriedIfAny } from "../../trial/index.ts";
import { isType, readObjects } from "../manifests.ts";
import { clusterFlagsIn } from "./cluster-flags.ts";
import { badInstallation, readName, namespaceOf, textAt, wordsAt } from "./objects.ts";
import { hostOf, isConfiguration, localPort, webhooksIn, withLocalWebhooks } from "./webhooks.ts";
import { chooseWorkload, containerArguments, type OperatorPod } from "./workload.ts";

export interface Installation {
  /** The CustomResourceDefinitions. */
  readonly types: readonly Json[];
  /** All other objects, in the order of their creation. */
  readonly objects: readonly Json[];
  readonly workload: OperatorPod | undefined;
  readonly notTried: readonly NotTried[];
}

/** Reads the manifests, chooses the container to replace, and redirects its webhooks. Rejects with `RACE_SAMPLE` or `RACE_INSTALL`. */
export async function readInstallation(
  { installPaths, workload: wanted }: { readonly installPaths: readonly string[]; readonly workload?: string },
  program: readonly string[],
  note: (message: string) => void,
): Promise<Installation> {
  const byTitle = new Map<string, Json>();
  for (const path of installPaths) {
    const found = await readObjects(path, note);
    if (found.length === 0)
      throw badInstallation(`--install ${path} has no objects`, "pass the output of kustomize build or helm template");
    for (const object of found)
      byTitle.set([object["apiVersion"], object["kind"], namespaceOf(object, ""), readName(object)].join("/"), object);
  }
  const written = [...byTitle.values()];
  const workload = chooseWorkload(written, program, wanted);
  if (workload) note(`the program replaces the container ${workload.title}`);
  if (workload && !containerArguments(workload.container, program))
    note("that container runs a shell, so the program gets only the arguments of the command line");
  const containerWords = ["command", "args"].flatMap((field) => wordsAt(workload?.container ?? {}, field));
  for (const name of clusterFlagsIn(containerWords))
    note(`leaving out --${name} of that container, which chooses a cluster. The program gets that of the trial`);
  const webhooks = written.flatMap(webhooksIn);
  const own = webhooks.filter(({ clientConfig }) => localPort(clientConfig, written, workload) !== undefined);
  const hosts = new Set(own.map(({ clientConfig }) => hostOf(clientConfig)));
  const pair = selfSignedPair(Date.now(), [...hosts]);
  const secrets = workload ? certificateSecrets(written, workload).map((name) => tlsSecret(name, pair)) : [];
  const all = withLocalWebhooks([...written, ...secrets], workload, secrets.length > 0 ? pair.cert : undefined);
  const foreign = webhooks.filter((webhook) => !own.includes(webhook)).map(({ name }) => name);
  // An APIService that does not answer breaks discovery for every client.
  const services = all.filter(({ kind }) => kind === "APIService");
  const initContainers = recordsIn(fieldsAt(workload?.pod ?? {}, "spec")["initContainers"]).map((each) =>
    textAt(each, "name"),
  );
  const objects = [...all, ...(workload ? [workload.pod] : [])].filter(
    (object) => !isType(object) && !services.includes(object),
  );
  return {
    types: all.filter(isType),
    objects: objects.toSorted((first, second) => createOrder(first) - createOrder(second)),
    workload,
    notTried: [
      ...notTriedIfAny("calling the webhook", foreign, "no Service leads from there to the program"),
      ...notTriedIfAny("serving the APIService", services.map(readName), "the trial has no aggregated APIs"),
      ...notTriedIfAny("running the init container", initContainers, "only the program runs"),
    ],
  };
}

/** Orders the creates. A pod may need a class of the installation. Webhooks come last, because nothing answers them yet. */
function createOrder(object: Json): number {
  if (object["kind"] === "Namespace") return 0;
  if (isConfiguration(object)) return 3;
  return object["kind"] === "Pod" ? 2 : 1;
}

/** Returns the missing Secrets that cert-manager would create, and the mounted certificates that a Job or the platform would. */
function certificateSecrets(objects: readonly Json[], { pod, namespace }: OperatorPod): readonly string[] {
  const ofKind = (kind: string): readonly Json[] =>
    objects.filter((object) => object["kind"] === kind && namespaceOf(object, namespace) === namespace);
  const issued = ofKind("Certificate").map((certificate) => textAt(fieldsAt(certificate, "spec"), "secretName"));
  const mounted = recordsIn(fieldsAt(pod, "spec")["volumes"]).map((volume) => fieldsAt(volume, "secret"));
  const required = mounted.filter(({ optional }) => optional !== true).map((secret) => textAt(secret, "secretName"));
  const expected = required.filter((name) => /cert|tls/.test(name));
  return [...new Set([...issued, ...expected])].filter((name) => !ofKind("Secret").map(readName).includes(name));
}

function tlsSecret(name: string, { cert, key }: KeyPair): Json {
  const data = { "tls.crt": btoa(cert), "tls.key": btoa(key), "ca.crt": btoa(cert) };
  return { apiVersion: "v1", kind: "Secret", metadata: { name }, type: "kubernetes.io/tls", data };
}
