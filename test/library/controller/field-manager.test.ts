import { expect, test } from "vitest";
import { Controller, Manager, type ManagerOptions, type ReconcileContext, resources } from "../../../src/index.ts";
import { KubeClient } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

const { configMaps } = resources;
const REF = { namespace: "default", name: "shared" };
const applying = (data: object) =>
  ({ type: "apply", body: { apiVersion: "v1", kind: "ConfigMap", metadata: REF, data } }) as const;

type Write = (write: ReconcileContext["write"]) => Promise<unknown>;

/** Release 0.2.0 has applied two keys with a raw patch. Returns the object after one write of the controller `maps`. */
interface Stored {
  readonly data: object;
  readonly metadata: { readonly managedFields: readonly { readonly manager: string }[] };
}

async function afterWrite(write: Write, options: Partial<ManagerOptions> = {}) {
  await using cluster = await EmbeddedCluster.start();
  const client = new KubeClient({ transport: cluster.transport() });
  await client.patch(configMaps, REF, applying({ kept: "old", dropped: "old" }));
  let writing: Promise<unknown> | undefined;
  const reconcile = async (context: ReconcileContext): Promise<void> => void (await (writing ??= write(context.write)));
  const controllers = [new Controller("maps", { for: configMaps, reconcile })];
  await using manager = new Manager({
    controllers,
    cluster: cluster.connect(),
    env: { clock: cluster.clock },
    ...options,
  });
  void manager.run(new AbortController());
  await cluster.settle();
  await writing;
  const { data, metadata } = cluster.objects.get(configMaps, REF) as unknown as Stored;
  return { data, managers: metadata.managedFields.map(({ manager: name }) => name).toSorted() };
}

const patch: Write = (write) => write.patch(configMaps, REF, { type: "merge", body: { data: { kept: "new" } } });
const apply: Write = (write) => write.apply(configMaps, { metadata: REF, data: { more: "new" } }, { owner: false });

test.each([
  ["patch", patch],
  ["apply", apply],
])("a controller sends its %s under its own name, or that of the option", async (_, write) => {
  expect((await afterWrite(write)).managers).toEqual(["maps", "stalewatch"]);
  expect((await afterWrite(write, { fieldManager: "billing" })).managers).toEqual(["billing", "stalewatch"]);
});

test("a raw apply patch changes and removes the fields that 0.2.0 has applied", async () => {
  const after = await afterWrite((write) => write.patch(configMaps, REF, applying({ kept: "new" })));
  expect(after).toEqual({ data: { kept: "new" }, managers: ["stalewatch"] });
});

test.each(["", "a\nb", "x".repeat(129), 1])("the field manager %j is refused", (fieldManager) => {
  const controllers = [new Controller("maps", { for: configMaps, reconcile: async () => {} })];
  const options = { controllers, fieldManager } as ManagerOptions;
  expect(() => new Manager(options)).toThrow("the Manager's fieldManager option is invalid");
});
