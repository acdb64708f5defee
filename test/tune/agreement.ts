import { expect } from "vitest";
import { renderRecommendation } from "../../src/cli/tables/tune.ts";
import type { Recommendation } from "../../src/library/tuning/index.ts";

/** Checks that the fields of a recommendation agree with each other, and with its text. */
export function expectAgreement(advice: Recommendation): void {
  const { remedy, decision, changes, guesses, apply, workers, inputs } = advice;
  const text = renderRecommendation(advice).replaceAll(/\s+/g, " ");
  expect(renderRecommendation(advice, true)).not.toMatch(/NaN|undefined|Infinity|null/);
  expect(text).toMatch(/Wait\b.*: .*Calls\b.*: /);

  const ofWorkers = changes.find(({ setting }) => setting === "workers");
  if (ofWorkers) expect(ofWorkers, text).toMatchObject({ from: inputs.workers?.value, to: workers });
  if (remedy === "add-workers") expect(apply === null, text).toBe(advice.conditionalChanges.length > 0);
  for (const change of advice.conditionalChanges) expect(text).not.toContain(change.apply.split("  ")[0]);
  if (remedy === "go-back") expect([advice.comparison?.result, changes.length > 0], text).toEqual(["worse", true]);
  if (remedy === "lengthen-interval") expect(changes.length + guesses.length, text).toBeGreaterThan(0);
  if (remedy === null || decision === "keep") expect(apply, text).toBeNull();
  for (const change of changes) {
    expect(change.to, text).not.toBe(change.from);
    expect(apply, text).toContain(change.apply);
    expect(text).toContain(change.apply.replaceAll(/\s+/g, " "));
  }
  for (const guess of guesses) expect(text).toContain(guess.text);
  expectGoalsAgree(advice, text);
}

function expectGoalsAgree({ goals, wait, remedy, state }: Recommendation, text: string): void {
  for (const { name, target, result, reason } of goals) {
    expect(text).toMatch(new RegExp(`--${name} \\S+ ${result === "not-checked" ? "wasn't checked" : `is ${result}`}`));
    if (result === "not-checked") expect(reason, text).not.toBe("");
    if (name === "max-wait" && result === "met") expect(wait?.worstSeconds, text).toBeLessThanOrEqual(target);
    if (name === "repair-within" || result !== "missed") continue;
    expect(remedy, text).not.toBeNull();
    expect(["keeps-up", "idle"], text).not.toContain(state);
  }
}
