import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";
import { packedProduct } from "./harness/index.ts";

it("the demo shuts down if the reader of its output exits", async () => {
  const child = spawn(process.execPath, [packedProduct().bin, "demo"]);
  let errors = "";
  child.stderr.on("data", (chunk) => (errors += String(chunk)));
  child.stdout.once("data", () => child.stdout.destroy());
  const [code] = (await once(child, "exit")) as [number];
  expect({ code, errors }).toEqual({ code: 0, errors: "" });
});

it("the demo shows the metrics, a trace, an alert and the sync period in its first 60 lines", async () => {
  const child = spawn(process.execPath, [packedProduct().bin, "demo", "--for=10m"]);
  const closed = once(child, "close");
  let output = "";
  child.stdout.on("data", (chunk) => {
    output += String(chunk);
    if (!child.killed && output.split("\n").length > 60) child.kill("SIGINT");
  });
  await closed;
  const start = output.split("\n").slice(0, 60).join("\n");
  expect(start).toMatch(
    /stale_sync_skips_total\{[^]*stalewatch_corrected_reads_total\{[^]*store_resource_version\{[^]*requeues_total\{/,
  );
  expect(start).toMatch(/─ create jobs .* 201$[^]* skipped$[^]*└─ wait for jobs /m);
  expect(start).toMatch(/^ {2}StalewatchJobStuck: Job shop\/nightly-export is stuck: Image /m);
  expect(start).toMatch(/^orders has too much work\.[^]*^resyncs +\d+%/m);
  expect(start).toMatch(/^Queue depth at \w+:[ \d]* 0\. Now it drains\.$/m);
}, 300_000);
