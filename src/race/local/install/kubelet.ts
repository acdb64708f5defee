// Works out the environment variables and mounted files that the operator's container would get, so that we can run it
// as a local process.
//
// Suppose that its Deployment reads POD_NAMESPACE from the downward API, and mounts a certificate from a Secret. We
// resolve both as the kubelet would, from the objects that are in the cluster right now. Nothing is cached, so a later
// call sees a Secret that the program has filled in since. Unlike in a pod, that also updates a file with a `subPath`.
import { availableParallelism, totalmem } from "node:os";
import { posix } from "node:path";
import { parseQuantity } from "../../../library/kube/index.ts";
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { type DirectAccess, fieldsAt, NODE_NAME } from "../../trial/index.ts";
import type { ProxyAccess } from "../program.ts";
import { badInstallation, liveObjects, namespaceOf, readName, textAt, valueAt, volumeSources } from "./objects.ts";
import { serviceVariables } from "./service-variables.ts";
import type { OperatorPod } from "./workload.ts";

type FileEntries = readonly (readonly [name: string, content: Buffer, mode?: unknown])[];

export interface PodFile {
  readonly content: Buffer;
  readonly mode: number;
}

const DEFAULT_MODE = 0o644;
/** What an `fsGroup` adds to the mode of a file that the pod cannot change. */
const GROUP_MODE = 0o440;
const CLUSTER_AUTHORITY = "kube-root-ca.crt";

/**
 * The downward API values that a pod only gets on a node. The addresses are loopback, because the program may listen on
 * them.
 */
const ON_NODE: Readonly<Record<string, string>> = {
  "spec.nodeName": NODE_NAME,
  "spec.serviceAccountName": "default",
  "status.hostIP": "127.0.0.1",
  "status.hostIPs": "127.0.0.1",
  "status.podIP": "127.0.0.1",
  "status.podIPs": "127.0.0.1",
};

/** Resolves a container's variables and volume files as the kubelet does. Throws `RACE_INSTALL` if a required object or key is missing. */
export class Kubelet {
  readonly #workload: OperatorPod;
  readonly #mirror: DirectAccess["mirror"];
  readonly #credentials: Pick<ProxyAccess, "certificate" | "token">;

  /** `mirror` is the trial's cache of the cluster. It must watch pods, Services, ConfigMaps and Secrets. */
  constructor(
    workload: OperatorPod,
    mirror: DirectAccess["mirror"],
    credentials: Pick<ProxyAccess, "certificate" | "token">,
  ) {
    this.#workload = workload;
    this.#mirror = mirror;
    this.#credentials = credentials;
  }

