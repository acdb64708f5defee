// Runs the command of a suite once, with the stand-in as its kube-apiserver.
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { sleep, systemClock } from "../../library/base/index.ts";
import { type EnvVars, saveLog, Scratch, type SecretValues, Subprocess } from "../local/index.ts";
import type { Delay, GoLibrary, StartedProgram } from "../trial/index.ts";
import { GINKGO_TIME_FORMAT } from "./ginkgo-output.ts";
import { libraryOfPackage } from "./go-module.ts";
import type { SuiteEvent } from "./late-proxy.ts";
import { StandIn } from "./stand-in.ts";
import { SuiteOutput } from "./suite-output.ts";
import type { SpecCount, TestResult } from "./test-results.ts";
import { TestWrapper } from "./test-wrapper.ts";

export interface SuitePlan {
  readonly number: number;
  readonly description: string;
  readonly delay: Delay | undefined;
  /** The names of the objects whose events are not delayed. */
  readonly onTime: ReadonlySet<string> | undefined;
  readonly limitMs: number;
}

export interface SuiteRun {
  /** Undefined if the command was stopped at the limit. */
  readonly end: StartedProgram["end"];
  readonly results: readonly TestResult[];
  readonly specs: readonly SpecCount[];
  readonly goLibrary: GoLibrary | undefined;
  readonly hasBuildFailure: boolean;
  /** How many API servers the tests have started. */
  readonly servers: number;
  readonly events: readonly SuiteEvent[];
  readonly durationMs: number;
  /** The time from the start of the first API server, which leaves out the compiler. */
  readonly serverMs: number;
  readonly log: readonly string[];
}

export interface SuiteCommand {
  readonly words: readonly string[];
  readonly variables: EnvVars;
  readonly secrets: SecretValues;
  /** The folder for the log of each run. */
  readonly artifacts: string | undefined;
  readonly signal: AbortSignal;
}

const POLL_MS = 50;

/** Leaves no process and no file, also after an abort. Rejects with `RACE_CLUSTER` if there is no real API server. */
export async function runSuite(command: SuiteCommand, plan: SuitePlan): Promise<SuiteRun> {
  const { words, variables, secrets, artifacts, signal } = command;
  const clock = systemClock;
  using scratch = new Scratch();
  await using standIn = new StandIn(scratch, { delay: plan.delay, onTime: plan.onTime, variables, secrets, clock });
  const output = new SuiteOutput();
  using wrapper = new TestWrapper(scratch, (folder) => output.addWrapped(folder));
  const env = variablesOfSuite(variables, standIn.path, scratch.write("kubeconfig", ""), wrapper.path);
  const startedAt = clock.monotonic();
  await using child = new Subprocess(words, env, randomUUID(), (text) => secrets.mask(text));
  child.onLine((line) => output.add(line, clock.now()));
  let firstServerAt: number | undefined;
  try {
    while (!child.end && clock.monotonic() - startedAt < plan.limitMs) {
      await standIn.serveCalls();
      if (standIn.servers > 0) firstServerAt ??= clock.monotonic();
      await sleep(clock, POLL_MS, signal);
      wrapper.read(() => clock.now());
    }
  } finally {
    if (artifacts !== undefined) saveLog(artifacts, plan.number, plan.description, child.output());
  }
  const endedAt = clock.monotonic();
  const { results, specs, hasBuildFailure } = output;
  return {
    end: child.end,
    results,
    specs,
    goLibrary: standIn.events[0] && libraryOfPackage(standIn.events[0].server.folder),
    hasBuildFailure,
    servers: standIn.servers,
    events: standIn.events,
    durationMs: endedAt - startedAt,
    serverMs: endedAt - (firstServerAt ?? startedAt),
    log: child.log(),
  };
}

/** The command keeps all variables, except those that lead to a cluster. */
export function variablesOfSuite(variables: EnvVars, standIn: string, kubeconfig: string, wrapper: string): EnvVars {
  // GOFLAGS would replace what `go env -w` has stored.
  const stored = spawnSync("go", ["env", "GOFLAGS"], { env: variables, encoding: "utf8" });
  const ownFlags = stored.status === 0 ? stored.stdout.trim() : (variables["GOFLAGS"] ?? "");
  // Go splits GOFLAGS at spaces, and then the value of -exec.
  const exec = /\s/.test(wrapper) ? `"-exec='${wrapper}'"` : `-exec=${wrapper}`;
  return {
    ...variables,
    TEST_ASSET_KUBE_APISERVER: standIn,
    KUBECONFIG: kubeconfig,
    // With an empty kubeconfig, client-go falls back to the cluster of its pod.
    KUBERNETES_SERVICE_HOST: undefined,
    // -count keeps Go from replaying a result, and -v makes it print a failure when it happens. The user's own -exec wins.
    GOFLAGS: `${exec} ${ownFlags} -count=1 -v`,
    GINKGO_TIME_FORMAT,
  };
}
