import { expect } from "vitest";
import type { CachesReport } from "../../../../src/library/status/index.ts";
import { eventually, sampleOf, stalewatch } from "../../../real/harness/index.ts";
import { createJob, forEach, jobNames, serverVersions } from "../../../real/jobs.ts";
import type { Fault } from "./fault-bed.ts";

const JOBS = "/apis/batch/v1/namespaces/default/jobs";
const labels = { group: "batch", version: "v1", resource: "jobs" };
/** These Jobs are deleted in etcd, so no watch delivers that. */
const MISSED = jobNames(10);

/** Readiness and commands report the cause, and metrics count every failure. */
export const outage: Fault = {
  name: "API server killed, and history compacted",
  connect: "direct",
  hasTarget: false, // `lag` would add a line about it
  async prepare({ cluster }) {
    await forEach(MISSED, (name) => createJob(cluster, "default", name));
  },
  async begin({ cluster, sidecar: { sidecar } }) {
    await cluster.killApiServer();
    await forEach(MISSED, (name) => cluster.deleteFromEtcd(`jobs/default/${name}`));
    await cluster.compactEtcd();
    await eventually("readiness reports the cause", async () => {
      const { body } = await sidecar.readyz();
      return /ECONNREFUSED|refused|unreachable/.test(body) && body.includes("jobs");
    });
    const warning = new RegExp(`^warning: .*${cluster.server}.*\\n$`);
    for (const command of ["jobs", "controllers", "lag"]) {
      const { code, stdout, stderr } = await stalewatch(command, `--sidecar=${sidecar.urls.status}`, "--exit-code");
      expect.soft({ command, code, stdout, stderr }).toEqual({
        command,
        code: 1,
        stdout: expect.stringMatching(/^Cannot determine whether .*\n$/m),
        stderr: expect.stringMatching(warning),
      });
    }
  },
  end: ({ cluster }) => cluster.startApiServer(),
  async verify({ cluster, meter, sidecar: { sidecar } }) {
    const versions = Object.values(await serverVersions(cluster, JOBS)).map(Number);
    await eventually("the version of the cache includes the latest write", async () => {
      const version = sampleOf(await sidecar.metrics(), "store_resource_version", { ...labels, name: "stalewatch" });
      return version >= Math.max(...versions);
    });
    const { caches } = await sidecar.api<CachesReport>("caches");
    const own = caches.find(({ target, resource }) => target === "self" && resource === "jobs");
    expect(own?.informer?.objects).toBe(versions.length);
    expect((await sidecar.readyz()).status).toBe(200);

    for (const page of [(await meter.scrape()).body.toString(), await sidecar.metrics()]) {
      const count = (name: string, more: Record<string, string>): number =>
        sampleOf(page, `stalewatch_${name}_total`, { ...labels, ...more });
      expect(count("watch_restarts", { reason: "unreachable", purpose: "cache" })).toBeGreaterThan(0);
      expect(count("watch_restarts", { reason: "expired", purpose: "cache" })).toBe(1);
      expect(count("list_failures", { reason: "unreachable", purpose: "cache" })).toBeGreaterThan(0);
      expect(count("relists", { reason: "expired" })).toBe(1);
      expect(count("missed_watch_events", { change: "deleted" })).toBe(0);
    }
  },
};
