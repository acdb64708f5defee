import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Counter, Gauge, Histogram, Registry, Summary } from "prom-client";
import { expect, test } from "vitest";
import { PrometheusMeter } from "../../src/library/telemetry/index.ts";
import { describeReal, eventually, Prometheus } from "./harness/index.ts";

describeReal("an attached registry in the text format", ["prometheus"], () => {
  test("keeps the names of all series, and the exemplars", async () => {
    const registry = new Registry();
    const common = { help: 'A "text" with \\ and\na line.', labelNames: ["shop"], registers: [registry] };
    const labels = { shop: 'a "b" # \\ \n' };
    new Counter({ name: "orders_total", ...common }).inc(labels);
    new Counter({ name: "visits", ...common }).inc(labels);
    new Gauge({ name: "stock_total", ...common }).set(labels, Number.NaN);
    new Histogram({ name: "order_seconds", ...common }).observe(labels, 1);
    new Summary({ name: "order_bytes", ...common }).observe(labels, 1e30);
    const meter = new PrometheusMeter();
    meter.attach(registry);
    const span = { traceId: "1".repeat(32), spanId: "2".repeat(16), traceFlags: 1 };
    meter
      .counter({ name: "own_total", type: "counter", help: "Own.", labels: {}, stability: "ALPHA" })
      .labels({})
      .inc(1, span);
    await using server = createServer(({ url, headers }, response) => {
      void meter
        .scrape(url === "/text" ? undefined : headers.accept)
        .then(({ contentType, body }) => response.setHeader("content-type", contentType).end(body));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const targets = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
    const jobs = ["text", "negotiated"].map((name) => ({
      job_name: name,
      metrics_path: `/${name}`,
      static_configs: [{ targets }],
    }));
    await using prometheus = await Prometheus.start({
      config: { scrape_configs: jobs },
      args: ["--enable-feature=exemplar-storage"],
    });
    await eventually("both scrapes", async () => (await prometheus.query("up == 1")).length === 2);
    // The series with a type come and go with the handles of the process.
    // The delay of the event loop has no mean if one scrape follows the other before the next sample.
    const seriesOf = async (job: string): Promise<string[]> =>
      (await prometheus.query(`{job="${job}",type="",kind="",__name__!~"nodejs_eventloop_lag_(mean|stddev)_seconds"}`))
        .map(({ metric }) => JSON.stringify({ ...metric, job: "" }))
        .toSorted();
    expect(await seriesOf("negotiated")).toEqual(await seriesOf("text"));
    expect(await prometheus.query("visits")).toHaveLength(2);
    const exemplars = await (await fetch(`${prometheus.url}/api/v1/query_exemplars?query=own_total`)).text();
    const shared = JSON.parse(readFileSync("go/stalewatch/testdata/span-names.json", "utf8")) as {
      exemplarLabels: string[];
    };
    for (const label of shared.exemplarLabels) expect(exemplars).toContain(`"${label}"`);
  });
});
