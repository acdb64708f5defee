import { expect, test } from "vitest";
import { cacheMetrics, headCounters, Informer } from "../../../src/library/cache/index.ts";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";
import { VirtualClock } from "../../../src/testing/index.ts";
import { things } from "./rig.ts";
import { added, bookmark, ScriptedServer } from "./scripted-server.ts";

const series = '{name="stalewatch",group="",version="v1",resource="things"}';

async function scraped(meter: PrometheusMeter): Promise<string[]> {
  return (await meter.scrape()).body.toString().split("\n");
}

test("exports the last 15 digits of the resourceVersion under both names while the informer runs", async () => {
  const meter = new PrometheusMeter({ catalog: cacheMetrics, processMetrics: false });
  const clock = new VirtualClock();
  const server = new ScriptedServer();
  const informer = new Informer({ client: server, resource: things, env: { meter, clock } });
  const stop = new AbortController();
  const running = informer.run({ signal: stop.signal });
  await clock.advance(0);
  expect(await scraped(meter)).toContain(`store_resource_version${series} 0`);
  server.lastWatch.send(added("a", 3), bookmark("9123456789012345678", true));
  await clock.advance(0);
  const lines = await scraped(meter);
  expect(lines).toContain(`store_resource_version${series} 456789012345678`);
  expect(lines).toContain(`informer_store_resource_version${series} 456789012345678`);
  expect(lines).toContain(`informer_queued_items${series} 0`);
  expect(lines).toContain(`informer_processing_latency_seconds_count${series} 1`);
  server.lastWatch.send(bookmark("odd"));
  await clock.advance(0);
  expect(await scraped(meter)).toContain(`store_resource_version${series} 456789012345678`);
  stop.abort();
  await running;
  expect((await scraped(meter)).filter((line) => line.startsWith("store_resource_version{"))).toEqual([]);
});

test.each([
  [true, {}, 'cache_namespace="",label_selector="",field_selector=""'],
  [true, { namespace: "shop" }, 'cache_namespace="shop",label_selector="",field_selector=""'],
  [false, { namespace: "shop" }, 'cache_namespace="",label_selector="",field_selector=""'],
  [true, { labelSelector: "a in (b,c)" }, 'cache_namespace="",label_selector="a in (b,c)",field_selector=""'],
  [true, { fieldSelector: "metadata.name=a" }, 'cache_namespace="",label_selector="",field_selector="metadata.name=a"'],
])("exports the scope while the informer runs: namespaced %s, %j", async (namespaced, scope, labels) => {
  const meter = new PrometheusMeter({ catalog: cacheMetrics, processMetrics: false });
  const clock = new VirtualClock();
  const resource = { ...things, namespaced };
  const informer = new Informer({ client: new ScriptedServer(), resource, scope, env: { meter, clock } });
  const scopes = async () => (await scraped(meter)).filter((line) => line.startsWith("stalewatch_cache_scope_info{"));
  expect(await scopes()).toEqual([]);
  const stop = new AbortController();
  const running = informer.run({ signal: stop.signal });
  await clock.advance(0);
  expect(await scopes()).toEqual([`stalewatch_cache_scope_info${series.slice(0, -1)},${labels}} 1`]);
  stop.abort();
  await running;
  expect(await scopes()).toEqual([]);
});

test("exports every series with a closed label set as 0 from the start", async () => {
  const meter = new PrometheusMeter({ catalog: cacheMetrics, processMetrics: false });
  new Informer({ client: new ScriptedServer(), resource: things, env: { meter } }).superviseWatches(0);
  headCounters(meter, things);
  const lines = await scraped(meter);
  for (const { name, labels } of cacheMetrics) {
    for (const [label, values] of Object.entries(labels)) {
      for (const value of values === "open" ? [] : values) {
        const series = lines.filter((line) => line.startsWith(`${name}{`) && line.includes(`${label}="${value}"`));
        expect(series, `${name} ${label}=${value}`).not.toHaveLength(0);
        expect(series.filter((line) => !line.endsWith(" 0"))).toEqual([]);
      }
    }
  }
});
