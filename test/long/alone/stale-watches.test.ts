// Each fault of a watch hits each kind of program, side by side and in real time. Only Prometheus watches them, with the shipped rules.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeReal, eventually, pause, RealCluster } from "../../real/harness/index.ts";
import { CONTROLS, type Fault, FAULTS } from "./watches/faults.ts";
import { MINUTE_MS, monitor, type Monitoring, type Program } from "./watches/programs.ts";
import { PROGRAMS, Scene } from "./watches/scene.ts";

const OBSERVED_MS = 8 * MINUTE_MS;
const TOOLS = [
  "openssl",
  "etcd",
  "kube-apiserver",
  "prometheus",
  "prometheus-alertmanager",
  "widget-operator",
] as const;
const WITH_GOAL = ["go-reader", "go-writer", "go-informer", "manager-reader", "manager-writer", "informer"];

/** Times are seconds since the fault. */
interface Outcome {
  readonly fault: string;
  readonly kind: string;
  readonly program: Program;
  seenAfter?: number;
  toldAfter?: number;
  alerts: string[];
  text: string;
  /** It has the missed object, and receives a new one, without any help. */
  isHealed?: boolean;
  /** The same, after the advice was followed. */
  isRepaired?: boolean;
}

async function works(program: Program, widget: string, timeoutMs: number): Promise<boolean> {
  await program.create(widget);
  const isFresh = async (): Promise<boolean> =>
    program.hasSeen("missed") &&
    program.hasSeen(widget) &&
    !/^stalewatch_own_cache_stale_info/m.test(await program.metrics());
  return eventually("the cache works", isFresh, { timeoutMs, everyMs: 2_000 }).catch(() => false);
}

function observe(outcome: Outcome, { notifications }: Monitoring, seconds: number): void {
  const { program } = outcome;
  if (program.hasSeen("missed")) outcome.seenAfter ??= seconds;
  const own = notifications
    .flatMap(({ alerts }) => alerts)
    .filter(({ labels }) => labels["job"] === program.options.name);
  outcome.alerts = [...new Set(own.map(({ labels }) => String(labels["alertname"])))];
  const [first] = own;
  if (!first) return;
  outcome.toldAfter ??= seconds;
  outcome.text = `${first.annotations["summary"]}. ${first.annotations["description"]}`;
}

async function play(scene: Scene, fault: Fault, monitoring: Monitoring): Promise<Outcome[]> {
  const outcomes = Array.from(scene.programs, ([kind, program]): Outcome => {
    return { fault: scene.name, kind, program, alerts: [], text: "" };
  });
  await fault.cause(scene);
  const startedAt = Date.now();
  await scene.each((program) => program.create("missed"));
  await fault.finish?.(scene);
  while (Date.now() - startedAt < OBSERVED_MS) {
    await pause(2_000);
    for (const outcome of outcomes) observe(outcome, monitoring, Math.round((Date.now() - startedAt) / 1_000));
  }
  await Promise.all(outcomes.map(async (one) => (one.isHealed = await works(one.program, "later", 20_000))));
  const told = outcomes.filter(({ toldAfter, isHealed }) => toldAfter && !isHealed);
  await fault.follow?.(scene);
  if (fault.restarts) for (const { program } of told) await scene.start(program);
  await Promise.all(told.map(async (one) => (one.isRepaired = await works(one.program, "last", 3 * MINUTE_MS))));
  return outcomes;
}

function resultOf({ isHealed, seenAfter, toldAfter }: Outcome): string {
  const parts = [isHealed && `healed ${seenAfter}`, toldAfter && `told ${toldAfter}`];
  return parts.filter(Boolean).join(", ") || "unseen";
}

function print(outcomes: readonly Outcome[]): void {
  const rows = Array.from(
    Map.groupBy(outcomes, ({ fault }) => fault),
    ([fault, row]) => [fault, ...row.map(resultOf)],
  );
  console.log([["fault", ...Object.keys(PROGRAMS)], ...rows].map((row) => row.join(" | ")).join("\n"));
  console.log(outcomes.flatMap(({ text }) => text || []).join("\n"));
}

