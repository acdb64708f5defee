import { expect } from "vitest";
import { OtlpReceiver, type ReceivedSpan } from "../library/telemetry/otlp-receiver.ts";
import { type InstalledPackage, run } from "./installed-package.ts";

const AT_ONCE = 20;
const OBJECTS = 2 * AT_ONCE;

/** The packages of an application with its own SDK and HTTP instrumentation. */
export function openTelemetry(api: string, sdk: string): string[] {
  return [`api@${api}`, `sdk-node@${sdk}`, `instrumentation-http@${sdk}`].map((name) => `@opentelemetry/${name}`);
}

/** Each reconcile sends a request and then starts a span. The server responds only when all workers wait for it. Prints the reconciles. */
const program = `
  import { once } from "node:events";
  import { createRequire } from "node:module";
  import { trace } from "@opentelemetry/api";
  import { Controller, Manager, resources } from "stalewatch";
  import { EmbeddedCluster } from "stalewatch/testing";

  let sdk;
  if (process.argv[2] === "own SDK") {
    const { NodeSDK } = await import("@opentelemetry/sdk-node");
    const { HttpInstrumentation } = await import("@opentelemetry/instrumentation-http");
    const instrumentations = [new HttpInstrumentation({ disableIncomingRequestInstrumentation: true })];
    sdk = new NodeSDK({ serviceName: "shop", instrumentations, autoDetectResources: false });
    sdk.start();
  }
  const http = createRequire(import.meta.url)("node:http");
  const waiting = [];
  const server = http.createServer((request, response) => {
    if (waiting.push(response) === ${AT_ONCE}) for (const one of waiting.splice(0).reverse()) one.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  const cluster = await EmbeddedCluster.start();
  for (let i = 0; i < ${OBJECTS}; i++) {
    cluster.objects.create(resources.configMaps, { metadata: { namespace: "default", name: "order-" + i } });
  }
  const stop = new AbortController();
  let reconciles = 0;
  async function reconcile({ object: { metadata: { name } } }) {
    const [response] = await once(http.get("http://127.0.0.1:" + server.address().port + "/" + name), "response");
    await once(response.resume(), "end");
    trace.getTracer("shop").startSpan("price", { attributes: { order: name } }).end();
    console.log(name);
    if (++reconciles === ${OBJECTS}) stop.abort();
  }
  const controllers = [new Controller("orders", { for: resources.configMaps, concurrency: ${AT_ONCE}, reconcile })];
  await new Manager({ controllers, cluster: cluster.connect(), metricsBindAddress: "127.0.0.1:0" }).run(stop);
  await sdk?.shutdown();
  process.exit();`;

/** Runs the application. Each reconcile must be one trace, which contains the application's spans for the same object. */
export async function expectTraces(application: InstalledPackage, mode: "own SDK" | "API only"): Promise<void> {
  await using receiver = await OtlpReceiver.start();
  await application.write("traced.mjs", program);
  const variables = [
    `OTEL_EXPORTER_OTLP_ENDPOINT=${receiver.url}`,
    "OTEL_EXPORTER_OTLP_PROTOCOL=http/json",
    "OTEL_METRICS_EXPORTER=none",
    "OTEL_LOGS_EXPORTER=none",
  ];
  const { stdout, stderr } = await run("env", [...variables, process.execPath, "traced.mjs", mode], application.folder);
  const reconciled = stdout.trim().split("\n");
  const hasSdk = mode === "own SDK";
  expect(stderr).toBe("");
  expect(reconciled).toHaveLength(OBJECTS);
  expect(receiver.resource["service.name"]).toBe(hasSdk ? "shop" : "orders");

  const roots = receiver.named("orders reconcile");
  expect(roots.map(orderOf).toSorted()).toEqual(reconciled.toSorted());
  expect(new Set(roots.map(({ traceId }) => traceId)).size).toBe(OBJECTS);
  for (const root of roots) {
    const children = receiver.spans.filter(
      ({ name, parentSpanId }) => parentSpanId === root.spanId && name !== "wait in queue",
    );
    expect(children.map((child) => `${child.name} ${orderOf(child)}`).toSorted()).toEqual(
      (hasSdk ? ["GET", "price"] : ["price"]).map((name) => `${name} ${orderOf(root)}`),
    );
  }
}

/** The name of the object, from any attribute: in a request, it is the end of the URL. */
function orderOf({ attributes }: ReceivedSpan): string {
  return /order-\d+/.exec(JSON.stringify(attributes))?.[0] ?? "no order";
}
