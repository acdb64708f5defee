import { type Clock, isRecord, type Json, messageOf, similarName, sleep } from "../base/index.ts";
import { ignoreNotFound, isTransient } from "./errors.ts";
import { withFallbacks } from "./fallback.ts";
import { apiVersionOf, groupVersionOf, type Resource, resourceName } from "./resource.ts";

/** A resource type as the API server serves it. */
export interface DiscoveredResource {
  /** "" for the core group. */
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly resource: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  /** The resource type has a `status` subresource. */
  readonly hasStatus: boolean;
}

type ResourceType = Pick<Resource, "group" | "version" | "resource" | "fallback">;

/** Returns the resource type as the API server serves it, or undefined if it does not. */
export function findServed(served: readonly DiscoveredResource[], type: ResourceType): DiscoveredResource | undefined {
  const found = served.find((other) => resourceName(other) === resourceName(type));
  return found ?? (type.fallback && findServed(served, type.fallback));
}

/** Returns true if the API server supports the verbs that a cache needs. */
export function isWatchable({ verbs }: DiscoveredResource): boolean {
  return verbs.includes("list") && verbs.includes("watch");
}

/** Explains a resource type that the API server does not serve. Suggests one with the same name or with a similar plural. */
export function describeNotServed(
  type: ResourceType,
  served: readonly DiscoveredResource[],
): { readonly message: string; readonly remedy: string } {
  const name = type.resource.toLowerCase();
  const sameGroupVersion = served.filter((other) => apiVersionOf(other) === apiVersionOf(type));
  const nearest = similarName(
    name,
    sameGroupVersion.map(({ resource }) => resource),
  );
  const similar =
    served.find((other) => other.resource === name || other.kind.toLowerCase() === name) ??
    sameGroupVersion.find(({ resource }) => resource === nearest);
  const remedy = similar ? `did you mean ${apiVersionOf(similar)}/${similar.resource}?` : "install it";
  return { message: `the API server does not serve ${resourceName(type)}`, remedy };
}

interface Discoverer {
  discover(signal?: AbortSignal, apiVersion?: string): Promise<readonly DiscoveredResource[]>;
}

/** A user may install a CustomResourceDefinition at any time. */
const CHECK_INTERVAL_MS = 60_000;
/** After a failed request, nothing is known. */
const RETRY_MS = 5_000;

export interface WhenServedOptions {
  readonly client: Discoverer;
  readonly clock: Clock;
  /** Resource types that may not be installed. */
  readonly optional: readonly Resource[];
}

/**
 * Returns a `startWhen` for a Manager: it delays the cache of an optional resource type until the API server serves the type.
 * An error of the API server never counts as an answer. Rejects with the signal's reason.
 */
export function whenServed({
  client,
  clock,
  optional,
}: WhenServedOptions): (resource: Resource, signal: AbortSignal) => Promise<void> | undefined {
  const names = new Set(optional.map(resourceName));
  const wait = async (resource: Resource, signal: AbortSignal): Promise<void> => {
    for (;;) {
      const versions = withFallbacks(resource).map((version) => client.discover(signal, apiVersionOf(version)));
      const served = (await Promise.all(versions).catch(() => undefined))?.flat();
      if (served && findServed(served, resource)) return;
      await sleep(clock, served ? CHECK_INTERVAL_MS : RETRY_MS, signal);
    }
  };
  return (resource, signal) => (names.has(resourceName(resource)) ? wait(resource, signal) : undefined);
}

type Read = (path: string) => Promise<unknown>;

/** An API version whose aggregated API server is down. */
export interface UnavailableVersion {
  readonly apiVersion: string;
  readonly error: string;
}

/** Discovers every version of every group, without subresources. Calls `onSkipped` with those that are unavailable. */
export async function discoverAll(
  read: Read,
  onSkipped: (versions: readonly UnavailableVersion[]) => void,
): Promise<DiscoveredResource[]> {
  const [core, groups] = await Promise.all([read("/api"), read("/apis")]);
  const named = recordsIn(groups, "groups").flatMap((group) => recordsIn(group, "versions"));
  const apiVersions = [...textsIn(core, "versions"), ...named.map((version) => String(version["groupVersion"]))];
  const skipped: UnavailableVersion[] = [];
  const found = await Promise.all(
    apiVersions.map((apiVersion) =>
      discoverVersion(apiVersion, read).catch((thrown: unknown) => {
        if (!isTransient(thrown)) throw thrown;
        skipped.push({ apiVersion, error: messageOf(thrown) });
        return [];
      }),
    ),
  );
  onSkipped(skipped);
  return found.flat();
}

/** Discovers one version of one group. Returns nothing if the API server does not serve it. */
export async function discoverVersion(apiVersion: string, read: Read): Promise<DiscoveredResource[]> {
  const { group, version } = groupVersionOf(apiVersion);
  const list = await ignoreNotFound(() => read(`${group ? "/apis" : "/api"}/${apiVersion}`));
  const entries = recordsIn(list, "resources");
  const names = new Set(entries.map(({ name }) => name));
  return entries
    .filter(({ name }) => typeof name === "string" && !name.includes("/"))
    .map((entry) => ({
      group,
      version,
      kind: String(entry["kind"]),
      resource: String(entry["name"]),
      namespaced: entry["namespaced"] === true,
      verbs: textsIn(entry, "verbs"),
      hasStatus: names.has(`${String(entry["name"])}/status`),
    }));
}

function recordsIn(value: unknown, name: string): Json[] {
  const list = isRecord(value) ? value[name] : undefined;
  return Array.isArray(list) ? list.filter(isRecord) : [];
}

function textsIn(value: unknown, name: string): string[] {
  const list = isRecord(value) ? value[name] : undefined;
  return Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];
}
