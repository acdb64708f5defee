import { trace } from "@opentelemetry/api";
import { expect, it, onTestFinished, vi } from "vitest";
import { noopLog, resolveEnv } from "../../../src/runtime/base/index.ts";
import { shareTracing } from "../../../src/runtime/client-node/shared-tracing.ts";

const isTracing = (): boolean => trace.getTracer("test").startSpan("probe").isRecording();

it("the SDK that controllers have started runs until the last one ends", async () => {
  vi.stubEnv("OTEL_TRACES_EXPORTER", "console");
  onTestFinished(() => void vi.unstubAllEnvs());
  const warn = vi.fn<typeof noopLog.warn>();
  const env = resolveEnv({ log: { ...noopLog, warn } });
  const [first, second] = await Promise.all([shareTracing("a", env), shareTracing("b", env)]);
  await first.release();
  expect(isTracing()).toBe(true);
  await second.release();
  expect(isTracing()).toBe(false);
  expect(warn).not.toHaveBeenCalled();
});
