import { describe, expect, it } from "vitest";
import { TraceRecorder } from "../../src/demo/traces.ts";
import { systemClock } from "../../src/library/base/index.ts";
import { RecordingTracer } from "../library/controller/recording.ts";

function recordTwoReconciles() {
  const exported = new RecordingTracer();
  const recorder = new TraceRecorder(exported, systemClock);
  const attributes = { "stalewatch.key": "shop/a" };
  const first = recorder.startSpan("runner reconcile", { attributes, startTime: 0 });
  recorder.startSpan("patch runs", { parent: first, startTime: 6 }).end(8);
  const create = recorder.startSpan("create jobs", { parent: first, startTime: 1 });
  create.set({ "http.response.status_code": 201 });
  create.end(5);
  first.set({ "stalewatch.outcome": "changed" });
  first.end(10);
  const second = recorder.startSpan("runner reconcile", { attributes, startTime: 20 });
  second.set({ "stalewatch.outcome": "skipped" });
  second.end(21);
  const wait = recorder.startSpan("wait for jobs", { parent: second, startTime: 21 });
  return { exported, recorder, wait };
}

describe("the demo's traces", () => {
  it("are drawn as trees, in the order in which the spans started", () => {
    const { recorder, wait } = recordTwoReconciles();
    wait.end(1_521);
    expect(recorder.draw("shop/a")?.map((line) => line.replaceAll(/ +/g, " "))).toEqual([
      "runner reconcile 10ms changed",
      "├─ create jobs 4ms 201",
      "└─ patch runs 2ms",
      "runner reconcile 1ms skipped",
      "└─ wait for jobs 1.5s",
    ]);
    expect(recorder.draw("shop/b")).toBeUndefined();
  });

  it("aren't drawn while a span is still open", () => {
    expect(recordTwoReconciles().recorder.draw("shop/a")).toBeUndefined();
  });

  it("still reach the exporter", () => {
    expect(recordTwoReconciles().exported.spans).toHaveLength(5);
  });
});
