import { expect, it } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { start } from "../controller/watch-scene.ts";

const { jobs } = resources;

// client-node 2 starts a new watch after 30 s without data.
it.each([
  [true, {}],
  [false, {}],
  [false, { labelSelector: "!hidden" }],
])("200 idle caches send at most two requests a minute each (bookmarks: %s, %j)", async (sends, selector) => {
  const namespaces = Array.from({ length: 200 }, (_, index) => `team-${index}`);
  await using scene = await start("Manager", { namespaces, ...selector });
  scene.faults.withholdBookmarks(jobs, !sends);
  for (let minute = 0; minute < 30; minute += 1) {
    scene.cluster.objects.create(resources.namespaces, { metadata: { name: `other-${minute}` } });
    await scene.advance(60);
  }
  expect(scene).toMatchObject({ lines: [], lists: 0 });
  expect(scene.requests / 30 / namespaces.length).toBeLessThanOrEqual(2);
});
