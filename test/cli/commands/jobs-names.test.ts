import { describe, expect, it } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { stalewatch } from "../run-command.ts";

function run(report: string, ...argv: string[]) {
  return stalewatch(...argv, "-f", `test/field/reports/${report}/dump.yaml`, "--at", "2026-09-15T12:00:00Z");
}

describe("the name of an owner", () => {
  it.each([
    "resource-scan",
    "cronjob/resource-scan",
    "CronJob/resource-scan",
    "cronjobs.batch/resource-scan",
    "cj/resource-scan",
  ])("jobs %s describes the CronJob with its Jobs and their findings", async (name) => {
    const { code, out } = await run("hung-runs-stack-up", "jobs", name, "--exit-code");
    expect(code).toBe(10);
    expect(out).toMatch(/^Name: +resource-scan\nNamespace: +security\nKind: +CronJob\nSchedule: +17 \* \* \* \*\n/);
    expect(out).toContain("\nJobs, the newest 10 of 12:\n");
    expect(out).toContain("warning: Job resource-scan-29824037 is taking much longer than earlier runs");
  });

  it.each([
    ["keda-failed-job", "detect", "ScaledJob"],
    ["keda-failed-job", "scaledjob/detect", "ScaledJob"],
    ["velero-oom-pile", "Job/metrics-default-kopia-maintain-job-*", "Job"],
  ])("%s: jobs %s finds an owner that is not in the dump", async (report, name, kind) => {
    const { owners, findings } = JSON.parse((await run(report, "jobs", name, "-o", "json")).out) as JobsReport;
    expect(owners).toMatchObject([{ kind }]);
    expect(findings).toMatchObject([{ check: "job-failed" }]);
  });

  it("does not hold an earlier failure against a CronJob that has succeeded since", async () => {
    const [name = ""] = (await run("old-failures-green-since", "cronjobs", "-o", "name")).out.split("\n");
    const { code, out } = await run("old-failures-green-since", "jobs", name, "--exit-code");
    expect(out).toMatch(/ failed .*\n\nNo problem found\.\n$/s);
    expect(code).toBe(0);
  });

  it.each([
    [["jobs", "cronjob/other"], 1, "CronJob other not found"],
    [["jobs", "resource-scan", "-n", "other"], 1, "Job resource-scan not found in namespace other"],
    [["jobs", "job/resource-scan"], 1, "Job resource-scan not found"],
    [["jobs", "security/resource-scan"], 2, "and -n for the namespace"],
    [["cronjobs", "other"], 1, "CronJob other not found"],
  ])("%j is an error", async (argv, code, message) => {
    expect(await run("hung-runs-stack-up", ...argv)).toEqual({
      code,
      out: "",
      err: expect.stringContaining(message) as string,
    });
  });

  it.each(["resource-scan", "cronjob/resource-scan"])("cronjobs %s lists that CronJob", async (name) => {
    expect((await run("hung-runs-stack-up", "cronjobs", name, "-o", "name")).out).toBe("cronjob.batch/resource-scan\n");
  });
});
