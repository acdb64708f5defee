// The queries of `controllers --prometheus`, on a real Prometheus.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { connectPrometheus } from "../../src/cli/clients/prometheus.ts";
import { readProgramMetrics } from "../../src/controllers/index.ts";
import { describeReal, Prometheus } from "./harness/index.ts";

const PAGE = `workqueue_longest_running_processor_seconds{name="widget"} 900
workqueue_depth{name="widget",priority="0"} 30
workqueue_depth{name="widget",priority="-100"} 10
controller_runtime_reconcile_total{controller="widget",result="error"} 7
rest_client_requests_total{code="403",method="GET"} 20
rest_client_requests_total{code="403",method="PUT"} 8
`;

describeReal("the metrics of programs", ["prometheus"], () => {
  test("include the requests before the first scrape, and follow the selector", async () => {
    await using server = createServer((_, response) =>
      response.writeHead(200, { "content-type": "text/plain", connection: "close" }).end(PAGE),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    const labels = { namespace: "ops", pod: "widget-operator-6f8d9c7b5-x2x4z" };
    await using prometheus = await Prometheus.start({
      targets: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
      labels,
    });
    await using connection = await connectPrometheus({ prometheus: prometheus.url });
    const read = (selector: string): Promise<object> =>
      readProgramMetrics((promql) => connection.query(promql), selector);

    await expect
      .poll(() => read('job="stalewatch"'), { timeout: 60_000 })
      .toEqual({
        longestSeconds: [{ labels: { ...labels, name: "widget" }, value: 900 }],
        depth: [{ labels: { ...labels, name: "widget" }, value: 40 }],
        earlierDepth: [],
        reconciles: [{ labels: { ...labels, controller: "widget", result: "error" }, value: 7 }],
        requests: [{ labels: { ...labels, code: "403" }, value: 28 }],
      });
    expect(Object.values(await read('job="other"')).flat()).toEqual([]);
  });
});
