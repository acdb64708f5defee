import { recordOf } from "../../library/base/index.ts";
import { type ResourceRules, type ServedResource, servedResource } from "../storage/served-resource.ts";
import { objectShapes } from "../wire/shapes.ts";
import { defaults, fieldsOf, itemsOf, mapAt, textAt } from "./fields.ts";
import { cronJobRules, jobRules } from "./jobs.ts";
import { podRules } from "./pods.ts";
import { workloads } from "./workloads.ts";

const INVOLVED = ["kind", "namespace", "name", "uid", "apiVersion", "resourceVersion", "fieldPath"];
const EVENT_FIELDS = [...INVOLVED.map((field) => `involvedObject.${field}`), "reason", "type", "reportingComponent"];
const involvedKind = textAt("involvedObject.kind");
const involvedName = textAt("involvedObject.name");

const eventRules: ResourceRules = {
  selectable: { ...recordOf(EVENT_FIELDS, textAt), source: textAt("source.component") },
  columns: [
    { name: "Type", cell: textAt("type") },
    { name: "Reason", cell: textAt("reason") },
    { name: "Object", cell: (event) => `${involvedKind(event).toLowerCase()}/${involvedName(event)}` },
    { name: "Message", cell: textAt("message") },
  ],
};

const namespaceRules: ResourceRules = {
  prepareCreate(namespace) {
    const metadata = mapAt(namespace, "metadata");
    mapAt(metadata, "labels")["kubernetes.io/metadata.name"] = metadata["name"];
    namespace["spec"] = { finalizers: ["kubernetes"] };
    defaults(mapAt(namespace, "status"), { phase: "Active" });
  },
  terminating: (namespace) => ({ ...namespace, status: { ...fieldsOf(namespace["status"]), phase: "Terminating" } }),
  selectable: { "status.phase": textAt("status.phase"), name: textAt("metadata.name") },
  returnsDeleted: true,
  columns: [{ name: "Status", cell: textAt("status.phase") }],
};

const nodeRules: ResourceRules = {
  prepareCreate: (node) => defaults(node, { spec: {} }),
  selectable: { "spec.unschedulable": textAt("spec.unschedulable") },
};

const secretRules: ResourceRules = {
  prepareCreate: (secret) => defaults(secret, { type: "Opaque" }),
  selectable: { type: textAt("type") },
  columns: [{ name: "Type", cell: textAt("type") }],
};

const serviceRules: ResourceRules = {
  prepareCreate(service) {
    const spec = mapAt(service, "spec");
    defaults(spec, { type: "ClusterIP", sessionAffinity: "None" });
    for (const port of itemsOf(spec["ports"])) defaults(port, { protocol: "TCP", targetPort: port["port"] });
  },
  returnsDeleted: true,
};

const claimRules: ResourceRules = {
  prepareCreate(claim) {
    defaults(mapAt(claim, "spec"), { volumeMode: "Filesystem" });
    defaults(mapAt(claim, "status"), { phase: "Pending" });
  },
  returnsDeleted: true,
};

/** The built-in resource types that the library, the sidecar and their tests use. */
export const builtInResources: readonly ServedResource[] = [
  servedResource({
    group: "batch",
    kind: "Job",
    status: true,
    generation: true,
    shape: objectShapes.jobs,
    rules: jobRules,
  }),
  servedResource({
    group: "batch",
    kind: "CronJob",
    shortNames: ["cj"],
    status: true,
    generation: true,
    shape: objectShapes.cronJobs,
    rules: cronJobRules,
  }),
  servedResource({
    kind: "Pod",
    shortNames: ["po"],
    status: true,
    generation: true,
    subresource: "eviction",
    shape: objectShapes.pods,
    rules: podRules,
  }),
  servedResource({
    group: "coordination.k8s.io",
    kind: "Lease",
    shape: objectShapes.leases,
    rules: { conditionalUpdate: true },
  }),
  servedResource({ kind: "Event", shortNames: ["ev"], cached: false, shape: objectShapes.events, rules: eventRules }),
  servedResource({ kind: "ConfigMap", shortNames: ["cm"], shape: objectShapes.configMaps }),
  servedResource({
    kind: "Namespace",
    shortNames: ["ns"],
    namespaced: false,
    status: true,
    shape: objectShapes.namespaces,
    rules: namespaceRules,
  }),
  servedResource({ kind: "Node", shortNames: ["no"], namespaced: false, status: true, rules: nodeRules }),
  servedResource({ group: "apiregistration.k8s.io", kind: "APIService", namespaced: false, status: true }),
  servedResource({ kind: "Secret", rules: secretRules }),
  servedResource({ kind: "ResourceQuota", shortNames: ["quota"], status: true }),
  servedResource({ kind: "Service", shortNames: ["svc"], status: true, rules: serviceRules }),
  servedResource({ kind: "ServiceAccount", shortNames: ["sa"], subresource: "token", rules: { returnsDeleted: true } }),
  servedResource({ kind: "PersistentVolumeClaim", shortNames: ["pvc"], status: true, rules: claimRules }),
  ...workloads,
];
