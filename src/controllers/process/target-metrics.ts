import { identifier, shell } from "../../cluster/findings/index.ts";
import type { Profile } from "../../cluster/profiles/index.ts";
import type { ScrapedProcess } from "../../cluster/sources/index.ts";
import type { ProcessDiagnosis } from "./diagnosis.ts";

export type CachedType = Pick<Profile, "group" | "resource">;

interface QueueNames extends CachedType {
  readonly program: string;
  readonly queue: string;
  /** The type that the controller creates, if its objects can also wait for a change to one of those. */
  readonly children?: CachedType;
  /** The name that the process gives its caches, if known. This rules out an operator whose queue has the same name. */
  readonly cacheName?: string;
}

export const HUNG_SECONDS = 60;
export const DEEP_QUEUE = 10;

/** Finds in the scraped `/metrics` of a program why its controller does not respond: a stale cache, a hung worker, a deep or empty queue. */
export function causeInTarget(
  { program, queue: queueName, children, cacheName, ...own }: QueueNames,
  processes: readonly ScrapedProcess[],
): ProcessDiagnosis | undefined {
  const types = children ? [own, children] : [own];
  for (const { name, queues, caches, isThrottled } of processes) {
    const hasOtherName = cacheName && caches.length > 0 && caches.every((cache) => cache.name !== cacheName);
    if (hasOtherName && name !== program) continue;
    const queue = queues.find((other) => other.name === queueName);
    const used = types.flatMap(
      ({ group, resource }) => caches.find((other) => other.group === group && other.resource === resource) ?? [],
    );
    if (!queue && name !== program && !used.some((cache) => cache.name === program)) continue;
    const ofQueue = queue && causeOfQueue(queue, isThrottled);
    // A stale cache of children doesn't explain a stuck worker or a deep queue, and often lags under the same load.
    const isBusy = ofQueue !== undefined && ofQueue.cause !== "empty-queue";
    const suspects = isBusy ? used.filter(({ resource }) => resource === own.resource) : used;
    const stale = suspects.find(({ state }) => state === "lagging" || state === "stalled");
    if (stale) {
      const next = [{ text: "Read how to fix a stale cache.", command: "stalewatch explain StalewatchCacheStalled" }];
      return { cause: "stale-cache", remark: `: its ${stale.resource} cache is ${stale.state}`, next };
    }
    if (queue) return ofQueue;
  }
  return undefined;
}

function causeOfQueue(
  { name, depth, longestRunningSeconds }: ScrapedProcess["queues"][number],
  isThrottled: boolean,
): ProcessDiagnosis | undefined {
  if (longestRunningSeconds >= HUNG_SECONDS) {
    return {
      cause: "hung-worker",
      remark: ": one of its workers is stuck",
      next: [{ text: "Save its log, and restart it." }],
    };
  }
  if (depth >= DEEP_QUEUE) {
    const command = shell`stalewatch tune ${identifier(name)} --prometheus URL`;
    const text = isThrottled
      ? "Raise the client's rate limit, because more workers would just wait too. Find out how much it needs."
      : "Find out what is limiting its workers.";
    const reason = isThrottled ? ", and it is waiting on the client's rate limiter" : "";
    return { cause: "deep-queue", remark: `: its work queue is deep${reason}`, next: [{ text, command }] };
  }
  if (depth > 0) return undefined;
  return {
    cause: "empty-queue",
    remark: ": its work queue is empty, so it is not receiving events",
    next: [{ text: "Restart it to open new watches." }],
  };
}
