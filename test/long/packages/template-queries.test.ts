// Counts the queries of the alerts' templates in the query log of Prometheus. Other engines send each of them over the network.
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import { describeReal, eventually, Prometheus } from "../../real/harness/index.ts";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";

const ALERT = "StalewatchJobStuck";
const JOBS = 200;
const WAIT = { timeoutMs: 180_000, everyMs: 1_000 };

/** The metrics of a sidecar that has run for an hour, and whose Jobs have been stuck for 10 minutes. */
function metricsPage(): string {
  const now = Math.floor(Date.now() / 1_000);
  const findings = Array.from({ length: JOBS }, (_, at) => {
    const labels = `alert="${ALERT}",namespace="shop",owner_kind="Job",owner_name="job-${at}",check="image-pull"`;
    return [
      `stalewatch_finding_alert_since_timestamp_seconds{${labels},severity="warning"} ${now - 600}`,
      `stalewatch_finding_alert_info{${labels},state="is stuck",message="Image main cannot be pulled"} 1`,
    ];
  });
  return [
    'stalewatch_check_threshold_seconds{check="image-pull"} 300',
    `stalewatch_installed_timestamp_seconds ${now - 3_600}`,
    ...findings.flat(),
    "",
  ].join("\n");
}

describeReal("the templates of the alerts", ["prometheus"], () => {
  it("send one query per evaluation for each of 200 firing alerts", async ({ annotate }) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-queries-"));
    const log = join(folder.path, "queries.log");
    const page = metricsPage();
    await using sidecar = await LoopbackServer.start((_request, response) => void response.end(page));
    const { groups } = ruleFile({ durations: [[ALERT, "0s"]] });
    await using prometheus = await Prometheus.start({
      targets: [new URL(sidecar.url).host],
      rules: { groups },
      config: { global: { scrape_interval: "5s", evaluation_interval: "5s", query_log_file: log } },
    });
    const firing = async (): Promise<number> => (await prometheus.query('ALERTS{alertstate="firing"}')).length;
    await eventually("all alerts fire", async () => (await firing()) === JOBS, WAIT);

    const { name, rules } = groups.find((group) => group.rules.some(({ alert }) => alert === ALERT)) ?? expect.fail();
    const start = queriesIn(log, name).length;
    // Each evaluation of the group repeats the same queries, and Prometheus logs the expression of a rule as it has parsed it.
    const first = queriesIn(log, name)[0];
    const evaluation = await eventually(
      "a whole evaluation is logged",
      () => {
        const queries = queriesIn(log, name).slice(start);
        const [from, until] = queries.flatMap((query, index) => (query === first ? [index] : []));
        return until === undefined ? undefined : queries.slice(from, until);
      },
      WAIT,
    );
    const ofTemplates = evaluation.length - rules.length;
    await annotate(`${ofTemplates} queries`);
    expect(await firing()).toBe(JOBS);
    expect(ofTemplates).toBe(JOBS);
  });
});

/** Returns the queries of a group of rules, in order. The last line of the log may be incomplete. */
function queriesIn(log: string, group: string): string[] {
  const lines = readFileSync(log, "utf8").split("\n").slice(0, -1);
  const entries = lines.map((line) => JSON.parse(line) as { params: { query: string }; ruleGroup?: { name: string } });
  return entries.filter(({ ruleGroup }) => ruleGroup?.name === group).map(({ params }) => params.query);
}
