import type { Holder, Informer } from "../../cache/index.ts";
import {
  type DeepReadonly,
  type DeleteCollectionOptions,
  type DeleteOptions,
  type Draft,
  isGone,
  type KubeObject,
  type Live,
  type ModelDraft,
  type ObjectMeta,
  type ObjectRef,
  type Patch,
  type PatchOptions,
  requireArguments,
  type Resource,
  toDraft,
  type WriteOptions,
  type Writer,
} from "../../kube/index.ts";
import type { ApplyOptions, CreateOptions, ReconcileWriter, StatusPatch } from "../api.ts";
import type { ControllerCaches } from "../caches.ts";
import type { ConsistencyGate } from "../consistency/gate.ts";
import type { ProcessWrites } from "../consistency/process-writes.ts";
import { type Author, evicts, TrackedWriter } from "../consistency/tracked-writes.ts";
import { defaultFieldManager, type FieldManagerNames } from "../field-manager.ts";
import type { ReconcileCalls } from "./api-calls.ts";
import { draftToApply, draftToCreate, isOutsideCache, outsideCacheError } from "./drafts.ts";
import type { ForeignWrite } from "./foreign-write.ts";
import type { ChangeOrigins } from "./origins.ts";
import { Revisions, type Sent, writtenKey } from "./revisions.ts";
import type { WriteSpans } from "./tracing.ts";

export interface RecordingWriterOptions<T extends KubeObject> extends FieldManagerNames {
  readonly client: Writer;
  readonly calls: ReconcileCalls;
  /** The reconciled object and its type. */
  readonly resource: Resource<T>;
  readonly object: DeepReadonly<T>;
  readonly caches: ControllerCaches;
  readonly gate: ConsistencyGate;
  readonly processWrites: ProcessWrites;
  readonly origins: Pick<ChangeOrigins, "wrote">;
  /** Undefined if tracing is off. */
  readonly writeSpans: WriteSpans | undefined;
}

/** What a write does, and to which object. */
type Call = Pick<ForeignWrite, "verb" | "resource" | "ref">;

/**
 * Sends the writes of one reconcile, so that the gate holds its object for them, and remembers whether any changed
 * something.
 *
 * Suppose that a reconcile patches a Job. If the response has a version that we've already seen, the patch was a no-op,
 * and doesn't count as a change. If the request times out, we can't tell, so it does.
 *
 * Each reconcile has its own writer, so nothing here outlives it.
 */
export class RecordingWriter<T extends KubeObject> implements ReconcileWriter<T>, Author {
  /** The last response to a write of the reconciled object. It has the fields that the cache keeps. */
  latest: KubeObject | undefined;
  /** Returns the message of an Event or a condition without what the API server has said about a Secret. */
  readonly redact = (message: string): string => this.#options.calls.rejections.redact(message) as string;
  readonly #options: RecordingWriterOptions<T>;
  readonly #client: Writer;
  /** Metadata of the objects that this reconcile has written. */
  readonly #written: Map<string, ObjectMeta> = new Map();
  #revisions: Map<string, Revisions> | undefined;
  #changed = false;

  constructor(options: RecordingWriterOptions<T>) {
    this.#options = options;
    this.#client = new TrackedWriter(options.client, options.processWrites, this);
  }

  get controller(): string {
    return this.#options.controller;
  }

  get awaitsReadBack(): boolean {
    return this.#options.gate.enabled && this.#options.processWrites.waitsBeforeReads;
  }

  holdersIn(cache: Informer): readonly Holder[] {
    return this.#options.gate.holdersIn(cache, this.#options.object);
  }

  lostResponse(): void {
    this.#changed = true;
  }

  get changed(): boolean {
    return this.#changed;
  }

  /** What this reconcile has written to an object. Undefined if it has not. */
  revisionsOf(resource: Resource, ref: ObjectRef): Revisions | undefined {
    return this.#revisions?.get(writtenKey(resource, ref));
  }

  /** Whether a write goes to the reconciled object, or to one that it owns. `owners` has the UIDs that the request names as owners. */
  isRelatedTo({ resource, ref }: ForeignWrite, owners: readonly unknown[]): boolean {
    const { uid } = this.#options.object.metadata;
    if (owners.includes(uid)) return true;
    const known = ref.name === undefined ? undefined : this.#metadataOf(resource, { ...ref, name: ref.name });
    return known?.uid === uid || (known?.ownerReferences?.some((owner) => owner.uid === uid) ?? false);
  }

