// Objects that fail alike, from their status to the notification.
import { describe, expect, it } from "vitest";
import { ruleFile } from "../../../src/alerting/rules/rule-file.ts";
import { defineResource, KubeClient } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { firedAlerts } from "../../alerting/evaluate.ts";
import { promtoolMissing } from "../../alerting/promtool.ts";
import { startSidecar } from "../../sidecar/rig.ts";

const NAMES = ["a", "b", "c"];

describe("objects that fail alike", () => {
  it.skipIf(promtoolMissing)("notify once, although each retry rewrites their status", async () => {
    const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
    await using cluster = await EmbeddedCluster.start();
    const client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
    cluster.register({ ...widgets, subresources: ["status"] });
    for (const name of NAMES) cluster.objects.create(widgets, { metadata: { namespace: "shop", name }, spec: {} });
    await using sidecar = await startSidecar(cluster);
    const minutes = 44;
    const scraped = new Map<string, string[]>();
    for (let minute = 0; minute <= minutes; minute++) {
      const isBroken = minute === 1 || (minute >= 5 && minute < 20);
      const status = {
        observedGeneration: 1,
        attempt: minute,
        status: isBroken ? "ERROR, vault is sealed" : "SUCCESS",
      };
      const options = { subresource: "status", fieldManager: "sprocketd" } as const;
      for (const name of NAMES)
        await client.patch(widgets, { namespace: "shop", name }, { type: "merge", body: { status } }, options);
      await cluster.settle({ advance: 60_000 });
      const { body: text } = await sidecar.get("metrics", "/metrics");
      expect(text).not.toContain("vault");
      for (const [, key = "", value = ""] of text.matchAll(/^(stalewatch_(?!\w*_bucket).*) (\S+)$/gm))
        scraped.set(key, (scraped.get(key) ?? Array.from({ length: minutes + 1 }, () => "stale")).with(minute, value));
    }
    const series = Array.from(scraped, ([key, values]) => ({
      metric: key.replace(/\{.*/, ""),
      labels: Object.fromEntries(key.matchAll(/(\w+)="([^"]*)"/g).map(([, name = "", value = ""]) => [name, value])),
      value: undefined,
      samples: values.join(" "),
    }));
    // The failure in minute 5 continues the one in minute 1.
    const labels = { alertname: "StalewatchControllerNotAnswering", severity: "warning" };
    expect(firedAlerts(ruleFile({}), series, minutes)).toMatchObject([
      { labels, from: 6, until: 26, wasInterrupted: false },
    ]);
  });
});
