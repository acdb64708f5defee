import { type Meter, programName } from "../base/index.ts";
import { programInfo } from "./catalog.ts";

/** The name that each meter exports. */
const exported: WeakMap<Meter, string> = new WeakMap();

/** Exports the name of the program, as one series for all controllers of the meter, and returns it. Only `option` replaces an earlier name. */
export function publishProgram(
  meter: Meter,
  option: string | undefined,
  controller: string | undefined,
): string | undefined {
  const earlier = exported.get(meter);
  const program = programName(option || earlier, controller);
  if (!program) return undefined;
  const info = meter.gauge(programInfo);
  if (earlier) info.remove({ program: earlier });
  info.labels({ program }).set(1);
  exported.set(meter, program);
  return program;
}
