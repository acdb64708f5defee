// Resets the local API server between runs, by restoring its keys directly in etcd.
//
// Deleting through the API wouldn't work: a sample's finalizer would stay forever once its operator has stopped, and a
// webhook could reject the delete. The API server's own controllers may write while we restore, so we repeat until
// nothing differs.
import { type Json, recordsIn, sleep, systemClock } from "../../library/base/index.ts";
import { jsonIn } from "../trial/index.ts";

/** The keys and values of the API server, in base64. */
export type EtcdSnapshot = ReadonlyMap<unknown, unknown>;

/** The pause before each snapshot, in which the API server finishes its requests and its controllers react. */
const QUIET_MS = 200;
const REQUEST_MS = 30_000;
/** If etcd still differs after this many rounds, we give up, and the caller starts new servers. */
const ROUNDS = 5;

export async function takeSnapshot(url: string): Promise<EtcdSnapshot> {
  await sleep(systemClock, QUIET_MS);
  const { kvs } = await call(url, "range", { key: btoa("/registry/"), range_end: btoa("/registry0") });
  return new Map(recordsIn(kvs).map(({ key, value }) => [key, value]));
}

/** Writes and deletes keys until etcd equals the snapshot. Resolves with true only if it has read back exactly that. */
export async function restoreSnapshot(url: string, snapshot: EtcdSnapshot): Promise<boolean> {
  for (let round = 0; round < ROUNDS; round++) {
    const current = await takeSnapshot(url);
    const keys = [...new Set([...current.keys(), ...snapshot.keys()])];
    const changed = keys.filter((key) => current.get(key) !== snapshot.get(key));
    if (changed.length === 0) return true;
    for (const key of changed)
      await (snapshot.has(key)
        ? call(url, "put", { key, value: snapshot.get(key) })
        : call(url, "deleterange", { key }));
  }
  return false;
}

async function call(url: string, verb: string, body: Json): Promise<Json> {
  const request = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(REQUEST_MS) };
  const response = await fetch(`${url}/v3/kv/${verb}`, request);
  if (!response.ok) throw new Error(`etcd responded to ${verb} with ${response.status}`);
  return jsonIn(await response.text());
}
