import type { RequestListener } from "node:http";
import type { AppEnv, Page } from "./api.ts";
import { createApp } from "./express.ts";
import { Pages } from "./response-cache.ts";

/** Both methods get the Accept header of a request. Headers with the same content type may share a page. */
export interface MetricsSource {
  contentType(accept: string | undefined): string;
  scrape(accept: string | undefined): Promise<Page>;
}

/** Serves `/metrics`. */
export function metricsApp(source: MetricsSource, env: AppEnv): RequestListener {
  const pages = new Pages("metrics", env);
  return createApp("metrics", env, (app) => {
    // oxlint-disable-next-line oxc/no-async-endpoint-handlers -- Express 5 handles rejections
    app.get("/metrics", async (request, response) => {
      const { accept } = request.headers;
      response.vary("accept");
      await pages.send(request, response, source.contentType(accept), () => source.scrape(accept));
    });
  });
}
