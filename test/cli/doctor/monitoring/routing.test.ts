import { describe, expect, it } from "vitest";
import { isInhibited, receiversOf } from "../../../../src/cli/doctor/monitoring/routing.ts";
import { alertmanagerFile } from "../../../../src/alerting/index.ts";

const receivers = [{ name: "null" }, { name: "chat", slack_configs: [{}] }, { name: "pager", webhook_configs: [{}] }];
const WARNING = { alertname: "StalewatchJobFailed", severity: "warning", namespace: "shop" };

describe("the receivers of an alert", () => {
  it.each([
    [[], []],
    [[{ receiver: "chat", matchers: ['alertname=~"Stalewatch.+"'] }], ["chat"]],
    [[{ receiver: "chat", matchers: ['alertname=~"Stalewatch"'] }], []],
    [[{ receiver: "chat", matchers: ['alertname=~"Stalewatch.+"', 'namespace="monitoring"'] }], []],
    [[{ receiver: "chat", matchers: ['team!="shop"'] }], ["chat"]],
    [[{ receiver: "chat", match: { severity: "warning" } }, { receiver: "pager" }], ["chat"]],
    [
      [{ receiver: "chat", match_re: { severity: "warn.*" }, continue: true }, { receiver: "pager" }],
      ["chat", "pager"],
    ],
    [[{ receiver: "chat", routes: [{ receiver: "null", match: { namespace: "shop" } }] }], []],
    [[{ receiver: "chat", routes: [{ match: { namespace: "shop" } }] }], ["chat"]],
  ])("with the routes %j are %j", (routes, expected) => {
    expect(receiversOf({ route: { receiver: "null", routes }, receivers }, WARNING)).toEqual(expected);
  });
});

describe("a warning about one program, while another is critical", () => {
  const alert = { alertname: "StalewatchControllerNotAnswering" };
  const critical = { ...alert, severity: "critical", program: "one" };
  const warning = { ...alert, severity: "warning", program: "another" };

  it("is hidden by the default of kube-prometheus-stack", () => {
    const rule = {
      source_matchers: ['severity="critical"'],
      target_matchers: ['severity=~"warning|info"'],
      equal: ["namespace", "alertname"],
    };
    expect(isInhibited({ inhibit_rules: [rule] }, critical, warning)).toBe(true);
  });

  it("is not hidden by our configuration", () => {
    expect(isInhibited({ ...alertmanagerFile() }, critical, warning)).toBe(false);
  });
});
