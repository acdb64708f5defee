import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { describeReal, packedProduct } from "../../real/harness/index.ts";
import { panelsWithoutData } from "../faults/alerts/panels.ts";
import { PrometheusGuide } from "./prometheus-guide.ts";

/** Without the variables of npm, with which the demo would print npx. */
const ENV = { PATH: process.env["PATH"], TMPDIR: process.env["TMPDIR"] };

/** Runs the commands that the demo suggests at its end, and returns their outputs by their first argument and the next. */
async function explore(output: string): Promise<Record<string, string>> {
  const [setting, ...lines] = output.slice(output.indexOf("export KUBECONFIG")).trim().split(/\n +/);
  const outputs: Record<string, string> = {};
  for (const line of lines.filter((one) => !one.startsWith("kubectl "))) {
    const { stdout } = await promisify(execFile)("sh", ["-c", `${setting}; ${line}; echo "exit $?"`], { env: ENV });
    outputs[line.split(" ").slice(1, 3).join(" ")] = stdout;
  }
  return outputs;
}

/** Plays the whole demo, then calls `during` while it still runs. */
async function play(during: (output: string) => Promise<void>): Promise<string> {
  const child = spawn(process.execPath, [packedProduct().bin, "demo"], { env: ENV });
  onTestFinished(() => void child.kill("SIGKILL"));
  const closed = once(child, "close");
  const { promise: played, resolve } = Promise.withResolvers<void>();
  let [out, err] = ["", ""];
  child.stderr.on("data", (chunk) => (err += String(chunk)));
  child.stdout.on("data", (chunk) => {
    out += String(chunk);
    if (out.includes("get jobs,pods -A")) resolve();
  });
  await Promise.race([played, closed]);
  expect(err).toBe("");
  await during(out);
  child.kill("SIGINT");
  expect([await closed, err]).toEqual([[0, null], ""]);
  return out;
}

