import { adviceFor } from "../../src/alerting/stale-reasons.ts";
import { ADVICE, remedyOf, STALE_REASONS, type StaleReason } from "../../src/library/cache/index.ts";

/** Returns go/stalewatch/internal/cachestate/remedies.go. */
export function goRemediesFile(): string {
  const cases = STALE_REASONS.map((reason) => `\tcase "${reason}":\n\t\treturn ${JSON.stringify(remedyOf(reason))}\n`);
  return `// SPDX-License-Identifier: Apache-2.0

// Code generated from src/library/cache/stale-reasons.ts by npm run generate. DO NOT EDIT.

package cachestate

// RemedyOf returns the remedy in the log line "Cache is stale".
func RemedyOf(reason string) string {
\tswitch reason {
${cases.join("")}\t}
\treturn ""
}
`;
}

/** Consecutive list items that start with a reason. */
const REASON_LIST = /(?:^- `[a-z_]+`: .*\n)+/m;

/** Returns a runbook with the advice for these reasons in place of its list of reasons. */
export function withReasons(page: string, reasons: readonly StaleReason[]): string {
  if (!REASON_LIST.test(page)) throw new Error("the runbook has no list of reasons: add an item such as - `late`: …");
  const items = reasons.map((reason) => `- \`${reason}\`: ${adviceFor(reason)} ${ADVICE[reason].details}\n`);
  return page.replace(REASON_LIST, () => items.join(""));
}
