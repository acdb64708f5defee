import { EmbeddedCluster } from "stalewatch/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Confinement } from "../../../src/race/local/confinement.ts";
import { Api } from "../../../src/race/trial/index.ts";
import { systemClock, type Transport } from "../../../src/library/base/index.ts";

const FLEETS = "/apis/example.com/v1/fleets";
const OWN = "/api/v1/namespaces/run/configmaps";
const OTHER = "/api/v1/namespaces/shop/configmaps";
const LABEL = { metadata: { labels: { changed: "yes" } } };

let cluster: EmbeddedCluster;
let admin: Api;
let confinement: Confinement;
let run: Api;
let refused: string[];

function named(name: string): object {
  return { metadata: { name } };
}

function confine(transport: Transport): void {
  confinement = new Confinement(new Api(transport, systemClock), "run", (request) => refused.push(request));
  run = new Api(confinement, systemClock);
}

/** Lets a test act between the API server's acceptance of a create and its response. */
function confineWith(afterCreate: () => Promise<void>): void {
  confine({
    async exchange(request) {
      const response = await admin.transport.exchange(request);
      if (request.method === "POST") await afterCreate();
      return response;
    },
    close: () => Promise.resolve(),
  });
}

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  cluster.register({ group: "example.com", version: "v1", kind: "Fleet", resource: "fleets", namespaced: false });
  admin = new Api(cluster.transport(), systemClock);
  refused = [];
  confine(admin.transport);
  for (const name of ["run", "shop"]) await admin.require("POST", "/api/v1/namespaces", named(name));
  await admin.require("POST", OTHER, named("theirs"));
  await admin.require("POST", FLEETS, named("theirs"));
});
afterEach(() => cluster[Symbol.asyncDispose]());

describe("Confinement", () => {
  it.each([OWN, FLEETS])("lets a run create, change and delete its own object in %s", async (path) => {
    await run.require("POST", path, named("mine"));
    await run.require("PATCH", `${path}/mine`, LABEL);
    await run.require("DELETE", `${path}/mine`);
    expect(refused).toEqual([]);
  });

  it.each([
    ["POST", OTHER, "configmaps in namespace shop"],
    ["PATCH", `${OTHER}/theirs`, "configmaps/theirs in namespace shop"],
    ["DELETE", `${OTHER}/theirs`, "configmaps/theirs in namespace shop"],
    ["PATCH", `${FLEETS}/theirs`, "fleets.example.com/theirs"],
    ["PUT", `${FLEETS}/theirs/status`, "fleets.example.com/theirs/status"],
    ["DELETE", `${FLEETS}/theirs`, "fleets.example.com/theirs"],
    ["DELETE", FLEETS, "fleets.example.com"],
    ["DELETE", "/api/v1/namespaces/shop", "namespaces/shop"],
    ["PUT", "/api/v1/namespaces/shop/finalize", "namespaces/shop/finalize"],
    ["POST", "/apis/apiregistration.k8s.io/v1/apiservices", "apiservices.apiregistration.k8s.io"],
    ["DELETE", `${OWN}/../../shop/configmaps/theirs`, "an unusual path"],
    ["GET", "/api/v1/namespaces/shop/secrets", "secrets in namespace shop"],
    ["GET", "/api/v1/namespaces/shop/%73ecrets", "an unusual path"],
    ["GET", "/api/v1/nodes/a/proxy/pods", "nodes/a/proxy"],
  ] as const)("refuses %s %s", async (method, path, subject) => {
    const version = cluster.currentVersion();
    const response = await run.send(method, path, method === "GET" ? undefined : LABEL);
    expect(response).toMatchObject({ status: 403, body: { kind: "Status", reason: "Forbidden" } });
    expect(refused).toEqual([`${method} ${subject}`]);
    expect(cluster.currentVersion()).toBe(version);
  });

  it("lists only the namespace of the run instead of all, and keeps the selector", async () => {
    await run.require("POST", OWN, named("mine"));
    await run.require("POST", OWN, named("unwanted"));
    const list = await run.require("GET", "/api/v1/configmaps?fieldSelector=metadata.name!%3Dunwanted");
    expect(list["items"]).toMatchObject([named("mine")]);
    expect(await run.require("GET", FLEETS)).toMatchObject({ items: [named("theirs")] });
    expect([...confinement.written.keys()]).toEqual(["configmaps"]);
  });

  it("does not own an object whose create was refused", async () => {
    expect(await run.send("POST", FLEETS, named("theirs"))).toMatchObject({ status: 409 });
    await run.require("POST", FLEETS, named("mine"));
    expect([...confinement.created.keys()]).toEqual(["fleets.example.com/mine"]);
  });

  it("does not own an object that a user has recreated", async () => {
    await run.require("POST", FLEETS, named("mine"));
    await admin.require("DELETE", `${FLEETS}/mine`);
    await admin.require("POST", FLEETS, named("mine"));
    expect(await run.send("DELETE", `${FLEETS}/mine`)).toMatchObject({ status: 403 });
  });

  it("waits for a create in progress when it closes, and accepts no further one", async () => {
    const response = Promise.withResolvers<void>();
    const accepted = Promise.withResolvers<void>();
    confineWith(() => {
      accepted.resolve();
      return response.promise;
    });
    const creating = run.send("POST", FLEETS, named("mine"));
    await accepted.promise;
    const createdAtClose = confinement.close().then(() => [...confinement.created.keys()]);
    expect(await run.send("POST", OWN, named("late"))).toMatchObject({ status: 403 });
    response.resolve();
    await creating;
    expect(await createdAtClose).toEqual(["fleets.example.com/mine"]);
    expect([...confinement.uncertain]).toEqual([]);
  });

  it("keeps the type of a create whose response is lost", async () => {
    confineWith(() => Promise.reject(new Error("connection reset")));
    await expect(run.send("POST", FLEETS, named("mine"))).rejects.toThrow("connection reset");
    expect([...confinement.uncertain]).toEqual(["fleets.example.com"]);
  });
});
