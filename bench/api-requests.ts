import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clusterTools, missingLine, missingTools } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit } from "./benchmark.ts";
import { buildCommand } from "./load/built-sidecar.ts";
import { buildCommit, missingCommit } from "./load/earlier-commit.ts";
import { countIdleRequests, type IdleRequests } from "./load/idle-requests.ts";

/** This commit sends a list and a watch for each resource type and probe. */
const PEER = "3c911e32";
/** On a busy machine, a few probes of either sidecar may be late. */
const TOLERANCE_PERCENT = 3;

/** Compares the requests that an API server receives from the sidecar with those of an earlier commit, while nothing happens. */
export const apiRequests: Benchmark = {
  name: "api-requests",
  missing() {
    const missing = missingTools(clusterTools);
    return missing.length > 0 ? missingLine(missing) : missingCommit(PEER);
  },
  async run() {
    const folder = mkdtempSync(join(tmpdir(), "stalewatch-built-"));
    try {
      const bins = [buildCommand(join(folder, "ours")), buildCommit(PEER, join(folder, "peer"))];
      const [ours, peer] = (await countIdleRequests(bins)) as [IdleRequests, IdleRequests];
      return figures(ours, peer);
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
};

function figures(ours: IdleRequests, peer: IdleRequests): Comparison[] {
  const [oursInDoubt, peerInDoubt] = [100 - ours.freshPercent, 100 - peer.freshPercent];
  // Fewer requests are worthless if they confirm fewer caches.
  if (oursInDoubt > peerInDoubt + TOLERANCE_PERCENT) {
    throw new Error(`${ours.freshPercent} % of the caches were fresh, but ${peer.freshPercent} % with commit ${PEER}`);
  }
  const name = "requests on an idle cluster, with a target";
  return [
    compare({ name, unit: "per minute", ours: ours.perMinute, peer: PEER, peerValue: peer.perMinute, goal: 1 / 4 }),
    limit("caches of the target that are not fresh", "%", oursInDoubt, peerInDoubt + TOLERANCE_PERCENT),
    limit(`caches of the target that are not fresh, ${PEER}`, "%", peerInDoubt, TOLERANCE_PERCENT),
  ];
}
