// Tunes a plain controller-runtime operator the way that a user would: measure, change one setting, and ask again.
import type { Recommendation } from "../../../src/library/tuning/index.ts";
import { afterAll, beforeAll, test } from "vitest";
import {
  clusterTools,
  describeReal,
  eventually,
  freePort,
  pause,
  Prometheus,
  RealCluster,
  stalewatch,
} from "../../real/harness/index.ts";
import { forEach } from "../../real/jobs.ts";
import { keepChanging, type Overload, PERIOD, WORKERS } from "./tune/overloads.ts";

const PATIENCE = { timeoutMs: 400_000, everyMs: 5_000 };
const BEFORE_SECONDS = 70;

/** Without `edit`, the test follows the advice. */
const LOOPS: readonly (Overload & { readonly edit?: string; readonly result: string })[] = [
  { ...PERIOD, changesPerSecond: 1, name: "a short sync period, lengthened as advised", result: "better" },
  { ...WORKERS, name: "too few workers, raised as advised", result: "better" },
  {
    ...WORKERS,
    name: "enough workers, cut to two",
    flags: ["--workers=8", "--reconcile-time=1s"],
    edit: "--workers=2",
    result: "worse",
  },
];

describeReal("stalewatch tune says whether a change helped", [...clusterTools, "prometheus", "resync-peer"], () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.start({ controllerManager: false });
  }, 300_000);
  afterAll(() => cluster.stop());

  test.concurrent.for(LOOPS)("$name", { timeout: 900_000 }, async (loop, { expect }) => {
    const { program, edit, given = [] } = loop;
    const namespace = await cluster.namespace("loop");
    const collection = program.collection(namespace);
    const names = Array.from({ length: loop.objects }, (_, at) => `object-${at}`);
    await forEach(names, (name) => cluster.raw.post(collection, program.object(name)), { atOnce: 5 });
    const port = await freePort();
    await using prometheus = await Prometheus.start({
      config: { scrape_configs: [{ job_name: "shop", static_configs: [{ targets: [`127.0.0.1:${port}`] }] }] },
    });
    const place = { cluster, server: cluster.server, namespace, port };
    const tune = async (...flags: string[]): Promise<string> =>
      (await stalewatch("tune", program.controller, "--prometheus", prometheus.url, ...flags)).stdout;
    const ask = async (...flags: string[]): Promise<Recommendation> =>
      JSON.parse(await tune("--output=json", ...flags)) as Recommendation;
    // The test's own measure, which shares nothing with the verdict.
    const meanDepth = async (seconds: number): Promise<number> => {
      const [mean] = await prometheus.query(`avg_over_time(sum(workqueue_depth{name="orders"})[${seconds}s:1s])`);
      return Number(mean?.value[1]);
    };

    await using first = await program.start(place, loop.flags);
    await using _changes = keepChanging(cluster, collection, names, loop.changesPerSecond);
    await eventually("Prometheus has the queue", async () => (await meanDepth(1)) >= 0, PATIENCE);
    await pause(BEFORE_SECONDS * 1_000);
    const advice = await ask(...given);
    // The program doesn't loop, so the settings that depend on that check apply too.
    const lines = [...advice.changes, ...advice.conditionalChanges].map(({ apply }) => apply);
    const settings = edit === undefined ? program.flagsIn(lines.join("\n")) : [edit];
    console.log(`${loop.name}, before:\n${await tune(...given)}`);
    expect(settings).toHaveLength(1);
    const before = await meanDepth(30);

    await first[Symbol.asyncDispose]();
    await using _second = await program.start(place, [...loop.flags, ...settings]);
    const flags = [...given, ...settings.filter((flag) => flag.startsWith("--sync-period"))];
    const judged = async (): Promise<Recommendation | false> => {
      const again = await ask(...flags);
      return again.comparison !== null && again.comparison.result !== "too-early" && again;
    };
    const { comparison, changes } = await eventually("a verdict on the change", judged, PATIENCE);
    const after = await meanDepth(comparison?.after?.seconds ?? 1);
    console.log(`${loop.name}: ${before} keys waited, and now ${after}\n${await tune(...flags)}`);
    expect(comparison?.result).toBe(loop.result);
    const [fewer, more] = loop.result === "better" ? [after, before] : [before, after];
    expect(more).toBeGreaterThan(3 * fewer + 1);
    expect(changes).toMatchObject(edit === undefined ? [] : [{ setting: "workers", from: 2, to: 8 }]);
  });
});
