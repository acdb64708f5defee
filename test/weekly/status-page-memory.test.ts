import { type ClientRequest, get } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { JobsAnswer } from "../../src/monitor/jobs/index.ts";
import { resources } from "../../src/runtime/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { folderOf } from "../monitor/sources/files.ts";
import { addJob, addPod } from "../monitor/jobs/rig.ts";
import { pause } from "../real/harness/index.ts";
import { ObservedSidecar } from "../long/faults/reliability/observed-sidecar.ts";

const FINDINGS = 400;
const ENCODINGS = ["br", "gzip", "identity"];
const MIB = 2 ** 20;
const POLL = { timeout: 60_000 };

/** Adds a Job that cannot pull its image. The message is random, so that it does not compress well. */
function addFinding(cluster: EmbeddedCluster, index: number): void {
  const name = `job-${index}`;
  const { uid } = addJob(cluster, name, { status: { startTime: new Date().toISOString(), active: 1 } });
  const waiting = { reason: "ImagePullBackOff", message: Array.from({ length: 6 }, () => crypto.randomUUID()).join() };
  addPod(cluster, name, uid, {
    spec: { nodeName: "worker", containers: [{ name: "main", image: name }] }, // with one image, all would be one problem
    status: { phase: "Pending", containerStatuses: [{ name: "main", state: { waiting } }] },
  });
}

/** A client of the event stream. It connects again when its stream ends, as a browser does. */
class Reader {
  bytes = 0;
  status: number | undefined;
  #isCut = false;
  #request: ClientRequest | undefined;

  open(url: string, index: number, pace: "fast" | "slow" | "never"): this {
    const headers = { "accept-encoding": ENCODINGS[index % ENCODINGS.length] };
    this.#request = get(url, { agent: false, headers }, (response) => {
      this.status = response.statusCode;
      if (pace === "never") return;
      response.on("close", () => this.#isCut || this.open(url, index, pace));
      response.on("data", ({ length }: Buffer) => {
        this.bytes += length;
        if (pace === "fast") return;
        response.pause();
        setTimeout(() => response.resume(), length / 10).unref(); // 10 kB per second
      });
    }).on("error", () => {}); // cut
    return this;
  }

  cut(): void {
    if (this.#isCut) return;
    this.#isCut = true;
    this.#request?.socket?.resetAndDestroy();
    this.#request?.destroy();
  }
}

async function openReaders(url: string, length: number, pace: "fast" | "slow" | "never"): Promise<readonly Reader[]> {
  const readers = Array.from({ length }, (_, index) => new Reader().open(url, index, pace));
  onTestFinished(() => readers.forEach((reader) => reader.cut()));
  await expect.poll(() => readers.every(({ status }) => status === 200), POLL).toBe(true);
  return readers;
}

/** MiB. `live` is the heap with buffers, after a garbage collection. `rss` includes the compressors. */
async function memoryOf(observed: ObservedSidecar): Promise<{ live: number; rss: number }> {
  const { heapUsed, external, rss } = await observed.memory();
  return { live: Math.round((heapUsed + external) / MIB), rss: Math.round(rss / MIB) };
}

test("50 open pages, slow readers and cut connections do not grow the sidecar's memory", async () => {
  await using cluster = await EmbeddedCluster.start({ http: true });
  for (let index = 0; index < FINDINGS; index += 1) addFinding(cluster, index);
  const folder = folderOf({ kubeconfig: cluster.kubeconfig(), thresholds: "- { check: image-pull, warning: 1s }" });
  await using observed = await ObservedSidecar.start({
    kubeconfig: join(folder, "kubeconfig"),
    args: [`--thresholds=${join(folder, "thresholds")}`],
  });
  const { sidecar } = observed;
  await expect.poll(async () => (await sidecar.api<JobsAnswer>("jobs")).counts.stuck, POLL).toBe(FINDINGS);
  const before = await memoryOf(observed);

  const url = `${sidecar.urls.status}/api/v1/events`;
  const pages = await openReaders(url, 50, "fast");
  const others = [...(await openReaders(url, 9, "slow")), ...(await openReaders(url, 18, "never"))];
  const samples: (typeof before)[] = [];
  for (let round = 0; round < 15; round += 1) {
    for (let index = round * 10; index < (round + 1) * 10; index += 1) {
      cluster.objects.delete(resources.pods, `job-${index}-x`);
      cluster.objects.delete(resources.jobs, `job-${index}`);
      addFinding(cluster, FINDINGS + index);
    }
    for (const reader of await openReaders(url, 12, "never")) reader.cut();
    await pause(2_000);
    samples.push(await memoryOf(observed));
  }
  for (const reader of [...pages, ...others]) reader.cut();

  // The minimum ignores events that are being sent.
  const least = (name: "live" | "rss", from: number): number =>
    Math.min(...samples.slice(from, from + 4).map((one) => one[name]));
  expect(Math.min(...pages.map(({ bytes }) => bytes))).toBeGreaterThan(MIB / 4);
  expect(least("live", 11) - least("live", 4)).toBeLessThan(6);
  expect(least("rss", 11) - least("rss", 4)).toBeLessThan(30);
  expect(least("live", 11) - before.live).toBeLessThan(15);
  await expect.poll(async () => (await memoryOf(observed)).live - before.live, POLL).toBeLessThan(6);
});
