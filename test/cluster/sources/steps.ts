import { Session } from "node:inspector/promises";

const MEASURED = /\/src\/(?:sidecar|reports|jobs|controllers|checks|cluster|lag)\//;

/**
 * Counts with V8's block coverage how often each piece of the source runs, which unlike time is the same on every machine. V8 counts blocks
 * only in functions that first run after the start, so a test file that uses this needs a process of its own.
 */
export class StepCounter implements Disposable {
  readonly #session: Session = new Session();

  static async start(): Promise<StepCounter> {
    const counter = new StepCounter();
    counter.#session.connect();
    await counter.#session.post("Profiler.enable");
    await counter.#session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
    return counter;
  }

  /** Returns how often the busiest block of the measured folders ran during the action. */
  async busiestDuring(action: () => Promise<void>): Promise<number> {
    await this.#session.post("Profiler.takePreciseCoverage");
    await action();
    const { result } = await this.#session.post("Profiler.takePreciseCoverage");
    const functions = result.filter(({ url }) => MEASURED.test(url)).flatMap((script) => script.functions);
    return functions.flatMap(({ ranges }) => ranges).reduce((most, { count }) => Math.max(most, count), 0);
  }

  [Symbol.dispose](): void {
    this.#session.disconnect();
  }
}
