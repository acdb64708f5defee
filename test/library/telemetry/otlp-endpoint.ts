import { onTestFinished, vi } from "vitest";
import { OtlpReceiver } from "./otlp-receiver.ts";

/** Starts a receiver, and names it in the OTEL_* variables. Undoes both at the end of the test, with all other stubbed variables. */
export async function startEndpoint(): Promise<OtlpReceiver> {
  const receiver = await OtlpReceiver.start();
  vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", receiver.url);
  vi.stubEnv("OTEL_EXPORTER_OTLP_PROTOCOL", "http/json");
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await receiver[Symbol.asyncDispose]();
  });
  return receiver;
}