describeReal("a stale watch without a sidecar", TOOLS, () => {
  const stack = new AsyncDisposableStack();
  const all = { ...FAULTS, ...CONTROLS };
  let outcomes: Outcome[];
  let monitoring: Monitoring;
  const outcomeOf = (fault: string, kind: string): Outcome =>
    outcomes.find((one) => one.fault === fault && one.kind === kind) ?? expect.unreachable();

  beforeAll(async () => {
    const startCluster = async (proxiesEtcd: boolean) =>
      stack.use(await RealCluster.start({ controllerManager: false, proxiesEtcd }));
    const shared = await startCluster(false);
    const scenes = new Map<Scene, Fault>();
    for (const [name, fault] of Object.entries(all)) {
      const scene = new Scene(name, fault.hasOwnCluster ? await startCluster(name === "stuck-server") : shared);
      await scene.install(stack, fault);
      await fault.prepare?.(scene);
      await scene.each((program) => scene.start(program));
      scenes.set(scene, fault);
    }
    const programs = [...scenes.keys()].flatMap((scene) => [...scene.programs.values()]);
    monitoring = await monitor(stack, programs);
    await pause(MINUTE_MS);
    expect(programs.filter((program) => !program.hasSeen("first")).map(({ log }) => log)).toEqual([]);
    outcomes = (await Promise.all(Array.from(scenes, ([scene, fault]) => play(scene, fault, monitoring)))).flat();
    print(outcomes);
  }, 40 * MINUTE_MS);
  afterAll(() => stack.disposeAsync());

  test("a healthy cache is never stale and raises nothing, with or without bookmarks", async () => {
    const job = 'job=~"(healthy|no-bookmarks)-.+"';
    const states = await monitoring.prometheus.query(
      `min_over_time(stalewatch_own_cache_state{${job}, state="ok"}[1h])`,
    );
    expect(states.map(({ value }) => value[1])).toEqual(Array(2 * Object.keys(PROGRAMS).length).fill("1"));
    expect(await monitoring.prometheus.query(`count_over_time(ALERTS{${job}, alertstate="firing"}[1h])`)).toEqual([]);
  });

  test("a renewal counts the changes that a frozen watch has missed", async () => {
    const missed = 'stalewatch_watch_renewals_total{result="missed_changes", job=~"(frozen|healthy)-.+-reader"} > 0';
    const jobs = (await monitoring.prometheus.query(missed)).map(({ metric }) => metric["job"]);
    expect(new Set(jobs)).toEqual(new Set(["frozen-go-reader", "frozen-manager-reader"]));
  });

  describe.each(WITH_GOAL)("%s", (kind) => {
    test("heals or tells at least 11 of the 13 faults", () => {
      const unseen = Object.keys(FAULTS).filter((fault) => resultOf(outcomeOf(fault, kind)) === "unseen");
      expect(unseen.length, unseen.join()).toBeLessThanOrEqual(2);
    });

    test("recovers from a restore of etcd", () => {
      expect(outcomeOf("restored", kind)).toMatchObject({ isHealed: true, alerts: [] });
    });

    test("heals a lost event, and warns about it", () => {
      expect(outcomeOf("lost-event", kind)).toMatchObject({ isHealed: true, alerts: ["StalewatchEventsLost"] });
    });

    // Only a check finds a stuck API server, and that comes after up to 90 quiet seconds.
    test("tells within 6 minutes, or within 7 of a stuck API server", () => {
      // A lost event is told once it has healed, at the next audit.
      for (const fault of Object.keys(FAULTS).filter((name) => name !== "lost-event"))
        expect
          .soft(outcomeOf(fault, kind).toldAfter ?? 0, fault)
          .toBeLessThanOrEqual(fault === "stuck-server" ? 420 : 360);
    });
  });

  describe.each(Object.keys(PROGRAMS))("%s", (kind) => {
    test("heals a frozen stream within 45 s, or 2 minutes in Go, and sends no notification", () => {
      expect(outcomeOf("frozen", kind)).toMatchObject({ isHealed: true, alerts: [] });
      expect(outcomeOf("frozen", kind).seenAfter).toBeLessThanOrEqual(kind.startsWith("go-") ? 120 : 45);
    });

    test("doesn't mistake a stuck API server for lost events", () => {
      expect(outcomeOf("stuck-server", kind).alerts).not.toContain("StalewatchEventsLost");
    });

    test("tells that it has never synced", () => {
      expect(outcomeOf("never-synced", kind).alerts).toHaveLength(1);
    });

    test("sends one notification for a fault that lasts, whose advice helps", () => {
      const told = outcomes.filter((one) => one.kind === kind && one.toldAfter && !one.isHealed);
      expect(told).not.toEqual([]);
      for (const { fault, alerts, text, isRepaired, program } of told) {
        expect.soft(alerts, fault).toHaveLength(1);
        expect.soft(text, fault).toContain("widgets");
        expect.soft(text, fault).toMatch(all[fault]?.advice ?? /^$/);
        expect.soft(/Cache is stale.*remedy/.test(program.log), `the log has a remedy for ${fault}`).toBe(true);
        expect.soft(isRepaired, `the advice repairs ${fault}\n${program.log.slice(-3_000)}`).toBe(true);
      }
    });
  });
});
