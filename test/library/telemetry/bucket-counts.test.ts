import { array, assert, property, constantFrom, record } from "fast-check";
import { Histogram } from "prom-client";
import { expect, test } from "vitest";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";

const buckets = [0.5, 1, 4];
const observations = array(record({ team: constantFrom("a", "b"), value: constantFrom(-1, 0, 0.5, 0.75, 1, 4, 8) }));

test("a histogram has the samples that prom-client would have, also after a series was removed", async () => {
  await assert(
    property(observations, observations, async (before, after) => {
      const meter = new PrometheusMeter({ processMetrics: false });
      const common = { name: "wait_seconds", help: "Waits.", buckets };
      const ours = meter.histogram({ ...common, type: "histogram", labels: { team: "open" }, stability: "ALPHA" });
      const theirs = new Histogram({ ...common, labelNames: ["team"], registers: [] });
      for (const round of [before, after]) {
        for (const family of [ours, theirs]) family.remove({ team: "a" });
        for (const { team, value } of round)
          for (const family of [ours, theirs]) family.labels({ team }).observe(value);
      }
      const expected = (await theirs.get()).values.map(({ metricName, labels, value }) => {
        const bound = "le" in labels ? `,le="${String(labels.le)}"` : "";
        return `${metricName}{team="${labels.team}"${bound}} ${value}`;
      });
      const lines = (await meter.scrape()).body.toString().split("\n");
      expect(lines.filter((line) => line.startsWith("wait_seconds"))).toEqual(expected);
    }),
  );
});
