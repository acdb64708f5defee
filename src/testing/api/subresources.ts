import { formatTime } from "../../library/base/index.ts";
import { invalidValue } from "../causes.ts";
import { conflict, invalid, methodNotAllowed } from "../errors.ts";
import { fieldsOf, itemsOf, numberOf, textOf } from "../resources/fields.ts";
import type { WriteOptions } from "../storage/object-writer.ts";
import { type ServedResource, servedResource, type StoredObject } from "../storage/served-resource.ts";
import { randomUid } from "../storage/values.ts";
import { jsonCodec } from "../wire/json-codec.ts";
import { applyTo, isApply, readApplied } from "./apply.ts";
import { readObject } from "./body.ts";
import type { Backend } from "./backend.ts";
import { type ResourceRequest, respond, type ServerResponse, type Verb } from "./request.ts";
import { applyOptionsOf, changeOf, checkIdentity, isDryRun, optionsOf } from "./write.ts";

interface Subresource {
  readonly type: ServedResource;
  readonly verbs: readonly Verb[];
  /** Returns the body of the response. */
  respond(backend: Backend, request: ResourceRequest, parent: StoredObject): Uint8Array;
}

const SCALE = servedResource({ group: "autoscaling", kind: "Scale", resource: "scale" });
const EVICTION = servedResource({ group: "policy", kind: "Eviction", resource: "eviction" });
const TOKEN = servedResource({ group: "authentication.k8s.io", kind: "TokenRequest", resource: "token" });

export const SUBRESOURCES: Readonly<Record<NonNullable<ServedResource["subresource"]>, Subresource>> = {
  scale: { type: SCALE, verbs: ["get", "patch", "update"], respond: scale },
  eviction: { type: EVICTION, verbs: ["create"], respond: evict },
  token: { type: TOKEN, verbs: ["create"], respond: issueToken },
};

/** Returns undefined if the request is for the object itself or for its status. */
export function serveSubresource(backend: Backend, request: ResourceRequest): ServerResponse | undefined {
  const { resource, path, verb, ref } = request;
  if (!resource.subresource || path.subresource !== resource.subresource) return undefined;
  const subresource = SUBRESOURCES[resource.subresource];
  if (!subresource.verbs.includes(verb)) throw methodNotAllowed();
  const body = subresource.respond(backend, request, backend.store.require(resource, ref));
  return respond(verb === "create" ? 201 : 200, jsonCodec.contentType, body);
}

function scale({ writer }: Backend, request: ResourceRequest, parent: StoredObject): Uint8Array {
  const { resource, ref, verb } = request;
  if (verb === "get") return jsonCodec.object(SCALE, scaleOf(parent));
  const { wanted, options } = readScale(request, parent);
  const replicas = numberOf(fieldsOf(wanted["spec"])["replicas"], 0);
  if (replicas < 0) {
    throw invalid(SCALE, ref.name, [invalidValue("spec.replicas", replicas, "must be greater than or equal to 0")]);
  }
  const metadata = { ...parent.metadata, resourceVersion: wanted.metadata.resourceVersion };
  const scaled = { ...parent, metadata, spec: { ...fieldsOf(parent["spec"]), replicas } };
  const written = writer.update(resource, ref, () => scaled, options);
  return jsonCodec.object(SCALE, scaleOf(written));
}

/** `wanted` has the new replicas, and the resourceVersion that the write requires. */
function readScale(request: ResourceRequest, parent: StoredObject): { wanted: StoredObject; options: WriteOptions } {
  const { resource, ref } = request;
  if (!isApply(request)) {
    const wanted = changeOf(request, SCALE)(scaleOf(parent));
    // A Scale omits zero replicas, so kube-apiserver sees a removed field, which has no manager.
    return { wanted, options: { ...optionsOf(request), isUnowned: !fieldsOf(wanted["spec"])["replicas"] } };
  }
  const { metadata, spec } = readApplied(request, SCALE);
  const { name, namespace, uid, resourceVersion } = metadata;
  checkIdentity(ref, name, namespace);
  if (uid && uid !== parent.metadata.uid) {
    const why = `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${parent.metadata.uid}`;
    throw conflict(resource, name, why);
  }
  // The replicas have the same path in the scaled object, which stores their managers.
  const { replicas } = fieldsOf(spec);
  const applied = { metadata: { name, uid, resourceVersion }, ...(replicas !== undefined && { spec: { replicas } }) };
  const options = applyOptionsOf(request, applied);
  return { wanted: applyTo(resource, parent, applied, options), options };
}

function scaleOf(parent: StoredObject): StoredObject {
  const { name, namespace = "", uid, resourceVersion, creationTimestamp = "" } = parent.metadata;
  const { replicas, selector } = fieldsOf(parent["spec"]);
  return {
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: replicas === 0 ? {} : { replicas },
    status: { replicas: numberOf(fieldsOf(parent["status"])["replicas"], 0), selector: selectorText(selector) },
  };
}

function selectorText(selector: unknown): string {
  const { matchLabels, matchExpressions } = fieldsOf(selector);
  const labels = Object.entries(fieldsOf(matchLabels)).map(([key, value]) => `${key}=${textOf(value)}`);
  const expressions = itemsOf(matchExpressions).map(({ key, operator, values }) => {
    if (Array.isArray(values)) return `${textOf(key)} ${textOf(operator).toLowerCase()} (${values.join(",")})`;
    return `${operator === "Exists" ? "" : "!"}${textOf(key)}`;
  });
  return [...labels, ...expressions].join(",");
}

/** There are no PodDisruptionBudgets, so an eviction is a delete. */
function evict({ deleter }: Backend, request: ResourceRequest): Uint8Array {
  const { dryRun, ...options } = fieldsOf(readObject(request, EVICTION)["deleteOptions"]);
  deleter.delete(request.resource, request.ref, { ...options, dryRun: isDryRun(request, dryRun) });
  return jsonCodec.status({ metadata: {}, status: "Success", code: 201 });
}

/** The token is random text, which this server does not accept as a credential. */
function issueToken({ clock, random }: Backend, request: ResourceRequest): Uint8Array {
  const spec = fieldsOf(readObject(request, TOKEN)["spec"]);
  const expirationSeconds = numberOf(spec["expirationSeconds"], 3_600);
  const status = {
    token: `token-${randomUid(random)}`,
    expirationTimestamp: formatTime(clock.now() + expirationSeconds * 1_000),
  };
  const { kind, apiVersion } = TOKEN;
  return Buffer.from(
    JSON.stringify({ kind, apiVersion, metadata: request.ref, spec: { ...spec, expirationSeconds }, status }),
  );
}
