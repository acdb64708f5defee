import * as fc from "fast-check";
import { expect, test } from "vitest";
import { seededRandom } from "../../../src/library/base/index.ts";
import { Informer } from "../../../src/library/cache/index.ts";
import { KubeClient, type Resource, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";
import { HistoryPlayer, histories, type History, REPLICAS, snapshot } from "./histories.ts";
import { Observer, text } from "./observer.ts";
import { UnreliableTransport } from "./unreliable-transport.ts";

/** More requests within about 20 minutes of virtual time would mean a busy loop. */
const MAX_REQUESTS = 250;

async function follow(history: History): Promise<void> {
  const resource = { ...resources.configMaps, protobuf: history.protobuf } as unknown as Resource;
  const clock = new VirtualClock();
  const cluster = await EmbeddedCluster.start({
    clock,
    replicas: REPLICAS,
    ...(history.largeVersions ? { baseVersion: 9_007_199_254_740_990n } : {}),
  });
  const transport = new UnreliableTransport(cluster.transport({ replica: () => player.replica }));
  transport.rejectsWatchList = history.paged;
  const player = new HistoryPlayer({ cluster, transport, resource, selected: history.selected });
  const env = { clock, random: seededRandom(7) };
  const informer = new Informer({
    client: new KubeClient({ transport, env }),
    resource,
    env,
    ...(history.selected ? { scope: { labelSelector: "lit=yes" } } : {}),
  });
  const observer = new Observer(informer, player);
  const stop = new AbortController();
  const running = informer.run({ signal: stop.signal });
  const half = Math.ceil(history.steps.length / 2);
  await player.play(history.steps.slice(0, half));
  observer.addHandler();
  await player.play(history.steps.slice(half));
  await player.heal();

  const expected = text(player.state);
  expect(text(snapshot(informer.lister.list())), "the cache equals the API server").toBe(expected);
  for (const copy of observer.copies) {
    expect(text(copy.state), "every handler received the final state of each object").toBe(expected);
    expect(copy.violations).toEqual([]);
  }
  expect(observer.violations).toEqual([]);
  expect(transport.requests).toBeLessThan(MAX_REQUESTS);
  stop.abort();
  await running;
  await clock.advance(0);
  expect(transport.openWatches).toBe(0);
  await cluster[Symbol.asyncDispose]();
  expect(clock.waitingTimers).toBe(0);
}

test("caches and event handlers end with the state of the API server, whatever failed before", async () => {
  await fc.assert(fc.property(histories, follow), {
    numRuns: trials({ quick: 100, full: 10_000 }),
  });
});
