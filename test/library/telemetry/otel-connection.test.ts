import { once } from "node:events";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { selfSignedPair } from "../../../src/library/server/index.ts";
import { startOpenTelemetry } from "../../../src/library/telemetry/index.ts";
import { startEndpoint } from "./otlp-endpoint.ts";
import { OtlpReceiver } from "./otlp-receiver.ts";

afterEach(() => void vi.unstubAllEnvs());

async function exportSpan(): Promise<void> {
  const tracing = await startOpenTelemetry({});
  tracing.tracer.startSpan("reconcile jobs").end();
  await tracing.stop(5_000);
}

it("reaches the collector directly although HTTP_PROXY is set", async () => {
  const collector = await startEndpoint();
  await using proxy = await OtlpReceiver.start();
  for (const name of ["HTTP_PROXY", "http_proxy"]) vi.stubEnv(name, proxy.url);
  for (const name of ["NO_PROXY", "no_proxy"]) vi.stubEnv(name, undefined);
  await exportSpan();
  expect({ collector: collector.paths, proxy: proxy.paths }).toEqual({ collector: ["/v1/traces"], proxy: [] });
});

it.each(["OTEL_EXPORTER_OTLP", "OTEL_EXPORTER_OTLP_TRACES"])("uses the TLS files in %s_*", async (prefix) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "otlp-"));
  const [own, client] = [selfSignedPair(Date.now()), selfSignedPair(Date.now())];
  const files = { CERTIFICATE: own.cert, CLIENT_CERTIFICATE: client.cert, CLIENT_KEY: client.key };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(folder.path, name), text);
    vi.stubEnv(`${prefix}_${name}`, join(folder.path, name));
  }
  const paths: unknown[] = [];
  await using collector = createServer({ ...own, ca: client.cert, requestCert: true }, (request, response) => {
    paths.push(request.url);
    request.resume().on("end", () => response.end());
  });
  await once(collector.listen(0, "127.0.0.1"), "listening");
  vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", `https://127.0.0.1:${(collector.address() as AddressInfo).port}`);
  await exportSpan();
  expect(paths).toEqual(["/v1/traces"]);
});
