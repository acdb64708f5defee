import { X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import { findFacts } from "../../../../src/race/trial/play/facts/kinds.ts";
import { start, workload } from "./simulated-cluster.ts";

const NAMESPACES = "/api/v1/namespaces";
const SHOP = `${NAMESPACES}/shop`;
const ACCOUNT = `${SHOP}/serviceaccounts/default`;
const AUTHORITY = `${SHOP}/configmaps/kube-root-ca.crt`;
const HELD = { finalizers: ["example.com/a"] };
const RELEASE = { metadata: { finalizers: null } };

async function startShop(metadata = {}, options = {}) {
  const cluster = await start(options);
  await cluster.send("POST", NAMESPACES, { metadata: { name: "shop", ...metadata } }, 0);
  const exists = async () => (await cluster.names(NAMESPACES)).includes("shop");
  return { ...cluster, exists };
}

describe("a new namespace", () => {
  it("has its account and a certificate at once", async () => {
    const { get } = await startShop();
    expect((await get(ACCOUNT)).kind).toBe("ServiceAccount");
    expect(new X509Certificate((await get(AUTHORITY)).data["ca.crt"]).ca).toBe(true);
  });

  it("lets someone create the account, but only once", async () => {
    const { send, get, program } = await startShop();
    const account = { metadata: { name: "default" }, imagePullSecrets: [{ name: "a" }] };
    await send("POST", `${SHOP}/serviceaccounts`, account);
    expect(await get(ACCOUNT)).toMatchObject(account);
    expect((await program.send("POST", `${SHOP}/serviceaccounts`, account)).status).toBe(409);
  });

  it.each([
    ["kube-root-ca.crt", []],
    ["other", ["created", "deleted"]],
  ])("has a ConfigMap %s that gives the facts %j", async (name, kinds) => {
    const { send, history } = await startShop();
    await send("POST", `${SHOP}/configmaps`, { metadata: { name } });
    await send("DELETE", `${SHOP}/configmaps/${name}`);
    expect(findFacts(history).flatMap(({ kind, resource }) => (resource === "configmaps" ? kind : []))).toEqual(kinds);
  });
});

describe("a deleted namespace", () => {
  it("goes after its content, the youngest first", async () => {
    const { send, life, exists, program } = await startShop();
    await send("POST", `${SHOP}/secrets`, { metadata: { name: "old" } });
    await send("POST", "/apis/apps/v1/namespaces/shop/statefulsets", workload());
    await send("POST", `${SHOP}/events`, { metadata: { name: "unrecorded" } });
    await send("DELETE", SHOP);
    expect(await exists()).toBe(false);
    expect(life(`${SHOP}/pods/web-0`).deletedAt).toBeLessThan(life(`${SHOP}/secrets/old`).deletedAt);
    expect(life(`${SHOP}/pods/web-0`).removedAt).toBeLessThan(life(SHOP).removedAt);
    for (const path of [ACCOUNT, `${SHOP}/events/unrecorded`])
      expect((await program.send("GET", path)).status).toBe(404);
  });

  it.each([
    ["its content", {}, HELD, `${SHOP}/secrets/a`],
    ["itself", HELD, {}, SHOP],
  ])("waits for a finalizer of %s", async (_, ofNamespace, ofContent, path) => {
    const { send, exists } = await startShop(ofNamespace);
    await send("POST", `${SHOP}/secrets`, { metadata: { name: "a", ...ofContent } });
    await send("DELETE", SHOP);
    expect(await exists()).toBe(true);
    await send("PATCH", path, RELEASE);
    expect(await exists()).toBe(false);
  });

  it.each([
    ["NamespaceContentRemaining", true],
    ["example.com/Billed", false],
  ])("is left to a program that writes the condition %s: %s", async (type, stays) => {
    const { send, exists } = await startShop();
    await send("DELETE", SHOP, undefined, 0);
    await send("PATCH", `${SHOP}/status`, { status: { conditions: [{ type, status: "True" }] } });
    expect(await exists()).toBe(stays);
  });
});
