// Applies the user's manifests during one run, and touches and deletes their objects.
//
// Suppose that one file creates a Database, and a later file has the same object with more replicas. We remember the
// first draft, so that the second becomes a merge patch, as with `kubectl apply`. If a sample matches a built-in object
// that already exists, such as the operator's own ConfigMap, we change it but never delete it.
import { isRecord, type Json, messageWithoutRemedy, StalewatchError } from "../../../library/base/index.ts";
import { isOfKubernetes } from "../../../library/kube/index.ts";
import {
  type Api,
  fieldsAt,
  isObject,
  isSuccess,
  statusMessage,
  type ApiResource,
  type ApiResponse,
  type WholeObject,
} from "../cluster/api.ts";
import { type ApiType, pathOf, typeName } from "../cluster/paths.ts";
import type { SampleFile, TrialCluster } from "../setup.ts";

/** An object of a sample, as it was last applied. */
export interface AppliedObject {
  readonly type: ApiResource;
  readonly draft: Json;
  readonly path: string;
  readonly uid: string;
}

export type Deletable = Pick<AppliedObject, "path"> & { readonly type: ApiType };

/** The statuses with which admission denies a request. */
const REFUSALS: readonly number[] = [400, 403, 409, 422];
const TOUCH_ANNOTATION = "stalewatch.dev/touched";
/**
 * A meaningless optional field next to `spec`, which the trial adds to every CRD so that it can increment the
 * generation.
 */
export const GENERATION_FIELD = "stalewatchTouch";

/** The fields that the trial changes to trigger a reconcile. */
export const TOUCH_FIELDS: readonly string[] = [`metadata.annotations.${TOUCH_ANNOTATION}`, GENERATION_FIELD];

/** Applies and deletes the objects of the user's manifests in one run, and touches (patches) them to trigger a reconcile. */
export class Samples {
  readonly #api: Api;
  readonly #cluster: TrialCluster;
  readonly #note: ((message: string) => void) | undefined;
  readonly #installed: readonly Json[];
  /** By `sampleKey`. */
  readonly #applied: Map<string, AppliedObject> = new Map();
  /** The last drafts of existing objects that a sample only changed, by `sampleKey`. We never delete these. */
  readonly #changed: Map<string, Json> = new Map();
  #touches = 0;

  constructor(api: Api, cluster: TrialCluster, note?: (message: string) => void, installed: readonly Json[] = []) {
    this.#api = api;
    this.#cluster = cluster;
    this.#note = note;
    this.#installed = installed;
  }

