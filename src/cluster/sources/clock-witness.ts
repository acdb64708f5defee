// Decides between the local clock and the `Date` header when they're far apart.
//
// Suppose that a proxy's `Date` is ten minutes ahead, while the laptop and the cluster are right. Going by the header, every
// leader would look dead. But leaders renew their Leases every few seconds, so a fresh Lease has the cluster's own time.
import { type Clock, Deadline, isRecord, parseJson, pause, recordsIn } from "../../library/base/index.ts";
import { type Cluster, readBody } from "../../library/kube/index.ts";

/** A working holder renews its Lease at least every 10 seconds. */
const FRESH_MS = 30_000;
/** The response that raised the question has to wait for the answer. */
const TIMEOUT_MS = 2_000;
/** Leaders renew every 2 seconds by default. */
const RENEWAL_MS = 2_500;
const MAX_LEASES = 100;
const MAX_BYTES = 1 << 20;

export type WitnessedCluster = Pick<Cluster, "transport"> & Partial<Pick<Cluster, "namespace">>;

interface LeaseTimes {
  readonly renewals: readonly number[];
  readonly dateMs: number;
}

/** Returns the clock that the cluster agrees with, or undefined if there's no fresh Lease that we may read. Never rejects. */
export async function rightClock(
  cluster: WitnessedCluster,
  local: Clock,
  headerAheadMs: number,
): Promise<"local" | "header" | undefined> {
  const isNow = (aheadMs: number) => (ms: number) => Math.abs(ms - local.now() - aheadMs) < FRESH_MS;
  using deadline = new Deadline(local, undefined).set(TIMEOUT_MS);
  for (const namespace of new Set(["kube-system", cluster.namespace ?? "kube-system"])) {
    const read = (): Promise<LeaseTimes | undefined> =>
      timesIn(cluster, namespace, deadline.signal).catch(() => undefined);
    const times = await read();
    if (!times) continue;
    const [isLocal, isHeader] = [0, headerAheadMs].map((aheadMs) => times.renewals.some(isNow(aheadMs)));
    // An expired Lease may look fresh by a clock that is behind, but never by one that is ahead.
    if (isHeader && (!isLocal || headerAheadMs > 0)) return "header";
    // If this response has the local time, the first one was a stray, as from a proxy's cache.
    if ((isLocal && headerAheadMs < 0) || isNow(0)(times.dateMs)) return "local";
    if (!isLocal) continue;
    // The local clock is the one that is behind, so only a renewal shows that the Lease is fresh.
    deadline.set(RENEWAL_MS + TIMEOUT_MS);
    await pause(local, RENEWAL_MS, deadline.signal);
    if ((await read())?.renewals.some((ms) => !times.renewals.includes(ms) && isNow(0)(ms))) return "local";
  }
  return undefined;
}

async function timesIn({ transport }: WitnessedCluster, namespace: string, signal: AbortSignal): Promise<LeaseTimes> {
  const { status, headers, body } = await transport.exchange({
    method: "GET",
    path: `/apis/coordination.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/leases?limit=${MAX_LEASES}`,
    headers: { accept: "application/json" },
    pool: "requests",
    signal,
  });
  const list = parseJson((await readBody(body, MAX_BYTES)).toString());
  const specs = recordsIn(isRecord(list) ? list["items"] : []).map(({ spec }) => spec);
  return {
    renewals: recordsIn(specs).map(({ renewTime }) =>
      typeof renewTime === "string" ? Date.parse(renewTime) : Number.NaN,
    ),
    // A refusal may come from a proxy, which has a clock of its own.
    dateMs: status === 200 ? Date.parse(headers["date"] ?? "") : Number.NaN,
  };
}
