import { availableParallelism, totalmem } from "node:os";
import { posix } from "node:path";
import { parseQuantity } from "../../../monitor/objects/index.ts";
import { type Json, recordsIn } from "../../../runtime/base/index.ts";
import { type DirectAccess, fieldsAt } from "../../trial/index.ts";
import { badInstallation, textAt } from "./objects.ts";
import type { OperatorPod } from "./workload.ts";

type FileEntries = readonly (readonly [name: string, content: Buffer])[];

/** The values of the downward API that a pod gets only on a node. The program may listen on its address, so that is loopback. */
const ON_NODE: Readonly<Record<string, string>> = {
  "spec.nodeName": "localhost",
  "spec.serviceAccountName": "default",
  "status.hostIP": "127.0.0.1",
  "status.podIP": "127.0.0.1",
  "status.podIPs": "127.0.0.1",
};

/** Resolves a container's variables and volume files as the kubelet does. Throws `RACE_INSTALL` if a required object or key is missing. */
export class Kubelet {
  readonly #workload: OperatorPod;
  readonly #mirror: DirectAccess["mirror"];

  /** `mirror` is the trial's cache of the cluster. It must watch pods, ConfigMaps and Secrets. */
  constructor(workload: OperatorPod, mirror: DirectAccess["mirror"]) {
    this.#workload = workload;
    this.#mirror = mirror;
  }

  variables(): ReadonlyMap<string, string> {
    const { envFrom, env } = this.#workload.container;
    const variables = new Map([["HOSTNAME", this.#field("metadata.name")]]);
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
        : expand(textAt(entry, "value"), variables);
      if (value !== undefined) variables.set(textAt(entry, "name"), value);
    }
    return variables;
  }

  /** Returns the files by their path in the container. Any volume but a ConfigMap, a Secret or the downward API is empty. */
  files(mount: Json): FileEntries {
    const volumes = recordsIn(fieldsAt(this.#workload.pod, "spec")["volumes"]);
    const volume = volumes.find(({ name }) => name === mount["name"]) ?? {};
    const entries = [volume, ...recordsIn(fieldsAt(volume, "projected")["sources"])].flatMap((source): FileEntries => [
      ...this.#entries("ConfigMap", source["configMap"]),
      ...this.#entries("Secret", source["secret"]),
      ...recordsIn(fieldsAt(source, "downwardAPI")["items"]).map(
        (item) => [textAt(item, "path"), Buffer.from(this.#value(item) ?? "")] as const,
      ),
    ]);
    return entries.flatMap(([path, content]): FileEntries => {
      if (path.split("/").includes(".."))
        throw badInstallation(`the path ${path} leaves the volume ${textAt(mount, "name")}`, "correct it");
      const inMount = posix.relative(`/${textAt(mount, "subPath")}`, `/${path}`);
      return inMount.startsWith("..") ? [] : [[posix.join("/", textAt(mount, "mountPath"), inMount), content]];
    });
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
    const lines = Object.entries(fieldsAt(fields, field)).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
    return (part !== "status" && textAt(fields, field)) || (ON_NODE[path] ?? lines.join("\n"));
  }

  #resource(reference: Json): string {
    const [bound = "", name = ""] = textAt(reference, "resource").split(".");
    const resources = fieldsAt(this.#workload.container, "resources");
    const written = textAt(fieldsAt(resources, bound), name) || textAt(fieldsAt(resources, "limits"), name);
    const ofMachine = name === "cpu" ? availableParallelism() : totalmem();
    const unset = bound === "limits" ? ofMachine : 0;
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
      throw badInstallation(message, "add it to a file of --install");
    };
    const object = this.#find(kind, name);
    if (!object) return missing("the");
    const decode = (field: string, encoding: BufferEncoding): FileEntries =>
      Object.entries(fieldsAt(object, field)).map(([key, value]) => [key, Buffer.from(String(value), encoding)]);
    const data = decode("data", kind === "Secret" ? "base64" : "utf8");
    const contents = new Map([...data, ...decode("binaryData", "base64"), ...decode("stringData", "utf8")]);
    const items = recordsIn(reference["items"]);
    if (items.length === 0) return [...contents];
    return items.flatMap((item) => {
      const content = contents.get(textAt(item, "key"));
      return content ? [[textAt(item, "path"), content]] : missing(`the key ${textAt(item, "key")} of the`);
    });
  }

  #find(kind: string, name: string): Json | undefined {
    const { namespace } = this.#workload;
    return [...this.#mirror.entries.values()].find(({ type, object: { metadata }, removedAt }) => {
      return (
        type.kind === kind && metadata.namespace === namespace && metadata.name === name && removedAt === undefined
      );
    })?.object;
  }
}

/** Replaces each `$(NAME)` that is known. `$$` becomes `$`. */
export function expand(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replaceAll(/\$\$|\$\(([^)]+)\)/g, (whole, name?: string) =>
    name === undefined ? "$" : (variables.get(name) ?? whole),
  );
}