  get applied(): readonly AppliedObject[] {
    return [...this.#applied.values()];
  }

  /** Creates the objects of a file, or patches those that exist already, in any API version. Rejects with `RACE_SAMPLE`. */
  async apply(sample: SampleFile): Promise<void> {
    for (const object of sample.objects) {
      await this.#applyObject(object, sample.name).catch((error: unknown) => {
        if (!sample.isUnlisted || !(error instanceof StalewatchError) || error.code !== "RACE_SAMPLE") throw error;
        this.#note?.(`skipping an object that the kustomization does not list: ${messageWithoutRemedy(error)}`);
      });
    }
  }

  /** The applied objects that are custom resources. */
  get custom(): readonly AppliedObject[] {
    return this.applied.filter(({ type }) => !isOfKubernetes(type.group));
  }

  /**
   * Changes an annotation on each object. The value differs between runs, so that anything derived from it counts as
   * random and isn't compared.
   */
  async touch(run: number): Promise<void> {
    const patch = { metadata: { annotations: { [TOUCH_ANNOTATION]: `${run}.${++this.#touches}` } } };
    const owners = this.applied.filter(({ type }) => type.kind !== "Namespace");
    // Ignore failures: the program may have deleted the object, or a policy may forbid the change.
    await Promise.all(owners.map(({ path }) => this.#api.send("PATCH", path, patch)));
  }

  /**
   * Triggers a reconcile even in a program that ignores metadata changes. Returns whether the API server kept the added
   * field.
   */
  async raiseGeneration({ path }: AppliedObject): Promise<boolean> {
    const { body } = await this.#api.send("PATCH", path, { [GENERATION_FIELD]: ++this.#touches });
    return GENERATION_FIELD in body;
  }

  /** Recreates a removed object as it was last applied. Returns the reason if that fails. */
  async createAgain({ type, draft }: AppliedObject): Promise<AppliedObject | string> {
    const { namespace } = fieldsAt(draft, "metadata") as { namespace?: string };
    const reply = await this.#api.send("POST", pathOf(type, namespace), draft);
    if (!isObject(reply.body)) return `it was rejected: ${statusMessage(reply)}`;
    const again = appliedOf(type, draft, reply.body);
    for (const [key, applied] of this.#applied) if (applied.draft === draft) this.#applied.set(key, again);
    return again;
  }

  /** Deletes an object. Returns the message of a webhook or a policy that has rejected that, if one has. */
  async delete({ path }: Deletable): Promise<string | undefined> {
    const body = await this.#api.require("DELETE", path, { propagationPolicy: "Background" }, 404, ...REFUSALS);
    return REFUSALS.some((status) => status === body["code"]) ? String(body["message"]) : undefined;
  }

  async #applyObject(object: Json, file: string): Promise<void> {
    const type = await this.#typeOf(object, file);
    if (this.#cluster.isShared && type.kind === "Namespace") return;
    const { name, namespace: written, uid: _, resourceVersion: __, ...others } = fieldsAt(object, "metadata");
    const namespace = type.namespaced ? await this.#namespaceFor(written) : undefined;
    const draft = { ...object, metadata: { ...others, name, namespace } };
    const key = sampleKey(type, namespace, String(name));
    const reply = await this.#createOrChange(type, draft, key);
    if (type.kind === "Namespace" && reply.status === 409) return;
    if (!isSuccess(reply) || !isObject(reply.body)) {
      const message = `the API server rejected the ${type.kind} in ${file}: ${statusMessage(reply)}`;
      throw new StalewatchError(
        "RACE_SAMPLE",
        message,
        "fix the sample. Defaulting webhooks only run if they are in --install",
      );
    }
    for (const warning of reply.warnings.filter((text) => text.startsWith("unknown field ")))
      this.#note?.(`the API server dropped the ${warning} of the ${type.kind} in ${file}`);
    if (this.#changed.has(key)) this.#changed.set(key, draft);
    else this.#applied.set(sampleKey(type, namespace, reply.body.metadata.name), appliedOf(type, draft, reply.body));
  }

  async #createOrChange(type: ApiResource, draft: Json, key: string): Promise<ApiResponse> {
    const { name, namespace } = fieldsAt(draft, "metadata") as { name?: string; namespace?: string };
    const patch = (before: Json): Promise<ApiResponse> =>
      this.#api.send("PATCH", pathOf(type, namespace, name), mergePatch(before, draft));
    const before = this.#applied.get(key)?.draft ?? this.#changed.get(key);
    if (before) return await patch(before);
    const reply = await this.#api.send("POST", pathOf(type, namespace), draft);
    const exists = reply.body["reason"] === "AlreadyExists" && name !== undefined;
    if (!exists || this.#cluster.isShared || type.kind === "Namespace") return reply;
    // The program may not survive the deletion of its own settings.
    if (isOfKubernetes(type.group)) this.#changed.set(key, draft);
    return await patch(this.#installed.find((each) => isSame(each, draft)) ?? {});
  }

  async #typeOf({ apiVersion, kind }: Json, file: string): Promise<ApiResource> {
    const [version = "", group = ""] = String(apiVersion).split("/").toReversed();
    const type = await this.#api.findType(group, version, (served) => served.kind === kind);
    if (type) return type;
    const message = `the API server does not serve the ${String(kind)} of ${String(apiVersion)} in ${file}`;
    const remedy = "pass its CustomResourceDefinition with --crd. The embedded server has only the stored version";
    throw new StalewatchError("RACE_SAMPLE", message, remedy);
  }

  async #namespaceFor(written: unknown): Promise<string> {
    if (this.#cluster.isShared || typeof written !== "string" || written === "") return this.#cluster.namespace;
    await this.#api.require("POST", "/api/v1/namespaces", { metadata: { name: written } }, 409);
    return written;
  }
}

/** Returns a key without the API version, because all versions of a type have the same objects. */
function sampleKey(type: ApiResource, namespace: string | undefined, name: string): string {
  return [typeName(type), namespace, name].join("/");
}

function isSame(installed: Json, draft: Json): boolean {
  const { name, namespace } = fieldsAt(draft, "metadata");
  const metadata = fieldsAt(installed, "metadata");
  return (
    installed["kind"] === draft["kind"] &&
    metadata["name"] === name &&
    (metadata["namespace"] ?? namespace) === namespace
  );
}

function appliedOf(type: ApiResource, draft: Json, { metadata }: WholeObject): AppliedObject {
  return { type, draft, path: pathOf(type, metadata.namespace, metadata.name), uid: metadata.uid };
}

/** Returns the merge patch from `before` to `after`. It also removes the fields that only `before` has, as `kubectl apply` does. */
function mergePatch(before: Json, after: Json): Json {
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  const entries = Array.from(keys, (key) => {
    const old = before[key];
    const value = after[key];
    if (old === undefined && value === undefined) return [key, undefined];
    return [key, hasFields(old) && hasFields(value) ? mergePatch(old, value) : (value ?? null)];
  });
  return Object.fromEntries(entries) as Json;
}

/** Whether the value is a real JSON object. Large integers in a manifest are objects too, created by `JSON.rawJSON`. */
function hasFields(value: unknown): value is Json {
  return isRecord(value) && JSON.stringify(value).startsWith("{");
}
