import type { RequestListener } from "node:http";
import type { Request, Response } from "express";
import { endsWithin, formatDuration, messageOf, oneLine } from "../base/index.ts";
import type { AppEnv } from "./api.ts";
import { createApp, queryValues } from "./express.ts";

export interface HealthCheck {
  readonly name: string;
  /** Called for every request, but not again while it runs. Also fails by throwing, rejecting or taking too long, which is logged. */
  check(): CheckResult | Promise<CheckResult>;
}

export interface CheckResult {
  readonly ok: boolean;
  /** Explains a failure, or a problem that does not fail the check. `?verbose` shows it. */
  readonly reason?: string | undefined;
}

export interface HealthChecks {
  /** If one fails, the kubelet restarts the container. */
  readonly healthz: readonly HealthCheck[];
  /** If one fails, Services send no requests to the pod, and thus none to a controller next to the sidecar. */
  readonly readyz: readonly HealthCheck[];
}

/** The checks of every process, with upstream's names. The signal aborts on shutdown. */
export function standardChecks(signal: AbortSignal): HealthChecks {
  const ping: HealthCheck = { name: "ping", check: () => ({ ok: true }) };
  const shutdown: HealthCheck = {
    name: "shutdown",
    check: () => (signal.aborted ? { ok: false, reason: "shutting down" } : { ok: true }),
  };
  return { healthz: [ping], readyz: [ping, shutdown] };
}

/** Serves `/healthz` and `/readyz` as Kubernetes components do, with `?verbose`, `?exclude=NAME` and `/readyz/NAME`. */
export function healthApp(checks: HealthChecks, env: AppEnv): RequestListener {
  return createApp("health", env, (app) => {
    for (const [path, checksOfPath] of Object.entries(checks) as [string, readonly HealthCheck[]][]) {
      const list = checksOfPath.map((check) => guarded(check, env));
      app.get(`/${path}`, (request, response) => runChecks(path, list, request, response));
      app.get(`/${path}/:name`, (request, response, next) => {
        const named = list.filter(({ name }) => name === request.params.name);
        if (named.length === 0) return next();
        return runChecks(path, named, request, response);
      });
    }
  });
}

async function runChecks(
  path: string,
  checks: readonly HealthCheck[],
  request: Request,
  response: Response,
): Promise<void> {
  const excluded = new Set(queryValues(request, "exclude"));
  let failed = false;
  const lines = await Promise.all(
    checks.map(async (check) => {
      if (excluded.delete(check.name)) return `[+]${check.name} excluded: ok`;
      const { ok, reason } = await check.check();
      if (!ok) failed = true;
      const suffix = reason === undefined ? "" : `: ${oneLine(reason)}`;
      return `${ok ? "[+]" : "[-]"}${check.name} ${ok ? "ok" : "failed"}${suffix}`;
    }),
  );
  if (excluded.size > 0) lines.push(`warn: unknown checks excluded: ${oneLine([...excluded].join(", "))}`);
  lines.push(`${path} check ${failed ? "failed" : "passed"}`);
  const verbose = failed || request.query["verbose"] !== undefined;
  response
    .status(failed ? 500 : 200)
    .type("text/plain")
    .send(verbose ? `${lines.join("\n")}\n` : "ok\n");
}

/** The kubelet waits for 1 s by default. It would not get the reason of a check that takes longer. */
const TIMEOUT_MS = 900;

/** Returns a check that always responds in time, and that runs the given one at most once at a time. */
function guarded(check: HealthCheck, { clock, log }: AppEnv): HealthCheck {
  let running: Promise<CheckResult> | undefined;
  /** Whether the current failure was logged. */
  let isLogged = false;
  return {
    name: check.name,
    async check() {
      const current = (running ??= Promise.resolve()
        .then(() => check.check())
        .finally(() => (running = undefined)));
      try {
        const hasEnded = await endsWithin(current, TIMEOUT_MS, clock);
        if (!hasEnded) throw new Error(`no result within ${formatDuration(TIMEOUT_MS)}`);
        isLogged = false;
        return await current;
      } catch (error) {
        const reason = messageOf(error);
        if (!isLogged) log.warn("Health check failed", { check: check.name, reason });
        isLogged = true;
        return { ok: false, reason };
      }
    },
  };
}
