import { expect, test } from "vitest";
import { parse } from "yaml";
import { alerts } from "../../src/monitor/mixin/index.ts";
import { read } from "../docs/markdown.ts";
import { Alertmanager, describeReal, eventually } from "./harness/index.ts";

type Labels = Readonly<Record<string, string>>;

describeReal("the inhibitions of the Alertmanager example", ["prometheus-alertmanager"], () => {
  test("a stale API server inhibits its effects, in its own cluster only", async () => {
    await using alertmanager = await Alertmanager.start(parse(read("alerts/alertmanager.yaml")) as object);
    const url = `${alertmanager.url}/api/v2/alerts`;
    const causes = ["Job controller", "scheduler default-scheduler", "quota shop/compute"];
    // StalewatchDown would inhibit alerts itself.
    const sent = [
      ...alerts
        .filter(({ name }) => !/StalewatchDown|JobsBlocked/.test(name))
        .map(({ name }): Labels => ({ alertname: name })),
      ...causes.map((cause) => ({ alertname: "StalewatchJobsBlocked", cause })),
    ].map((labels): Labels => ({ ...labels, cluster: "eu" }));
    const body = [...sent, { alertname: "StalewatchCacheStalled", cluster: "us" }].map((labels) => ({ labels }));
    await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) });

    await eventually("only independent alerts remain", async () => {
      const active = (await (await fetch(`${url}?inhibited=false`)).json()) as { labels: Labels }[];
      expect(active.map(({ labels }) => Object.values(labels).join(", ")).toSorted()).toEqual([
        "StalewatchApiServerStale, eu",
        "StalewatchCacheStalled, us",
        "StalewatchJobFailed, eu",
        "StalewatchJobOwnerStuck, eu",
        "StalewatchJobStuck, eu",
        "StalewatchJobsBlocked, quota shop/compute, eu",
        "StalewatchOldFindings, eu",
        "StalewatchSeriesDropped, eu",
        "StalewatchWriteLoop, eu",
      ]);
      return true;
    });
  });
});