  /** Returns the variables for the Services of the namespace, except that of the API server. */
  serviceLinks(): ReadonlyMap<string, string> {
    const hasLinks = valueAt(this.#workload.pod, "spec", "enableServiceLinks") !== false;
    const services = hasLinks ? this.#inNamespace("Service") : [];
    return new Map(services.filter((service) => readName(service) !== "kubernetes").flatMap(serviceVariables));
  }

  /** Returns the container's own variables. Their values can refer to `links`. */
  variables(links: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    const { envFrom, env } = this.#workload.container;
    const variables = new Map([["HOSTNAME", this.#field("spec.hostname") || this.#field("metadata.name")]]);
    for (const source of recordsIn(envFrom)) {
      const entries = [
        ...this.#entries("ConfigMap", source["configMapRef"]),
        ...this.#entries("Secret", source["secretRef"]),
      ];
      for (const [key, content] of entries) variables.set(textAt(source, "prefix") + key, content.toString());
    }
    for (const entry of recordsIn(env)) {
      const value = entry["valueFrom"]
        ? this.#value(fieldsAt(entry, "valueFrom"))
        : expand(textAt(entry, "value"), new Map([...links, ...variables]));
      if (value !== undefined) variables.set(textAt(entry, "name"), value);
    }
    return variables;
  }

  /** Returns the files by their path in the container. A volume such as an `emptyDir` has none. */
  files(mount: Json, variables: ReadonlyMap<string, string>): readonly (readonly [path: string, file: PodFile])[] {
    const { pod } = this.#workload;
    const volume = recordsIn(valueAt(pod, "spec", "volumes")).find(({ name }) => name === mount["name"]) ?? {};
    const entries = volumeSources(volume).flatMap((source): FileEntries => [
      ...this.#entries("ConfigMap", source["configMap"]),
      ...this.#entries("Secret", source["secret"]),
      ...recordsIn(valueAt(source, "downwardAPI", "items")).map(
        (item) => [textAt(item, "path"), Buffer.from(this.#value(item) ?? ""), item["mode"]] as const,
      ),
      ...recordsIn([source["serviceAccountToken"]]).map(
        (token) => [textAt(token, "path"), Buffer.from(this.#credentials.token), this.#privateMode()] as const,
      ),
    ]);
    const [{ defaultMode } = {}] = recordsIn(Object.values(volume));
    const subPath = textAt(mount, "subPath") || expand(textAt(mount, "subPathExpr"), variables);
    return entries.flatMap(([path, content, mode]) => {
      if (path.split("/").includes(".."))
        throw badInstallation(`the path ${path} points outside the volume ${textAt(mount, "name")}`, "correct it");
      const inMount = posix.relative(`/${subPath}`, `/${path}`);
      const file = { content, mode: this.#withGroup(mode ?? defaultMode) };
      return inMount.startsWith("..") ? [] : [[posix.join("/", textAt(mount, "mountPath"), inMount), file] as const];
    });
  }

  /** Returns the mode of the service account's token. */
  tokenMode(): number {
    return this.#withGroup(this.#privateMode());
  }

  /** Returns 0600 if the pod specifies a user or an fsGroup, because the token then needn't be world-readable. */
  #privateMode(): number | undefined {
    const { pod, container } = this.#workload;
    const { fsGroup, runAsUser } = fieldsAt(fieldsAt(pod, "spec"), "securityContext");
    return (fsGroup ?? runAsUser ?? valueAt(container, "securityContext", "runAsUser")) === undefined
      ? undefined
      : 0o600;
  }

  #withGroup(mode: unknown): number {
    const hasGroup = valueAt(this.#workload.pod, "spec", "securityContext", "fsGroup") !== undefined;
    return (Number(mode ?? DEFAULT_MODE) & 0o777) | (hasGroup ? GROUP_MODE : 0);
  }

  #value(source: Json): string | undefined {
    if (source["fieldRef"]) return this.#field(textAt(fieldsAt(source, "fieldRef"), "fieldPath"));
    if (source["resourceFieldRef"]) return this.#resource(fieldsAt(source, "resourceFieldRef"));
    const reference = fieldsAt(source, source["secretKeyRef"] ? "secretKeyRef" : "configMapKeyRef");
    const [entry] = this.#entries(source["secretKeyRef"] ? "Secret" : "ConfigMap", {
      ...reference,
      items: [reference],
    });
    return entry?.[1].toString();
  }

  #field(path: string): string {
    const { pod } = this.#workload;
    const [, part = "", field = "", key] = /^(\w+)\.(\w+)(?:\['(.*)'\])?$/.exec(path) ?? [];
    const fields = fieldsAt(this.#find("Pod", textAt(fieldsAt(pod, "metadata"), "name")) ?? pod, part);
    if (key !== undefined) return textAt(fieldsAt(fields, field), key);
    const map = fieldsAt(fields, field);
    const lines = Object.keys(map)
      .toSorted()
      .map((name) => `${name}=${JSON.stringify(map[name])}`);
    return (part !== "status" && textAt(fields, field)) || (ON_NODE[path] ?? lines.join("\n"));
  }

  #resource(reference: Json): string {
    const [bound = "", name = ""] = textAt(reference, "resource").split(".");
    const { pod, container } = this.#workload;
    const containers = ["containers", "initContainers"].flatMap((field) => recordsIn(valueAt(pod, "spec", field)));
    const named = containers.find((each) => each["name"] === reference["containerName"]);
    const resources = fieldsAt(named ?? container, "resources");
    const written = textAt(fieldsAt(resources, bound), name) || textAt(fieldsAt(resources, "limits"), name);
    const machineTotal = name === "cpu" ? availableParallelism() : totalmem();
    const unset = bound === "limits" ? machineTotal : 0;
    return String(Math.ceil((parseQuantity(written) || unset) / (parseQuantity(textAt(reference, "divisor")) || 1)));
  }

  /** Returns all keys of the object that a `source` names, or its `items` by their paths. */
  #entries(kind: string, source: unknown): FileEntries {
    const [reference] = recordsIn([source]);
    if (!reference) return [];
    const name = textAt(reference, "secretName") || textAt(reference, "name");
    const missing = (what: string): FileEntries => {
      if (reference["optional"] === true) return [];
      const message = `the container ${this.#workload.title} needs ${what} ${kind} ${this.#workload.namespace}/${name}`;
      throw badInstallation(message, "add it to the --install manifests");
    };
    // The program reaches the cluster through the proxy, so it must trust the proxy.
    const isAuthority = kind === "ConfigMap" && name === CLUSTER_AUTHORITY;
    const object = isAuthority ? { data: { "ca.crt": this.#credentials.certificate } } : this.#find(kind, name);
    if (!object) return missing("the");
    const decode = (field: string, encoding: BufferEncoding): readonly (readonly [string, Buffer])[] =>
      Object.entries(fieldsAt(object, field)).map(([key, value]) => [key, Buffer.from(String(value), encoding)]);
    const data = decode("data", kind === "Secret" ? "base64" : "utf8");
    const contents = new Map([...data, ...decode("binaryData", "base64"), ...decode("stringData", "utf8")]);
    const items = recordsIn(reference["items"]);
    if (items.length === 0) return [...contents];
    return items.flatMap((item) => {
      const content = contents.get(textAt(item, "key"));
      return content
        ? [[textAt(item, "path"), content, item["mode"]]]
        : missing(`the key ${textAt(item, "key")} of the`);
    });
  }

  #find(kind: string, name: string): Json | undefined {
    return this.#inNamespace(kind).find((object) => readName(object) === name);
  }

  #inNamespace(kind: string): readonly Json[] {
    return liveObjects(this.#mirror, kind).filter((object) => namespaceOf(object, "") === this.#workload.namespace);
  }
}

/** Replaces each `$(NAME)` that is known. `$$` becomes `$`. */
export function expand(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replaceAll(/\$\$|\$\(([^)]+)\)/g, (whole, name?: string) =>
    name === undefined ? "$" : (variables.get(name) ?? whole),
  );
}
