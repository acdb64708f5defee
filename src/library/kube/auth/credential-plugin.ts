import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { isatty } from "node:tty";
import { type Env, isRecord, oneLine, parseJson, type Timer } from "../../base/index.ts";
import { pluginComplaint } from "./credential-plugin-errors.ts";
import { type Credential, pemOf } from "./credential-values.ts";
import type { ClusterEntry, ExecConfig } from "./kubeconfig-entries.ts";
import { TransportFailure } from "../transport/failure.ts";

const STDIN = 0;

/** How long a plugin may run. It gets longer on a terminal, where it may ask the user to log in with a browser. */
const LIMIT_MS = { interactive: 300_000, background: 25_000 };
/** After this long, we log what we're waiting for. */
const NOTICE_AFTER_MS = 5_000;
/** Stops a runaway plugin. A credential is only a few kilobytes. */
const MAX_OUTPUT_BYTES = 1 << 20;
/** Only the start of its standard error is kept. */
const MAX_ERROR_LENGTH = 1 << 16;
/** How long we wait for a failed plugin's standard error to close, because its children may keep that open. */
const LAST_ERRORS_MS = 1_000;
/** We don't reuse a credential that expires within this time. */
const MIN_VALIDITY_MS = 60_000;

/**
 * Runs a kubeconfig's exec plugin, such as `aws eks get-token`, and caches its credential
 * (https://kubernetes.io/docs/reference/config-api/client-authentication.v1/). The plugin runs again once the
 * credential is about to expire, or after `forget`.
 *
 * Errors and logs name the command, but never include its arguments or standard output, which can contain tokens.
 */
export class CredentialPlugin {
  readonly #exec: ExecConfig;
  /** For `provideClusterInfo`. */
  readonly #cluster: ClusterEntry;
  readonly #name: string;
  readonly #env: Pick<Env, "clock" | "log">;
  #credential: Credential | undefined;
  #stop: (() => void) | undefined;

  constructor(exec: ExecConfig, cluster: ClusterEntry, env: Pick<Env, "clock" | "log">) {
    this.#exec = exec;
    this.#cluster = cluster;
    this.#name = oneLine(exec.command);
    this.#env = env;
  }

  /** Rejects with a `TransportFailure`. Calls must not overlap. `limitMs` defaults to `LIMIT_MS`. */
  async credential(limitMs?: number): Promise<Credential> {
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

  #expires({ expiresAt }: Credential): boolean {
    return expiresAt !== undefined && !(expiresAt > this.#env.clock.now() + MIN_VALIDITY_MS);
  }

  async #run(limitMs: number | undefined): Promise<Credential> {
    const { command, interactiveMode = "IfAvailable" } = this.#exec;
    // Loaded on demand, because it needs the YAML parser.
    const refusal = await (await import("./kuberc.ts")).whyForbidden(command);
    if (refusal) throw this.#failure(refusal, "correct that file, or use another user");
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
    const { server, caFile, caData, tlsServerName, skipTLSVerify, proxyUrl, disableCompression, pluginConfig } =
      this.#cluster;
    const cluster = provideClusterInfo && {
      server,
      "tls-server-name": tlsServerName,
      "insecure-skip-tls-verify": skipTLSVerify,
      "certificate-authority-data": (await pemOf(caFile, caData))?.toString("base64"),
      "proxy-url": proxyUrl,
      "disable-compression": disableCompression || undefined,
      config: pluginConfig,
    };
    return JSON.stringify({ kind: "ExecCredential", apiVersion, spec: { interactive, ...(cluster && { cluster }) } });
  }

  #start(info: string, isInteractive: boolean): ChildProcess {
    const { command, args, env } = this.#exec;
    const variables = Object.fromEntries((env ?? []).map(({ name, value }) => [name, String(value ?? "")]));
    return spawn(command, (args ?? []).map(String), {
      env: { ...process.env, ...variables, KUBERNETES_EXEC_INFO: info },
      // On a terminal, the plugin prints its questions to standard error.
      stdio: isInteractive ? ["inherit", "pipe", "inherit"] : ["ignore", "pipe", "pipe"],
      // Give it its own process group, so that we can kill its children too. That isn't possible on a terminal, because
      // such a group can't read from it.
      detached: !isInteractive,
    });
  }

  #outputOf(child: ChildProcess, limitMs: number, isGroup: boolean): Promise<string> {
    const { clock, log } = this.#env;
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const timers: Timer[] = [];
    const chunks: Buffer[] = [];
    let errors = "";
    const fail = (problem: string, remedy = "run it by hand to see why"): void => {
      const complaint = errors && pluginComplaint(errors, Buffer.concat(chunks).toString(), this.#exec);
      reject(this.#failure(complaint ? `${problem} and printed "${complaint}"` : problem, remedy));
    };
    const killWith = (problem: string): void => {
      fail(problem);
      kill(child, isGroup);
    };
    const notice = (): void => log.warn("Waiting for credential plugin", { command: this.#name });
    timers.push(clock.setTimer(notice, NOTICE_AFTER_MS));
    timers.push(clock.setTimer(() => killWith(`did not finish within ${limitMs / 1_000}s`), limitMs));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      if (errors.length < MAX_ERROR_LENGTH) errors += text;
    });
    let size = 0;
    child.stdout?.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      size += chunk.length;
      if (size > MAX_OUTPUT_BYTES) killWith("printed more than 1 MiB");
    });
    child.on("error", ({ code }: NodeJS.ErrnoException) => {
      fail(`cannot start (${code})`, oneLine(this.#exec.installHint ?? "install it, or correct its path"));
    });
    const outputEnd = new Promise((ended) => child.stdout?.once("close", ended));
    child.on("exit", (code, signal) => {
      const failed = (): void => fail(`failed (${signal ?? `exit code ${code}`})`);
      if (code === 0) void outputEnd.then(() => resolve(Buffer.concat(chunks).toString()));
      else {
        child.once("close", failed);
        timers.push(clock.setTimer(failed, LAST_ERRORS_MS, { unref: true }));
      }
    });
    this.#stop = () => killWith("was stopped");
    return promise.finally(() => {
      this.#stop = undefined;
      // A plugin may leave an agent running, whose pipe mustn't keep our process alive.
      (child.stderr as Socket | null)?.unref();
      for (const timer of timers) timer.cancel();
    });
  }

  #parse(output: string): Credential {
    const status = statusIn(output);
    if (status?.token || (status?.cert && status.key)) return status;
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
function statusIn(output: string): Credential | undefined {
  const credential = parseJson(output);
  const status = isRecord(credential) ? credential["status"] : undefined;
  if (!isRecord(status)) return undefined;
  const text = (name: string): string | undefined =>
    typeof status[name] === "string" ? status[name].trim() : undefined;
  const expiry = text("expirationTimestamp");
  return {
    token: text("token"),
    cert: text("clientCertificateData"),
    key: text("clientKeyData"),
    expiresAt: expiry === undefined ? undefined : Date.parse(expiry),
  };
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
