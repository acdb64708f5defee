// Lists an informer's objects with the application's own function, and checks the result against the informer's path.
//
// Suppose that the path is /api/v1/pods, and the function only lists one namespace. client-node would cache that
// namespace plus whichever other pods happen to change, and report those as deleted at each relist. We log the mistake,
// and list the path ourselves from then on, so that the cache matches its watch. If we may not do that, the function's
// result has to do.
import { endsWithin, type Env, isRecord, messageOf, StalewatchError } from "../base/index.ts";
import {
  ApiError,
  compareVersions,
  groupVersionOf,
  identitiesOf,
  isRefused,
  keyOf,
  type KubeClient,
  type KubeObject,
  type ListPage,
  parseLabelSelector,
  type Resource,
  resourceName,
  type Scope,
  statusError,
} from "../kube/index.ts";
import type { ListFunction } from "./api.ts";
import { listErrors } from "./application-error.ts";
import type { InformerConnection } from "./connections.ts";
import { statusIn } from "./rejection.ts";

/** The API server ends a list after 60 s, but client-node 1 waits forever on a dead connection. */
const LIST_TIMEOUT_MS = 70_000;

/** A watch from this version starts with all objects, as client-node's does after a list without a version. */
const ANY_VERSION = "0";

export interface ApplicationListOptions {
  readonly path: string;
  readonly list: ListFunction<unknown>;
  /** Gets its `kind` from the first list that names one. */
  readonly resource: Resource & { kind: string; readonly read: (json: Record<string, unknown>) => KubeObject };
  readonly scope: Scope;
}

/** The list function of one informer. */
export class ApplicationList {
  readonly #options: ApplicationListOptions;
  #hasListed = false;
  /** That of the first list. */
  #address: string | undefined;
  /** The function may leave out objects or ask another cluster, so it's only called again if our own list is refused. */
  #isUnfit = false;
  #hasReportedExtra = false;

  constructor(options: ApplicationListOptions) {
    this.#options = options;
  }

  /** Throws an `ApiError`, or `BAD_ARGUMENTS` if the function doesn't list the path's type. */
  async *pages(connection: InformerConnection, env: Env, signal: AbortSignal): AsyncIterable<ListPage<KubeObject>> {
    const { client } = connection;
    const { resource, scope } = this.#options;
    // An API client keeps the address that its `KubeConfig` had when it was made.
    this.#isUnfit ||= connection.address() !== (this.#address ??= connection.address());
    const isSkipped = this.#isUnfit;
    const page = isSkipped ? undefined : await this.#checkedPage(client, env, signal);
    if (page && !this.#isUnfit) return yield page;
    try {
      yield* client.list(resource, { ...scope, signal });
    } catch (thrown) {
      if (!isRefused(thrown)) throw thrown;
      const given = isSkipped ? await this.#checkedPage(client, env, signal) : page;
      if (!given) throw thrown;
      yield { ...given, resourceVersion: given.resourceVersion || ANY_VERSION };
    }
  }

  /** Returns undefined if the function has no result. */
  async #checkedPage(client: KubeClient, env: Env, signal: AbortSignal): Promise<ListPage<KubeObject> | undefined> {
    const { path, resource } = this.#options;
    const list = await this.#call(env, signal);
    if (!list) return undefined;
    await this.#requireType(list, client, signal);
    const items = ((list["items"] ?? []) as Record<string, unknown>[]).map(resource.read);
    // The models of client-node rename `continue`.
    const {
      resourceVersion,
      _continue,
      continue: token = _continue,
    } = isRecord(list["metadata"]) ? list["metadata"] : {};
    const page = { items, resourceVersion: typeof resourceVersion === "string" ? resourceVersion : "", last: true };
    this.#reportExtra(page, env);
    const missing = page.resourceVersion && !token ? await this.#findMissing(page, client, signal) : undefined;
    this.#hasListed = true;
    this.#isUnfit = Boolean(missing || token || !page.resourceVersion);
    if (missing) {
      const remedy = "give the path and the list function the same namespace and selectors";
      env.log.error("List function omits objects of the watched path, listing the path instead", {
        path,
        list: this.#name,
        object: missing,
        remedy,
      });
    }
    return page;
  }

