// `recordWrite`, for writes that don't go through a client-node API client.
//
// Suppose that a reconcile creates a Job with `fetch`. We can't see that request, so the user describes it, and we look
// for the stored object in whatever the call returns. If it isn't there, we treat the outcome as unknown, and the
// controller lists the type to find out. The caller always gets its own result or error unchanged.
import { isRecord, StalewatchError } from "../base/index.ts";
import type { ForeignWrite } from "../controller/index.ts";
import { defineResource, type KubeObject, statusOf } from "../kube/index.ts";
import type { ListedObject } from "./api.ts";
import { recorderOf } from "./attribution.ts";
import { rejectionOf } from "./rejection.ts";

/** Describes one write of a client other than client-node. */
export interface OtherWrite {
  /** A server-side apply is a `patch`. */
  readonly verb: "create" | "update" | "patch" | "delete";
  /** Such as `resources.jobs`. `resource` is the plural, and `namespaced` defaults to true. */
  readonly resource: {
    readonly group: string;
    readonly version: string;
    readonly resource: string;
    readonly namespaced?: boolean;
  };
  /** What you send. Only its name, namespace and `ownerReferences` are read. A create needs no name. */
  readonly object: ListedObject;
}

const VERBS: ReadonlySet<unknown> = new Set(["create", "update", "patch", "delete"]);

/**
 * Calls `send`, which sends one write with any client, and makes later reconciles wait for that write. Settles as `send` does. If its result
 * is not the stored object, and has none as `body` or `data`, the controller lists the type once. Rejects with `BAD_ARGUMENTS`.
 */
export async function recordWrite<R>(write: OtherWrite, send: () => PromiseLike<R>): Promise<R> {
  const foreign = foreignWrite(write, send);
  const recorder = recorderOf(foreign);
  if (!recorder) return send();
  let sent: Promise<R> | undefined;
  const once = (): Promise<R> => (sent ??= (async () => send())());
  const written = async (): Promise<KubeObject | undefined> => {
    const result = await once().catch((error: unknown) => {
      const code = statusOf(error);
      throw code === undefined ? error : rejectionOf(foreign, code, bodiesOf(error));
    });
    const stored = storedIn(result, foreign);
    if (stored || foreign.verb === "delete") return stored;
    // The gate treats this like a lost response.
    throw new Error("the client did not return the stored object");
  };
  await recorder.record(written).catch(() => {}); // the caller gets the client's own error
  return once();
}

function foreignWrite(write: OtherWrite, send: unknown): ForeignWrite {
  const { verb, resource: type, object } = write ?? {};
  const { name, namespace } = object?.metadata ?? {};
  const { group, version, resource, namespaced = true } = type ?? {};
  const problem = Object.entries({
    "a verb: create, update, patch or delete": VERBS.has(verb),
    "a resource with group, version and resource": [group, version, resource].every((part) => typeof part === "string"),
    "object.metadata.name": verb === "create" || Boolean(name),
    "object.metadata.namespace, or namespaced: false in its resource": !namespaced || Boolean(namespace),
    "a function that sends the write": typeof send === "function",
  }).find(([, isValid]) => !isValid);
  if (problem)
    throw new StalewatchError(
      "BAD_ARGUMENTS",
      `recordWrite needs ${problem[0]}`,
      "call recordWrite({ verb, resource, object }, () => client.create(object))",
    );
  return {
    verb,
    resource: defineResource({ group, version, kind: "", resource, namespaced }),
    ref: { ...(namespaced && namespace && { namespace }), ...(name && { name }) },
    body: object,
  };
}

function storedIn(result: unknown, { ref }: ForeignWrite): KubeObject | undefined {
  const candidates = isRecord(result) ? [result, result["body"], result["data"]] : [];
  return candidates.find((candidate): candidate is KubeObject => {
    const metadata = isRecord(candidate) ? candidate["metadata"] : undefined;
    if (!isRecord(metadata) || !metadata["resourceVersion"] || !metadata["name"]) return false;
    return ref.name === undefined || ref.name === metadata["name"];
  });
}

/**
 * Returns the places where clients usually put the response in an error. The error itself comes last, because some only
 * copy the message.
 */
function bodiesOf(error: unknown): readonly unknown[] {
  const holders = isRecord(error) ? [error, error["response"]].filter(isRecord) : [];
  return [...holders.flatMap((holder) => [holder["body"], holder["data"]]), error];
}
