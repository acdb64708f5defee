import { expect, test } from "vitest";
import { collectGauges, type MetricDefinition } from "../../../src/library/base/index.ts";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";

const size: MetricDefinition<"name"> = {
  name: "size",
  type: "gauge",
  stability: "ALPHA",
  help: "Size.",
  labels: { name: "open" },
  perObject: true,
};

function rig(definition = size) {
  const meter = new PrometheusMeter({ maxSeries: 2, processMetrics: false });
  const collector = () => {
    const wanted = new Map<string, number | undefined | Error>();
    const stop = collectGauges(meter, "sizes", (set) => {
      for (const [name, value] of wanted) {
        if (value instanceof Error) throw value;
        set(definition, { name }, value);
      }
    });
    return { wanted, stop };
  };
  const lines = async (pattern: RegExp) => (await meter.scrape()).body.toString().match(pattern) ?? [];
  const scrape = async (times = 1): Promise<string[]> => {
    for (let done = 1; done < times; done++) await meter.scrape();
    return lines(/(?<=^size\{name=").+/gm).then((found) => found.map((line) => line.replace('"} ', "=")));
  };
  return { collector, scrape, lines };
}

test("exports exactly what the last scrape set", async () => {
  const { collector, scrape } = rig();
  const { wanted, stop } = collector();
  wanted.set("a", 1).set("b", 2).set("c", Number.NaN);
  expect(await scrape(3)).toEqual(["a=1", "b=2"]);
  wanted.set("a", undefined).set("b", 3).set("c", 4);
  expect(await scrape()).toEqual(["b=3", "c=4"]);
  stop();
  expect(await scrape()).toEqual([]);
});

test("keeps the last series if the collector throws", async () => {
  const { collector, scrape } = rig();
  const { wanted } = collector();
  wanted.set("a", 1).set("b", 2);
  await scrape();
  wanted.set("a", 5).set("b", new Error("broken"));
  expect(await scrape()).toEqual(["a=1", "b=2"]);
});

test("counts a series beyond the limit at each scrape, and exports it once there is room", async () => {
  const { collector, scrape, lines } = rig();
  const { wanted } = collector();
  wanted.set("a", 1).set("b", 2).set("c", 3);
  expect(await scrape(3)).toEqual(["a=1", "b=2"]);
  wanted.delete("a");
  expect(await scrape()).toEqual(["b=2", "c=3"]);
  expect(await lines(/(?<=dropped_total\{family="size"\} )\d+/)).toContain("3");
});

test("keeps a series that another collector has stopped sharing", async () => {
  const { perObject: _, ...small } = size;
  const { collector, scrape } = rig(small);
  const [first, second] = [collector(), collector()];
  for (const { wanted } of [first, second]) wanted.set("a", 1);
  await scrape(3);
  first.stop();
  expect(await scrape()).toEqual(["a=1"]);
});