  /** Returns undefined if the function takes too long, or no longer returns a list. */
  async #call({ clock }: Env, signal: AbortSignal): Promise<Record<string, unknown> | undefined> {
    const listing = (async (): Promise<unknown> => this.#options.list())();
    try {
      const hasReturned = await endsWithin(listing, LIST_TIMEOUT_MS, clock, signal);
      signal.throwIfAborted();
      if (!hasReturned) return undefined;
    } catch (thrown) {
      throw signal.aborted ? thrown : this.#asApiError(thrown);
    }
    const result = await listing;
    const list = isRecord(result) && "body" in result ? result["body"] : result;
    if (isRecord(list) && "items" in list && Array.isArray(list["items"] ?? [])) return list;
    // A function that has worked before has probably swallowed an error, which must not stop the informer.
    if (this.#hasListed) return undefined;
    throw this.#mismatch("no items", "return the whole response of the list call");
  }

  async #requireType({ apiVersion, kind }: Record<string, unknown>, client: KubeClient, signal: AbortSignal) {
    if (typeof apiVersion !== "string" || typeof kind !== "string" || !/^.+List$/.test(kind)) return;
    const { resource } = this.#options;
    const listed = { ...groupVersionOf(apiVersion), kind: kind.slice(0, -"List".length) };
    if (listed.group === "meta.k8s.io" || listed.kind === resource.kind) return;
    if (listed.group !== resource.group || (await this.#isOtherKind(listed.kind, apiVersion, client, signal)))
      throw this.#mismatch(`a ${kind} of ${apiVersion}`, "make both refer to the same resource type");
    resource.kind = listed.kind;
  }

  /** A plural can be anything, so only discovery can prove a mismatch. */
  async #isOtherKind(kind: string, apiVersion: string, client: KubeClient, signal: AbortSignal): Promise<boolean> {
    const plural = this.#options.resource.resource;
    if (plural === `${kind.toLowerCase()}s`) return false;
    const served = await client.discover(signal, apiVersion).catch(() => []);
    const plurals = served.filter((type) => type.kind === kind).map((type) => type.resource);
    return plurals.length > 0 && !plurals.includes(plural);
  }

  /** Such objects stay in the cache, because dropping them would look like a deletion. */
  #reportExtra({ items }: ListPage<KubeObject>, { log }: Env): void {
    if (this.#hasReportedExtra) return;
    const { path, scope } = this.#options;
    const matches = parseLabelSelector(scope.labelSelector ?? "");
    const extra = items.find(
      ({ metadata }) => (scope.namespace && metadata.namespace !== scope.namespace) || !matches(metadata.labels),
    );
    if (!extra) return;
    this.#hasReportedExtra = true;
    log.error("List function returns objects outside the watched path, which will never be updated", {
      path,
      list: this.#name,
      object: keyOf(extra.metadata),
      remedy: "give the path and the list function the same namespace and selectors",
    });
  }

  /**
   * Returns the key of an object that the path has had since before the list, and the list lacks. At first, one page of
   * metadata will do. A relist reads them all, because it would report what it lacks as deleted.
   */
  async #findMissing(page: ListPage<KubeObject>, client: KubeClient, signal: AbortSignal): Promise<string | undefined> {
    const { resource, scope } = this.#options;
    const keys = new Set(page.items.map(({ metadata }) => keyOf(metadata)));
    const isMissing = ({ metadata }: (typeof page.items)[number]): boolean => {
      const order = compareVersions(metadata.resourceVersion, page.resourceVersion);
      return (order === -1 || order === 0) && !keys.has(keyOf(metadata));
    };
    try {
      for await (const { items } of client.list(identitiesOf(resource), { ...scope, isFinal: () => true, signal })) {
        const missing = items.find(isMissing);
        if (missing || !this.#hasListed) return missing && keyOf(missing.metadata);
      }
    } catch {
      // A failed check proves nothing against the list, and the watch reports the cause if it lasts.
      signal.throwIfAborted();
    }
    return undefined;
  }

  get #name(): string {
    return this.#options.list.name || "anonymous";
  }

  #mismatch(returned: string, remedy: string): StalewatchError {
    const message = `makeInformer watches ${this.#options.path}, but its list function (${this.#name}) returns ${returned}`;
    return new StalewatchError("BAD_ARGUMENTS", message, remedy);
  }

  /** The status is `code` from client-node 1 on, and `statusCode` before. */
  #asApiError(thrown: unknown): ApiError {
    const { statusCode, code = statusCode, body, headers } = isRecord(thrown) ? thrown : {};
    const { resource, scope } = this.#options;
    const name = resourceName(resource);
    let error: ApiError;
    // The code of a DOMException is a small number.
    if (typeof code === "number" && code >= 400) {
      const details = { retryAfterSeconds: Number(isRecord(headers) && headers["retry-after"]) || 0 };
      const status = { ...statusIn(code, [body]), details };
      error = statusError(status, { verb: "list", name, resource, namespace: scope.namespace });
    } else if (thrown instanceof SyntaxError) {
      // The parser's message quotes its input, which can be a Secret.
      error = new ApiError({ status: 0, reason: "InvalidResponse", message: `list ${name}: the response is not JSON` });
    } else {
      const message = `list ${name}: ${messageOf(thrown).split("\n")[0]}`;
      error = new ApiError({ status: 0, reason: "Unreachable", message });
    }
    listErrors.set(error, thrown);
    return error;
  }
}
