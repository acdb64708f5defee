// The input of `runTrial`: the cluster of each run, a way to start the program, the samples and the options.
import type { Clock, ExchangeRequest, Json, Transport } from "../../library/base/index.ts";
import type { NotTried } from "./result.ts";
import type { Api } from "./cluster/api.ts";
import type { Mirror } from "./cluster/mirror.ts";
import type { Lateness } from "./delays.ts";

/** The cluster of one run, with the custom resource types installed. */
export interface TrialCluster extends AsyncDisposable {
  readonly transport: Transport;
  /** The namespace for samples that name none. */
  readonly namespace: string;
  /** Whether the cluster has its own controllers and other users. Then nothing is simulated, and all samples go into `namespace`. */
  readonly isShared: boolean;
  /** Returns what the program has asked for that a real API server has, and this one lacks. */
  readonly lacks?: (log: readonly string[]) => string | undefined;
}

/** How the program or the scenario reaches the cluster of a run. */
export interface RunAccess {
  readonly transport: Transport;
  readonly namespace: string;
  /** Aborts when the run is over, and its requests fail. That happens just before the program is stopped. */
  readonly ended?: AbortSignal;
  /** Gets each request that cannot be passed to the transport, such as an `exec`. */
  readonly onRefusal?: (request: Pick<ExchangeRequest, "method" | "path">, message: string) => void;
  /** Called when the program has exited, and is started again. Without it, that does not happen. */
  readonly onRestart?: () => void;
  /** Hides credentials in the output of a process. Defaults to hiding what is plainly one. */
  readonly mask?: (text: string) => string;
}

/** The trial's own way into the cluster of a run, which is neither recorded nor delayed. */
export interface DirectAccess {
  readonly api: Api;
  readonly mirror: Mirror;
}

/** A line that the program has printed. `at` is the monotonic time at which it was read. */
export interface OutputLine {
  readonly at: number;
  readonly text: string;
}

/** The program or the scenario, after it has started. Disposing stops it. */
export interface StartedProgram extends AsyncDisposable {
  /** How it has ended. Undefined while it runs. */
  readonly end: { readonly isSuccess: boolean; readonly text: string } | undefined;
  /** Returns the last lines of its output, without credentials. */
  log(): readonly string[];
  /** Returns all lines that were kept, without credentials. */
  output(): readonly OutputLine[];
  /** Says which of its webhooks does not respond yet, and why. The samples wait until it returns undefined. */
  readonly silentWebhook?: () => Promise<string | undefined>;
  /** The namespace of the pod that it replaces. */
  readonly namespace?: string | undefined;
  /** Called before the first sample. From then on, an exit is its end. */
  readonly stopRestarts?: () => void;
  /** The parts of its installation that were left out. */
  readonly notTried?: readonly NotTried[];
}

/** The objects of one file. */
export interface SampleFile {
  readonly name: string;
  readonly objects: readonly Json[];
  /** Whether the kustomization of its folder omits the file, so that it may not be a sample at all. */
  readonly isUnlisted?: boolean;
}

export interface GoLibrary {
  /** `client-go` means a program without a manager of controller-runtime. */
  readonly name: "controller-runtime" | "client-go";
  /** Such as 24 for v0.24.1. Undefined if the binary does not say. */
  readonly minorVersion: number | undefined;
}

export interface TrialSetup {
  readonly openCluster: () => Promise<TrialCluster>;
  readonly startProgram: (access: RunAccess, direct: DirectAccess) => Promise<StartedProgram>;
  readonly samples: readonly SampleFile[];
  /** The objects that `startProgram` creates. A sample may change one. */
  readonly installed?: readonly Json[] | undefined;
  /** Runs after the samples are applied, instead of the trial's own changes to them. */
  readonly startScenario?: ((access: RunAccess) => Promise<StartedProgram>) | undefined;
  readonly delayMs: number;
  /** The type to delay, such as `jobs` or `jobs.batch`. Defaults to each type that the program watches. */
  readonly resource?: string | undefined;
  /** The kinds of lateness to try. Defaults to `late` and `answers`. `late` alone also leaves out the further scenes. */
  readonly latenesses?: readonly Lateness[] | undefined;
  /** The patterns of the races that the user accepts. The search on a type continues after such a race. */
  readonly accept?: readonly string[] | undefined;
  /** How long nothing must change for a step to end. Defaults to 2 seconds, or more if the program starts slowly or pauses. */
  readonly settleMs?: number | undefined;
  /** The Go library that the program's binary contains. It selects the advice for a race. */
  readonly goLibrary?: GoLibrary | undefined;
  /** Called once with each distinct remark for the user. */
  readonly note?: ((message: string) => void) | undefined;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export const DEFAULT_DELAY_MS = 1_000;
export const DEFAULT_SETTLE_MS = 2_000;
