// What a person reads about ten different faults of controllers. Modelled series go through the shipped rules and a real Alertmanager.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { alertmanagerNotes, ruleFile } from "../../src/alerting/index.ts";
import { datedAlerts, type Labels } from "../alerting/evaluate.ts";
import type { Changes } from "../alerting/rule-case.ts";
import { cases, seriesOf, withLabels } from "../alerting/scenarios.ts";
import { Alertmanager, eventually, type Json } from "./harness/index.ts";

const WAITING = "No response to a change to Order shop/a since 00:03:00 UTC";
const STOPPED = "Deployment ops/operator has no ready pod";

function found(message: string): Changes {
  const labels = { controller: "order", program: "operator", program_id: "ops/operator", check: "no-answer" };
  return {
    finding: { labels },
    message: { metric: "stalewatch_controller_finding_info", value: 1, labels: { ...labels, message } },
  };
}

function knownCause(message: string): Changes {
  const { finding: _, ...texts } = found(message);
  return texts;
}

const FAULTS: readonly (readonly [alert: string, changes: Changes])[] = [
  [
    "ControllerNotAnswering",
    found(`${STOPPED}: container manager ran out of memory with a limit of 128Mi (exit code 137)`),
  ],
  ["ControllerNotAnswering", found(`${WAITING}: its log says that it lacks a permission`)],
  ["ControllerNotAnswering", found(`${WAITING}: webhook <!channel> & *all* rejects its writes`)],
  ["ControllerNotAnswering", found("Lease ops/operator has no leader")],
  ["ControllerNotAnswering", found(WAITING)],
  ["ControllerDown", knownCause(`${STOPPED}: its image cannot be pulled`)],
  ["ControllerStopped", knownCause(`${WAITING}: its log says that the API server cannot call a webhook`)],
  ["QueueNotDraining", {}],
  ["WatchStalled", {}],
  ["ObjectsFailing", {}],
];

/** Each fault is a cluster of its own, whose name is then removed, so that only the cause can tell two of them apart. */
function firingAlerts(): { labels: Labels; annotations: Labels }[] {
  const chosen = FAULTS.map(([name, changes]) => {
    return [cases.find(({ alert }) => alert === `Stalewatch${name}`) ?? expect.unreachable(), changes] as const;
  });
  const series = chosen.flatMap(([one, changes], index) => withLabels(seriesOf(one, changes), { cluster: `${index}` }));
  const minutes = Object.fromEntries(
    chosen.map(
      ([
        {
          alert,
          minutes: [fires],
        },
      ]) => [alert, fires],
    ),
  );
  return datedAlerts(ruleFile(), series, minutes).map(({ summary = "", description = "", ...labels }) => {
    return { labels, annotations: { summary: summary.replace(/^\[\d+\] /, ""), description } };
  });
}

test("each fault has its own first line in Slack and PagerDuty, and Slack hears of its end", async () => {
  const [slack, pagerDuty]: [Json[], Json[]] = [[], []];
  await using server = createServer((request, response) => {
    void json(request).then((body) =>
      response.end((request.url === "/slack" ? slack : pagerDuty).push(body as Json) && "ok"),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const note = parse(alertmanagerNotes.file.filter((line) => line.startsWith(" ")).join("\n"));
  const [{ api_url_file: _, ...message }] = note.slack_configs;
  const [{ description }] = note.pagerduty_configs;
  await using alertmanager = await Alertmanager.start({
    route: { receiver: "all", group_by: ["cluster"], group_wait: "1s", group_interval: "1s" },
    receivers: [
      {
        name: "all",
        slack_configs: [{ ...message, api_url: `${url}/slack` }],
        pagerduty_configs: [{ description, routing_key: "test", url: `${url}/pagerduty` }],
      },
    ],
  });
  const send = (alerts: readonly object[]): Promise<unknown> => {
    const headers = { "content-type": "application/json" };
    return fetch(`${alertmanager.url}/api/v2/alerts`, { method: "POST", headers, body: JSON.stringify(alerts) });
  };
  const alerts = firingAlerts();
  await send(alerts);
  await eventually("all messages have arrived", async () => Math.min(slack.length, pagerDuty.length) >= FAULTS.length);

  const shown = slack
    .map(({ attachments: [attachment] }) => attachment)
    .toSorted((a, b) => a.text.localeCompare(b.text));
  const summaries = alerts.map(({ annotations }) => annotations["summary"] ?? "");
  expect(new Set(summaries).size).toBe(FAULTS.length);
  expect(new Set(pagerDuty.map(({ payload }) => payload.summary))).toEqual(new Set(summaries));
  for (const { title = "", fallback, text, mrkdwn_in } of shown) {
    expect([title, text.split("\n")[0], mrkdwn_in]).toEqual(["", fallback, ["pretext"]]);
    expect(text).not.toMatch(/[<>]/);
  }
  await expect(shown.map(({ text }) => text).join("")).toMatchFileSnapshot("controller-messages.txt");

  await send([{ ...alerts[0], endsAt: new Date().toISOString() }]);
  const resolution = await eventually("Slack has the resolution", async () => slack[FAULTS.length]);
  expect(resolution["attachments"][0].fallback).toMatch(/^Resolved: \S/);
});
