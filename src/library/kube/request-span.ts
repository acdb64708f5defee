// The attributes of https://opentelemetry.io/docs/specs/semconv/http/http-spans/
import { AsyncLocalStorage } from "node:async_hooks";
import { inSpan, type Span } from "../base/index.ts";

/** A reconcile starts the span, but only the client knows the request, and the client may be the user's. */
const current: AsyncLocalStorage<Span> = new AsyncLocalStorage();

/** Calls `send`. The client that it uses describes the request in `span`. */
export function inRequestSpan<T>(span: Span, send: () => Promise<T>): Promise<T> {
  return inSpan(span, () => current.run(span, send));
}

/** Leaves out credentials and the query, whose selectors can have any value. */
export function traceUrl(server: URL, path: string): void {
  current.getStore()?.set({
    "server.address": server.hostname.replace(/^\[(.*)\]$/, "$1"),
    "server.port": Number(server.port || (server.protocol === "https:" ? 443 : 80)),
    "url.full": server.origin + path.replace(/\?.*/s, ""),
  });
}

/** `code` is not a number if there was no response. */
export function traceResponse(method: string, code: string): void {
  current.getStore()?.set({ "http.request.method": method, "http.response.status_code": Number(code) || undefined });
}

export function traceResend(count: number): void {
  current.getStore()?.set({ "http.request.resend_count": count });
}
