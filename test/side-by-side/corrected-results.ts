import { readFileSync } from "node:fs";
import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.10.0. */
export const LAST_RELEASE = "4f57944075a6fb36dc4a25ac1ee4960418b6a2d7";

/**
 * What that release got wrong, and what was removed on purpose. Each paragraph of the file has a reason after `# `, and
 * then the differences as the suite prints them.
 */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = readFileSync(
  new URL("corrected-results.txt", import.meta.url),
  "utf8",
)
  .split("\n\n")
  .flatMap((paragraph) => {
    const [heading = "", ...rows] = paragraph.trim().split("\n");
    return rows.map((row) => {
      const [line = "", ...difference] = row.split(" => ");
      return { reason: heading.slice(2), lines: [line], difference: difference.join(" => ") };
    });
  });
