import type { Cluster } from "@kubernetes/client-node";
import { type ChildProcess, spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { isatty } from "node:tty";
import { type Env, isRecord, omitUndefined, oneLine, parseJson, type Timer } from "../base/index.ts";
import { TransportFailure } from "./transport-failure.ts";

/** The `exec` section of a user in a kubeconfig. */
export interface ExecConfig {
  readonly apiVersion?: string;
  readonly command: string;
  /** YAML may contain numbers. */
  readonly args?: readonly (string | number | boolean)[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string | number | boolean }[] | null;
  readonly interactiveMode?: "Never" | "IfAvailable" | "Always";
  readonly provideClusterInfo?: boolean;
  readonly installHint?: string;
}

export interface PluginOptions {
  readonly exec: ExecConfig;
  /** For `provideClusterInfo`. */
  readonly cluster: Cluster;
}

/** The status of an ExecCredential. */
export interface PluginCredential {
  readonly token?: string;
  readonly clientCertificateData?: string;
  readonly clientKeyData?: string;
  readonly expirationTimestamp?: string;
}

const STDIN = 0;

/** On a terminal, a plugin may ask for a login in a browser. */
const LIMIT_MS = { interactive: 300_000, background: 25_000 };
const NOTICE_AFTER_MS = 5_000;
/** A credential has a few kilobytes. */
const MAX_OUTPUT_BYTES = 1 << 20;
/** A credential that expires sooner is not used again. */
const MIN_VALIDITY_MS = 60_000;

/**
 * Runs a credential plugin, and again when its credential expires (https://kubernetes.io/docs/reference/config-api/client-authentication.v1/).
 *
 * Errors and logs contain the name of the command, but neither its arguments nor its output, which contain tokens.
 */
export class CredentialPlugin {
  readonly #exec: ExecConfig;
  readonly #cluster: Cluster;
  readonly #name: string;
  readonly #env: Pick<Env, "clock" | "log">;
  #credential: PluginCredential | undefined;
  #stop: (() => void) | undefined;

  constructor({ exec, cluster }: PluginOptions, env: Pick<Env, "clock" | "log">) {
    this.#exec = exec;
    this.#cluster = cluster;
    this.#name = oneLine(exec.command);
    this.#env = env;
  }

  get isRunning(): boolean {
    return this.#stop !== undefined;
  }

  /** Rejects with a `TransportFailure`. Do not call it again while it is running. `limitMs` defaults to a rule, see `LIMIT_MS`. */
  async credential(limitMs?: number): Promise<PluginCredential> {
    if (!this.#credential || this.#expires(this.#credential)) this.#credential = await this.#run(limitMs);
    return this.#credential;
  }

  /** Call this if the API server has rejected the credential. */
  forget(): void {
    this.#credential = undefined;
  }

  /** Kills a running plugin. */
  stop(): void {
    this.#stop?.();
  }

  #expires({ expirationTimestamp }: PluginCredential): boolean {
    if (expirationTimestamp === undefined) return false;
    return !(Date.parse(expirationTimestamp) > this.#env.clock.now() + MIN_VALIDITY_MS);
  }

  async #run(limitMs: number | undefined): Promise<PluginCredential> {
    const { interactiveMode = "IfAvailable" } = this.#exec;
    const isInteractive = interactiveMode !== "Never" && isatty(STDIN);
    if (interactiveMode === "Always" && !isInteractive) {
      throw this.#failure("needs a terminal", "run this command on a terminal, or use another user");
    }
    const info = await this.#info(isInteractive);
    const child = this.#start(info, isInteractive);
    const defaultMs = LIMIT_MS[isInteractive ? "interactive" : "background"];
    return this.#parse(await this.#outputOf(child, limitMs ?? defaultMs, !isInteractive));
  }

  /** The value of KUBERNETES_EXEC_INFO. */
  async #info(interactive: boolean): Promise<string> {
    const { apiVersion = "client.authentication.k8s.io/v1", provideClusterInfo } = this.#exec;
    const { server, caFile, caData, tlsServerName, skipTLSVerify, proxyUrl } = this.#cluster;
    const cluster = provideClusterInfo && {
      server,
      "tls-server-name": tlsServerName,
      "insecure-skip-tls-verify": skipTLSVerify,
      "certificate-authority-data": caFile ? (await readFile(caFile)).toString("base64") : caData,
      "proxy-url": proxyUrl,
    };
    return JSON.stringify({ kind: "ExecCredential", apiVersion, spec: { interactive, ...(cluster && { cluster }) } });
  }

  #start(info: string, isInteractive: boolean): ChildProcess {
    const { command, args, env } = this.#exec;
    const variables = Object.fromEntries((env ?? []).map(({ name, value }) => [name, String(value)]));
    return spawn(command, (args ?? []).map(String), {
      env: { ...process.env, ...variables, KUBERNETES_EXEC_INFO: info },
      // On a terminal, the plugin prints its questions to standard error.
      stdio: isInteractive ? ["inherit", "pipe", "inherit"] : ["ignore", "pipe", "ignore"],
      // A process group of its own, so that its children can be killed too. Such a group cannot read from the terminal.
      detached: !isInteractive,
    });
  }

  #outputOf(child: ChildProcess, limitMs: number, isGroup: boolean): Promise<string> {
    const { clock, log } = this.#env;
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const timers: Timer[] = [];
    const fail = (problem: string, remedy = "run it by hand to see why"): void =>
      reject(this.#failure(problem, remedy));
    const killWith = (problem: string): void => {
      fail(problem);
      kill(child, isGroup);
    };
    const notice = (): void => log.warn("Waiting for credential plugin", { command: this.#name });
    timers.push(clock.setTimer(notice, NOTICE_AFTER_MS));
    timers.push(clock.setTimer(() => killWith(`did not finish within ${limitMs / 1_000}s`), limitMs));
    const chunks: Buffer[] = [];
    let size = 0;
    child.stdout?.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      size += chunk.length;
      if (size > MAX_OUTPUT_BYTES) killWith("printed more than 1 MiB");
    });
    child.on("error", ({ code }: NodeJS.ErrnoException) => {
      fail(`cannot start (${code})`, oneLine(this.#exec.installHint ?? "install it, or correct its path"));
    });
    child.on("close", (code, signal) => {
      if (code === 0) resolve(Buffer.concat(chunks).toString());
      else fail(`failed (${signal ?? `exit code ${code}`})`);
    });
    this.#stop = () => killWith("was stopped");
    return promise.finally(() => {
      this.#stop = undefined;
      for (const timer of timers) timer.cancel();
    });
  }

  #parse(output: string): PluginCredential {
    const status = statusIn(output);
    if (status?.token || (status?.clientCertificateData && status.clientKeyData)) return status;
    throw this.#failure("printed no credential", "it must print an ExecCredential as JSON");
  }

  #failure(problem: string, remedy: string): TransportFailure {
    return new TransportFailure(
      "CredentialsUnavailable",
      `no credentials: credential plugin ${this.#name} ${problem}`,
      remedy,
    );
  }
}

/** Without a usable status, returns undefined. */
function statusIn(output: string): PluginCredential | undefined {
  const credential = parseJson(output);
  const status = isRecord(credential) ? credential["status"] : undefined;
  if (!isRecord(status)) return undefined;
  const text = (name: string): string | undefined =>
    typeof status[name] === "string" ? status[name].trim() : undefined;
  return omitUndefined({
    token: text("token"),
    clientCertificateData: text("clientCertificateData"),
    clientKeyData: text("clientKeyData"),
    expirationTimestamp: text("expirationTimestamp"),
  });
}

function kill(child: ChildProcess, isGroup: boolean): void {
  // Its children may keep the pipe open.
  child.stdout?.destroy();
  try {
    if (isGroup && child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
    else child.kill("SIGKILL");
  } catch {
    // It has ended.
  }
}
