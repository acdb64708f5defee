// Each fault of a watch hits a controller with a library and the same controller without it. Ours must never do worse.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeReal, eventually, pause, RealCluster, samplesOf } from "../../real/harness/index.ts";
import { type Fault, FAULTS } from "./watches/faults.ts";
import { MINUTE_MS, type Program } from "./watches/programs.ts";
import { Scene } from "./watches/scene.ts";
import { TRAPS } from "./watches/traps.ts";

const PROGRAMS = {
  "go-twin": ["--mode=plain", "--twin"],
  "go-default": ["--mode=default", "--twin"],
  "go-audited": ["--mode=default", "--twin", "--audit-every=1m"],
  "go-informer-twin": ["--mode=informer-plain", "--twin"],
  "go-informer": ["--mode=informer-default", "--twin", "--audit-every=1m"],
  "node-twin": ["--mode=alone", "--twin"],
  "node-informer": ["--mode=informer", "--twin", "--audit-every=1m"],
  "node-unaudited": ["--mode=manager", "--twin", "--audit-every=0s"],
  "node-audited": ["--mode=manager", "--twin", "--audit-every=1m"],
};

const PAIRS = [
  ["go-default", "go-twin"],
  ["go-audited", "go-twin"],
  ["go-informer", "go-informer-twin"],
  ["node-informer", "node-twin"],
  ["node-unaudited", "node-twin"],
  ["node-audited", "node-twin"],
] as const;

const ALL = { ...TRAPS, ...FAULTS };
/** Shorter than the 5 minutes after which the first watches time out at random. */
const TRIAL_MS = 270_000;
/** Each request lasts as long, so one is always in flight. */
const REQUEST_EVERY_MS = 10_000;
/** The last request has this long to succeed. */
const LAST_REQUEST_MS = 25_000;
const LATER_CHANGES = ["second", "third", "fourth"];
const CREATES = ["missed", ...LATER_CHANGES].map((name) => `reconciled ${name}`);
/** Only `lost-event` has the last two. */
const LOST_CHANGES = ["reconciled missed", "updated outdated", "deleted ghost"];
const CHANGES = [...new Set([...CREATES, ...LOST_CHANGES])];
/** An interval with its jitter, the second look, and the 30 s after which TypeScript acts on it. */
const NEXT_AUDIT_SECONDS = 75 + 10 + 30;

interface Outcome {
  /** The seconds after the fault at which each change was first seen in the log. */
  readonly changes: ReadonlyMap<string, number>;
  /** Children beyond the one that each round needs. */
  readonly duplicates: number;
  /** Includes those that never end, and a scrape. */
  readonly failedRequests: number;
  readonly megabytes: number;
  readonly metrics: string;
}

async function duplicatesOf({ options, widgets }: Program): Promise<number> {
  type Children = { items: { metadata: { labels: { round: string } } }[] };
  const list = () => options.cluster.raw.get<Children>(`${widgets}?labelSelector=round`);
  const { items } = await eventually("the children are listed", list);
  return items.length - new Set(items.map(({ metadata }) => metadata.labels.round)).size;
}

async function outcomeAfter(program: Program, requests: number, changes: Outcome["changes"]): Promise<Outcome> {
  const succeeded = program.log.match(/^request succeeded$/gm)?.length ?? 0;
  const megabytes = Math.round(program.peakBytes / 1e6);
  const [duplicates, metrics] = await Promise.all([duplicatesOf(program), program.metrics().catch(() => "")]);
  return { changes, duplicates, failedRequests: requests - succeeded + (metrics ? 0 : 1), megabytes, metrics };
}

/** All programs send their requests at the same moments, and never just as a fault begins, so that the counts can be compared. */
async function play(scene: Scene, fault: Fault): Promise<Map<string, Outcome>> {
  const programs = Array.from(scene.programs, ([kind, program]) => ({ kind, program, changes: new Map() }));
  let requests = 0;
  const request = (): void => {
    requests += 1;
    for (const { program } of programs) program.signal("SIGUSR2");
  };
  // client-go notices a dead connection 45 s after its last frame. This request makes that the same moment for all.
  request();
  await pause(REQUEST_EVERY_MS + 2_000);
  const startedAt = Date.now();
  const observe = async (ms: number): Promise<void> => {
    for (const endsAt = Date.now() + ms; Date.now() < endsAt;) {
      await pause(Math.min(2_000, endsAt - Date.now()));
      const seconds = Math.round((Date.now() - startedAt) / 1_000);
      for (const { program, changes } of programs) {
        const { log } = program;
        for (const line of CHANGES) if (!changes.has(line) && log.includes(`${line}\n`)) changes.set(line, seconds);
      }
    }
  };
  await fault.cause(scene);
  await scene.each((program) => program.create("missed"));
  await fault.finish?.(scene);
  for (const name of LATER_CHANGES) {
    await observe(2_500);
    await scene.each((program) => program.create(name));
  }
  while (Date.now() + LAST_REQUEST_MS < startedAt + TRIAL_MS) {
    request();
    await observe(REQUEST_EVERY_MS);
  }
  await observe(LAST_REQUEST_MS - REQUEST_EVERY_MS);
  const outcomes = programs.map(async ({ kind, program, changes }) => {
    return [kind, await outcomeAfter(program, requests, changes)] as const;
  });
  return new Map(await Promise.all(outcomes));
}

