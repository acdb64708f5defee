import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { alerts, operatorRules } from "../../src/alerting/index.ts";

interface Route {
  readonly receiver: string;
  /** Regular expressions by label. */
  readonly matchers: Readonly<Record<string, string>>;
}

/** The routes of kube-prometheus, after one that many users add. The first match receives the alert. */
const ROUTES: readonly Route[] = [
  { receiver: "null", matchers: { alertname: "Kube.*" } },
  { receiver: "null", matchers: { alertname: "InfoInhibitor" } },
  { receiver: "watchdog", matchers: { alertname: "Watchdog" } },
  { receiver: "critical", matchers: { severity: "critical" } },
];

function receiverOf(labels: Readonly<Record<string, string>>): string {
  const route = ROUTES.find(({ matchers }) => {
    return Object.entries(matchers).every(([label, value]) => new RegExp(`^(?:${value})$`).test(labels[label] ?? ""));
  });
  return route?.receiver ?? "default";
}

/** Works like `spec.ruleSelector` of a Prometheus object. */
function selects(selector: Readonly<Record<string, string>>, labels: Readonly<Record<string, string>>): boolean {
  return Object.entries(selector).every(([label, value]) => labels[label] === value);
}

describe("Alertmanager routes", () => {
  it.each(alerts.map(({ name, severity = "warning" }) => [name, severity] as const))(
    "deliver %s (%s)",
    (alertname, severity) => {
      expect(receiverOf({ alertname, severity })).toBe(severity === "critical" ? "critical" : "default");
    },
  );

  it("mute alerts whose name starts with Kube", () => {
    expect(receiverOf({ alertname: "KubeJobFailed", severity: "critical" })).toBe("null");
  });
});

describe("PrometheusRule", () => {
  const { labels } = (operatorRules() as { metadata: { labels: Record<string, string> } }).metadata;

  it("is selected by an empty ruleSelector and by its name", () => {
    expect(selects({}, labels)).toBe(true);
    expect(selects({ "app.kubernetes.io/name": "stalewatch" }, labels)).toBe(true);
  });

  it("needs the labels of other ruleSelectors, as docs/deploy.md explains", () => {
    const stack = { release: "kube-prometheus-stack" };
    expect(selects(stack, labels)).toBe(false);
    expect(selects(stack, { ...labels, ...stack })).toBe(true);
    expect(readFileSync("docs/deploy.md", "utf8")).toMatch(
      /Add the labels that the `ruleSelector` of\s+your Prometheus requires/,
    );
  });
});
