import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Benchmark, compare, type Comparison, NO_GOAL } from "./benchmark.ts";
import { Child } from "./child.ts";
import type { Listed, Watched } from "./clients/report.ts";

const JOBS = 50_000;
const EVENTS = 100_000;
const EVENTS_A_SECOND = 10_000;

interface Result {
  listed: Listed;
  watched: Watched;
}

/** Lists, caches and watches 50,000 Jobs of 2.7 kB. Each client is a separate process. */
export const informer: Benchmark = {
  name: "informer",
  async run() {
    const folder = mkdtempSync(join(tmpdir(), "stalewatch-bench-"));
    const kubeconfig = join(folder, "kubeconfig");
    try {
      await using server = Child.script("server.ts", String(JOBS), kubeconfig);
      await server.next();
      const ours = await runClient("clients/ours.ts", kubeconfig, server);
      const peer = await runClient("clients/client-node.ts", kubeconfig, server);
      return figures(ours, peer);
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
};

async function runClient(script: string, kubeconfig: string, server: Child): Promise<Result> {
  await using client = Child.script(script, kubeconfig);
  const listed = await Promise.race([client.next<Listed>(), server.failed]);
  server.send(`events ${EVENTS} ${EVENTS_A_SECOND}`);
  await server.next();
  client.send(`stop ${EVENTS}`);
  const watched = await client.next<Watched>();
  if (listed.objects !== JOBS) throw new Error(`${script} cached ${listed.objects} of ${JOBS} Jobs`);
  if (watched.count !== EVENTS) throw new Error(`${script} received ${watched.count} of ${EVENTS} events`);
  return { listed, watched };
}

/** Only the heap has a goal. Decoding takes over half of the CPU time of an event, and full garbage collections cause the blocks. */
function figures(ours: Result, peer: Result): Comparison[] {
  const name = "client-node";
  const perEvent = ({ watched }: Result): number => (watched.cpuSeconds * 1e6) / watched.count;
  const perObject = ({ listed }: Result): number => (listed.cpuSeconds * 1e6) / listed.objects;
  const heap = ({ listed }: Result): number => listed.heapBytes / listed.objects;
  return [
    compare({
      name: "CPU per watch event",
      unit: "us",
      ours: perEvent(ours),
      peer: name,
      peerValue: perEvent(peer),
      goal: NO_GOAL,
    }),
    compare({
      name: "CPU per listed Job",
      unit: "us",
      ours: perObject(ours),
      peer: name,
      peerValue: perObject(peer),
      goal: NO_GOAL,
    }),
    compare({
      name: "heap per cached Job",
      unit: "bytes",
      ours: heap(ours),
      peer: name,
      peerValue: heap(peer),
      goal: 1 / 15,
    }),
    compare({
      name: "longest event loop block while listing",
      unit: "ms",
      ours: ours.listed.longestBlockMs ?? Number.NaN,
      peer: "limit",
      peerValue: 50,
      goal: NO_GOAL,
    }),
  ];
}