function print(outcomes: ReadonlyMap<string, ReadonlyMap<string, Outcome>>): void {
  const cellOf = ({ changes, duplicates, failedRequests, megabytes }: Outcome): string =>
    `${changes.size} in ${Math.max(0, ...changes.values())} s, ${duplicates}, ${failedRequests}, ${megabytes} MB`;
  const rows = Array.from(outcomes, ([fault, row]) => [fault, ...Array.from(row.values(), cellOf)]);
  const table = [["fault", ...Object.keys(PROGRAMS)], ...rows].map((row) => row.join(" | "));
  console.log(["changes, duplicate children, failed requests, peak memory", ...table].join("\n"));
}

describeReal("a controller beside its twin", ["openssl", "etcd", "kube-apiserver", "widget-operator"], () => {
  const stack = new AsyncDisposableStack();
  const outcomes = new Map<string, Map<string, Outcome>>();
  const outcomeOf = (fault: string, kind: string): Outcome => outcomes.get(fault)?.get(kind) ?? expect.unreachable();
  const startCluster = async (proxiesEtcd: boolean) =>
    stack.use(await RealCluster.start({ controllerManager: false, proxiesEtcd }));

  beforeAll(async () => {
    const shared = await startCluster(false);
    const playing: Promise<unknown>[] = [];
    for (const [name, fault] of Object.entries(ALL)) {
      const scene = new Scene(name, fault.hasOwnCluster ? await startCluster(name === "stuck-server") : shared);
      await scene.install(stack, fault, PROGRAMS);
      await fault.prepare?.(scene);
      await scene.each((program) => scene.start(program));
      const isRunning = (): boolean => scene.programs.values().every((program) => program.hasSeen("first"));
      if (!fault.delayMs) await eventually(`${name} reconciles`, isRunning, { timeoutMs: 5 * MINUTE_MS });
      const played = play(scene, fault).then((row) => outcomes.set(name, row), console.error);
      playing.push(played.then(() => scene.each((program) => program[Symbol.asyncDispose]())));
      if (fault.runsAlone) await Promise.all(playing);
    }
    await Promise.all(playing);
    print(outcomes);
  }, 30 * MINUTE_MS);
  afterAll(() => stack.disposeAsync());

  describe.each(PAIRS)("%s", (kind, kindOfTwin) => {
    test.each(Object.keys(ALL))("does at least as well under the fault %s", (fault) => {
      const [ours, twin] = [outcomeOf(fault, kind), outcomeOf(fault, kindOfTwin)];
      expect.soft(ours.changes.size, "changes").toBeGreaterThanOrEqual(twin.changes.size);
      expect.soft(ours.duplicates, "duplicate children").toBeLessThanOrEqual(twin.duplicates);
      expect.soft(ours.failedRequests, "failed requests").toBeLessThanOrEqual(twin.failedRequests);
      expect.soft(ours.megabytes, "peak memory").toBeLessThanOrEqual(1.5 * twin.megabytes);
    });

    test.each(["outage", "late-from-start", "slow-store", "large-relist"])("receives all changes under %s", (fault) => {
      expect(outcomeOf(fault, kind).changes.size).toBe(CREATES.length);
    });

    // A plain informer has no gate.
    if (kind.includes("informer")) return;
    test("creates no child twice if its store is slow, although its twin does", () => {
      expect(outcomeOf("slow-store", kind).duplicates).toBe(0);
      expect(outcomeOf("slow-store", kindOfTwin).duplicates).toBeGreaterThan(0);
    });
  });

  // In TypeScript, a function that blocks stops the whole process, with or without the library.
  test.each(["go-default", "go-audited", "go-informer"])(
    "%s can be scraped while its index function blocks",
    (kind) => {
      expect(outcomeOf("blocked-index", kind)).toMatchObject({ changes: new Map(), failedRequests: 0 });
    },
  );

  describe.each([
    ["go-audited", "go-twin"],
    ["go-informer", "go-informer-twin"],
    ["node-informer", "node-twin"],
    ["node-audited", "node-twin"],
  ])("%s", (kind, kindOfTwin) => {
    test.each(LOST_CHANGES)("logs '%s' by the next audit, although that event was lost", (line) => {
      expect(outcomeOf("lost-event", kind).changes.get(line)).toBeLessThanOrEqual(NEXT_AUDIT_SECONDS + 15);
      expect(outcomeOf("lost-event", kindOfTwin).changes.has(line)).toBe(false);
    });

    test("has really listed the large Secrets again", () => {
      const labels = { resource: "secrets", reason: "verification" };
      expect(samplesOf(outcomeOf("large-relist", kind).metrics, "stalewatch_relists_total", labels)).toEqual([1]);
    });
  });
});
