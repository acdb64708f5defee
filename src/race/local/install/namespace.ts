// Finds the intended namespace for manifests that don't set one.
//
// `helm template --namespace ops` often leaves metadata.namespace empty, yet a webhook still points to a Service in
// `ops`. We take the namespace from such references, trying webhook and API Services first, then the objects that the
// pod uses, and finally role bindings.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import { namespaceOf, readName, textAt, valueAt, volumeSources } from "./objects.ts";
import { subjectsFor } from "./roles.ts";
import { webhooksIn } from "./webhooks.ts";
import type { OperatorPod } from "./workload.ts";

type Reference = readonly [kind: string, name: unknown];

/** Returns the namespace in which the installation expects the pod, or undefined if nothing refers to one. */
export function referencedNamespace(objects: readonly Json[], workload: OperatorPod): string | undefined {
  const namespacesOf = (kind: string, name: unknown): readonly string[] =>
    objects.filter((each) => each["kind"] === kind && readName(each) === name).map((each) => namespaceOf(each, ""));
  const services = [
    ...objects.flatMap(webhooksIn).map(({ clientConfig }) => fieldsAt(clientConfig, "service")),
    ...objects.filter(({ kind }) => kind === "APIService").map((each) => fieldsAt(fieldsAt(each, "spec"), "service")),
  ];
  const ownServices = services.filter(({ name }) => namespacesOf("Service", name).includes(""));
  const used = objectsUsedBy(workload).map(([kind, name]) => namespacesOf(kind, name));
  const usedNamespaces = used.filter((found) => found.length === 1).flat();
  // Ignore bindings if the program reads its own namespace. They have no effect in a trial, and if it watches only that
  // namespace, moving it would hide the samples from it.
  const subjects = readsNamespace(workload) ? [] : subjectsFor(objects, workload.pod);
  return [...ownServices.map(namespaceIn), ...usedNamespaces, ...subjects.map(namespaceIn)].find(Boolean);
}

function namespaceIn(reference: Json): string {
  return textAt(reference, "namespace");
}

function objectsUsedBy({ pod, container }: OperatorPod): readonly Reference[] {
  const values = recordsIn(container["env"]).map((entry) => fieldsAt(entry, "valueFrom"));
  const volumes = recordsIn(valueAt(pod, "spec", "volumes")).flatMap(volumeSources);
  const references = [...values, ...recordsIn(container["envFrom"]), ...volumes].flatMap((source) =>
    Object.entries(source).flatMap(([field, value]): readonly Reference[] => {
      const [{ name, secretName = name } = {}] = recordsIn([value]);
      if (field.startsWith("secret")) return [["Secret", secretName]];
      return field.startsWith("configMap") ? [["ConfigMap", name]] : [];
    }),
  );
  return [...references, ["ServiceAccount", valueAt(pod, "spec", "serviceAccountName")]];
}

function readsNamespace({ container }: OperatorPod): boolean {
  return recordsIn(container["env"]).some(
    (entry) => valueAt(entry, "valueFrom", "fieldRef", "fieldPath") === "metadata.namespace",
  );
}
