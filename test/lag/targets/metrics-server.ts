import type { RequestListener } from "node:http";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";

/** A /metrics endpoint on loopback. */
export class MetricsServer implements AsyncDisposable {
  readonly url: URL;
  readonly loopback: LoopbackServer;

  private constructor(loopback: LoopbackServer) {
    this.loopback = loopback;
    this.url = new URL("/metrics", loopback.url);
  }

  static async start(respond: RequestListener | string, options: { tls?: boolean } = {}): Promise<MetricsServer> {
    const listener: RequestListener = (request, response) => {
      if (typeof respond === "string") response.writeHead(200, { "content-type": "text/plain" }).end(respond);
      else respond(request, response);
    };
    return new MetricsServer(await LoopbackServer.start(listener, options));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.loopback[Symbol.asyncDispose]();
  }
}
