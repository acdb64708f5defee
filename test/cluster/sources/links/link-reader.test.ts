import { beforeEach, expect, it } from "vitest";
import { LinkReader } from "../../../../src/cluster/sources/links/link-reader.ts";
import { ApiError, type KubeClient, type Resource, type ServedTypes } from "../../../../src/library/kube/index.ts";
import { VirtualClock } from "../../../../src/testing/index.ts";
import { grant } from "../../../controllers/roles.ts";

const WIDGET = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets", namespaced: true };
const SERVED: ServedTypes = { types: [{ ...WIDGET, verbs: ["list", "watch"], hasStatus: true }], unread: [] };
const KINDS = ["clusterrolebindings", "clusterroles", "rolebindings", "roles", "customresourcedefinitions"];

let clock: VirtualClock;
let reader: LinkReader;
/** By default, it serves the roles that let `alpha` write the status of Widgets. */
let server: { lists: string[]; error?: Error; objects?: readonly object[] };

beforeEach(() => {
  clock = new VirtualClock();
  server = { lists: [] };
  const client = { quiet: () => ({ list }) } as unknown as KubeClient;
  reader = new LinkReader({ client, namespaces: [], env: { clock } });
});

async function* list(resource: Resource) {
  server.lists.push(resource.resource);
  if (server.error) throw server.error;
  const objects = (server.objects ?? grant("alpha", "widgets/status")) as { kind: string }[];
  yield { items: objects.filter(({ kind }) => kind === resource.kind).map((json) => resource.read?.(json)) };
}

async function refreshAfter(minutes: number): Promise<string[]> {
  await clock.advance(minutes * 60_000);
  await reader.refresh(new AbortController().signal);
  return server.lists.splice(0);
}

it("lists each kind once when types or workloads change, at most every ten minutes", async () => {
  reader.noteWorkload();
  expect(await refreshAfter(0)).toEqual([]);
  reader.setTypes([WIDGET], SERVED);
  expect(await refreshAfter(0)).toEqual(KINDS);
  expect(reader.links.types).toEqual({
    "example.com/Widget": {
      name: "widgets.example.com",
      byName: ["ops/alpha"],
      byGroup: [],
      clusterWide: ["ops/alpha"],
      releases: [],
    },
  });
  reader.noteWorkload();
  expect(await refreshAfter(9)).toEqual([]);
  expect(await refreshAfter(1)).toEqual(KINDS);
  reader.setTypes([WIDGET], SERVED);
  expect(await refreshAfter(60)).toEqual([]);
});

it.each([
  [[], undefined],
  [["shop"], ["shop"]],
])("with the namespaces %j, limits its permissions to %j", async (namespaces, expected) => {
  const client = { quiet: () => ({ list }) } as unknown as KubeClient;
  reader = new LinkReader({ client, namespaces, env: { clock } });
  reader.setTypes([WIDGET], SERVED);
  await refreshAfter(0);
  expect(reader.links.statusRights?.namespaces).toEqual(expected);
});

it("lists them every 90 seconds while a program is in trouble, and no longer", async () => {
  reader.setTypes([WIDGET], SERVED);
  await refreshAfter(0);
  expect(await refreshAfter(1)).toEqual([]);
  reader.noteTrouble();
  expect(await refreshAfter(0)).toEqual([]);
  expect(await refreshAfter(0.5)).toEqual(KINDS);
  expect(await refreshAfter(60)).toEqual([]);
});

it.each([
  ["nothing replaces it", [], { byName: ["ops/alpha"], revoked: ["ops/alpha"] }],
  ["another account gets it", grant("beta", "widgets/status"), { byName: ["ops/beta"], revoked: undefined }],
  ["it is restored", grant("alpha", "widgets/status"), { byName: ["ops/alpha"], revoked: undefined }],
])("links an account that has lost its permission, if %s", async (_, objects, expected) => {
  reader.setTypes([WIDGET], SERVED);
  await refreshAfter(0);
  for (const next of [[], objects]) {
    server.objects = next;
    await refreshAfter(2);
    reader.noteTrouble();
    expect(await refreshAfter(0)).toEqual(KINDS);
  }
  const { byName, revoked } = reader.links.types["example.com/Widget"] ?? {};
  expect({ byName, revoked }).toEqual(expected);
});

it.each([
  [503, "ServiceUnavailable", undefined, ["example.com/Widget"]],
  [403, "Forbidden", "listing clusterrolebindings is forbidden", []],
])("after a list that fails with %i %s, the problem is: %s", async (code, reason, problem, types) => {
  reader.setTypes([WIDGET], SERVED);
  await refreshAfter(0);
  server.error = new ApiError({ status: code, reason, message: reason, remedy: "wait" });
  reader.noteWorkload();
  await refreshAfter(10);
  expect(reader.links.problem).toBe(problem);
  expect(Object.keys(reader.links.types)).toEqual(types);
});

it("names the type of an account while its group is not served", async () => {
  reader.noteWorkload();
  reader.setTypes([], { types: [], unread: [] });
  await refreshAfter(0);
  expect(reader.links.lostTypes).toEqual({ "ops/alpha": "widgets.example.com" });
  reader.setTypes([WIDGET], SERVED);
  expect(reader.links.lostTypes).toEqual({});
  expect(await refreshAfter(0)).toEqual(KINDS);
  expect(reader.links.lostTypes).toBeUndefined();
});

it("takes no type for lost whose group cannot be discovered", async () => {
  reader.noteWorkload();
  reader.setTypes([], { types: [], unread: [{ apiVersion: "example.com/v1", error: new Error("503") }] });
  expect(await refreshAfter(0)).toEqual(KINDS);
  expect(reader.links.lostTypes).toBeUndefined();
});
