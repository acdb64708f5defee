import { expect, test, vi } from "vitest";
import { noopLog } from "../../../src/library/base/index.ts";
import { contentTypes } from "../../../src/library/telemetry/format.ts";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";
import { toOpenMetrics } from "../../../src/library/telemetry/to-openmetrics.ts";

test.each([
  ["# TYPE a_total counter\na_total 1\n", "# TYPE a counter\na_total 1\n"],
  ["# TYPE a counter\na 1\n", "# TYPE a unknown\na 1\n"],
  ['# note\n# HELP a An "a".\n# TYPE a untyped\na 1\n', '# HELP a An \\"a\\".\n# TYPE a unknown\na 1\n'],
  ["# TYPE a summary\na_sum 1\n\na_count 1\n", "# TYPE a summary\na_sum 1\na_count 1\n"],
])("converts %j", (text, converted) => {
  expect(toOpenMetrics(text)).toBe(converted);
});

test.each([
  ["a 1\n", "own_total", "openmetrics"],
  ["a 1\n", "own", "text"],
  ["a 1 1700000000000\n", "own_total", "text"],
  ['a{b="c",} 1\n', "own_total", "text"],
  ["a 1\n# TYPE a_total counter\na_total 1\n", "own_total", "text"],
] as const)("serves an attached %j with the counter %s as %s", async (text, name, format) => {
  const warn = vi.fn<typeof noopLog.warn>();
  const meter = new PrometheusMeter({ processMetrics: false, log: { ...noopLog, warn } });
  meter.counter({ name, type: "counter", help: "Own.", labels: {}, stability: "ALPHA" });
  meter.attach({ contentType: contentTypes.text, metrics: () => text });
  for (let scrapes = 0; scrapes < 2; scrapes += 1) {
    const { contentType, body } = await meter.scrape(contentTypes.openmetrics);
    expect(contentType).toBe(contentTypes[format]);
    expect(body.toString()).toContain(text);
  }
  expect(warn).toHaveBeenCalledTimes(format === "text" ? 1 : 0);
});
