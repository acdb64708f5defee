import { type Env, type Json, type Log, messageOf, seededRandom, VirtualClock } from "../library/base/index.ts";
import type { Cluster } from "../library/kube/index.ts";
import { testLog } from "../library/manager/index.ts";
import {
  type RunAccess,
  DEFAULT_DELAY_MS,
  type Lateness,
  type RaceResult,
  runTrial,
  type StartedProgram,
} from "../race/trial/index.ts";
import type { ResourceDefinition } from "./storage/served-resource.ts";
import { embeddedConnection } from "./transport/in-process-transport.ts";
import { openEmbedded } from "./trial-cluster.ts";

/** What a program or a scenario needs for one run. A `Manager` takes `cluster` and `env` as its options. */
export interface RaceRun {
  readonly cluster: Cluster;
  /** Its `log` prints warnings and errors to the console, until the run is over. */
  readonly env: Pick<Env, "clock" | "random" | "log">;
  /** Aborts at the end of the run. */
  readonly signal: AbortSignal;
}

export interface FindRacesOptions {
  /** Runs new controllers until the signal aborts. It is called once for each run, and must take all time from `env.clock`. */
  readonly program: (run: RaceRun) => Promise<unknown>;
  /** Manifests to apply one after the other. A later one may change the object of an earlier one. */
  readonly samples?: readonly object[];
  /** Changes the cluster after the samples are applied. */
  readonly scenario?: (run: RaceRun) => Promise<unknown>;
  /** Custom resource types. */
  readonly types?: readonly ResourceDefinition[];
  /** Defaults to 1 second. */
  readonly delayMs?: number;
  /** The only type to delay, such as `jobs`. Defaults to each type that the program watches, in turn. */
  readonly resource?: string;
  /** The kinds of lateness, as for `--try`. Defaults to `late` and `answers`. */
  readonly try?: readonly Lateness[];
  /** How long nothing must change for a step to end. Defaults to 2 seconds, or more if the program continues after pauses. */
  readonly settleMs?: number;
}

const TICK_MS = 1_000;

/**
 * Does what `stalewatch race` does, on embedded API servers and in virtual time. Rejects with `RACE_INCONCLUSIVE` if the trial proves
 * nothing, and with `RACE_SAMPLE` if a sample is refused.
 *
 * @example
 * ```ts
 * const { races } = await findRaces({
 *   program: ({ cluster, env, signal }) => new Manager({ controllers: [newRunner()], cluster, env }).run({ signal }),
 *   samples: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", labels: { run: "once" } } }],
 * });
 * expect(races).toEqual([]);
 * ```
 */
export async function findRaces(options: FindRacesOptions): Promise<RaceResult> {
  const { program, samples = [], scenario, types = [], delayMs = DEFAULT_DELAY_MS, resource, settleMs } = options;
  const clock = new VirtualClock();
  const env = { clock, random: seededRandom(1) };
  const clusterRandom = seededRandom(1);
  const trial = runTrial({
    openCluster: () => openEmbedded(types, clock, clusterRandom),
    startProgram: (access) => Promise.resolve(start(program, access, env)),
    startScenario: scenario && ((access) => Promise.resolve(start(scenario, access, env))),
    samples: samples.map((object, index) => ({ name: `sample ${index + 1}`, objects: [object as Json] })),
    delayMs,
    resource,
    settleMs,
    latenesses: options.try,
    clock,
    signal: new AbortController().signal,
  });
  const state = { isRunning: true };
  const ended = trial.finally(() => (state.isRunning = false));
  // The caller gets a rejection after the last tick.
  ended.catch(() => {});
  while (state.isRunning) await clock.advance(TICK_MS);
  return await ended;
}

function start(
  work: (run: RaceRun) => Promise<unknown>,
  { transport, namespace, ended }: RunAccess,
  shared: Pick<Env, "clock" | "random">,
): StartedProgram {
  const stop = new AbortController();
  const cluster = embeddedConnection(transport, namespace);
  // The end of a run cuts the program's requests off, which is nothing to report.
  const untilEnded =
    (level: keyof Log): Log["warn"] =>
    (message, fields) =>
      ended?.aborted ? undefined : testLog[level](message, fields);
  const env = { ...shared, log: { ...testLog, warn: untilEnded("warn"), error: untilEnded("error") } };
  let end: StartedProgram["end"];
  const running = Promise.resolve()
    .then(() => work({ cluster, env, signal: stop.signal }))
    .then(
      () => (end = { isSuccess: true, text: "has ended" }),
      (error: unknown) => (end = { isSuccess: false, text: `has failed (${messageOf(error)})` }),
    );
  return {
    get end() {
      return end;
    },
    log: () => [],
    output: () => [],
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
    },
  };
}
