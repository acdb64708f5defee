import type { RequestListener } from "node:http";
import type { Cluster } from "../kube/index.ts";
import type { AppEnv } from "./api.ts";
import { Authorizer, type Reviewer } from "./authorizer.ts";
import { ServingCertificate } from "./certificate.ts";
import { rejectForeignHosts } from "./hosts.ts";
import { isLoopback, Listener, parseBindAddress } from "./listener.ts";

/** The listeners of a process: `/metrics`, the health checks, and the API. */
type ListenerName = "metrics" | "health" | "status";

/** Where this machine can reach each listener. Undefined if it is off. */
export type ListenerUrls = Readonly<Record<ListenerName, string | undefined>>;

interface ListenerSettings {
  /** Such as ":8443" or "127.0.0.1:0". "0" turns the listener off. */
  readonly address: string;
  /** The flag or option that sets the address. Errors name it. */
  readonly setBy: string;
  readonly app: RequestListener;
}

/** How `/metrics` is served. The options of `Manager` and the sidecar. */
export interface MetricsSecurity {
  /**
   * True: HTTPS, and each request needs a token whose user may get the nonResourceURL `/metrics`. False: plain HTTP for everyone. Defaults
   * to false on loopback addresses, and to true on others.
   */
  readonly metricsSecure?: boolean;
  /** Folder with `tls.crt` and `tls.key` for HTTPS. They are reloaded when they change. Defaults to a self-signed certificate. */
  readonly metricsCertDir?: string;
}

interface OpenListenersOptions {
  readonly listeners: Readonly<Record<ListenerName, ListenerSettings>>;
  readonly security: MetricsSecurity;
  /** The flag or option that sets `metricsCertDir`. Errors name it. */
  readonly certDirSetBy: string;
  /** Reviews the tokens of requests. */
  readonly reviewer: Reviewer;
  readonly env: AppEnv;
}

/** Returns where `/metrics` listens by default: in a pod on all interfaces, with a kubeconfig on loopback, and in tests nowhere. */
export function defaultMetricsAddress(source: Cluster["source"], port: number): string {
  if (source === "embedded") return "0";
  return source === "pod" ? `:${port}` : `127.0.0.1:${port}`;
}

/**
 * Returns whether a listener uses HTTPS and needs tokens. On a loopback address, only this machine or pod can reach it, for example with
 * `kubectl port-forward`. The kubelet sends no token to health checks. Throws `BAD_ADDRESS`.
 */
export function isSecured(
  name: ListenerName,
  { address, setBy }: Pick<ListenerSettings, "address" | "setBy">,
  metricsSecure: boolean | undefined,
): boolean {
  const parsed = parseBindAddress(address, setBy);
  if (!parsed || name === "health") return false;
  return name === "metrics" && metricsSecure !== undefined ? metricsSecure : !isLoopback(parsed);
}

const CLOSE_TIMEOUT_MS = 5_000;

/** The open listeners of a process. */
export interface Listeners {
  readonly urls: ListenerUrls;
  /** Accepts no more requests, and waits a few seconds for those in progress. */
  close(): Promise<void>;
}

/** Opens all listeners or none. Rejects with `BAD_CERTIFICATE` and the errors of `Listener.open`. */
export async function openListeners(options: OpenListenersOptions): Promise<Listeners> {
  const { listeners, security, certDirSetBy, reviewer, env } = options;
  const { metricsSecure, metricsCertDir: directory } = security;
  const authorizer = new Authorizer(reviewer, env);
  const open: Listener[] = [];
  let certificate: ServingCertificate | undefined;
  const listen = async (name: ListenerName): Promise<string | undefined> => {
    const { address, setBy, app } = listeners[name];
    const isSecure = isSecured(name, listeners[name], metricsSecure);
    if (isSecure) certificate ??= await ServingCertificate.open({ directory, setBy: certDirSetBy, env });
    const secure = isSecure ? { certificate, handler: authorizer.protect(name, app) } : { handler: app };
    const bindAddress = parseBindAddress(address, setBy);
    if (!isSecure && name !== "health" && bindAddress && isLoopback(bindAddress)) {
      secure.handler = rejectForeignHosts(name, app, env);
    }
    const listener = await Listener.open({ name, setBy, address, ...secure, ...env });
    if (listener) open.push(listener);
    return listener?.url;
  };
  const close = async (timeoutMs: number): Promise<void> => {
    certificate?.close();
    await Promise.all(open.map((listener) => listener.close(timeoutMs)));
  };
  try {
    const urls = { metrics: await listen("metrics"), health: await listen("health"), status: await listen("status") };
    return { urls, close: () => close(CLOSE_TIMEOUT_MS) };
  } catch (error) {
    await close(0);
    throw error;
  }
}
