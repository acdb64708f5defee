import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { ruleFile } from "../../../src/alerting/index.ts";
import { withoutTimes } from "../../alerting/evaluate.ts";
import { Prometheus, type PrometheusOptions } from "../harness/index.ts";
import { type Notification, startReceivers } from "./receivers.ts";

export type { Notification };

/** All durations of the rules, the sidecar and Alertmanager are divided by this. */
export const SPEED = 20;

const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Shortens every duration in a text. A format of a template, such as `%.16s`, is no duration. */
export function shortened(text: string, speed: number = SPEED): string {
  return text
    .replaceAll(
      /(?<!%\.)\b(\d+)([smhd])\b/g,
      (_, count: string, unit: string) => `${(Number(count) * (UNIT_MS[unit] ?? 0)) / speed}ms`,
    )
    .replaceAll(/(?<=time\(\) \+ |_seconds(?:\[\w+\]\)|\\n\)|\{[^}]*\})? > )\d+/g, (seconds) =>
      String(Number(seconds) / speed),
    );
}

export interface Monitoring extends AsyncDisposable {
  readonly prometheus: Prometheus;
  /** Everything that any receiver got, in order. */
  readonly notifications: Notification[];
}

export interface MonitoringOptions extends PrometheusOptions {
  /**
   * Does not shorten Prometheus's resend delay. Alertmanager resolves an alert that it has not received for four such delays,
   * and a busy machine can stall Prometheus for longer than four shortened ones. Annotations then change only once a minute.
   */
  readonly toleratesStalls?: boolean;
}

/** Starts a Prometheus with these or the shipped rules, an Alertmanager with the shipped configuration, and a webhook for all its receivers. */
export async function startMonitoring(options: MonitoringOptions, speed: number = SPEED): Promise<Monitoring> {
  const scaled = (text: string): string => shortened(text, speed);
  const stack = new AsyncDisposableStack();
  const example = parse(scaled(readFileSync("alerts/alertmanager.yaml", "utf8"))) as { receivers: object[] };
  const { alertmanager, notifications } = stack.use(await startReceivers(example));
  const alerting = { alertmanagers: [{ static_configs: [{ targets: [new URL(alertmanager.url).host] }] }] };
  const resendDelay = options.toleratesStalls ? "1m" : scaled("1m");
  const prometheus = await Prometheus.start({
    ...options,
    rules: JSON.parse(scaled(JSON.stringify(options.rules ?? ruleFile()))) as object,
    config: { alerting, ...options.config },
    args: [scaled("--query.lookback-delta=5m"), `--rules.alert.resend-delay=${resendDelay}`, ...(options.args ?? [])],
  });
  stack.use(prometheus);
  return { prometheus, notifications, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

/** One scrape job per entry. */
export function scrapeJobs(
  addresses: Readonly<Record<string, string>>,
  more: object = {},
): { scrape_configs: object[] } {
  const jobs = Object.entries(addresses).map(([name, address]) => ({
    job_name: name,
    static_configs: [{ targets: [address] }],
    ...more,
  }));
  return { scrape_configs: jobs };
}

/** Such as "firing on-call StalewatchDown". */
export function headOf({ status, receiver, alerts }: Notification): string {
  return [status, receiver, ...alerts.map(({ labels }) => labels["alertname"])].join(" ");
}

export function textOf({ alerts }: Notification): string {
  const texts = alerts.map(({ annotations }) => `${annotations["summary"]}\n${annotations["description"]}`);
  return withoutTimes(texts.join("\n"));
}