describeReal("stalewatch demo, in real time", ["prometheus", "prometheus-alertmanager"], () => {
  it("plays its scenes, fills the dashboards and sends alerts with the guide to Prometheus, and cleans up", async () => {
    let urls: readonly string[] = [];
    const output = await play(async (text) => {
      urls = text.match(/http:\/\/127\.0\.0\.1:\d+\/\S+/g) ?? [];
      expect(urls).toHaveLength(7);
      for (const url of urls) expect((await fetch(url)).status).toBe(200);
      expect(existsSync(kubeconfigIn(text))).toBe(true);
      // For a second of each run, the status of the Job drift lacks its finished pod, which is a pending problem.
      await expect
        .poll(() => explore(text), { timeout: 60_000, interval: 1_300 })
        .toEqual({
          // The CronJob prices has its first run at the next full minute.
          jobs: expect.stringMatching(
            /Job\/export +warning +\d\dm[^]*(?:5 of 7|6 of 8) Jobs healthy, 1 failed.\nexit 0/,
          ),
          "jobs export": expect.stringContaining("Insufficient cpu"),
          "explain unschedulable": expect.stringContaining("## unschedulable"),
          "wait job/export": expect.stringContaining("Job shop/export is blocked.\nexit 10"),
          "cronjobs invoices": expect.stringMatching(/invoices +failed/),
          controllers: expect.stringMatching(/^backup-operator +warning +1 [^]*^1 of \d+ controllers needs/m),
          "controllers backup-operator": expect.stringContaining("Backup shop/orders"),
          "lag --all": expect.stringMatching(/^billing +billing +jobs\.batch /m),
        });
      await followGuide(text);
      expect((await explore(text))["lag --all"]).toMatch(/^billing .* stalled /m);
    });
    const scenes = output.split(/^(?=(?:An? |Look around)[^.:\n]*$)/m).slice(1);
    expect(scenes).toHaveLength(9);
    const [skips, stuck, period, lagging, unreconciled, hook, refused, race] = scenes;
    expect(output.slice(0, output.indexOf(lagging)).split("\n").length).toBeLessThanOrEqual(61);
    // A copied command must not reach the cluster of the reader.
    expect(output.slice(0, output.indexOf("export KUBECONFIG"))).not.toMatch(/kubectl (?!--kubeconfig )/);
    expect(stuck).toMatch(/^shop +Job\/nightly-export +warning +\d+s +image-pull /m);
    expect(stuck).toMatch(/^ {2}kubectl --kubeconfig \S+ -n shop get pod nightly-export-\w+ -o jsonpath=.+$/m);
    expect(stuck).toMatch(/^ {2}StalewatchJobStuck: .*shop\/nightly-export .*[Ii]mage /m);

    expect(refused).toMatch(/^report-operator +warning .* ops\/reports .*create configmaps/m);
    expect(refused).toMatch(
      / create role .* --verb=create && .* --serviceaccount=ops:reports\n[^]*operator recovers\./,
    );

    expect(hook).toContain("A stand-in for Helm");
    expect(hook).toMatch(/ERROR: column "coupon" [^]* \(deleted\)[^]*^Job shop\/migrate .*failed/m);

    expect(race).toMatch(/^ {2}created jobs.batch\/migrate-\*: \d instead of 1$[^]*^No race/m);
    const [, , skipped] = /has (\d+) new Jobs[^]* (\d+) reconciles .* still \1 Jobs\b/.exec(skips) ?? [];
    expect(Number(skipped)).toBeGreaterThanOrEqual(1);
    expect(skips).toMatch(/^ {2}stalewatch_corrected_reads_total\{.*"jobs"\} [1-9]/m);
    expect(skips).toContain(
      `stale_sync_skips_total{controller="job-runner",group="batch",resource="jobs"} ${skipped}\n`,
    );
    expect(skips).toMatch(
      /^ {2}store_resource_version\{.*"jobs"\} [1-9]\d*\n {2}# .+\n {2}requeues_total\{.*\} [1-9]\d*$/m,
    );
    expect(skips).toMatch(/reconcile .* changed$[^]*─ create jobs .* 201$[^]* skipped$[^]*└─ wait for jobs /m);

    const [, min, max] = /^billing +billing +jobs\.batch +lagging +([\d.]+)-([\d.]+)s /m.exec(lagging) ?? [];
    const [, lag] = /true lag\D*([\d.]+) seconds/.exec(lagging) ?? [];
    // The demo rounds the true lag.
    expect(Number(lag)).toBeGreaterThanOrEqual(Number(min) - 0.05);
    expect(Number(lag)).toBeLessThanOrEqual(Number(max) + 0.05);

    expect(unreconciled).toMatch(/^\$ curl \S+\/healthz\nok$/m);
    expect(unreconciled).toMatch(/^job-runner +critical +3 /m);

    expect(period).toMatch(
      /Queue depth at 1s:( [1-9]\d*)+\.[^]*\nresyncs +\d+%[^]*--sync-period: 1s -> (\w+) [^]*Queue depth at \2:[ \d]* 0\./,
    );
    for (const url of urls) await expect(fetch(url)).rejects.toThrow("fetch failed");
    expect(existsSync(kubeconfigIn(output))).toBe(false);
  });
});

async function followGuide(output: string): Promise<void> {
  const portOf = (name: string): number => Number(new RegExp(`^ {2}${name} .*:(\\d+)/`, "m").exec(output)?.[1]);
  await using guide = await PrometheusGuide.start(portOf("metrics"), portOf("controller"));
  // A rate needs two runs of the CronJob.
  await expect.poll(() => panelsWithoutData(guide), { timeout: 240_000, interval: 5_000 }).toEqual([]);
  const patience = { timeout: 900_000, interval: 1_000 };
  await expect.poll(() => guide.notifications(), patience).toMatch(/^\[firing\] \w+\nbackup-operator: .+\n.+ Next: /m);
  await guide.keepOnlyController();
  await expect
    .poll(() => guide.notifications(), patience)
    .toContain("[firing] StalewatchTest\nThe controller's alerts");
}

function kubeconfigIn(output: string): string {
  return /kubectl --kubeconfig (\S+)/.exec(output)?.[1] ?? "";
}
