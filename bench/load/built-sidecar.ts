import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { QueuesReport } from "../../src/library/status/index.ts";
import type { ControllersReport } from "../../src/controllers/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { eventually, freePort } from "../../test/real/harness/daemon.ts";
import { Sidecar } from "../../test/real/harness/sidecar.ts";
import type { BusyCluster } from "./busy-cluster.ts";
import { containerEnvironment } from "./container.ts";

const START_MS = 1_200_000;
const LOOK_MS = 1_000;
const LOG_END_CHARACTERS = 8_000;
const root = join(import.meta.dirname, "../..");

/** What observer.js measures. */
export interface Used {
  /** Time since the process started. */
  readonly seconds: number;
  /** Maximum CPU time of the main thread between two turns of the event loop. */
  readonly longestBlockMs: number;
  /** Heap after garbage collection. */
  readonly heapBytes: number;
}

/** `stalewatch run` as users install it, because Node needs more memory to run the source. It has the settings of its container. */
export class BuiltSidecar implements AsyncDisposable {
  readonly page: string;
  readonly telemetryPage: string;
  readonly probes: readonly string[];
  readonly #sidecar: Sidecar;
  readonly #observer: string;

  private constructor(sidecar: Sidecar, observer: string) {
    this.#sidecar = sidecar;
    this.#observer = observer;
    this.page = `${sidecar.urls.metrics}/metrics`;
    this.telemetryPage = this.page;
    this.probes = [`${sidecar.urls.health}/healthz`, `${sidecar.urls.health}/readyz`];
  }

  /** Builds the package. Resolves when the sidecar has evaluated all objects. */
  static async start(
    { kubeconfig, size }: Pick<BusyCluster, "kubeconfig" | "size">,
    args: readonly string[] = [],
    checkout: string = root,
  ): Promise<BuiltSidecar> {
    const port = await freePort();
    const shipped = containerEnvironment(checkout);
    const env = {
      ...shipped,
      NODE_OPTIONS: `${shipped["NODE_OPTIONS"]} --import=${join(import.meta.dirname, "observer.js")}`,
      STALEWATCH_TEST_OBSERVER: `${port}`,
    };
    const sidecar = await Sidecar.start({ kubeconfig, args, env, bin: builtCommand(checkout) });
    const built = new BuiltSidecar(sidecar, `http://127.0.0.1:${port}`);
    const isReady = async (): Promise<boolean> =>
      (await fetch(`${sidecar.urls.health}/readyz`)).ok &&
      (await built.jobs()).findings.length >= size.stuck &&
      (await built.#queued()) === 0;
    await eventually("the sidecar has evaluated all objects", isReady, { timeoutMs: START_MS, everyMs: LOOK_MS });
    return built;
  }

  get pid(): number {
    return this.#sidecar.pid;
  }

  jobs(): Promise<JobsReport> {
    return this.#sidecar.api("jobs");
  }

  controllers(): Promise<ControllersReport> {
    return this.#sidecar.api("controllers");
  }

  /** Returns the longest block of the event loop since the last call of this method or of `used`. */
  async longestBlockMs(): Promise<number> {
    return ((await (await fetch(`${this.#observer}/block`)).json()) as Used).longestBlockMs;
  }

  /** Makes `whenStuck` work. Needs a stuck object, and blocks the sidecar for longer than a full garbage collection. */
  async locateFindings(): Promise<void> {
    const maps = (await (await fetch(`${this.#observer}/locate-findings`)).json()) as number;
    if (maps === 0) throw new Error("no Map of the sidecar has a finding: adapt bench/load/observer.js");
  }

  /** Returns the wall time in milliseconds at which the sidecar has a finding for the object with this name. */
  async whenStuck(name: string): Promise<number> {
    const at = (await (await fetch(`${this.#observer}/finding/${name}`)).json()) as number | null;
    if (at === null) throw new Error(`the sidecar did not find that ${name} is stuck`);
    return at;
  }

  /** Forces a full garbage collection. */
  async used(): Promise<Used> {
    return (await (await fetch(`${this.#observer}/used`)).json()) as Used;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The caller sees only a refused connection, and the log is about to be removed.
    if (!this.#sidecar.running)
      console.error(`The sidecar has ended by itself:\n${this.#sidecar.log.slice(-LOG_END_CHARACTERS)}`);
    await this.#sidecar[Symbol.asyncDispose]();
  }

  /** Returns the number of keys that are ready or in progress, in all controllers. */
  async #queued(): Promise<number> {
    const { controllers } = await this.#sidecar.api<QueuesReport>("queues?limit=0");
    return controllers.reduce((sum, { totals }) => sum + totals.depth + totals.processing, 0);
  }
}

const commands: Map<string, string> = new Map();

/** Builds each package once per process. */
export function builtCommand(checkout: string = root): string {
  return commands.getOrInsertComputed(checkout, () => buildCommand(folderUntilExit(), checkout));
}

export function folderUntilExit(): string {
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-built-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  return folder;
}

/** Builds the package in this folder and returns the path of the command. Without the source next to it, it runs the bundle. */
function buildCommand(folder: string, checkout: string): string {
  execFileSync(process.execPath, [join(checkout, "scripts/build.ts")], { stdio: "inherit" });
  for (const part of ["bin", "dist/cli", "dist/commit", "package.json"]) {
    cpSync(join(checkout, part), join(folder, part), { recursive: true });
  }
  return join(folder, "bin/stalewatch.js");
}
