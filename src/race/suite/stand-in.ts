// A shell script that envtest starts in place of kube-apiserver, so that we can put a proxy in front of the real one.
//
// The script writes its arguments to a `.call` file, and waits. `serveCalls` starts a proxy on the port that envtest
// chose, and responds with a file of extra flags that move the real API server to another port. The script then execs
// that server, so envtest's signals reach it directly, while the proxy runs in our own process. The first `serveCalls`
// after the server exits closes its proxy.
import { chmodSync, existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { StalewatchError } from "../../library/base/index.ts";
import { downloadedBinaries, type EnvVars, programsStartedBy, type Scratch } from "../local/index.ts";
import { LateProxy, type LateProxyOptions, type SuiteEvent, type SuiteServer } from "./late-proxy.ts";

/**
 * The call is a list of NUL-terminated words. The response has the real server's path, followed by one flag per line.
 */
const SCRIPT = `#!/bin/sh
folder=$(dirname "$0")
printf '%s\\0' "$PPID" "$PWD" "$RACE_TEST_FOLDER" "$KUBEBUILDER_ASSETS" "$@" >"$folder/$$.draft" && mv "$folder/$$.draft" "$folder/$$.call"
until [ -f "$folder/$$.answer" ]; do
  [ -d "$folder" ] || exit 1
  sleep 0.05
done
{
  read -r server
  while read -r flag; do set -- "$@" "$flag"; done
} <"$folder/$$.answer"
rm "$folder/$$.answer"
exec "$server" "$@"
`;

/** Where envtest looks last. */
const DEFAULT_ASSETS = "/usr/local/kubebuilder/bin";

interface StandInCall {
  /** The process of the tests. */
  readonly parent: number;
  readonly folder: string;
  /** The value of KUBEBUILDER_ASSETS there, which a Makefile may have set. */
  readonly assets: string;
  readonly flags: readonly string[];
}

export interface StandInOptions extends Pick<LateProxyOptions, "delay" | "onTime" | "secrets" | "clock"> {
  /** The user's environment variables. */
  readonly variables: EnvVars;
}

export class StandIn implements AsyncDisposable {
  readonly path: string;
  /** The changes that the watches of all servers have delivered, in the order of their arrival. */
  readonly events: SuiteEvent[] = [];
  servers = 0;
  readonly #scratch: Scratch;
  readonly #options: StandInOptions;
  /** Keyed by the real API server's PID. */
  readonly #proxies: Map<number, { proxy: LateProxy; server: SuiteServer }> = new Map();

  constructor(scratch: Scratch, options: StandInOptions) {
    this.#scratch = scratch;
    this.#options = options;
    this.path = scratch.write("kube-apiserver", SCRIPT);
    chmodSync(this.path, 0o700);
  }

  /** Frees the ports of servers that have ended, and lets each waiting script continue. Rejects with `RACE_CLUSTER`. */
  async serveCalls(): Promise<void> {
    const calls = readdirSync(this.#scratch.path).filter((name) => name.endsWith(".call"));
    for (const [pid, { proxy, server }] of this.#proxies) {
      if (isRunning(pid)) continue;
      this.#proxies.delete(pid);
      server.endedAt = this.#options.clock.now();
      await proxy[Symbol.asyncDispose]();
    }
    for (const name of calls) {
      const path = join(this.#scratch.path, name);
      const [parent, folder = "", wrapperFolder, assets = "", ...flags] = readFileSync(path, "utf8")
        .split("\0")
        .slice(0, -1);
      rmSync(path);
      await this.#respond(
        Number.parseInt(name, 10),
        { parent: Number(parent), folder, assets, flags },
        wrapperFolder || folder,
      );
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { proxy } of this.#proxies.values()) await proxy[Symbol.asyncDispose]();
  }

  async #respond(pid: number, call: StandInCall, packageFolder: string): Promise<void> {
    const { folder, flags } = call;
    const lines = [realServerFor(call, this.#options.variables)];
    // envtest first asks the server which flags it has.
    if (!flags.includes("--help")) {
      const server: SuiteServer = { folder: packageFolder, endedAt: Infinity };
      const proxy = await LateProxy.start({ ...this.#options, folder, flags, server, events: this.events });
      this.#proxies.set(pid, { proxy, server });
      this.servers++;
      lines.push(`--secure-port=${proxy.serverPort}`);
      lines.push(`--client-ca-file=${this.#scratch.write(`${pid}.crt`, proxy.clientAuthorities)}`);
    }
    const draft = this.#scratch.write(`${pid}.lines`, lines.map((line) => `${line}\n`).join(""));
    renameSync(draft, join(this.#scratch.path, `${pid}.answer`));
  }
}

/**
 * Finds kube-apiserver where envtest would. We can't see a `BinaryAssetsDirectory` in the tests' code, but we can see
 * where they started etcd from.
 */
export function realServerFor({ parent, folder, assets }: Omit<StandInCall, "flags">, variables: EnvVars): string {
  const named = variables["TEST_ASSET_KUBE_APISERVER"] || (assets && serverIn(assets));
  const etcds = programsStartedBy(parent).filter((program) => program.endsWith("/etcd"));
  const guesses = [
    ...etcds.map((etcd) => serverIn(dirname(etcd))),
    downloadedBinaries(variables)?.["kube-apiserver"] ?? serverIn(DEFAULT_ASSETS),
  ];
  const candidates = (named ? [named] : guesses).map((path) => resolve(folder, path));
  const found = candidates.find((path) => existsSync(path));
  if (found !== undefined) return found;
  throw new StalewatchError(
    "RACE_CLUSTER",
    `the tests need kube-apiserver, which is not at ${candidates.join(" or ")}`,
    "export KUBEBUILDER_ASSETS=$(setup-envtest use -p path)",
  );
}

function serverIn(folder: string): string {
  return join(folder, "kube-apiserver");
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
