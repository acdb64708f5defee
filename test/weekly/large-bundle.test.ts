// The time for a support bundle grows no faster than its files.
import { expect, test } from "vitest";
import { main } from "../../src/cli/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";
import { doneJob, folderOf } from "../monitor/sources/files.ts";

const RUNS = 3;

/** Each namespace has three files: a Job without its kind and UID, a list of pods, and a log. */
function bundleOf(namespaces: number): string {
  const { metadata, spec, status } = doneJob("export");
  const files: Record<string, string> = {};
  for (let index = 0; index < namespaces; index += 1) {
    const namespace = `team-${index}`;
    const job = { metadata: { ...metadata, namespace, uid: "***HIDDEN***" }, spec, status };
    files[`cluster-resources/jobs/${namespace}.json`] = JSON.stringify([job]);
    files[`cluster-resources/pods/${namespace}.json`] = '{"metadata": {}, "items": null}';
    files[`cluster-resources/pods/logs/${namespace}/export-k7w2p/main.log`] = "done\n";
  }
  return folderOf(files);
}

/** The CPU time of the fastest run, which other processes do not change. */
async function microsecondsFor(namespaces: number): Promise<number> {
  const folder = bundleOf(namespaces);
  const times: number[] = [];
  for (let run = 0; run < RUNS; run += 1) {
    const terminal = memoryTerminal();
    const before = process.cpuUsage();
    await main(["jobs", "--logs", "-f", folder], { terminal });
    const { user, system } = process.cpuUsage(before);
    times.push(user + system);
    expect(terminal.stdout()).toContain(`${namespaces} of ${namespaces} Jobs healthy`);
  }
  return Math.min(...times);
}

test("ten times the files take at most twelve times as long", async () => {
  const large = await microsecondsFor(9_000);
  const small = await microsecondsFor(900);
  expect(large / small).toBeLessThanOrEqual(12);
});
