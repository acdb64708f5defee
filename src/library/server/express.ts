// What all listeners share. The declarations of other files must not refer to Express: users of the package do not have its types.
import express, { type ErrorRequestHandler, type Express, type Request, type Response } from "express";
import helmet from "helmet";
import { type Env, messageOf } from "../base/index.ts";

/** Responses are data: browsers must not run, embed or cache them. */
const securityHeaders: express.RequestHandler = helmet({
  contentSecurityPolicy: { useDefaults: false, directives: { defaultSrc: ["'none'"], frameAncestors: ["'none'"] } },
  strictTransportSecurity: false,
});

/** Creates the application of a listener. It only accepts GET and HEAD, and logs errors instead of returning their details. */
export function createApp(
  listener: "metrics" | "health" | "status",
  { log }: Pick<Env, "log">,
  addRoutes: (app: Express) => void,
): Express {
  const app = express();
  app.disable("x-powered-by");
  app.set("etag", false);
  app.set("query parser", "simple");
  app.use((request, response, next) => {
    response.setHeader("cache-control", "no-store");
    if (request.headers.host === undefined && request.httpVersion === "1.1") {
      return sendError(response, 400, "BAD_REQUEST", "the Host header is missing");
    }
    if (request.method === "GET" || request.method === "HEAD") return next();
    response.setHeader("allow", "GET, HEAD");
    sendError(response, 405, "METHOD_NOT_ALLOWED", "only GET and HEAD are allowed");
  }, securityHeaders);
  addRoutes(app);
  app.use((_request, response) => sendError(response, 404, "NOT_FOUND", "unknown path"));
  const onError: ErrorRequestHandler = (error: { status?: number }, request, response, next) => {
    if (response.headersSent) return next(error);
    if (error.status !== undefined && error.status < 500) {
      return sendError(response, error.status, "BAD_REQUEST", "invalid request");
    }
    log.error("HTTP request failed", { listener, path: request.path, error: messageOf(error) });
    sendError(response, 500, "INTERNAL", "internal error: see the log");
  };
  app.use(onError);
  return app;
}

export function sendError(response: Response, status: number, code: string, message: string): void {
  response.status(status).json({ error: { code, message } });
}

/** Returns all values of a query parameter. */
export function queryValues(request: Request, name: string): readonly string[] {
  const value = request.query[name];
  return (Array.isArray(value) ? value : [value]).filter((one): one is string => typeof one === "string");
}
