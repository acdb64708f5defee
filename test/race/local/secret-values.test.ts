// No value of a Secret leaves a trial, and ordinary words stay readable. All credentials are made up.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { main } from "../../../src/cli/index.ts";
import { SecretValues } from "../../../src/race/local/index.ts";
import { keepingSecrets } from "../../../src/race/local/secret-traffic.ts";
import { bodyOf } from "../../../src/race/trial/index.ts";
import { readBody } from "../../../src/library/kube/index.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { deployment, namespaced } from "../installations.ts";

const VALUE = "wq7Lm2xV9rT4";

function secretsOf(...values: readonly string[]): SecretValues {
  const secrets = new SecretValues();
  for (const value of values) secrets.add(Buffer.from(value));
  return secrets;
}

describe("the value of a Secret", () => {
  it.each([
    [VALUE, `starting with ${VALUE}x`, "starting with ***x"],
    [VALUE, `got ${btoa(VALUE)}`, "got ***"],
    [`${VALUE}\n`, `got ${VALUE}`, "got ***"],
    ["hunter", "map[login:[104 117 110 116 101 114]]", "map[login:***]"],
    ["open sesame/1", "GET /open%20sesame%2F1", "GET /***"],
    ['a"b<c>d"e', String.raw`got a\"b\u003cc\u003ed\"e and a\\\"b<c>d\\\"e`, "got *** and ***"],
    ["first line\nsecond line", "got first line\nsecond line", "got ***\n***"],
    [`host: db\nlogin: ${VALUE}`, `refused ${VALUE} of db`, "refused *** of db"],
    ["5432", 'Secret {"data":{"port":5432,"user":"ann"}}', 'Secret {"data":{"port":***,"user":"***"}}'],
    ["two words", "password=two words", "password=***"],
    ["hunter", "--login=hunter --as hunter {'as': 'hunter'}", "--login=*** --as *** {'as': '***'}"],
  ])("%j in %j is masked", (value, text, expected) => {
    expect(secretsOf(value).mask(text)).toBe(expected);
  });

  it("is masked whole if it overlaps with another", () => {
    expect(secretsOf("abcd1234", "abcd1234efgh", "efgh5678").mask("a abcd1234efgh5678 b")).toBe("a *** b");
  });

  it.each([
    ["postgres", 'created pods/postgres for postgres, name=postgres-0, {"postgres":1}'],
    ["5432", "after 5432 ms, version=54321"],
    ["true", "ready=true"],
    ["app", "name=app"],
    ["", "name="],
    ["endpoint: db\nprotocol: postgresql", "the endpoint speaks postgresql"],
  ])("%j leaves %j as it is", (value, text) => {
    expect(secretsOf(value).mask(text)).toBe(text);
  });

  it("is masked outside the name of an object if it looks random", () => {
    const secrets = secretsOf("wq7lm2xv9rt4");
    secrets.addNames("pods", { name: "wq7lm2xv9rt4" });
    expect(secrets.mask("created pods/wq7lm2xv9rt4 with wq7lm2xv9rt4")).toBe("created pods/wq7lm2xv9rt4 with ***");
  });

  it.each([
    ["orders-db-x7k2p", "created pods/orders-db-x7k2p."],
    ["orders-db-x7k2p", "created pods/orders-db-*: 2 instead of 1"],
    ["x7k2p-orders-db", "created pods/*-orders-db"],
    ["orders-db", "cannot reach orders-db.shop.svc:5432"],
    ["old-orders-db", "deleted pods/old-orders-db"],
    ["shop:orders-db", "created roles/shop:orders-db"],
    ["orders-db", "2 instead of 1 (extra: orders-db)"],
  ])("stays in the name %s in %j, if an object has that name", (name, text) => {
    const secrets = secretsOf("orders-db");
    secrets.addNames("pods", { name: "other" });
    expect(secrets.mask(text)).toBe(text.replace("orders-db", "***"));
    secrets.addNames("pods", { name });
    expect(secrets.mask(text)).toBe(text);
    expect(secrets.mask("database=orders-db user:orders-db")).toBe("database=*** user:***");
  });

  it("stays in the name of a type", () => {
    const secrets = secretsOf("example.com");
    secrets.addNames("tasks.example.com", { name: "a" });
    expect(secrets.mask("tasks.example.com/a calls example.com")).toBe("tasks.example.com/a calls ***");
  });

  it("does not hide the name behind which another credential is", () => {
    expect(secretsOf("password").mask('{"password":"hunter"}')).toBe('{"password":"***"}');
  });
});

describe("a trial", () => {
  const SECRETS = "/api/v1/namespaces/a/secrets";
  const stored = { data: { login: btoa(VALUE) } };

  async function textAfter(path: string, sent: unknown, response: unknown): Promise<string> {
    const secrets = new SecretValues();
    const text = `${JSON.stringify(response)}\n`;
    const exchange = () => Promise.resolve({ status: 200, headers: {}, body: bodyOf(Buffer.from(text)) });
    const setup = keepingSecrets({ openCluster: () => Promise.resolve({ transport: { exchange } }) }, secrets);
    const { transport } = await setup.openCluster();
    const { body } = await transport.exchange({ path, headers: {}, body: JSON.stringify(sent) });
    expect(Buffer.from(await readBody(body, 1_000)).toString()).toBe(text);
    return secrets.mask(VALUE);
  }

  it.each([
    ["a refused write", "", { stringData: { login: VALUE } }, {}],
    ["data that is not encoded", "", { data: { login: `${VALUE}:` } }, {}],
    ["a JSON patch", "/b", [{ op: "add", path: "/data/login", value: btoa(VALUE) }], {}],
    ["a JSON patch of all keys", "/b", [{ op: "add", path: "/data", value: stored.data }], {}],
    ["a response", "/b", undefined, stored],
    ["a list", "", undefined, { items: [stored] }],
    ["a watch", "?watch=true", undefined, { type: "ADDED", object: stored }],
  ])("knows the values in %s, but only of Secrets", async (_, rest, sent, response) => {
    expect(await textAfter(SECRETS + rest, sent, response)).toBe("***");
    expect(await textAfter(`/api/v1/namespaces/a/configmaps${rest}`, sent, response)).toBe(VALUE);
  });

  it("masks what the program has printed, in the error and in --artifacts", async () => {
    const container = { envFrom: [{ secretRef: { name: "db" } }] };
    const items = [{ ...namespaced("Secret", "db"), ...stored }, deployment(container)];
    const folder = folderOf({ "install.json": JSON.stringify({ kind: "List", items }) });
    const flags = ["--install", join(folder, "install.json"), "--scenario", "true", "--artifacts", folder];
    const terminal = memoryTerminal({ PATH: folder });
    const signal = new AbortController().signal;
    expect(await main(["race", ...flags, "--", "/bin/sh", "-c", "echo got $login"], { terminal, signal })).toBe(1);
    expect(terminal.stderr()).toContain("got ***");
    expect(readFileSync(join(folder, "run-01.log"), "utf8")).toContain("got ***");
  });

  it("still names an object that a Secret names too", async () => {
    const secrets = secretsOf("shop-db-rw", "shop-db-pw");
    const mirror = {
      onChange: (listener) =>
        listener({ type: { group: "", resource: "services" }, object: { metadata: { name: "shop-db-rw" } } }),
    };
    await keepingSecrets({ startProgram: () => Promise.resolve() }, secrets).startProgram({}, { mirror });
    expect(secrets.mask("created services/shop-db-rw with shop-db-pw")).toBe("created services/shop-db-rw with ***");
  });
});