  /**
   * Traces and counts a write of another client. `send` returns the stored object, if the response has one. Such a client
   * ignores the signal, so its writes are also recorded after an abort.
   */
  async record(write: ForeignWrite, send: () => Promise<KubeObject | undefined>): Promise<void> {
    const { verb, resource, body, subresource } = write;
    await this.#observe(write, {}, async () => {
      const stored = await send();
      this.#wrote(resource, stored);
      if (stored && verb !== "delete")
        this.#revised(resource, stored, { body, subresource: subresource === "status" ? subresource : undefined });
    });
  }

  async create<O extends KubeObject>(
    resource: Resource<O>,
    model: Draft | ModelDraft,
    options: CreateOptions = {},
  ): Promise<Live<O>> {
    requireArguments("create", resource, model);
    const draft = toDraft(resource, model);
    if (resource.subresource) return this.#createSubresource(resource, draft, options);
    const { owner, ...rest } = options;
    const placed = draftToCreate(this.#options, resource, draft, owner);
    const { namespace, name } = placed.metadata;
    const ref = { ...(namespace && { namespace }), ...(name && { name }) };
    const create = (sent: WriteOptions): Promise<Live<O>> =>
      this.#write({ verb: "create", resource, ref }, sent, (options) =>
        this.#client.create(resource, placed, this.#named(options)),
      );
    // No reconcile would ever find such a child, so each would create another. A default or a webhook may still add labels.
    const cached = !name && owner !== false ? this.#options.caches.get(resource) : undefined;
    if (cached && isOutsideCache(cached, placed.metadata)) {
      const { metadata } = await create({ ...rest, dryRun: true });
      if (isOutsideCache(cached, metadata)) throw outsideCacheError(this.controller, cached, metadata);
    }
    return create(rest);
  }

  async apply<O extends KubeObject>(
    resource: Resource<O>,
    model: Draft | ModelDraft,
    options: ApplyOptions & PatchOptions = {},
  ): Promise<Live<O>> {
    requireArguments("apply", resource, model);
    const draft = toDraft(resource, model);
    const { owner, force = false, ...rest } = options;
    const fieldManager = options.fieldManager ?? this.#options.fieldManager ?? this.#options.controller;
    const body = draftToApply(this.#options, resource, draft, resource.subresource ? false : owner);
    return this.patch(resource, body.metadata as ObjectRef, { type: "apply", body, force }, { ...rest, fieldManager });
  }

  async applyStatus(object: DeepReadonly<T>, status: StatusPatch<T>, options: ApplyOptions = {}): Promise<Live<T>> {
    requireArguments("applyStatus", this.#options.resource, object, status);
    const { name, namespace } = object.metadata;
    const draft = { metadata: { name, ...(namespace && { namespace }) }, status };
    return this.apply(this.#options.resource, draft, { ...options, owner: false, subresource: "status" });
  }

  async update<O extends KubeObject>(
    resource: Resource<O>,
    object: Live<O>,
    options: WriteOptions & { subresource?: "status" } = {},
  ): Promise<Live<O>> {
    requireArguments("update", resource, object);
    this.#options.calls.saw(resource, object.metadata.resourceVersion);
    const { subresource } = options;
    const { metadata } = object;
    // For some built-in types, an update of the status also stores the metadata, and so could undo an earlier write.
    const resourceVersion = subresource
      ? metadata.resourceVersion
      : this.#advance(resource, metadata, metadata.resourceVersion);
    // The client rejects a copy of a live object.
    if (resourceVersion !== metadata.resourceVersion) Object.assign(metadata, { resourceVersion });
    const stored = await this.#write({ verb: "update", resource, ref: metadata }, options, (options) =>
      this.#client.update(resource, object, this.#named(options)),
    );
    if (!options.dryRun) this.#revised(resource, stored, { body: object, precondition: resourceVersion, subresource });
    return stored;
  }

  async patch<O extends KubeObject>(
    resource: Resource<O>,
    ref: ObjectRef,
    patch: Patch,
    options: PatchOptions = {},
  ): Promise<Live<O>> {
    requireArguments("patch", resource, ref, patch);
    const advanced = this.#advanced(resource, ref, options);
    const stored = await this.#write({ verb: "patch", resource, ref }, advanced, (options) =>
      this.#client.patch(resource, ref, patch, this.#named(options, patch)),
    );
    const { resourceVersion: precondition, subresource } = advanced;
    if (!options.dryRun) this.#revised(resource, stored, { body: patch.body, precondition, subresource });
    return stored;
  }

  async patchStatus(object: DeepReadonly<T>, status: StatusPatch<T>, options: PatchOptions = {}): Promise<Live<T>> {
    requireArguments("patchStatus", this.#options.resource, object, status);
    const patch: Patch = { type: "merge", body: { status } };
    return this.patch(this.#options.resource, object.metadata, patch, { ...options, subresource: "status" });
  }

  async delete<O extends KubeObject>(
    resource: Resource<O>,
    ref: ObjectRef,
    options: DeleteOptions = {},
  ): Promise<Live<O> | undefined> {
    requireArguments("delete", resource, ref);
    return this.#write({ verb: "delete", resource, ref }, this.#advanced(resource, ref, options), (options) =>
      this.#client.delete(resource, ref, options),
    );
  }

  async deleteCollection(resource: Resource, options: DeleteCollectionOptions): Promise<ObjectMeta[]> {
    requireArguments("deleteCollection", resource, options);
    const { namespace } = options;
    const call: Call = { verb: "deletecollection", resource, ref: namespace ? { namespace } : {} };
    const deleted = await this.#send(call, options, (options) => this.#client.deleteCollection(resource, options));
    if (!options.dryRun && deleted.length > 0) this.#changed = true;
    return deleted;
  }

  /** An eviction or a token is not stored, so it has no owner and no version to wait for. */
  async #createSubresource<O extends KubeObject>(
    resource: Resource<O>,
    draft: Draft,
    options: WriteOptions,
  ): Promise<Live<O>> {
    const placed = draftToCreate(this.#options, resource, draft, false);
    const ref = { name: "", ...placed.metadata };
    const created = await this.#send({ verb: "create", resource, ref }, options, (options) =>
      this.#client.create(resource, placed, options),
    );
    if (!options.dryRun && evicts(resource, draft)) this.#changed = true;
    return created;
  }

  #named<W extends WriteOptions>(options: W, patch?: Patch): W {
    const fieldManager = options.fieldManager ?? defaultFieldManager(this.#options, patch);
    return fieldManager === undefined ? options : { ...options, fieldManager };
  }

  #advance(resource: Resource, ref: ObjectRef, version: string, subresource?: "status"): string {
    return this.revisionsOf(resource, ref)?.advance(version, subresource) ?? version;
  }

  #advanced<W extends Pick<PatchOptions, "resourceVersion" | "subresource">>(
    resource: Resource,
    ref: ObjectRef,
    options: W,
  ): W {
    const { resourceVersion, subresource } = options;
    if (resourceVersion === undefined) return options;
    return { ...options, resourceVersion: this.#advance(resource, ref, resourceVersion, subresource) };
  }

  #revised(resource: Resource, stored: KubeObject, sent: Sent): void {
    // A scale lacks most of the metadata.
    if (resource.subresource) return;
    const { metadata } = stored;
    const { resource: own, object } = this.#options;
    // Another declaration of the same type may keep other fields.
    if (resource === own && metadata.uid === object.metadata.uid) this.latest = stored;
    const key = writtenKey(resource, metadata);
    (this.#revisions ??= new Map()).getOrInsertComputed(key, () => new Revisions(metadata)).add(metadata, sent);
  }

  #metadataOf(resource: Resource, ref: ObjectRef): DeepReadonly<ObjectMeta> | undefined {
    return this.#written.get(writtenKey(resource, ref)) ?? this.#options.caches.metadataOf(resource, ref);
  }

  async #write<A extends KubeObject | undefined, W extends WriteOptions>(
    call: Call,
    options: W,
    send: (options: W) => Promise<A>,
  ): Promise<A> {
    return this.#send(call, options, async (options) => {
      const stored = await send(options);
      if (!options.dryRun) this.#wrote(call.resource, stored);
      return stored;
    });
  }

  /** Throws `RECONCILE_ENDED`. */
  #send<A, W extends WriteOptions>(call: Call, options: W, send: (options: W) => Promise<A>): Promise<A> {
    this.#options.calls.requireRunning();
    return this.#observe(call, options, send);
  }

  async #observe<A, W extends WriteOptions>(
    { verb, resource, ref }: Call,
    options: W,
    send: (options: W) => Promise<A>,
  ): Promise<A> {
    const { calls, caches, writeSpans } = this.#options;
    // Look up the version first: the event often arrives before the response.
    if (ref.name !== undefined) {
      calls.saw(resource, caches.metadataOf(resource, { ...ref, name: ref.name })?.resourceVersion);
    }
    const responded = writeSpans?.sending(resource);
    try {
      return await calls.call(verb, resource, ref, () => send(calls.options(options)));
    } catch (error) {
      calls.rejections.add(error);
      throw error;
    } finally {
      responded?.();
    }
  }

  /** `stored` is undefined if the object was deleted. */
  #wrote(resource: Resource, stored: KubeObject | undefined): void {
    if (!stored) return void (this.#changed = true);
    const { calls, origins, writeSpans } = this.#options;
    const { metadata } = stored;
    // A write that removes the last finalizer gets no new version.
    const wasRemoved = metadata.deletionTimestamp !== undefined && isGone(stored);
    const isNew = !calls.hasSeen(resource, metadata.resourceVersion);
    if (wasRemoved || isNew) this.#changed = true;
    if (isNew) origins.wrote(metadata.resourceVersion);
    calls.saw(resource, metadata.resourceVersion);
    // A scale lacks most of the metadata, such as the owners.
    if (!resource.subresource) this.#written.set(writtenKey(resource, metadata), { ...metadata });
    writeSpans?.wrote(resource, metadata.resourceVersion, calls.span.context);
  }
}
