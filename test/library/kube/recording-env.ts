import { type Clock, type Env, noopTracer, seededRandom, VirtualClock } from "../../../src/library/base/index.ts";
import { RecordingMeter } from "../controller/recording.ts";

export interface Recorded {
  readonly env: Env;
  readonly clock: VirtualClock;
  readonly warnings: { message: string; fields: unknown }[];
  /** Returns the value of a counter or the number of observations of a histogram. Returns 0 without a series. */
  count(name: string, labels: Readonly<Record<string, string>>): number;
  sum(name: string, labels: Readonly<Record<string, string>>): number;
}

/** Returns an env with a virtual clock that records metrics and warnings. */
export function recordingEnv(): Recorded {
  const clock = new VirtualClock();
  const meter = new RecordingMeter();
  const warnings: Recorded["warnings"] = [];
  const env: Env = {
    clock: clock satisfies Clock,
    random: seededRandom(1),
    log: { debug() {}, info() {}, warn: (message, fields) => void warnings.push({ message, fields }), error() {} },
    meter,
    tracer: noopTracer,
  };
  return {
    env,
    clock,
    warnings,
    count: (name, labels) => meter.value(name, labels) ?? meter.observed(name, labels).length,
    sum: (name, labels) => meter.observed(name, labels).reduce((sum, value) => sum + value, 0),
  };
}
