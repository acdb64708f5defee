import {
  ApiError,
  keyOf,
  type KubeObject,
  type Live,
  type ObjectRef,
  type Patch,
  type PatchOptions,
  type Resource,
  type WriteOptions,
} from "../../../src/library/kube/index.ts";

export interface WriteCall {
  readonly verb: "create" | "patch";
  readonly key: string;
  readonly body: object;
  readonly options: WriteOptions & PatchOptions;
}

/** Records creates and patches. */
export class MemoryWriter {
  readonly calls: WriteCall[] = [];
  readonly #failures: { reason: string; status: number }[] = [];
  #held: PromiseWithResolvers<void> | undefined;

  /** Rejects the next call. */
  fail(reason: string, status: number): void {
    this.#failures.push({ reason, status });
  }

  /** Delays all responses until `release`. */
  hold(): void {
    this.#held = Promise.withResolvers();
  }

  release(): void {
    this.#held?.resolve();
    this.#held = undefined;
  }

  create<T extends KubeObject>(_resource: Resource<T>, draft: object, options: WriteOptions = {}): Promise<Live<T>> {
    const { metadata } = draft as KubeObject;
    return this.#respond({ verb: "create", key: keyOf(metadata), body: draft, options }, draft as T);
  }

  patch<T extends KubeObject>(
    _resource: Resource<T>,
    ref: ObjectRef,
    patch: Patch,
    options: PatchOptions = {},
  ): Promise<Live<T>> {
    const call = { verb: "patch" as const, key: keyOf(ref), body: patch.body, options };
    return this.#respond(call, { metadata: ref } as T);
  }

  async #respond<T>(call: WriteCall, object: T): Promise<Live<T>> {
    this.calls.push(call);
    await this.#held?.promise;
    const failure = this.#failures.shift();
    if (failure) throw new ApiError({ ...failure, message: `${call.verb} ${call.key} was rejected` });
    return object as Live<T>;
  }
}
