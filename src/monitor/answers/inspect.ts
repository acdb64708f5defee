import type { ControllersAnswer, ProgramMetrics } from "../controllers/index.ts";

/** The sources beyond the API that can say why a controller does not work. */
export interface InspectOptions {
  /** For all logs together. Undefined reads none. */
  readonly logTimeoutMs: number | undefined;
  /** Resolves with the reason if they cannot be read. */
  readonly readMetrics: (() => Promise<ProgramMetrics | string>) | undefined;
  /** Returns the names of the controllers whose log is read even without a finding. */
  readonly named: ((answer: ControllersAnswer) => readonly string[]) | undefined;
}
