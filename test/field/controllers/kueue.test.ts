// Dumps of Kueue 0.17.0. Job long-2 is the blocked head of a StrictFIFO queue, and long-3 waits behind it. The Jobs first-N and second-N
// were created after a proxy began to hold back Kueue's watch of Workloads ("frozen"), or after Kueue was killed ("stopped").
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { fileReports } from "../../../src/reports/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";

const AT = "2026-12-26T19:57:00Z";

const renewLease = (text: string): string => text.replaceAll(/renewTime: .*/g, `renewTime: "${AT}"`);
/** The lease is then not that of a pod, so only the controller has a finding. */
const replacePod = (text: string): string => text.replaceAll(/(holderIdentity: kueue-controller-manager)-/g, "$1-old-");

async function jobsIn(state: string, change = (text: string): string => text): Promise<JobsReport> {
  const text = gunzipSync(readFileSync(join(import.meta.dirname, "recorded", `kueue-${state}.yaml.gz`))).toString();
  const paths = [folderOf({ "dump.yaml": change(text) })];
  return (await fileReports("jobs", { paths, at: Date.parse(AT) })).jobs({ namespaces: ["batch"], all: true });
}

function rowsOf({ findings }: JobsReport): readonly string[] {
  return findings
    .map(({ object, state, reason, cause, causedBy }) =>
      [object.name, state, reason, cause, causedBy && `by ${causedBy.kind}`].filter(Boolean).join(" "),
    )
    .toSorted();
}

describe("Jobs in dumps of Kueue", () => {
  it("are queued while it works, also without a status behind the head of their queue", async () => {
    expect(rowsOf(await jobsIn("healthy", renewLease))).toEqual(["long-2 queued Queued", "long-3 queued Queued"]);
  });

  it("are stuck if it is frozen, although it renews its lease", async () => {
    const report = await jobsIn("frozen-changed", renewLease);
    expect(rowsOf(report)).toEqual([
      "first-2 stuck WorkloadIgnored manager Kueue",
      "long-2 queued Queued",
      "long-3 queued Queued",
      "second-2 stuck WorkloadIgnored manager Kueue",
    ]);
    expect(report).toMatchObject({ counts: { stuck: 2, queued: 2 }, groups: [{ cause: "manager Kueue", members: 2 }] });
  });

  it.each([
    ["Lease", undefined],
    ["Controller", replacePod],
  ])("follow from the finding of its %s if it is stopped, and do not wait for quota", async (kind, change) => {
    const report = await jobsIn("stopped-changed", change);
    expect(rowsOf(report)).toEqual([
      `first-3 stuck WorkloadMissing manager Kueue by ${kind}`,
      `long-2 queued Queued by ${kind}`,
      `long-3 queued Queued by ${kind}`,
      `second-3 stuck WorkloadMissing manager Kueue by ${kind}`,
    ]);
    for (const { message } of report.findings) expect(message).toMatch(/^Kueue is not responding/);
  });
});
