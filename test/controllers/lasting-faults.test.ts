// A fault keeps its cause and its severity for as long as it lasts.
import { describe, expect, it } from "vitest";
import { forbidden } from "./causes/facts.ts";
import { inspected, logOf, operator, pod, running } from "./inspected.ts";
import { ago, reconciled, changed, widget } from "./small-dumps.ts";

const WAITING = [widget("a", changed("20m")), widget("b", changed("20m")), ...operator()];
const DENIED = `pods "g" is forbidden: ValidatingAdmissionPolicy 'team' denied request`;

describe("objects that wait while another one is retried", () => {
  it.each([
    ["a policy denies it", DENIED, 1, "1h", null],
    ["a permission is missing", forbidden(), 1, "1h", "forbidden"],
    ["its error is no refusal", "this size is forbidden: 7", 1, "1h", "frozen-watch"],
    ["the denials have ended", DENIED, 10, "1h", "frozen-watch"],
    ["a change has succeeded despite them", DENIED, 1, "25m", "frozen-watch"],
  ])("if %s", async (_, error, lastMinute, succeeded, cause) => {
    const line = `[ERROR] [shop/g] Handler 'create' failed temporarily: ${error}`;
    const log = logOf(...Array.from({ length: 31 - lastMinute }, (__, index) => [`${30 - index}m`, line] as const));
    const row = await inspected([...WAITING, widget("c", reconciled(succeeded)), pod()], { log });
    expect(row.finding?.cause).toBe(cause);
    expect(row.log?.line?.text.includes(error) ?? false).toBe(cause !== "frozen-watch");
  });
});

describe("objects that wait for a ready pod", () => {
  it.each([
    [7, "critical"],
    [1, "warning"],
  ])("after %i crashes are %s", async (restartCount, status) => {
    const lastState = { terminated: { exitCode: 1, startedAt: ago("320s"), finishedAt: ago("310s") } };
    expect((await inspected([...WAITING, pod({ ...running("10s"), restartCount, lastState })])).status).toBe(status);
  });
});
