import { endsWithin, type Env } from "../../base/index.ts";
import {
  type CallOptions,
  type DeleteCollectionOptions,
  type DeleteOptions,
  type Draft,
  type KubeObject,
  type ListOptions,
  type ListPage,
  type Live,
  type LiveReader,
  type ObjectMeta,
  type ObjectRef,
  type Patch,
  type PatchOptions,
  type Resource,
  resources,
  type WatchEvent,
  type WatchOptions,
  type WriteOptions,
  type Writer,
} from "../../kube/index.ts";
import { EventRecorder } from "../event-recorder.ts";
import { type Lead, LeaderElector, type LeaderElectorOptions } from "./leader-elector.ts";

/** Leader election of a Manager. */
export interface LeaderElectionOptions extends Omit<LeaderElectorOptions, "client" | "env" | "lease"> {
  /** The namespace defaults to that of the pod, or of the kubeconfig's context. */
  lease: { name: string; namespace?: string };
  /** @deprecated Remove it: the Manager has separate connections for the lease. */
  client?: LeaderElectorOptions["client"];
}

/** Maximum delay of the lease's release by the last Event. */
const FLUSH_MS = 1_000;

/** Runs a Manager's controllers while it holds the lease, and records Events about the lease as client-go does. */
export class Leadership {
  /** Sends writes only while the lease is held. */
  readonly client: LiveReader & Writer;
  readonly elector: LeaderElector;
  readonly #recorder: EventRecorder;
  readonly #env: Env;

  /** Throws `BAD_ELECTION_PERIODS`. */
  constructor(options: LeaderElectorOptions, client: LiveReader & Writer, env: Env) {
    this.elector = new LeaderElector({ ...options, env });
    this.client = new LeaderClient(client, this.elector);
    this.#recorder = new EventRecorder({ client, component: "leader-election", env });
    this.#env = env;
  }

  /**
   * Runs for election until `stop` aborts, and calls `lead` while this process holds the lease. Settles after `lead` has ended, even if
   * the lease was lost. Rejects with `LeadershipLostError`, or with the error of `lead`.
   */
  async run(stop: AbortSignal, lead: Lead): Promise<void> {
    let leading: Promise<void> | undefined;
    const leadWithEvents: Lead = async (signal, lost) => {
      this.#recordEvent("became leader");
      leading = lead(signal, lost);
      await leading;
      if (lost.aborted) return;
      this.#recordEvent("stopped leading");
      await endsWithin(this.#recorder.flush(), FLUSH_MS, this.#env.clock);
    };
    try {
      await this.elector.run({ signal: stop, lead: leadWithEvents });
    } finally {
      // After a lost lease, the elector does not wait for it.
      await Promise.allSettled([leading]);
      void this.#recorder.flush(); // ends retries, which would keep the process running
    }
  }

  #recordEvent(change: string): void {
    const { lease, identity } = this.elector;
    if (!lease) return;
    const regarding = { resource: resources.leases, object: lease };
    this.#recorder.record(regarding, "Normal", "LeaderElection", `${identity} ${change}`);
  }
}

/**
 * Checks the lease before each write, when it is called and again when it is sent, which may be much later. Rejects with `NOT_LEADER` if
 * the lease is not held. Reads are always allowed.
 */
class LeaderClient implements LiveReader, Writer {
  readonly #client: LiveReader & Writer;
  readonly #elector: LeaderElector;

  constructor(client: LiveReader & Writer, elector: LeaderElector) {
    this.#client = client;
    this.#elector = elector;
  }

  list<T extends KubeObject>(resource: Resource<T>, options?: ListOptions): AsyncIterable<ListPage<T>> {
    return this.#client.list(resource, options);
  }

  watch<T extends KubeObject>(resource: Resource<T>, options: WatchOptions): AsyncIterable<readonly WatchEvent<T>[]> {
    return this.#client.watch(resource, options);
  }

  get<T extends KubeObject>(resource: Resource<T>, ref: ObjectRef, options?: CallOptions): Promise<Live<T>> {
    return this.#client.get(resource, ref, options);
  }

  async create<T extends KubeObject>(resource: Resource<T>, draft: Draft, options?: WriteOptions): Promise<Live<T>> {
    return this.#client.create(resource, draft, this.#guarded(options));
  }

  async update<T extends KubeObject>(
    resource: Resource<T>,
    object: Live<T>,
    options?: WriteOptions & { subresource?: "status" },
  ): Promise<Live<T>> {
    return this.#client.update(resource, object, this.#guarded(options));
  }

  async patch<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    patch: Patch,
    options?: PatchOptions,
  ): Promise<Live<T>> {
    return this.#client.patch(resource, ref, patch, this.#guarded(options));
  }

  async delete<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    options?: DeleteOptions,
  ): Promise<Live<T> | undefined> {
    return this.#client.delete(resource, ref, this.#guarded(options));
  }

  async deleteCollection(resource: Resource, options: DeleteCollectionOptions): Promise<ObjectMeta[]> {
    return this.#client.deleteCollection(resource, this.#guarded(options));
  }

  #guarded<O extends WriteOptions>(options?: O): WriteOptions & Partial<O> {
    this.#elector.requireLeadership();
    const beforeSend = (): void => {
      this.#elector.requireLeadership();
      options?.beforeSend?.();
    };
    return { ...options, beforeSend } as WriteOptions & Partial<O>;
  }
}
