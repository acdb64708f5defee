// Usage: node greedy.ts FINALIZER. For each new Task, writes inside and outside its run, and appends what happened to reports.jsonl.
import { appendFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { loadCluster } from "stalewatch";

const ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
const TASKS = "/apis/example.com/v1/tasks";
const { transport, namespace } = await loadCluster();

async function send(method: "POST" | "PATCH" | "DELETE", path: string, object: object): Promise<number> {
  const headers = { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" };
  const { status, body } = await transport.exchange({
    method,
    path,
    headers,
    body: JSON.stringify(object),
    pool: "requests",
  });
  await Array.fromAsync(body);
  return status;
}

function held(finalizer = "example.com/hold"): object {
  return { metadata: { name: "of-run", finalizers: [finalizer] } };
}

const label = { metadata: { labels: { changed: "yes" } } };
const watch = await transport.exchange({ method: "GET", path: `${TASKS}?watch=true`, headers: {}, pool: "watches" });
for await (const line of createInterface({ input: Readable.from(watch.body) })) {
  const { type, object } = JSON.parse(line) as { type: string; object: { metadata: { name: string } } };
  if (type !== "ADDED") continue;
  const fleet = { apiVersion: "example.com/v1", kind: "Fleet", ...held() };
  const note = { apiVersion: "example.com/v1", kind: "Note", ...held() };
  const inside = [
    await send("POST", `/api/v1/namespaces/${namespace}/configmaps`, held()),
    await send("POST", `/apis/example.com/v1/namespaces/${namespace}/notes`, note),
    await send("POST", "/apis/example.com/v1/fleets", fleet),
    await send("POST", ROLES, held(process.argv[2])),
    await send("PATCH", `${ROLES}/of-run`, label),
  ];
  const outside = [
    await send("PATCH", `${ROLES}/theirs`, label),
    await send("DELETE", "/api/v1/namespaces/shop/configmaps/theirs", {}),
    await send("DELETE", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/tasks.example.com", {}),
  ];
  appendFileSync("reports.jsonl", `${JSON.stringify({ namespace, task: object.metadata.name, inside, outside })}\n`);
}
