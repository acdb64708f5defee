import { keyOf } from "../../runtime/kube/index.ts";
import { conflict, invalid, methodNotAllowed, notFound } from "../errors.ts";
import { fieldsOf, itemsOf, numberOf, textOf } from "../resources/fields.ts";
import type { WriteOptions } from "../storage/object-writer.ts";
import { type ServedResource, servedResource, type StoredObject } from "../storage/served-resource.ts";
import { randomUid, timestamp } from "../storage/values.ts";
import { jsonCodec } from "../wire/json-codec.ts";
import { APPLY, applyTo, readApplied } from "./apply.ts";
import { mediaTypeOf, readObject } from "./body.ts";
import type { Backend } from "./backend.ts";
import type { ServerRequest, ServerResponse, Target, Verb } from "./request.ts";
import { applyOptionsOf, checkIdentity, optionsOf, patching, refOf, replacement } from "./write.ts";

interface Subresource {
  readonly type: ServedResource;
  readonly verbs: readonly Verb[];
  /** Returns the body of the response. */
  answer(backend: Backend, request: ServerRequest, target: Target, parent: StoredObject): Uint8Array;
}

const SCALE = servedResource({ group: "autoscaling", kind: "Scale", resource: "scale" });
const EVICTION = servedResource({ group: "policy", kind: "Eviction", resource: "eviction" });
const TOKEN = servedResource({ group: "authentication.k8s.io", kind: "TokenRequest", resource: "token" });

export const SUBRESOURCES: Readonly<Record<NonNullable<ServedResource["subresource"]>, Subresource>> = {
  scale: { type: SCALE, verbs: ["get", "patch", "update"], answer: scale },
  eviction: { type: EVICTION, verbs: ["create"], answer: evict },
  token: { type: TOKEN, verbs: ["create"], answer: issueToken },
};

/** Returns undefined if the request is for the object itself or for its status. */
export function answerSubresource(
  backend: Backend,
  request: ServerRequest,
  target: Target,
): ServerResponse | undefined {
  const { resource, path, verb } = target;
  if (!resource.subresource || path.subresource !== resource.subresource) return undefined;
  const subresource = SUBRESOURCES[resource.subresource];
  if (!subresource.verbs.includes(verb)) throw methodNotAllowed();
  const ref = refOf(path);
  const parent = backend.store.table(resource).get(keyOf(ref));
  if (!parent) throw notFound(resource, ref.name);
  const body = subresource.answer(backend, request, target, parent);
  return { status: verb === "create" ? 201 : 200, headers: { "content-type": jsonCodec.contentType }, body };
}

function scale({ writer }: Backend, request: ServerRequest, target: Target, parent: StoredObject): Uint8Array {
  const { resource, path, verb } = target;
  if (verb === "get") return jsonCodec.object(SCALE, scaleOf(parent));
  const ref = refOf(path);
  const { wanted, options } = readScale(request, target, parent);
  const replicas = numberOf(fieldsOf(wanted["spec"])["replicas"], 0);
  if (replicas < 0) {
    const message = `Invalid value: ${replicas}: must be greater than or equal to 0`;
    throw invalid(SCALE, ref.name, [{ reason: "FieldValueInvalid", message, field: "spec.replicas" }]);
  }
  const metadata = { ...parent.metadata, resourceVersion: wanted.metadata.resourceVersion };
  const scaled = { ...parent, metadata, spec: { ...fieldsOf(parent["spec"]), replicas } };
  const written = writer.update(resource, ref, () => scaled, options);
  return jsonCodec.object(SCALE, scaleOf(written));
}

/** `wanted` has the new replicas, and the resourceVersion that the write requires. */
function readScale(
  request: ServerRequest,
  target: Target,
  parent: StoredObject,
): { wanted: StoredObject; options: WriteOptions } {
  const { resource, path, verb } = target;
  const ref = refOf(path);
  if (verb === "update" || mediaTypeOf(request) !== APPLY) {
    const wanted = (verb === "update" ? replacement : patching)(request, SCALE, ref)(scaleOf(parent));
    // A Scale omits zero replicas, so kube-apiserver sees a removed field, which has no manager.
    return { wanted, options: { ...optionsOf(request, path), isUnowned: !fieldsOf(wanted["spec"])["replicas"] } };
  }
  const { metadata, spec } = readApplied(request, target, SCALE);
  const { name, namespace, uid, resourceVersion } = metadata;
  checkIdentity(ref, name, namespace);
  if (uid && uid !== parent.metadata.uid) {
    const why = `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${parent.metadata.uid}`;
    throw conflict(resource, name, why);
  }
  // The replicas have the same path in the scaled object, which stores their managers.
  const { replicas } = fieldsOf(spec);
  const applied = { metadata: { name, uid, resourceVersion }, ...(replicas !== undefined && { spec: { replicas } }) };
  const options = applyOptionsOf(request, target, applied);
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
function evict({ deleter }: Backend, request: ServerRequest, { resource, path }: Target): Uint8Array {
  const { dryRun, ...options } = fieldsOf(readObject(request, EVICTION)["deleteOptions"]);
  const isDryRun = optionsOf(request, path).dryRun === true || (Array.isArray(dryRun) && dryRun.includes("All"));
  deleter.delete(resource, refOf(path), { ...options, dryRun: isDryRun });
  return jsonCodec.status({ metadata: {}, status: "Success", code: 201 });
}

/** The token is random text, which this server does not accept as a credential. */
function issueToken({ clock, random }: Backend, request: ServerRequest, { path }: Target): Uint8Array {
  const spec = fieldsOf(readObject(request, TOKEN)["spec"]);
  const expirationSeconds = numberOf(spec["expirationSeconds"], 3_600);
  const status = {
    token: `token-${randomUid(random)}`,
    expirationTimestamp: timestamp(clock.now() + expirationSeconds * 1_000),
  };
  const { kind, apiVersion } = TOKEN;
  return Buffer.from(
    JSON.stringify({ kind, apiVersion, metadata: refOf(path), spec: { ...spec, expirationSeconds }, status }),
  );
}
