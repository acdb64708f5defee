import { StalewatchError } from "../../library/base/index.ts";
import { type FieldRequirement, parseFieldSelector, parseLabelSelector } from "../../library/kube/index.ts";
import { type FieldCause, forbidden, unsupported } from "../causes.ts";
import { badRequest, invalidOptions, StatusError } from "../errors.ts";
import type { ServedResource, StoredObject } from "../storage/served-resource.ts";

/** Options of a list or watch request. */
export interface ReadOptions {
  readonly resourceVersion: string;
  readonly match: "" | "Exact" | "NotOlderThan";
  readonly limit: number;
  readonly continue: string;
  readonly sendInitialEvents: boolean | undefined;
  readonly allowWatchBookmarks: boolean;
  readonly timeoutSeconds: number | undefined;
}

const MATCHES = new Set(["", "Exact", "NotOlderThan"]);

export function isWatch(query: URLSearchParams): boolean {
  return boolean(query, "watch") === true;
}

/** Throws 400 for an invalid number and 422 for an invalid combination of options. */
export function readOptions(query: URLSearchParams, watch: boolean): ReadOptions {
  const options: ReadOptions = {
    resourceVersion: query.get("resourceVersion") ?? "",
    match: (query.get("resourceVersionMatch") ?? "") as ReadOptions["match"],
    limit: integer(query, "limit") ?? 0,
    continue: query.get("continue") ?? "",
    sendInitialEvents: boolean(query, "sendInitialEvents"),
    allowWatchBookmarks: boolean(query, "allowWatchBookmarks") ?? false,
    timeoutSeconds: integer(query, "timeoutSeconds"),
  };
  const causes = watch ? watchCauses(options) : listCauses(options);
  if (causes.length > 0) throw invalidOptions("ListOptions", causes);
  return options;
}

function listCauses({ resourceVersion, match, sendInitialEvents, continue: token }: ReadOptions): FieldCause[] {
  if (sendInitialEvents !== undefined) {
    return [forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list")];
  }
  if (match === "") return [];
  const causes: FieldCause[] = [];
  const field = "resourceVersionMatch";
  if (resourceVersion === "") causes.push(forbidden(field, `${field} is forbidden unless resourceVersion is provided`));
  if (token !== "") causes.push(forbidden(field, `${field} is forbidden when continue is provided`));
  if (!MATCHES.has(match)) causes.push(unsupported(field, match, '"Exact", "NotOlderThan", ""'));
  if (match === "Exact" && resourceVersion === "0") {
    causes.push(forbidden(field, `${field} "exact" is forbidden for resourceVersion "0"`));
  }
  return causes;
}

function watchCauses({ match, sendInitialEvents }: ReadOptions): FieldCause[] {
  const field = "resourceVersionMatch";
  if (sendInitialEvents === undefined) {
    return match === ""
      ? []
      : [forbidden(field, `${field} is forbidden for watch unless sendInitialEvents is provided`)];
  }
  if (match === "NotOlderThan") return [];
  const causes = [forbidden(field, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan")];
  return match === "" ? causes : [...causes, unsupported(field, match, '"NotOlderThan"')];
}

function integer(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null || text === "") return undefined;
  if (/^[+-]?[0-9]+$/.test(text)) return Number(text);
  throw badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: invalid syntax`);
}

/** Go's conversion of query parameters: any other value is true. */
function boolean(query: URLSearchParams, name: string): boolean | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  return text !== "false" && text !== "0";
}

/** kube-apiserver returns 500 if the resourceVersion of a get or watch is not a number. */
export function invalidVersion(version: string): StatusError {
  return new StatusError(500, "", syntaxError(version));
}

/** For a list with an invalid resourceVersion, kube-apiserver returns 400. */
export function invalidListVersion(version: string): StatusError {
  return badRequest(`invalid resource version: ${syntaxError(version)}`);
}

function syntaxError(version: string): string {
  const text = JSON.stringify(version);
  return `resourceVersion: Invalid value: ${text}: strconv.ParseUint: parsing ${text}: invalid syntax`;
}

/** Selects the objects of a list, watch or deletecollection request. */
export interface Selection {
  matches(object: StoredObject): boolean;
  /** True if there is a label or field selector. A namespace alone does not count. */
  readonly selective: boolean;
}

/** Throws 400 for an invalid selector, or for a field that the resource type does not support. */
export function selectionOf(
  resource: ServedResource,
  namespace: string | undefined,
  query: URLSearchParams,
): Selection {
  const labels = query.get("labelSelector") ?? "";
  const fields = query.get("fieldSelector") ?? "";
  const tests: ((object: StoredObject) => boolean)[] = [];
  if (namespace !== undefined) tests.push(({ metadata }) => metadata.namespace === namespace);
  if (labels !== "") {
    const matches = readable(() => parseLabelSelector(labels));
    tests.push(({ metadata }) => matches(metadata.labels));
  }
  if (fields !== "") {
    for (const requirement of readable(() => parseFieldSelector(fields))) tests.push(fieldTest(resource, requirement));
  }
  return { selective: labels !== "" || fields !== "", matches: (object) => tests.every((test) => test(object)) };
}

function readable<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof StalewatchError) throw badRequest(`unable to parse requirement: ${error.message}`);
    throw error;
  }
}

function fieldTest(resource: ServedResource, { path, op, value }: FieldRequirement): (object: StoredObject) => boolean {
  const read = fieldReader(resource, path);
  return (object) => (read(object) === value) === (op === "=");
}

function fieldReader(resource: ServedResource, path: string): (object: StoredObject) => string {
  if (path === "metadata.name") return ({ metadata }) => metadata.name;
  if (path === "metadata.namespace") return ({ metadata }) => metadata.namespace ?? "";
  const { selectable } = resource.rules;
  const read = selectable?.[path];
  if (read) return read;
  if (selectable) throw badRequest(`field label not supported: ${path}`);
  throw badRequest(`"${path}" is not a known field selector: only "metadata.name", "metadata.namespace"`);
}
