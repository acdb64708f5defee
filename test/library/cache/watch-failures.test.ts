import { readFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { expect, it } from "vitest";
import { reasonOf } from "../../../src/library/cache/index.ts";
import { WatchFailures } from "../../../src/library/cache/watch-failures.ts";
import { KubeClient, loadCluster, resources } from "../../../src/library/kube/index.ts";
import { VirtualClock } from "../../../src/testing/index.ts";
import { certificate, LoopbackServer, sendJson } from "../kube/loopback-server.ts";

interface Row {
  readonly name: string;
  readonly status?: { code: number };
  readonly response?: { code: number; type: string; body: string };
  readonly fault?: string;
  readonly plugin?: string;
  readonly reason: string;
  readonly label: string;
}

const table = new URL("../../../go/stalewatch/testdata/failure-reasons.json", import.meta.url);
const rows: Row[] = JSON.parse(readFileSync(table, "utf8"));

function respond({ status, response, fault }: Row, out: ServerResponse): void {
  if (status) sendJson(out, { kind: "Status", apiVersion: "v1", status: "Failure", ...status }, status.code);
  else if (response) out.writeHead(response.code, { "content-type": response.type }).end(response.body);
  else if (fault === "closed-connection") out.destroy();
  else out.writeHead(200, { "content-type": "application/json" }).write('{"items":[', () => out.destroy());
}

it.each(rows)("$name has the reason '$reason'", async (row) => {
  await using server = await LoopbackServer.start((_, out) => respond(row, out), { tls: true });
  const trust = row.fault !== "untrusted-server" && { caData: btoa(certificate) };
  const credentials = row.plugin && { exec: { command: row.plugin, interactiveMode: "Never" } };
  const kubeconfig = {
    getClusters: () => [{ name: "a", server: server.url, ...trust }],
    getUsers: () => [{ name: "a", ...credentials }],
    getContexts: () => [{ name: "a", cluster: "a", user: "a" }],
    getCurrentContext: () => "a",
  };
  await using cluster = await loadCluster({ kubeconfig });
  const thrown = await Array.fromAsync(new KubeClient(cluster).list(resources.pods, {})).catch((error) => error);
  const failures = new WatchFailures(new VirtualClock());
  failures.add(thrown);
  expect([failures.current?.failure ?? "", reasonOf(thrown)]).toEqual([row.reason, row.label]);
});
