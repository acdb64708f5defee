// The subresource pods/log. Not supported: logs from before a restart, and the parameters follow, limitBytes, sinceSeconds and sinceTime.
import { badRequest, methodNotAllowed } from "../errors.ts";
import { fieldsOf, itemsOf, textOf } from "../resources/fields.ts";
import type { LogLine } from "../storage/container-logs.ts";
import type { StoredObject } from "../storage/served-resource.ts";
import type { Backend } from "./backend.ts";
import { type ResourceRequest, respond, type ServerResponse } from "./request.ts";

/** The kubelet has its own words for these reasons of a waiting container. */
const WHY_WAITING: Readonly<Record<string, string>> = {
  ErrImagePull: "image can't be pulled",
  ImagePullBackOff: "trying and failing to pull image",
};

/** Returns undefined if the request is not for a log. */
export function servePodLog({ store, logs }: Backend, request: ResourceRequest): ServerResponse | undefined {
  const { resource, path, verb, ref } = request;
  if (path.subresource !== "log") return undefined;
  if (verb !== "get") throw methodNotAllowed();
  const { query } = path;
  const pod = store.require(resource, ref);
  const container = selectContainer(pod, query.get("container") ?? "");
  // Without a node, there is no kubelet to ask.
  if (!fieldsOf(pod["spec"])["nodeName"]) return { status: 204, headers: {}, body: Buffer.alloc(0) };
  requireLog(pod, container, query.get("previous") === "true");
  const lines = tailOf(logs.linesOf(pod.metadata.uid, container), query.get("tailLines"));
  const hasTimestamps = query.get("timestamps") === "true";
  const text = lines.map((line) => `${hasTimestamps ? timestampOf(line) : ""}${line.text}\n`).join("");
  return respond(200, "text/plain", Buffer.from(text));
}

/** `wanted` may be empty if the pod has one container. Throws 400 if it does not select one. */
function selectContainer({ metadata, spec }: StoredObject, wanted: string): string {
  const { containers, initContainers } = fieldsOf(spec);
  const main = itemsOf(containers).map(({ name }) => textOf(name));
  const all = [...itemsOf(initContainers).map(({ name }) => textOf(name)), ...main];
  if (all.includes(wanted)) return wanted;
  if (wanted !== "") throw badRequest(`container ${wanted} is not valid for pod ${metadata.name}`);
  if (main.length === 1) return main.join("");
  throw badRequest(`a container name must be specified for pod ${metadata.name}, choose one of: [${all.join(" ")}]`);
}

/** Throws 400 with the message of the kubelet if the container has not started. */
function requireLog({ metadata, status }: StoredObject, container: string, isPrevious: boolean): void {
  const { containerStatuses, initContainerStatuses } = fieldsOf(status);
  const own = [...itemsOf(initContainerStatuses), ...itemsOf(containerStatuses)].find(({ name }) => name === container);
  const subject = `container "${container}" in pod "${metadata.name}"`;
  if (!own) throw badRequest(`${subject} is not available`);
  if (isPrevious) throw badRequest(`previous terminated ${subject} not found`);
  const { waiting } = fieldsOf(own["state"]);
  if (!waiting) return;
  const reason = textOf(fieldsOf(waiting)["reason"]);
  throw badRequest(`${subject} is waiting to start: ${WHY_WAITING[reason] ?? reason}`);
}

function tailOf(lines: readonly LogLine[], count: string | null): readonly LogLine[] {
  return count === null ? lines : lines.slice(Math.max(0, lines.length - Number(count)));
}

/** The kubelet writes nanoseconds. */
function timestampOf({ at }: LogLine): string {
  return new Date(at).toISOString().replace("Z", "000000Z ");
}
