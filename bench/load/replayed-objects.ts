// Serves many copies of one object over TLS, as a list and a watch, and prints a line when it is ready. Arguments: the path to which it
// writes its kubeconfig, a file with the object, and the number of copies. The command "COUNT RATE" changes COUNT objects in turn, at
// RATE per second or, for 0, as fast as the client reads.
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { Authority } from "../../test/real/harness/authority.ts";
import { MARKS } from "./informer-objects.ts";

const PER_OWNER = 10;
const NAMESPACES = 50;
const NODES = 500;

const [kubeconfig = "", file = "", countText = ""] = process.argv.slice(2);
const count = Number(countText);
const original = JSON.parse(readFileSync(file, "utf8")) as {
  apiVersion: string;
  kind: string;
  metadata: Record<string, unknown>;
};
const { apiVersion, kind } = original;
const marked = { ...original, metadata: { ...original.metadata, uid: "@uid@", resourceVersion: "@version@" } };
const marks = new RegExp(`(@uid@|@version@|\\d{4}-\\d\\d-\\d\\dT[\\d:]{8}Z|${Object.values(MARKS).join("|")})`);
/** Every second part is replaced in each copy. */
const parts = JSON.stringify(marked).split(marks);
let version = count;
let watch: ServerResponse | undefined;

function copy(index: number, atVersion: number): string {
  const owner = Math.floor(index / PER_OWNER);
  const hash = createHash("sha256").update(String(index)).digest("hex");
  const values: Record<string, string> = {
    "@uid@": uidOf(hash),
    "@version@": String(atVersion),
    [MARKS.owner]: `export-${owner}`,
    [MARKS.ownerUid]: uidOf(createHash("sha256").update(`owner ${owner}`).digest("hex")),
    [MARKS.suffix]: index.toString(36).padStart(5, "x"),
    [MARKS.namespace]: `team-${owner % NAMESPACES}`,
    [MARKS.node]: `node-${index % NODES}.eu-west-1.example`,
    [MARKS.hostIP]: `10.0.${(index % NODES) >> 8}.${(index % NODES) & 255}`,
    [MARKS.podIP]: `10.1.${index >> 8}.${index & 255}`,
    [MARKS.id]: hash,
  };
  const time = (at: number): string =>
    `${new Date(1.8e12 + (atVersion * 7 + (at % 5)) * 1_000).toISOString().slice(0, 19)}Z`;
  return parts.map((part, at) => (at % 2 === 0 ? part : (values[part] ?? time(at)))).join("");
}

function isWatched(): boolean {
  return watch?.closed === false;
}

function uidOf(hash: string): string {
  return hash.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, "$1-$2-$3-$4-$5");
}

async function send(response: ServerResponse, text: string): Promise<void> {
  if (!response.write(text)) await once(response, "drain");
}

/** A request for metadata gets an empty list from the past, which proves nothing about a cache. */
async function list(response: ServerResponse, isMetadata: boolean): Promise<void> {
  const head = { kind: `${kind}List`, apiVersion, metadata: { resourceVersion: isMetadata ? "" : String(count) } };
  await send(response, `${JSON.stringify(head).slice(0, -1)},"items":[`);
  for (let index = 0; index < (isMetadata ? 0 : count); index += 1) {
    const item = copy(index, index + 1);
    // The items of a built-in type have no kind.
    await send(response, (index > 0 ? "," : "") + item.replace('"kind":"Pod","apiVersion":"v1",', ""));
  }
  response.end("]}");
}

const authority = new Authority(dirname(kubeconfig));
const server = createServer(authority.issue("kube-apiserver"), (request, response) => {
  response.writeHead(200, { "content-type": "application/json" });
  response.flushHeaders();
  if (request.url === "/livez") response.end("ok");
  else if (!request.url?.includes("watch=true")) void list(response, /Partial/.test(request.headers.accept ?? ""));
  // A second watch is a trial of ours, which must not take any events.
  else if (isWatched()) response.end();
  else watch = response;
});
await once(server.listen(0, "127.0.0.1"), "listening");
const cluster = {
  server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
  "certificate-authority": authority.ca.certFile,
};
writeFileSync(
  kubeconfig,
  JSON.stringify({
    clusters: [{ name: "a", cluster }],
    users: [{ name: "a", user: { token: "a" } }],
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    "current-context": "a",
  }),
);
console.log("{}");

for await (const line of createInterface({ input: process.stdin })) {
  const [events = 0, rate = 0] = line.split(" ").map(Number);
  const startedAt = performance.now();
  for (let sent = 0; sent < events; sent += 1) {
    while (!isWatched()) await setTimeout(10);
    const earlyMs = rate > 0 ? startedAt + (1_000 * sent) / rate - performance.now() : 0;
    if (earlyMs > 0) await setTimeout(earlyMs);
    await send(watch as ServerResponse, `{"type":"MODIFIED","object":${copy(version % count, (version += 1))}}\n`);
  }
}
process.exit();
