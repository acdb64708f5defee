// Each fault of a watch hits a controller with a library and the same controller without it. Ours must never do worse.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeReal, pause, RealCluster } from "../../real/harness/index.ts";
import { type Fault, FAULTS } from "./watches/faults.ts";
import { Scene } from "./watches/scene.ts";

const PROGRAMS = {
  "go-twin": ["--mode=plain"],
  "go-default": ["--mode=default"],
  "go-relist": ["--mode=relist", "--audit-every=1m"],
  "node-twin": ["--mode=alone"],
  "node-manager": ["--mode=manager", "--audit-every=1m"],
};

const PAIRS = [
  ["go-default", "go-twin"],
  ["go-relist", "go-twin"],
  ["node-manager", "node-twin"],
] as const;

/** In these, healing itself is the risk. */
const TRAPS: Readonly<Record<string, Fault>> = {
  outage: {
    behindProxy: true,
    async cause({ proxy, network }) {
      // Young watches outlast the trial, and quiet ones are renewed.
      proxy.allowsBookmarks = false;
      network.cut();
      await pause(20_000);
      proxy.statusOfReads = 500;
      await pause(100_000);
    },
  },
  "late-from-start": { delayMs: 100_000, cause: () => pause(30_000) },
};

const ALL = { ...FAULTS, ...TRAPS };
/** Shorter than the 5 minutes after which the first watches time out at random. */
const TRIAL_MS = 270_000;
const LATER_CHANGES = ["second", "third", "fourth"];

interface Outcome {
  readonly changes: number;
  readonly megabytes: number;
  readonly reason: string;
}

async function play(scene: Scene, fault: Fault): Promise<Map<string, Outcome>> {
  const endsAt = Date.now() + TRIAL_MS;
  await fault.cause(scene);
  await scene.each((program) => program.create("missed"));
  await fault.finish?.(scene);
  for (const name of LATER_CHANGES) {
    await pause(5_000);
    await scene.each((program) => program.create(name));
  }
  await pause(endsAt - Date.now());
  const outcomes = new Map<string, Outcome>();
  for (const [kind, program] of scene.programs) {
    const changes = ["missed", ...LATER_CHANGES].filter((name) => program.hasSeen(name)).length;
    const [, reason = ""] = /^stalewatch_own_cache_stale_info.*reason="(\w+)"/m.exec(await program.metrics()) ?? [];
    outcomes.set(kind, { changes, megabytes: Math.round(program.peakBytes / 1e6), reason });
  }
  return outcomes;
}

function print(outcomes: ReadonlyMap<string, ReadonlyMap<string, Outcome>>): void {
  const cellOf = ({ changes, megabytes, reason }: Outcome): string => `${changes}, ${megabytes} MB ${reason}`.trim();
  const rows = Array.from(outcomes, ([fault, row]) => [fault, ...Array.from(row.values(), cellOf)]);
  console.log([["fault", ...Object.keys(PROGRAMS)], ...rows].map((row) => row.join(" | ")).join("\n"));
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
      const played = pause(15_000).then(() => play(scene, fault));
      playing.push(played.then((row) => outcomes.set(name, row), console.error));
    }
    await Promise.all(playing);
    print(outcomes);
  }, 1_800_000);
  afterAll(() => stack.disposeAsync());

  describe.each(PAIRS)("%s", (ours, twin) => {
    test.each(Object.keys(ALL))("does at least as well under the fault %s", (fault) => {
      expect(outcomeOf(fault, ours).changes).toBeGreaterThanOrEqual(outcomeOf(fault, twin).changes);
      expect(outcomeOf(fault, ours).megabytes).toBeLessThanOrEqual(1.5 * outcomeOf(fault, twin).megabytes);
    });

    test.each(Object.keys(TRAPS))("receives all changes under the fault %s", (fault) => {
      expect(outcomeOf(fault, ours).changes).toBe(1 + LATER_CHANGES.length);
    });
  });

  test.each(["go-relist", "node-manager"])("%s heals a lost event, which its twin doesn't", (ours) => {
    expect(outcomeOf("lost-event", ours).changes).toBe(1 + LATER_CHANGES.length);
    expect(outcomeOf("lost-event", "go-twin").changes).toBe(LATER_CHANGES.length);
  });
});
