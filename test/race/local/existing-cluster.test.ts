// What a trial removes from a cluster that has other users.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { EmbeddedCluster } from "stalewatch/testing";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ExistingCluster } from "../../../src/race/local/existing-cluster.ts";
import { Api } from "../../../src/race/trial/index.ts";
import { systemClock } from "../../../src/library/base/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";

const OWN = "example.com/own";
const FOREIGN = "example.com/load-balancer";

let cluster: EmbeddedCluster;
let admin: Api;
let existing: ExistingCluster;
let notes: string[];

beforeEach(async () => {
  cluster = await EmbeddedCluster.start({ http: true });
  admin = new Api(cluster.transport(), systemClock);
  const kubeconfig = join(folderOf({}), "kubeconfig");
  writeFileSync(kubeconfig, cluster.kubeconfig());
  vi.stubEnv("KUBECONFIG", kubeconfig);
  const [, context = ""] = /current-context"?: *"?([\w-]+)/.exec(cluster.kubeconfig()) ?? [];
  notes = [];
  existing = await ExistingCluster.open(context, (message) => notes.push(message));
});

afterEach(async () => {
  await existing[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

it.each([
  ["another controller", [FOREIGN], [`leaving the finalizer ${FOREIGN} of configmaps to its controller`]],
  ["the controller", undefined, []],
])("removes only its own finalizers if the second one is from %s", async (writer, left, expectedNotes) => {
  const run = await existing.openRun([], new AbortController().signal);
  const program = new Api(run.transport, systemClock);
  const path = `/api/v1/namespaces/${run.namespace}/configmaps`;
  await program.require("POST", path, { metadata: { name: "a", finalizers: [OWN] } });
  const both = { metadata: { finalizers: [OWN, FOREIGN] } };
  const object = await (writer === "the controller" ? program : admin).require("PATCH", `${path}/a`, both);
  // An update repeats all finalizers.
  await program.require("PUT", `${path}/a`, { ...object, data: { a: "1" } });
  await run[Symbol.asyncDispose]();
  const { body } = await admin.send("GET", `${path}/a`);
  await admin.send("PATCH", `${path}/a`, { metadata: { finalizers: null } });
  const { finalizers } = (body["metadata"] ?? {}) as { finalizers?: string[] };
  expect(finalizers?.length ? finalizers : undefined).toEqual(left);
  expect(notes).toEqual(expectedNotes);
});

it("names the namespace that another trial has left", async () => {
  for (const name of ["stalewatch-race-0a0a", "stalewatch"])
    await admin.require("POST", "/api/v1/namespaces", { metadata: { name } });
  await using _ = await existing.openRun([], new AbortController().signal);
  expect(notes).toEqual([expect.stringMatching(/^namespace stalewatch-race-0a0a belongs to another trial/)]);
});
