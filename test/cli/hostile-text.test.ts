import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { main } from "../../src/cli/index.ts";
import type { CachesReport } from "../../src/library/status/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { folderOf } from "../cluster/sources/files.ts";
import { memoryTerminal } from "./memory-terminal.ts";
import { stalewatch } from "./run-command.ts";

/** Clears the screen, reverses the rest of the line, and hides two letters. */
const HOSTILE = "\u001b[2J\u009b31m\u202egnp\u2066\u200f\u061c\u200b\u{e0041}\u2028";

const NAME = `cache${HOSTILE}`;

/** Text that a terminal shows as it is. Only line breaks are allowed. */
// oxlint-disable-next-line no-control-regex -- control characters are what must not be there
const VISIBLE = /^[^\u0000-\u0009\u000b-\u001f\u007f-\u009f\p{Cf}\p{Zl}\p{Zp}]*$/u;

const target = createServer((_request, response) => {
  const labels = `name="${NAME}",group="batch",version="v1",resource="jobs"`;
  response.setHeader("content-type", "text/plain").end(`informer_store_resource_version{${labels}} 1\n`);
});

let cluster: EmbeddedCluster;
beforeAll(async () => {
  target.listen(0, "127.0.0.1");
  await once(target, "listening");
  cluster = await EmbeddedCluster.start({ http: true });
  const job = cluster.objects.create(resources.jobs, {
    metadata: { name: "a" },
    spec: { suspend: false, template: { spec: { containers: [] } } },
  });
  const owner = { apiVersion: "batch/v1", kind: "Job", name: "a", uid: job.metadata.uid, controller: true };
  const waiting = { reason: "ImagePullBackOff", message: `no such image ${HOSTILE}` };
  cluster.objects.create(resources.pods, {
    metadata: { name: "a-x", labels: { "batch.kubernetes.io/job-name": "a" }, ownerReferences: [owner] },
    spec: { containers: [{ name: "main", image: `registry.example/${HOSTILE}` }] },
    status: {
      phase: "Pending",
      startTime: "2026-01-02T03:04:05Z",
      containerStatuses: [{ name: "main", state: { waiting } }],
    },
  });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  target.closeAllConnections();
  target.close();
});

function flags(): string[] {
  const folder = folderOf({ kubeconfig: cluster.kubeconfig() });
  const { port } = target.address() as AddressInfo;
  return [`--kubeconfig=${folder}/kubeconfig`, `--target=other=http://127.0.0.1:${port}`];
}

async function read(url: string): Promise<string> {
  return await (await fetch(url, { headers: { connection: "close" } })).text();
}

describe("characters that a terminal obeys or hides are escaped", () => {
  it.each(["table", "json", "yaml"])("by stalewatch jobs as %s", async (format) => {
    const [kubeconfig = ""] = flags();
    const { out } = await stalewatch("jobs", kubeconfig, `--output=${format}`);
    expect(out).toContain("registry.example");
    expect(out).toMatch(VISIBLE);
  });

  it.each(["table", "json", "yaml"])("by stalewatch lag as %s", async (format) => {
    const terminal = { ...memoryTerminal(), interactive: true };
    const stop = new AbortController();
    const argv = ["lag", ...flags(), "--for=1h", `--output=${format}`];
    const running = main(argv, { terminal, signal: stop.signal });
    await expect.poll(() => terminal.stderr()).toContain("of 5 caches"); // four are its own
    stop.abort();
    await running;
    const out = terminal.stdout();
    expect(out).toMatch(VISIBLE);
    // Programs get the exported name.
    if (format === "table") expect(out).toContain("cache\\x1b[2J");
    else expect((parse(out) as CachesReport).caches.map(({ name }) => name)).toContain(NAME);
  });

  it.concurrent.for(["json", "text"])("by the listeners and the %s log of the sidecar", async (format, { expect }) => {
    const terminal = memoryTerminal();
    const stop = new AbortController();
    const ports = ["metrics", "health-probe", "status"].map((name) => `--${name}-bind-address=127.0.0.1:0`);
    const running = main(["run", ...flags(), ...ports, `--log-format=${format}`], { terminal, signal: stop.signal });
    const urlOf = async (listener: string): Promise<string> => {
      const line = await terminal.whenErr(new RegExp(`listener"?[=:]"?${listener}`));
      return /http:[^"\s]*/.exec(line)?.[0] ?? "";
    };
    const metrics = `${await urlOf("metrics")}/metrics`;
    const api = `${await urlOf("status")}/api/v1`;
    await terminal.whenErr(/Object is stuck/);
    await expect.poll(() => read(metrics)).toContain('name="cache');
    const pages = await Promise.all([metrics, `${api}/jobs`, `${api}/caches`, `${api}/targets`].map(read));
    for (const page of pages) expect(page).toMatch(VISIBLE);
    const { findings } = JSON.parse(pages[1] ?? "") as JobsReport;
    expect(findings[0]?.message).toContain("registry.example");
    const { caches } = JSON.parse(pages[2] ?? "") as CachesReport;
    expect(caches.map(({ name }) => name)).toContain(NAME);
    stop.abort();
    expect(await running).toBe(0);
    expect(terminal.stderr()).toMatch(VISIBLE);
  });
});
