// Generates the certificate Secrets that something else would create in a real cluster: cert-manager, a Job in the
// installation, or OpenShift. None of those runs in a trial.
//
// Suppose that the operator mounts `webhook-server-cert`, and no manifest defines it. We guess that it holds a
// certificate because a Certificate, a Service annotation or a certificate Job names it, or because it's required and
// has "cert" or "tls" in its name. We then fill it with our self-signed pair.
import { posix } from "node:path";
import { type Json, recordsIn } from "../../../library/base/index.ts";
import type { KeyPair } from "../../../library/server/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import { namespaceOf, readName, textAt, valueAt, volumeSources, wordsAt } from "./objects.ts";
import type { OperatorPod } from "./workload.ts";

const OF_CERTIFICATES = /cert|tls|ssl|\.svc\b/i;
const PEM_FILE = /^(?:ca|cert|key)$|\.(?:ce?rt|key|pem)$/i;
const OF_OPENSHIFT = "service.beta.openshift.io/serving-cert-secret-name";
const USUAL_KEYS: readonly string[] = ["tls.crt", "tls.key", "ca.crt"];

/** Returns the Secrets that the pod's namespace lacks, each with the usual keys and those that the container names. */
export function certificateSecrets(objects: readonly Json[], workload: OperatorPod, pair: KeyPair): readonly Json[] {
  const { namespace, pod } = workload;
  const withKind = (kind: string): readonly Json[] =>
    objects.filter((object) => object["kind"] === kind && namespaceOf(object, namespace) === namespace);
  const issued = [
    ...withKind("Certificate").map((certificate) => textAt(fieldsAt(certificate, "spec"), "secretName")),
    ...withKind("Service").map((each) => textAt(fieldsAt(fieldsAt(each, "metadata"), "annotations"), OF_OPENSHIFT)),
  ];
  const byJobs = new Set(withKind("Job").flatMap(namesInCertificateJob));
  const mounted = recordsIn(valueAt(pod, "spec", "volumes")).flatMap(secretsOf);
  const expected = mounted.filter(({ name, isOptional }) => byJobs.has(name) || (!isOptional && /cert|tls/.test(name)));
  const names = new Set([...issued, ...expected.map(({ name }) => name)]);
  const missing = [...names].filter((name) => name !== "" && !withKind("Secret").map(readName).includes(name));
  return missing.map((name) => {
    const named = mounted.filter((secret) => secret.name === name).flatMap((secret) => keysNamed(secret, workload));
    const keys = [...USUAL_KEYS, ...named.filter((key) => PEM_FILE.test(key))];
    const data = Object.fromEntries(keys.map((key) => [key, btoa(/key/i.test(key) ? pair.key : pair.cert)]));
    return { apiVersion: "v1", kind: "Secret", metadata: { name }, type: "kubernetes.io/tls", data };
  });
}

/** Returns the Certificates that ask for a Java keystore, which we don't generate. */
export function withKeystores(objects: readonly Json[]): readonly Json[] {
  return objects.filter((each) => each["kind"] === "Certificate" && keystoresOf(each).some(({ create }) => create));
}

function keystoresOf(certificate: Json): readonly Json[] {
  return recordsIn(Object.values(fieldsAt(fieldsAt(certificate, "spec"), "keystores")));
}

interface MountedSecret {
  readonly name: string;
  readonly isOptional: boolean;
  readonly volume: unknown;
  readonly items: readonly Json[];
}

function secretsOf(volume: Json): readonly MountedSecret[] {
  return recordsIn(volumeSources(volume).map(({ secret }) => secret)).map((secret) => ({
    name: textAt(secret, "secretName") || textAt(secret, "name"),
    isOptional: secret["optional"] === true,
    volume: volume["name"],
    items: recordsIn(secret["items"]),
  }));
}

/**
 * Returns the names that a Job mentions in its commands and variables, if it seems to deal with certificates. A Job
 * that only reads a Secret uses a reference instead, so that Secret isn't included.
 */
function namesInCertificateJob(job: Json): readonly string[] {
  const pod = fieldsAt(fieldsAt(fieldsAt(job, "spec"), "template"), "spec");
  const containers = [...recordsIn(pod["initContainers"]), ...recordsIn(pod["containers"])];
  const words = containers.flatMap(wordsOf);
  const texts = [readName(job), ...containers.map((container) => textAt(container, "image")), ...words];
  return texts.some((text) => OF_CERTIFICATES.test(text)) ? words : [];
}

function keysNamed({ volume, items }: MountedSecret, { container }: OperatorPod): readonly string[] {
  if (items.length > 0) return items.map((item) => textAt(item, "key"));
  const mounts = recordsIn(container["volumeMounts"]).filter(({ name }) => name === volume);
  return mounts.flatMap((mount) => {
    const folder = posix.resolve("/", textAt(mount, "mountPath"));
    const words = wordsOf(container);
    const files = words.filter((word) => posix.dirname(word) === folder).map((word) => posix.basename(word));
    // One flag may name the folder, and others the files.
    const bare = words.includes(folder) ? words.filter((word) => /^\w[\w.-]*$/.test(word)) : [];
    return [textAt(mount, "subPath"), ...files, ...bare];
  });
}

/** Returns the names and paths in a container's command and variables. */
function wordsOf(container: Json): readonly string[] {
  const values = recordsIn(container["env"]).map((entry) => textAt(entry, "value"));
  const texts = [...wordsAt(container, "command"), ...wordsAt(container, "args"), ...values];
  return texts.flatMap((text) => text.match(/[\w./-]+/g) ?? []);
}
